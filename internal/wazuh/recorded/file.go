package recorded

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/bzip2"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/tidwall/gjson"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/wazuh/engine"
)

// file is a file of lines. Before it is opened, at is the time of its first line.
type file struct {
	ctx    context.Context // of the whole reading
	path   string
	read   *atomic.Int64 // bytes, of all files
	spares *spares       // likewise
	source *source
	line   []byte // the next that may be an alert of ours; nil: it is not read yet
	at     time.Time
	number int   // of lines that were read
	taken  int64 // records and alerts; a line of an export can have many
	ended  bool

	records  bool // audit records are wanted, too
	isRecord bool // line is one
	scratch  alert.LogLine
	exported bool // it is an export of a log store, which has headers and other entries, too
	damaged  bool // an odd line may be what is left of a record
	alone    bool // no other file is read

	sample         []byte // its beginning
	fits, concerns bool   // a line is of a wanted kind; one may be about Vault
	audit          bool   // a line is a record, and none is wanted
	odd, firstOdd  int    // with records: how many lines are of no known kind, and the number of the first
}

// Fault is a file or a line that could not be read. The rest is read all the same.
type Fault struct {
	File string
	Line int // counted from 1, in an archive as it is unpacked; 0: the whole file
	Err  error
	Rest bool // what the file has from here on is not read
}

func (f Fault) String() string {
	if f.Line == 0 {
		return fmt.Sprintf("%s: %v", f.File, f.Err)
	}
	return fmt.Sprintf("%s:%d: %v", f.File, f.Line, f.Err)
}

// measure finds out when a file begins, and how long it is. What cannot be read twice stays open.
func (f *file) measure() (size int64, faults []Fault, err error) {
	info, err := os.Stat(f.path)
	if err != nil {
		return 0, nil, err
	}
	if info.IsDir() {
		return 0, nil, fmt.Errorf("%s is a folder: name the files in it", f.path)
	}
	opened, err := os.Open(f.path)
	if err != nil {
		return 0, nil, err
	}
	if f.source, err = f.unpack(opened); err != nil {
		return info.Size(), f.end(err), f.ctx.Err()
	}
	if !info.Mode().IsRegular() {
		faults, err := f.next()
		return 0, faults, err
	}
	defer f.close()
	for f.at.IsZero() {
		line, _, err := f.source.line()
		if at, isRecord := recordTime(line, &f.scratch); !isRecord {
			f.at = timeOf(line)
		} else if f.at = at; !f.records {
			return 0, nil, fmt.Errorf("%s: %w", f.path, errAuditLog)
		}
		if err != nil { // next meets it again
			break
		}
	}
	return info.Size(), nil, f.ctx.Err()
}

// next reads up to the next line that may be an alert of ours. A line without a time has that of the one before. Where
// a file is damaged, it ends.
func (f *file) next() (faults []Fault, err error) {
	f.line = nil
	if f.source == nil {
		opened, err := os.Open(f.path)
		if err == nil {
			f.source, err = f.unpack(opened)
		}
		if err != nil {
			return f.end(err), f.ctx.Err()
		}
		f.number = 0
	}
	for f.line == nil {
		line, long, err := f.source.line()
		f.number, f.exported = f.source.number, f.source.exported
		if err != nil && !errors.Is(err, io.EOF) {
			return append(faults, f.end(err)...), f.ctx.Err()
		}
		f.sample = append(f.sample, line[:min(len(line), maxSample-len(f.sample))]...)
		if fault := f.take(line, long); fault != nil {
			faults = append(faults, Fault{File: f.path, Line: f.number, Err: fault})
		}
		if err != nil && f.line == nil {
			f.end(nil)
			return append(faults, f.verdict()...), nil
		}
	}
	return faults, nil
}

// take keeps a line if it may be of use, or says what is wrong with it.
func (f *file) take(line []byte, tooLong bool) error {
	if tooLong {
		f.fits = f.fits || bytes.HasPrefix(line, []byte(`{"`))
		return alert.ErrTooLong
	}
	var at time.Time
	f.isRecord = false
	if f.records || !f.fits {
		at, f.isRecord = recordTime(line, &f.scratch)
	}
	switch {
	case f.isRecord && !f.records:
		f.audit = true
		return nil
	case f.isRecord:
	case f.fits && !f.records, isAlert(line), bytes.HasPrefix(line, []byte(`{"timestamp":"`)) && broken(line):
		if f.fits = true; !alert.MayConcern(line) {
			if broken(line) {
				return alert.ErrNotJSON
			}
			return nil
		}
		at = timeOf(line)
	default:
		if len(bytes.TrimSpace(line)) > 0 && !serverLine.Match(line[:min(len(line), maxSample)]) {
			f.odd, f.firstOdd = f.odd+1, cmp.Or(f.firstOdd, f.number)
			f.damaged = f.damaged || bytes.Contains(line, []byte("hmac-sha256:")) || bytes.Contains(line, []byte("remote_address"))
		}
		return nil
	}
	if f.line, f.fits, f.concerns = f.spares.clone(line), true, true; !at.IsZero() {
		f.at = at
	}
	return nil
}

// verdict says what is wrong with a file that was read to its end.
func (f *file) verdict() []Fault {
	fault := Fault{File: f.path}
	if f.exported && !f.damaged {
		f.odd = 0
	}
	switch empty := len(bytes.TrimSpace(f.sample)) == 0; {
	case f.fits && f.odd > 0 && f.records:
		fault.Line, fault.Err = f.firstOdd, fmt.Errorf("neither an audit record nor an alert (%s in all)", display.Count(f.odd, "such line"))
	case f.fits && f.odd > 0:
		fault.Line, fault.Err = f.firstOdd, alert.ErrNotJSON
	case f.fits && (f.concerns || !f.records), empty && (!f.records || !f.alone):
		return nil
	case f.fits:
		fault.Err = errNotOfVault
	case empty:
		fault.Err = errEmpty
	case f.audit:
		fault.Err = errAuditLog
	case f.records:
		fault.Err, fault.Rest = wrongKind(errNoRecords, f.sample), true
	default:
		fault.Err, fault.Rest = wrongKind(errNoAlerts, f.sample), true
	}
	return []Fault{fault}
}

// broken reports whether a line is neither empty nor, by its ends, a whole alert. What it has lost may have been ours.
func broken(line []byte) bool {
	line = bytes.TrimSpace(line)
	return len(line) > 0 && (line[0] != '{' || line[len(line)-1] != '}')
}

// end closes a file of which nothing more can be read, and tells why.
func (f *file) end(why error) []Fault {
	f.close()
	f.ended = true
	return []Fault{{File: f.path, Line: f.number, Err: why, Rest: true}}
}

func (f *file) close() {
	if f.source != nil {
		_ = f.source.Close() // it was only read
		f.source = nil
	}
}

func timeOf(line []byte) time.Time {
	at, _ := time.Parse(alert.TimeLayout, gjson.GetBytes(line, "timestamp").String()) // the zero time where there is none
	return at
}

// source is what a file holds, unpacked.
type source struct {
	file   *os.File
	unpack io.ReadCloser // nil for a plain file
	lines  *bufio.Reader
	buffer []byte
	rest   []byte // of a line that comes in pieces
	number int    // of lines that were read

	translator engine.Translator
	joiner     joiner
	exporter   exporter
	exported   bool     // a line has wrapped records
	pending    [][]byte // what the last line holds
	single     [1][]byte
	ended      error // follows pending
}

// maxWindow is how far zstd may look back, in bytes: as far as zstd --long does.
const maxWindow = 128 << 20

// unpack goes by what a file begins with, and not by its name.
func (f *file) unpack(opened *os.File) (*source, error) {
	s := &source{file: opened}
	s.readFrom(watched{f, opened})
	var err error
	switch head, _ := s.lines.Peek(4); { // a short file is a plain one, and an error comes again
	case bytes.HasPrefix(head, []byte{0x1f, 0x8b}):
		s.unpack, err = gzip.NewReader(s.lines)
	case bytes.HasPrefix(head, []byte("BZh")):
		s.unpack = io.NopCloser(bzip2.NewReader(s.lines))
	case isZstd(head):
		var decoder *zstd.Decoder
		if decoder, err = zstd.NewReader(s.lines, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindow)); err == nil {
			s.unpack = decoder.IOReadCloser()
		}
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("unpack it: %w", err), opened.Close())
	}
	if s.unpack != nil {
		s.readFrom(cancellable{f, s.unpack})
	}
	if head, _ := s.lines.Peek(6); stillPacked(head) != nil {
		return nil, errors.Join(stillPacked(head), s.Close())
	}
	if head, _ := s.lines.Peek(4); len(smallfile.ToUTF8(head)) < len(head) { // it has a byte order mark
		s.readFrom(transform.NewReader(s.lines, unicode.BOMOverride(transform.Nop)))
	}
	if head, _ := s.lines.Peek(64); indented.Match(head) {
		s.readFrom(&relined{from: s.lines})
	}
	return s, nil
}

func (s *source) readFrom(r io.Reader) { s.lines = bufio.NewReaderSize(&lasting{from: r}, 1<<16) }

// lasting repeats the first error, which Peek would swallow.
type lasting struct {
	from io.Reader
	err  error
}

func (l *lasting) Read(p []byte) (n int, err error) {
	if l.err == nil {
		n, l.err = l.from.Read(p)
	}
	return n, l.err
}

// isZstd knows both kinds of frames (RFC 8878, 3.1). pzstd begins a file with a skippable one.
func isZstd(head []byte) bool {
	return bytes.Equal(head, []byte{0x28, 0xb5, 0x2f, 0xfd}) || len(head) == 4 && head[0]&0xf0 == 0x50 && bytes.Equal(head[1:], []byte{0x2a, 0x4d, 0x18})
}

// line returns the next line, which is good until the next call. Lines that were split are joined, and a line of an export is
// replaced by the records in it.
func (s *source) line() (line []byte, tooLong bool, err error) {
	if len(s.pending) == 0 && s.ended == nil {
		line, tooLong, err = s.rawLine()
		if tooLong {
			return nil, true, err
		}
		line = s.joiner.join(s.translator.Translate(line))
		s.pending = s.exporter.extract(line)
		s.exported = s.exported || len(s.pending) > 0
		if len(s.pending) == 0 {
			s.pending = append(s.single[:0], line)
		}
		if s.ended = err; err != nil {
			s.pending = append(s.pending, s.joiner.unfinished()...)
		}
	}
	if len(s.pending) > 0 {
		line, s.pending = s.pending[0], s.pending[1:]
	}
	if len(s.pending) > 0 {
		return line, false, nil
	}
	return line, false, s.ended
}

// rawLine reads a line. One that is longer than an alert can be comes in pieces if it is an export, and is passed over otherwise.
func (s *source) rawLine() (line []byte, tooLong bool, err error) {
	s.buffer = append(s.buffer[:0], s.rest...)
	s.rest = nil
	for {
		part, err := s.lines.ReadSlice('\n')
		if !tooLong {
			s.buffer = append(s.buffer, part...)
		}
		more := errors.Is(err, bufio.ErrBufferFull)
		if !tooLong && len(s.buffer) > alert.MaxLine+1 {
			head, rest := splitDocument(s.buffer)
			tooLong = head == nil || !s.exported && len(s.exporter.extract(head)) == 0
			if !tooLong && more {
				s.rest = rest
				return head, false, nil
			}
		}
		if !more {
			if len(s.buffer) > 0 {
				s.number++
			}
			return unwrap(bytes.TrimLeft(bytes.TrimPrefix(s.buffer, []byte("\ufeff")), " \t")), tooLong, err
		}
	}
}

// cancellable ends the unpacking with its context: a few bytes of an archive can hold gigabytes.
type cancellable struct {
	*file
	from io.Reader
}

func (c cancellable) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.from.Read(p)
}

// Close closes the file.
func (s *source) Close() error {
	if s.unpack != nil {
		_ = s.unpack.Close() // what is wrong with the file was told when it was read
	}
	return s.file.Close()
}

// watched ends reading with its context, and counts what is read.
type watched struct {
	*file
	from io.Reader
}

func (w watched) Read(p []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := w.from.Read(p)
	w.read.Add(int64(n))
	return n, err
}

package recorded

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/tidwall/gjson"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/smallfile"
)

// file is a file of lines. Before it is opened, at is the time of its first line.
type file struct {
	ctx    context.Context // of the whole reading
	path   string
	read   *atomic.Int64 // bytes, of all files
	source *source
	line   []byte // the next that may be an alert of ours; nil: it is not read yet
	at     time.Time
	number int  // of lines that were read
	alerts bool // one of them looks like a line of alerts.json
	ended  bool

	records  bool // audit records are wanted, too
	isRecord bool // line is one
	scratch  alert.LogLine
}

// Fault is a file or a line that could not be read. The rest is read all the same.
type Fault struct {
	File string
	Line int // counted from 1, in an archive as it is unpacked; 0: the whole file
	Err  error
}

func (f Fault) String() string {
	if f.Line == 0 {
		return fmt.Sprintf("%s: %v", f.File, f.Err)
	}
	return fmt.Sprintf("%s:%d: %v", f.File, f.Line, f.Err)
}

// errNoAlerts tells of a file that somebody has taken for another one.
var errNoAlerts = errors.New("no line of it is an alert: alerts.json and ossec-alerts-DD.json have them, and not the files that end with .log")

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
		at, isRecord := recordTime(line, &f.scratch)
		if isRecord && !f.records {
			return 0, nil, fmt.Errorf("%s: %w", f.path, errAuditLog)
		}
		if f.at = at; !isRecord {
			f.at = timeOf(line)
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
		if len(line) > 0 || long {
			f.number++
		}
		var at time.Time
		if f.isRecord = false; f.records {
			at, f.isRecord = recordTime(line, &f.scratch)
		}
		f.alerts = f.alerts || long || f.isRecord || bytes.HasPrefix(line, []byte(`{"`))
		damaged := err != nil && !errors.Is(err, io.EOF)
		switch {
		case long:
			faults = append(faults, Fault{f.path, f.number, alert.ErrTooLong})
		case !damaged && (f.isRecord || alert.MayConcern(line)):
			if f.line = bytes.Clone(line); !f.isRecord {
				at = timeOf(line)
			}
			if !at.IsZero() {
				f.at = at
			}
		case !damaged && f.alerts && broken(line):
			faults = append(faults, Fault{f.path, f.number, alert.ErrNotJSON})
		}
		switch {
		case damaged:
			return append(faults, f.end(err)...), f.ctx.Err()
		case err != nil && f.line == nil:
			if f.number > 0 && !f.alerts {
				err = errNoAlerts
				f.number = 0
				return append(faults, f.end(err)...), nil
			}
			f.end(nil)
			return faults, nil
		}
	}
	return faults, nil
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
	return []Fault{{f.path, f.number, why}}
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
	unpack io.Closer // nil for a plain file
	lines  *bufio.Reader
	buffer []byte
}

// maxWindow is how far zstd may look back, in bytes: as far as zstd --long does.
const maxWindow = 128 << 20

// unpack goes by what a file begins with, and not by its name.
func (f *file) unpack(opened *os.File) (*source, error) {
	s := &source{file: opened, lines: bufio.NewReaderSize(watched{f, opened}, 1<<16)}
	head, _ := s.lines.Peek(4)                   // a short file is a plain one, and an error comes again
	if len(smallfile.ToUTF8(head)) < len(head) { // it has a byte order mark
		s.lines = bufio.NewReaderSize(transform.NewReader(s.lines, unicode.BOMOverride(transform.Nop)), 1<<16)
		head, _ = s.lines.Peek(4)
	}
	var unpacked io.ReadCloser
	var err error
	switch {
	case bytes.HasPrefix(head, []byte{0x1f, 0x8b}):
		unpacked, err = gzip.NewReader(s.lines)
	case isZstd(head):
		var decoder *zstd.Decoder
		if decoder, err = zstd.NewReader(s.lines, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindow)); err == nil {
			unpacked = decoder.IOReadCloser()
		}
	case bytes.HasPrefix(head, []byte("{\n")), bytes.HasPrefix(head, []byte("{\r\n")):
		unpacked, err = unindented(s.lines)
	default:
		return s, nil
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("unpack it: %w", err), opened.Close())
	}
	s.unpack, s.lines = unpacked, bufio.NewReaderSize(unpacked, 1<<16)
	return s, nil
}

// isZstd knows both kinds of frames (RFC 8878, 3.1). pzstd begins a file with a skippable one.
func isZstd(head []byte) bool {
	return bytes.Equal(head, []byte{0x28, 0xb5, 0x2f, 0xfd}) || len(head) == 4 && head[0]&0xf0 == 0x50 && bytes.Equal(head[1:], []byte{0x2a, 0x4d, 0x18})
}

// line reads a line, which is good until the next one is read. One that is longer than an alert can be is passed over.
func (s *source) line() (line []byte, tooLong bool, err error) {
	s.buffer = s.buffer[:0]
	for {
		part, err := s.lines.ReadSlice('\n')
		if tooLong = tooLong || len(s.buffer)+len(part) > alert.MaxLine+1; !tooLong {
			s.buffer = append(s.buffer, part...)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return unwrap(bytes.TrimPrefix(s.buffer, []byte("\ufeff"))), tooLong, err
		}
	}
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

// unindented makes one line of an alert that jq or an editor has indented. Anything else stays as it is.
func unindented(r io.Reader) (io.ReadCloser, error) {
	text, err := io.ReadAll(io.LimitReader(r, alert.MaxLine))
	var line bytes.Buffer
	if json.Compact(&line, text) == nil {
		text = line.Bytes()
	}
	return io.NopCloser(io.MultiReader(bytes.NewReader(text), r)), err
}

package company

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/vault"
)

// truncateAt bounds the files that Vault writes.
const truncateAt = 8 << 20

// recorder moves records from Vault's two audit devices to the company's logs. Vault writes a request's records before
// it answers, and one request is under way at a time: what is new in a device belongs to the last request.
type recorder struct{ raw, hashed device }

type device struct {
	source, target *os.File
	packer         *gzip.Writer
	fresh          bytes.Buffer
	read           int64
}

// stamp is where a request lies in the simulated calendar.
type stamp struct{ asked, answered, tokenIssued time.Time }

func startRecorder(ctx context.Context, root *vault.Client, dir, out string) (*recorder, error) {
	r := new(recorder)
	if err := r.raw.open(ctx, root, "file", filepath.Join(dir, "raw.log"), filepath.Join(out, RawLog), true); err != nil {
		return nil, errors.Join(err, r.close())
	}
	if err := r.hashed.open(ctx, root, "hashed", filepath.Join(dir, "hashed.log"), filepath.Join(out, HashedLog), false); err != nil {
		return nil, errors.Join(err, r.close())
	}
	return r, nil
}

func (d *device) open(ctx context.Context, root *vault.Client, name, source, target string, raw bool) (err error) {
	if err := root.EnableFileAudit(ctx, name, vault.FileAudit{File: source, RawAccessors: raw, ElideListResponses: true}); err != nil {
		return err
	}
	if d.source, err = os.OpenFile(source, os.O_RDWR, 0); err != nil {
		return err
	}
	if d.target, err = os.Create(target); err != nil {
		return err
	}
	d.packer, err = gzip.NewWriterLevel(d.target, gzip.BestSpeed)
	return err
}

func (r *recorder) close() (err error) {
	for _, d := range []*device{&r.raw, &r.hashed} {
		if d.packer != nil {
			err = errors.Join(err, d.packer.Close(), d.target.Close())
		}
		if d.source != nil {
			err = errors.Join(err, d.source.Close())
		}
	}
	return err
}

// drop leaves the last request out of the logs.
func (r *recorder) drop() error { return errors.Join(r.raw.take(), r.hashed.take()) }

// keep writes the last request's records, and gives the last raw one: nil if Vault does not audit such a request.
func (r *recorder) keep(at stamp) (last []byte, err error) {
	for _, d := range []*device{&r.hashed, &r.raw} {
		if err := d.take(); err != nil {
			return nil, err
		}
		when, issued := at.asked, at.tokenIssued.Truncate(time.Second) // as Vault writes it
		for line := range bytes.Lines(d.fresh.Bytes()) {
			last = setTime(line, "time", when)
			last = setTime(last, "auth.token_issue_time", issued)
			last = setTime(last, "response.auth.token_issue_time", issued) // of a renewal
			if bytes.Contains(last, []byte(`"wrap_info"`)) {
				last = setTime(last, "response.wrap_info.creation_time", when)
			}
			if _, err := d.packer.Write(last); err != nil {
				return nil, err
			}
			when = at.answered
		}
	}
	return last, nil
}

func (d *device) take() error {
	d.fresh.Reset()
	n, err := d.fresh.ReadFrom(d.source)
	if d.read += n; err != nil || d.read < truncateAt {
		return err
	}
	d.read = 0
	_, err = d.source.Seek(0, io.SeekStart)
	return errors.Join(err, d.source.Truncate(0)) // Vault appends
}

// setTime replaces one value if it is there, and leaves every other byte as Vault wrote it.
func setTime(record []byte, path string, t time.Time) []byte {
	old := gjson.GetBytes(record, path)
	if !old.Exists() {
		return record
	}
	return slices.Concat(record[:old.Index+1], []byte(t.Format(time.RFC3339Nano)), record[old.Index+len(old.Raw)-1:])
}

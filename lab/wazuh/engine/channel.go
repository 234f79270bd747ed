package engine

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"time"
)

// channel is a file output (streamlog/src/channel.cpp). It flushes each line, and turns the day only when it writes one.
type channel struct {
	dir, name string
	file      *os.File // nil while the engine is stopped
	dated     string   // the file's path; the engine remembers it over a restart
}

// link is the hard link to the newest file.
func (c *channel) link() string { return filepath.Join(c.dir, c.name+".json") }

// open makes sure that the file of a day is open and linked. It compresses the file before at once.
func (c *channel) open(now time.Time) (err error) {
	previous := c.dated
	dated := filepath.Join(c.dir, now.Format("2006/Jan"), "wazuh-"+c.name+now.Format("-02.json"))
	if c.file != nil && dated == previous {
		return nil
	}
	if err := errors.Join(c.close(), os.MkdirAll(filepath.Dir(dated), 0o750)); err != nil {
		return err
	}
	c.file, err = os.OpenFile(dated, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o640)
	if err != nil {
		return err
	}
	c.dated = dated
	if err := errors.Join(os.RemoveAll(c.link()), os.Link(dated, c.link())); err != nil {
		return err
	}
	if previous == "" || previous == dated {
		return nil
	}
	return compress(previous)
}

func (c *channel) write(text []byte, now time.Time) error {
	if err := c.open(now); err != nil {
		return err
	}
	_, err := c.file.Write(text)
	return err
}

func (c *channel) close() error {
	if c.file == nil {
		return nil
	}
	err := c.file.Close()
	c.file = nil
	return err
}

func compress(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	_, err = zip.Write(text)
	if err := errors.Join(err, zip.Close(), os.WriteFile(path+".gz", packed.Bytes(), 0o640)); err != nil {
		return err
	}
	return os.Remove(path)
}

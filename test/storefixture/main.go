// Command storefixture keeps a database of the present schema, with rows in every table, so that every later release is
// tried on it. It is run before a new step of the schema is written:
//
//	go run ./test/storefixture internal/store/testdata/schema-N.db.gz
package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"custom-vault/internal/store/sqlite"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: storefixture FILE.db.gz")
		os.Exit(2)
	}
	if err := keep(context.Background(), os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "storefixture:", err)
		os.Exit(1)
	}
}

// keep makes a database, and packs it into a file.
func keep(ctx context.Context, file string) (err error) {
	dir, err := os.MkdirTemp("", "storefixture")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	s, err := sqlite.Open(ctx, dir)
	if err != nil {
		return err
	}
	if err := errors.Join(fill(ctx, s), s.Close()); err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(dir, "state.db"))
	if err != nil {
		return err
	}
	var packed bytes.Buffer
	zip, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return err
	}
	if _, err := zip.Write(text); err != nil {
		return err
	}
	if err := zip.Close(); err != nil {
		return err
	}
	return os.WriteFile(file, packed.Bytes(), 0o644)
}

package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/charmap"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/terminal"
)

var errValueTooLong = errors.New("the input is longer than 64 KiB: give one value")

// neverQuotes is the annotation of a command whose errors must not repeat what was typed.
const neverQuotes = "never-quotes"

// RefuseValueArguments has a command reject any argument and unknown flag without quoting it: it may be the secret value.
func RefuseValueArguments(command *cobra.Command) {
	refusal := errors.New("unexpected argument or flag: give the value on standard input or with --file, since other users can " +
		"see arguments. --help lists the flags")
	if command.Annotations == nil {
		command.Annotations = make(map[string]string)
	}
	command.Annotations[neverQuotes] = "true"
	command.SetFlagErrorFunc(func(*cobra.Command, error) error { return refusal })
	command.Args = func(_ *cobra.Command, args []string) error {
		if len(args) > 0 {
			return refusal
		}
		return nil
	}
}

// ReadValue reads a secret value from a file, or else from stdin, and returns it as UTF-8. No error has the value, or the name of
// the file, which may be the value by mistake.
func ReadValue(ctx context.Context, file string, stdin io.Reader, stderr io.Writer) (string, error) {
	from := stdin
	if file != "" && file != "-" {
		opened, err := os.Open(file)
		if err != nil {
			return "", fmt.Errorf("open the file in --file: %w", withoutPath(err))
		}
		defer opened.Close()
		from = opened
	}
	if restore, isTerminal := terminal.HideInput(from); isTerminal {
		defer restore()
		fmt.Fprintln(stderr, "Paste the value, then press Enter and Ctrl-D. It is not shown.")
	}
	content, err := readAtMost(ctx, from, fingerprint.MaxInput+1)
	if err != nil {
		return "", fmt.Errorf("read the value: %w", withoutPath(err))
	}
	if len(content) > fingerprint.MaxInput {
		return "", errValueTooLong
	}
	return decodeValue(content)
}

func withoutPath(err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return failed.Err
	}
	return err
}

// readAtMost returns when ctx ends, even if the reader blocks.
func readAtMost(ctx context.Context, from io.Reader, limit int64) ([]byte, error) {
	type result struct {
		content []byte
		err     error
	}
	done := make(chan result, 1)
	go func() {
		content, err := io.ReadAll(io.LimitReader(from, limit))
		done <- result{content, err}
	}()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case r := <-done:
		return r.content, r.err
	}
}

// decodeValue takes the encodings in which Windows saves text. Vault holds only UTF-8.
func decodeValue(content []byte) (string, error) {
	content = smallfile.ToUTF8(content)
	if bytes.IndexByte(content, 0) >= 0 {
		return "", errors.New("the input is binary, or UTF-16 without a byte order mark: save it as UTF-8, or give its base64")
	}
	if !utf8.Valid(content) {
		content, _ = charmap.Windows1252.NewDecoder().Bytes(content) // it takes every byte
	}
	content = bytes.TrimSuffix(content, []byte("\x1a")) // DOS ends a file so
	switch {
	case len(bytes.TrimSpace(content)) == 0:
		return "", errors.New("the input is empty: give the value on standard input or with --file")
	case len(content) > fingerprint.MaxInput:
		return "", errValueTooLong
	}
	return string(content), nil
}

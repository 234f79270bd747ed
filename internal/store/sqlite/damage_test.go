package sqlite

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/internal/store/storetest"
	"custom-vault/test/golden"
)

func TestWhatIsWrongWithTheDatabaseIsSaidWithWhatToDo(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(path string) error{
		"no database": func(path string) error { return os.WriteFile(path, bytes.Repeat([]byte("x"), 8192), 0o600) },
		"damaged within": func(path string) error {
			text, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			for i := 4096; i < len(text); i++ {
				text[i] = byte(i * 7)
			}
			return os.WriteFile(path, text, 0o600)
		},
		"a folder": func(path string) error {
			if err := os.Remove(path); err != nil {
				return err
			}
			return os.Mkdir(path, 0o700)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := folder(t)
			s := openIn(t, dir)
			if err := s.Commit(t.Context(), storetest.CommitOf("a")); err != nil {
				t.Fatal(err)
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			path := filepath.Join(dir, "state.db")
			if err := spoil(path); err != nil {
				t.Fatal(err)
			}
			for range 2 { // the lock is given back
				_, err := Open(t.Context(), dir)
				golden.CheckError(t, "", err)
				if !strings.Contains(fmt.Sprint(err), path) {
					t.Errorf("the error does not name the file: %v", err)
				}
			}
		})
	}
}

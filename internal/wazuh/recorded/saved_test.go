package recorded

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
	"unicode/utf16"

	"custom-vault/internal/domain/alert"
)

func TestAlertsAreReadAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]int{"alerts-bom.json": 0, "alert-from-dashboard.json": 1} {
		text, err := os.ReadFile("testdata/as-saved/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if want == 0 {
			want = bytes.Count(text, []byte("\n"))
		}
		plain := bytes.TrimPrefix(text, []byte("\ufeff"))
		crlf := bytes.ReplaceAll(plain, []byte("\n"), []byte("\r\n"))
		wide, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+string(crlf))))
		for form, content := range map[string][]byte{"as it is": text, "CRLF": crlf, "UTF-16": wide} {
			path := filepath.Join(t.TempDir(), name)
			if err := os.WriteFile(path, content, 0o600); err != nil {
				t.Fatal(err)
			}
			lines, err := Open(t.Context(), []string{path}, time.Minute)
			if err != nil {
				t.Fatal(err)
			}
			got, err := lines.Next(100)
			lines.Close()
			if len(got) != want || len(lines.Faults) > 0 {
				t.Fatalf("%s, %s: %d alerts, want %d; %v, %v", name, form, len(got), want, lines.Faults, err)
			}
			if _, err := alert.Parse(got[0].Text); err != nil {
				t.Errorf("%s, %s: %v", name, form, err)
			}
			if _, err := One(path, nil); want == 1 && err != nil {
				t.Errorf("%s, %s: %v", name, form, err)
			}
		}
	}
}

func TestAnAuditLogIsCalledOne(t *testing.T) {
	t.Parallel()
	const path = "testdata/as-saved/vault-audit.log"
	if _, err := Open(t.Context(), []string{path}, time.Minute); !errors.Is(err, errAuditLog) {
		t.Errorf("Open: %v", err)
	}
	if _, err := One(path, nil); !errors.Is(err, errAuditLog) {
		t.Errorf("One: %v", err)
	}
}

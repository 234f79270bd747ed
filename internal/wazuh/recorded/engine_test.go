package recorded

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestEventsOfWazuh5KeepTheirOrderWithinAMillisecond(t *testing.T) {
	t.Parallel()
	var file strings.Builder
	want := []string{"c", "a", "b"}
	for _, id := range want {
		fmt.Fprintf(&file, `{"wazuh":{"protocol":{"location":"/var/log/vault.log"},"event":{"id":%q}},"@timestamp":"2026-11-24T14:13:40.412Z",`+
			`"event":{"original":"2026-11-24T14:13:39.663Z [INFO]  core: text"}}`+"\n", id)
	}
	path := filepath.Join(t.TempDir(), "custom-vault.json")
	if err := os.WriteFile(path, []byte(file.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	lines, err := Open(t.Context(), []string{path}, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	defer lines.Close()
	all, err := lines.Next(10)
	var got []string
	for _, line := range all {
		got = append(got, idOf(line.Text))
	}
	if err != nil || len(lines.Faults) > 0 || !slices.Equal(got, want) {
		t.Errorf("%v, %v: %q", err, lines.Faults, got)
	}
}

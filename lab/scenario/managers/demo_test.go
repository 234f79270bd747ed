package managers

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/lab/testbed"
)

func TestPostgresATheftAcrossManagersHasOneResponse(t *testing.T) {
	if os.Getenv("POSTGRES_BIN") == "" {
		t.Skip("needs PostgreSQL: make test-postgres")
	}
	var out strings.Builder
	if err := Demo(t.Context(), "../../..", filepath.Join(testbed.Home(t), "run"), &out); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
}

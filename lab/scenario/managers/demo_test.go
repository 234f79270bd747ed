package managers

import (
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/lab/testbed"
)

func TestPostgresATheftAcrossManagersHasOneResponse(t *testing.T) {
	needPostgres(t)
	var out strings.Builder
	if err := Demo(t.Context(), "../../..", filepath.Join(testbed.Home(t), "run"), &out); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
}

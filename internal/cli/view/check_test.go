package view

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"custom-vault/internal/config"

	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/domain/catalog"
)

// A machine on which nothing is installed yet has faults, and the first of them says so.
func TestNothingIsInstalled(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "state"), 0o700); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "config.yml")
	if err := os.WriteFile(path, []byte(fmt.Sprintf("wazuh: {home: %[1]s/ossec}\nstore: {dir: %[1]s/state}\ncontrol: {socket: "+
		"%[1]s/s}\n", dir)), 0o600); err != nil {
		t.Fatal(err)
	}
	i, err := probe.Open(t.Context(), path, "1", func(context.Context, string,
		config.Config) probe.SetupState {
		return probe.SetupState{}
	})
	if err != nil {
		t.Fatal(err)
	}
	report := Check(i.Check(t.Context(), false))
	if report.Healthy || report.Verdict() == nil || len(report.Faults) == 0 || report.Faults[0].Code != catalog.WazuhMissing {
		t.Errorf("%+v", report.Faults)
	}
	var out strings.Builder
	if err := report.Write(&out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"(wazuh-missing)", "  run     find / ",
		"/usr/share/doc/custom-vault/faults.md#wazuh-missing"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
	if !regexp.MustCompile(`└ error: (.|\n  )*\(daemon-down\)`).MatchString(out.String()) {
		t.Errorf("the stopped daemon is not shown as a consequence:\n%s", &out)
	}
}

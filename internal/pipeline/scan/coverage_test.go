package scan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/coverage"
)

func scanCase(t *testing.T, name string) Report {
	t.Helper()
	result, err := Run(t.Context(), []string{"testdata/" + name + "/audit.log.gz"}, defaults(t))
	must(t, err)
	return result.Report
}

func TestAShortLogShowsItsDump(t *testing.T) {
	t.Parallel()
	report := scanCase(t, "short-log-hides-a-dump")
	if !coverage.Has(report.Coverage, coverage.History) || len(report.Watched) == 0 || report.Watched[0].Actor != "userpass-eve" {
		t.Errorf("%+v\n%+v", report.Coverage, report.Watched)
	}
}

func TestAShortLogIsRankedWithinItself(t *testing.T) {
	t.Parallel()
	for _, reads := range [][2]int{{150, 400}, {400, 150}} {
		var l log
		for i, name := range []string{"first", "second"} {
			for n := range reads[i] {
				l.request(name, "read", fmt.Sprintf("secret/data/%s%d/key%d", name, n%20, n), true, "all")
			}
		}
		want := []string{"first", "second"}
		if reads[1] > reads[0] {
			slices.Reverse(want)
		}
		report, _, err := run(t, text(l.lines))
		must(t, err)
		if w := report.Watched; len(w) != 2 || w[0].Actor != want[0] || w[1].Actor != want[1] {
			t.Errorf("%v reads: watched %+v, incidents %+v", reads, w, report.Incidents)
		}
		if !coverage.Has(report.Coverage, coverage.UserAgent) {
			t.Errorf("the log has no User-Agent: %+v", report.Coverage)
		}
	}
}

func TestRootDoesNotCountItsChildren(t *testing.T) {
	t.Parallel()
	o := scanCase(t, "root-counts-its-children").Overview
	if o.RootTokens != 1 || o.Root[0].Requests != 1 || o.Root[0].Address != "10.60.0.20" || o.Identities != 2 {
		t.Errorf("%+v", o)
	}
}

func TestRootCountsEachTokenAndOnlyItsRequests(t *testing.T) {
	t.Parallel()
	var l log
	for range 3 {
		l.request("chief", "read", "secret/data/a", true, "admin")
	}
	l.request("chief", "read", "sys/mounts", true, "root")
	report, _, err := run(t, text(l.lines))
	must(t, err)
	if o := report.Overview; o.RootTokens != 1 || o.Root[0].Requests != 1 || o.Kinds[0].Kind == kindRoot {
		t.Errorf("an entity with one request as root: %+v", o)
	}

	l.request("chief", "read", "sys/auth", true, "root")
	for i := len(l.lines) - 2; i < len(l.lines); i++ {
		l.lines[i] = strings.Replace(l.lines[i], "acc-chief", "acc-second", 1)
	}
	report, _, err = run(t, text(l.lines))
	must(t, err)
	if o := report.Overview; o.RootTokens != 2 || o.Root[1].Accessor != "acc-second" {
		t.Errorf("two root tokens of one entity: %+v", o)
	}
}

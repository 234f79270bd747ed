package compat

import (
	"flag"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
)

var (
	record  = flag.String("record", "", "a built checkout of a release, which TestRecord records")
	version = flag.String("version", "", "the version of that release")
)

// TestRecord writes a release's folder below testdata.
func TestRecord(t *testing.T) {
	if *record == "" || *version == "" {
		t.Skip("only with -record and -version")
	}
	dir := filepath.Join("testdata", *version)
	t.Run("contract", func(t *testing.T) { recordContract(t, dir) })
	t.Run("sqlite", func(t *testing.T) { recordStore(t, install(t, *record), dir) })
	t.Run("postgres", func(t *testing.T) {
		s := install(t, *record)
		database, server := s.usePostgres(t)
		recordStore(t, s, filepath.Join(dir, "postgres"))
		dumpDatabase(t, database, server, filepath.Join(dir, "postgres", "dump.sql.gz"))
	})
}

// recordContract keeps the lines that each of three runs shows: some fields depend on what comes first.
func recordContract(t *testing.T, dir string) {
	t.Helper()
	var kept contract
	for range 3 {
		s := install(t, *record)
		console := s.serveConsole(t)
		must(t, s.Daemon.Start(t.Context()))
		found := playIncident(t, s)
		found.addAPI(t, console)
		found.addReference(t, s, *record)
		must(t, s.Daemon.Stop())
		if kept == nil {
			kept = found
		}
		maps.DeleteFunc(kept, func(line string, _ bool) bool { return !found[line] })
	}
	testbed.Write(t, filepath.Join(dir, "contract.txt"), 0o644, strings.Join(kept.lines(), "\n")+"\n")
}

func recordStore(t *testing.T, s installation, dir string) {
	t.Helper()
	writeJSON := func(path, text string) {
		testbed.Write(t, filepath.Join(dir, path), 0o644, gjson.Get(text, "@pretty").Raw)
	}
	must(t, s.Daemon.Start(t.Context()))
	playIncident(t, s)
	learnBaseline(t, s)
	must(t, s.Daemon.Stop())
	must(t, s.Daemon.Start(t.Context()))
	writeJSON("open/baseline.json", s.baseline(t))
	plans := interruptResponses(t, s)
	testbed.Write(t, filepath.Join(dir, "open", "plans.txt"), 0o644, strings.Join(plans, "\n")+"\n")
	tar(t, "--owner=0", "--group=0", "-czf", filepath.Join(dir, "store.tar.gz"), "-C", s.Store(), ".")
	for file, text := range stored(t, s) {
		if file == "list.json" { // without the count of other incidents, to which the next daemon adds while it ends the open responses
			text = gjson.Get(text, "{incidents}").Raw
		}
		writeJSON("stored/"+file, text)
	}
}

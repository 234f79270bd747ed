package console

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Messages and bookmarks link to the pages of a release, so each of its routes stays.
func TestThePagesOfEachReleaseStay(t *testing.T) {
	t.Parallel()
	releases, err := filepath.Glob("testdata/pages-*.txt")
	if len(releases) == 0 {
		t.Fatalf("no release is recorded: %v", err)
	}
	for _, release := range releases {
		patterns, err := os.ReadFile(release)
		must(t, err)
		for line := range strings.Lines(string(patterns)) {
			pattern := strings.TrimSpace(line)
			if !slices.ContainsFunc(routes(), func(r route) bool { return r.pattern == pattern }) {
				t.Errorf("%s has the route %s, and today's console does not", release, pattern)
			}
		}
	}
}

package versions

import (
	"regexp"
	"runtime/debug"
	"strings"
)

// OfProgram is the version that the Makefile has linked in. Without one it is what the go command has recorded from
// git, as after go install.
func OfProgram(linked string) string {
	info, ok := debug.ReadBuildInfo()
	if linked != "unknown" || !ok || !strings.HasPrefix(info.Main.Version, "v") {
		return linked
	}
	return ofModule(info.Main.Version)
}

// ofModule writes the version of a Go module as packaging/version.sh does.
func ofModule(version string) string {
	// Without any tag, Go counts from v0.0.0. The commit is later than release 0.1.0 all the same.
	version = strings.Replace(version, "v0.0.0-", "v0.1.1-0.", 1)
	pseudo := regexp.MustCompile(`([-.])0\.(\d{14})-([0-9a-f]{10})[0-9a-f]{2}`)
	version = pseudo.ReplaceAllString(version, "${1}git$2.$3")
	return strings.NewReplacer("+dirty", "+changed", "-", "~").Replace(strings.TrimPrefix(version, "v"))
}

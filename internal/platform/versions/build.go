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
	pseudo := regexp.MustCompile(`^v.*[-.](\d{14})-([0-9a-f]{10})[0-9a-f]{2}`)
	version = pseudo.ReplaceAllString(version, "0.0.0~git$1.$2")
	return strings.NewReplacer("+dirty", "+changed", "-", "~").Replace(strings.TrimPrefix(version, "v"))
}

package golden

import (
	"os"
	"path/filepath"
	"regexp"
)

var (
	tempFolder   = regexp.MustCompile(tempRoots() + `/[^/\s]*\d{3}(/\d{3}\b)?`)
	loopbackPort = regexp.MustCompile(`(127\.0\.0\.\d+|localhost|\[::1\]):\d{5}\b`)

	date      = regexp.MustCompile(`\b(\d{4}-\d\d-\d\d|\d\d? (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*( \d{4})?)`)
	clockTime = regexp.MustCompile(`(T|\b)\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d)?\b`)
	duration  = regexp.MustCompile(`\b(\d+(\.\d+)? ?(ns|µs|ms|s|min|m|h|days?|d))+\b|\bms=\d+`)
	randomID  = regexp.MustCompile(`\b((inc|plan|int|apr)-[0-9a-z]{6,}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{12,})\b`)
)

// tempRoots matches the folders that hold temporary ones: t.TempDir prefers GOTMPDIR.
func tempRoots() string {
	roots := regexp.QuoteMeta(filepath.Clean(os.TempDir()))
	if dir := os.Getenv("GOTMPDIR"); dir != "" {
		roots = regexp.QuoteMeta(filepath.Clean(dir)) + "|" + roots
	}
	return "(?:" + roots + ")"
}

// maskPlaces masks temporary folders and the ports that the kernel has chosen.
func maskPlaces(text string) string {
	text = tempFolder.ReplaceAllLiteralString(text, "$TMP")
	return loopbackPort.ReplaceAllString(text, "$1:PORT")
}

// MaskTimes masks what a real clock makes different in each run: dates, times, durations and generated ids.
func MaskTimes(text string) string {
	text = randomID.ReplaceAllLiteralString(maskPlaces(text), "ID")
	text = clockTime.ReplaceAllLiteralString(text, "TIME")
	text = date.ReplaceAllLiteralString(text, "DATE")
	return duration.ReplaceAllLiteralString(text, "DURATION")
}

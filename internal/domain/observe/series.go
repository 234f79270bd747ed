package observe

import (
	"slices"
	"strings"
	"time"
)

// seriesWithin is the time within which things belong to one series.
const seriesWithin = 10 * time.Minute

// series is the latest different things of one rare kind, as sums, each with its time.
type series struct {
	Thing [16]uint64
	At    [16]int64
}

// extend adds a thing to a series, in place of the oldest, and counts the different things within seriesWithin.
func (s *shared) extend(key, thing uint64, at int64) (count int) {
	known := s.Series.Kept[key]
	i := slices.Index(known.Thing[:], thing)
	if i < 0 {
		i = slices.Index(known.At[:], slices.Min(known.At[:]))
	}
	known.Thing[i], known.At[i] = thing, max(known.At[i], at)
	s.Series.put(key, known)
	for _, then := range known.At {
		if then <= at && at-then < seriesWithin.Microseconds() {
			count++
		}
	}
	return count
}

// surveys are the endpoints that show how Vault is set up, and who may do what. Rule 100853 reports each by itself.
var surveys = []string{
	"sys/capabilities-accessor", "sys/audit-hash/", "sys/audit", "sys/internal/counters/activity/export", "sys/internal/inspect/", "sys/pprof", "sys/monitor",
	"sys/in-flight-req", "sys/host-info", "sys/config/state/", "auth/token/accessors",
}

// countSeries counts requests of which one is ordinary, and several within minutes are not.
func (s *shared) countSeries(d Doing, a act, found *Pattern) {
	if d.Record.MountType == "kv" || a.Outcome >= failed || isNobody(d.Subject) {
		return
	}
	path, _ := d.Record.UsedPath()
	count := func(kind string, thing uint64) int { return s.extend(sumOf(d.Cluster, d.Subject, kind), thing, a.At) }
	survey := slices.IndexFunc(surveys, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
	switch {
	case survey >= 0 && (surveys[survey] != "sys/audit" || d.Record.Operation == "read"):
		found.Surveys = count("survey", sumOf(surveys[survey]))
	case a.Kind != writing:
	case path == "sys/step-down":
		found.StepDowns = count("step-down", a.ID)
	case strings.HasSuffix(path, "/check-out") && strings.Contains(path, "/library/"):
		found.CheckOuts = count("check-out", a.ID)
	case strings.HasPrefix(path, "auth/") && strings.HasSuffix(path, "secret-id"):
		found.SecretIDs = count("secret-id", a.ID)
	}
}

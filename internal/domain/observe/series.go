package observe

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/endpoint"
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

// surveys reports whether a request shows how Vault is set up, or who may do what. Rule 100853 reports each by itself.
func surveys(route endpoint.Route, operation string) bool {
	return route.Is(endpoint.CapabilitiesOfOthers, endpoint.Diagnostics, endpoint.Accessors) ||
		route.Name == endpoint.AuditDevice && operation == "read"
}

// countSeries counts requests of which one is ordinary, and several within minutes are not. whose names the subject or the
// session.
func (s *shared) countSeries(d Doing, a act, whose string, found *Pattern) {
	if a.Outcome >= failed || isNobody(d.Subject) {
		return
	}
	route := d.route
	count := func(kind string, thing uint64) int { return s.extend(sumOf(d.Cluster, whose, kind), thing, a.At) }
	switch {
	case surveys(route, d.Record.Operation):
		found.Surveys = count("survey", sumOf(route.Prefix))
	case a.Kind != writing:
	case route.Name == endpoint.StepDown:
		found.StepDowns = count("step-down", a.ID)
	case route.Name == endpoint.Library && strings.HasSuffix(route.Rest, "/check-out"):
		found.CheckOuts = count("check-out", a.ID)
	case route.Name == endpoint.SecretID && route.Rest == "":
		found.SecretIDs = count("secret-id", a.ID)
	}
}

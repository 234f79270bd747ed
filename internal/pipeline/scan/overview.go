package scan

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// Overview says who uses a Vault.
type Overview struct {
	Requests   int      `json:"requests" doc:"Number of requests. The two records of one count once."`
	Refused    int      `json:"refused" doc:"Number of those that Vault denied, and of failed logins."`
	Identities int      `json:"identities" doc:"Number of entities, and of tokens that have neither an entity nor a known maker."`
	Kinds      []Kind   `json:"kinds" doc:"The identities by kind, the most numerous first."`
	RootTokens int      `json:"root_tokens" doc:"Number of tokens that acted with the policy root."`
	Root       []Actor  `json:"root" doc:"The 10 busiest of them, each with its own requests."`
	Busiest    []Actor  `json:"busiest" doc:"The 10 identities with the most requests."`
	MostDenied []Actor  `json:"most_refused" doc:"The 10 identities or addresses that were denied most often."`
	Wide       []Right  `json:"wide_rights" doc:"At most 10 policies that allow an identity far more than it used, the widest first."`
	Judged     bool     `json:"shows_rights" doc:"false: the records do not say which policy granted a request, or there were too many to tell."`
	Step       int64    `json:"step_s" doc:"Length of each period in activity, in seconds."`
	Activity   []Period `json:"activity" doc:"Requests over time, in at most 100 periods."`
	Uncounted  int      `json:"uncounted,omitempty" doc:"Number of records that count only for the totals, because there are more than 200,000 identities."`
}

// Kind is how identities come by their tokens.
type Kind struct {
	Kind       string `json:"kind" doc:"The type of the auth method; root; token if it has no entity; unknown if its login is not in the log."`
	Identities int    `json:"identities" doc:"Number of identities."`
	Requests   int    `json:"requests" doc:"Number of their requests."`
}

// Actor is an identity, or an address from which nobody known acted.
type Actor struct {
	Name     string    `json:"name" doc:"Its name."`
	Subject  string    `json:"subject" doc:"The entity, or else the accessor, or else the address."`
	Accessor string    `json:"accessor,omitempty" doc:"Only of a root token: its accessor, as the log has it."`
	Kind     string    `json:"kind" doc:"As in kinds; address for an address."`
	Requests int       `json:"requests" doc:"Number of requests."`
	Refused  int       `json:"refused" doc:"Number of those that were denied."`
	First    time.Time `json:"first" doc:"Time of the first one."`
	Last     time.Time `json:"last" doc:"Time of the last one."`
	Address  string    `json:"address,omitempty" doc:"Where the last one came from."`
}

// Right is a policy that an identity holds and hardly needs.
type Right struct {
	Name    string `json:"name" doc:"Name of the identity."`
	Subject string `json:"subject" doc:"Its entity, or else its accessor."`
	Policy  string `json:"policy" doc:"Name of the policy."`
	Used    int    `json:"used" doc:"Number of KV secrets that the identity read by this policy."`
	Allows  int    `json:"allows" doc:"Number of KV secrets that another identity read by it. 0: the policy granted none of the identity's requests, and no identity read much by it."`
}

// Period is a span of time.
type Period struct {
	From     time.Time `json:"from" doc:"When it begins."`
	Requests int       `json:"requests" doc:"Number of requests."`
	Refused  int       `json:"refused" doc:"Number of those that were denied."`
}

// Bounds on an overview.
const (
	maxListed  = 10
	maxPeriods = 100
)

func (c *census) overview() Overview {
	o := Overview{Requests: c.all.requests.count(), Refused: c.all.refused.count(), Uncounted: c.uncounted, Kinds: []Kind{}}
	o.Busiest = []Actor{}
	o.MostDenied = []Actor{}
	kinds := make(map[string]Kind)
	for _, a := range c.actors {
		a.Requests, a.Refused = a.requests.count(), a.refused.count()
		if a.isRoot() {
			a.Kind = kindRoot
		}
		if a.Refused > 0 {
			o.MostDenied = addToTop(o.MostDenied, a.Actor, mostDeniedFirst)
		}
		if a.Kind != kindAddress {
			o.Busiest = addToTop(o.Busiest, a.Actor, busiestFirst)
			kinds[a.Kind] = Kind{a.Kind, kinds[a.Kind].Identities + 1, kinds[a.Kind].Requests + a.Requests}
			o.Identities++
		}
	}
	o.Kinds = slices.AppendSeq(o.Kinds, maps.Values(kinds))
	slices.SortFunc(o.Kinds, func(a, b Kind) int { return cmp.Or(b.Identities-a.Identities, strings.Compare(a.Kind, b.Kind)) })
	o.RootTokens = len(c.roots)
	o.Root = c.busiestRoots()
	o.Wide, o.Judged = c.rights.wide(c.actors)
	o.Step, o.Activity = c.activity()
	return o
}

func busiestFirst(a, b Actor) int {
	return cmp.Or(b.Requests-a.Requests, strings.Compare(a.Subject, b.Subject), strings.Compare(a.Accessor, b.Accessor))
}

func mostDeniedFirst(a, b Actor) int { return cmp.Or(b.Refused-a.Refused, busiestFirst(a, b)) }

func (c *census) busiestRoots() []Actor {
	roots := make([]Actor, 0, len(c.roots))
	for _, root := range c.roots {
		root.Requests = root.requests.count()
		root.Refused = root.refused.count()
		roots = append(roots, root.Actor)
	}
	slices.SortFunc(roots, busiestFirst)
	return roots[:min(len(roots), maxListed)]
}

// addToTop inserts an actor into a sorted list, and keeps the first maxListed.
func addToTop(top []Actor, a Actor, compare func(a, b Actor) int) []Actor {
	place, _ := slices.BinarySearchFunc(top, a, compare)
	top = slices.Insert(top, place, a)
	return top[:min(len(top), maxListed)]
}

// activity takes the shortest period of which maxPeriods cover the log: an hour, six hours, or whole days.
func (c *census) activity() (seconds int64, periods []Period) {
	hours := slices.Sorted(maps.Keys(c.hours))
	if len(hours) == 0 {
		return hour, []Period{}
	}
	first, last, step := hours[0], hours[len(hours)-1], int64(1)
	for last/step-first/step >= maxPeriods {
		switch {
		case last-first < 7*24 && step == 1:
			step = 6
		default:
			step = max(24, (last-first)/maxPeriods/24*24, step/24*24+24)
		}
	}
	for i := first / step; i <= last/step; i++ {
		periods = append(periods, Period{From: time.Unix(i*step*hour, 0).UTC()})
	}
	for at, n := range c.hours {
		period := &periods[at/step-first/step]
		period.Requests, period.Refused = period.Requests+n.requests.count(), period.Refused+n.refused.count()
	}
	return step * hour, periods
}

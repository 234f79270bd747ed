package usage

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// KindEntity occurs only in an UnusedReport and an Inventory.
	KindEntity Kind = "entity"
	// MaxExamined is how many things of each kind an UnusedReport looks at.
	MaxExamined = 50_000
	// DefaultPeriod is how long a thing has to be idle to be unused.
	DefaultPeriod = 90 * day

	day           = 24 * time.Hour
	longestPeriod = 3650 * day
	entityPrefix  = "entity:"
)

// UnusedKinds returns the kinds of an UnusedReport, in its order.
func UnusedKinds() []Kind { return []Kind{KindSecret, KindEntity, KindRole, KindSecretID, KindPolicy} }

// ParsePeriod reads a number of days, such as 90d, or a duration, such as 12h. Empty is DefaultPeriod.
func ParsePeriod(text string) (time.Duration, error) {
	if text == "" {
		return DefaultPeriod, nil
	}
	period, err := time.ParseDuration(text)
	if number, inDays := strings.CutSuffix(text, "d"); inDays {
		var days uint64
		days, err = strconv.ParseUint(number, 10, 16)
		period = time.Duration(days) * day
	}
	if err != nil || period <= 0 || period > longestPeriod {
		return 0, fmt.Errorf("%.40q is not a period of at most 3650d, such as 90d or 12h", text)
	}
	return period, nil
}

// Inventory is what exists in Vault, as far as it could be listed.
type Inventory struct {
	Things []Thing
	// Complete has, by kind, the prefixes of paths below which Things lacks nothing.
	Complete map[Kind][]string
	// Unlisted are the paths that could not be listed, or not to their end.
	Unlisted []string
}

// Thing is one item of an Inventory.
type Thing struct {
	Kind Kind
	Path string // as in a Row; of an entity its subject; of a secret id its role
	Name string // of an entity; of a secret id its accessor
	// Digests are those of a secret id's accessor, as it is and as each audit device hashes it.
	Digests []string
}

// Reason says why a thing counts as unused.
type Reason string

// The reasons.
const (
	Idle      Reason = "idle"       // it was used, but before the period
	NeverUsed Reason = "never_used" // as far as the index reaches
	BulkOnly  Reason = "bulk_only"  // in the period, only bulk readers have read the secret
	HeldOnly  Reason = "held_only"  // in the period, tokens had the policy, but it allowed no request
)

// Unused is a thing that was not used in the period.
type Unused struct {
	Kind    Kind      `json:"kind"`
	Name    string    `json:"name"`
	ID      string    `json:"id,omitempty"` // an entity's subject; a secret id's accessor, or else its digest
	Reason  Reason    `json:"reason"`
	LastUse time.Time `json:"last_use,omitzero"`
	// LastChange is as in Summary.
	LastChange time.Time `json:"last_change,omitzero"`
}

// UnusedReport lists what was not used between Cutoff and the end of its Coverage.
type UnusedReport struct {
	V       int       `json:"v"`
	Cluster string    `json:"cluster"`
	Cutoff  time.Time `json:"cutoff,omitzero"`
	Unused  []Unused  `json:"unused"`
	// Listed says that Vault has listed what exists. Otherwise the report lacks what the log never shows, and may name what is deleted.
	Listed   bool     `json:"listed"`
	Unlisted []string `json:"unlisted"`
	// Unmatched counts the secret ids that cannot be judged: they are older than the log, and their role is in use.
	Unmatched  int      `json:"unmatched_secret_ids"`
	Incomplete []Kind   `json:"incomplete"` // the kinds with more than MaxExamined things
	Coverage   Coverage `json:"coverage"`
}

// UnusedQuery is what FindUnused looks for.
type UnusedQuery struct {
	Cluster   string
	Period    time.Duration // it ends with the last request of the index
	Folder    string        // if set, only the secrets in it count
	Inventory *Inventory    // nil: there is none
}

// FindUnused reports what was not used. An empty index gives an empty report.
func FindUnused(ctx context.Context, from Source, q UnusedQuery) (UnusedReport, error) {
	f := finder{from: from, UnusedQuery: q}
	f.report = UnusedReport{V: Version, Cluster: q.Cluster, Unused: []Unused{}, Unlisted: []string{}, Incomplete: []Kind{}}
	if q.Inventory != nil {
		f.inventory = *q.Inventory
		f.report.Listed = true
		f.report.Unlisted = append(f.report.Unlisted, q.Inventory.Unlisted...)
	}
	var err error
	if f.report.Coverage, err = from.UsageCoverage(ctx, q.Cluster); err != nil || f.report.Coverage.Until.IsZero() {
		return f.report, err
	}
	f.report.Cutoff = f.report.Coverage.Until.Add(-q.Period)
	kinds := UnusedKinds()
	if q.Folder != "" {
		kinds = []Kind{KindSecret}
	}
	for _, kind := range kinds {
		if err := f.examine(ctx, kind); err != nil {
			return f.report, err
		}
	}
	return f.report, nil
}

type finder struct {
	UnusedQuery
	from      Source
	inventory Inventory
	report    UnusedReport
	usedRoles map[string]bool // roles are examined before their secret ids
}

// candidate is a thing of the index, of the inventory, or of both.
type candidate struct {
	Summary
	name, id string
	exists   bool // the inventory has it
}

func (f *finder) examine(ctx context.Context, kind Kind) error {
	candidates, err := f.indexed(ctx, kind)
	if err != nil {
		return err
	}
	switch {
	case len(candidates) > MaxExamined: // a listed thing may be among those that were not read
		f.report.Incomplete = append(f.report.Incomplete, kind)
		last := candidates[MaxExamined-1].Path
		things := slices.DeleteFunc(f.listed(kind), func(t Thing) bool { return t.Path > last || kind == KindSecretID })
		candidates = addListed(candidates[:MaxExamined], things)
	case kind == KindSecretID:
		candidates = f.addSecretIDs(candidates)
	default:
		candidates = addListed(candidates, f.listed(kind))
	}
	if kind == KindRole {
		f.noteUsedRoles(candidates)
	}
	if kind == KindPolicy {
		countHoldingAsUse(candidates)
	}
	var found []Unused
	for _, c := range candidates {
		if reason, unused := f.judge(kind, c); unused {
			found = append(found, Unused{Kind: kind, Name: c.name, ID: c.id, Reason: reason, LastUse: c.LastUse, LastChange: c.LastChange})
		}
	}
	slices.SortFunc(found, func(a, b Unused) int {
		return cmp.Or(a.LastUse.Compare(b.LastUse), strings.Compare(a.Name, b.Name), strings.Compare(a.ID, b.ID))
	})
	f.report.Unused = append(f.report.Unused, found...)
	return nil
}

func (f *finder) indexed(ctx context.Context, kind Kind) ([]candidate, error) {
	var candidates []candidate
	if kind == KindEntity {
		entities, err := f.from.UsageIdentities(ctx, f.Cluster, WithPrefix(entityPrefix), MaxExamined+1)
		for _, n := range entities {
			candidates = append(candidates, candidate{Summary: Summary{Path: n.Subject, LastUse: n.Last}, name: n.Name, id: n.Subject})
		}
		return candidates, err
	}
	summaries, err := f.from.UsageSummaries(ctx, f.Cluster, kind, WithPrefix(f.Folder), MaxExamined+1)
	for _, s := range summaries {
		c := candidate{Summary: s, name: s.Path}
		if at := strings.LastIndexByte(s.Path, ' '); kind == KindSecretID && at >= 0 {
			c.name, c.id = s.Path[:at], s.Path[at+1:]
		}
		candidates = append(candidates, c)
	}
	return candidates, err
}

func (f *finder) listed(kind Kind) []Thing {
	var things []Thing
	for _, thing := range f.inventory.Things {
		if thing.Kind == kind && strings.HasPrefix(thing.Path, f.Folder) {
			things = append(things, thing)
		}
	}
	return things
}

// addListed marks the candidates that exist, and adds the things that the index does not have.
func addListed(candidates []candidate, things []Thing) []candidate {
	positions := make(map[string]int, len(candidates))
	for i, c := range candidates {
		positions[c.Path] = i
	}
	for _, thing := range things {
		if at, indexed := positions[thing.Path]; indexed {
			candidates[at].exists = true
			continue
		}
		c := candidate{Summary: Summary{Path: thing.Path}, name: cmp.Or(thing.Name, thing.Path), exists: true}
		if thing.Kind == KindEntity {
			c.id = thing.Path
		}
		candidates = append(candidates, c)
	}
	return candidates
}

// addSecretIDs is addListed for secret ids. Only the record that created one connects it with its accessor.
func (f *finder) addSecretIDs(candidates []candidate) []candidate {
	byAccessor := make(map[string]int)
	for i, c := range candidates {
		byAccessor[c.Request] = i
	}
	for _, thing := range f.listed(KindSecretID) {
		matched := false
		for _, digest := range thing.Digests {
			if at, ok := byAccessor[digest]; ok {
				candidates[at].exists = true
				candidates[at].id = thing.Name
				matched = true
			}
		}
		switch {
		case matched:
		case f.usedRoles[thing.Path]:
			f.report.Unmatched++
		default:
			candidates = append(candidates, candidate{name: thing.Path, id: thing.Name, exists: true})
		}
	}
	return candidates
}

func (f *finder) noteUsedRoles(roles []candidate) {
	f.usedRoles = make(map[string]bool)
	for _, role := range roles {
		f.usedRoles[role.Path] = !role.LastUse.Before(f.report.Cutoff)
	}
}

// countHoldingAsUse is for the logs of Vault versions that do not say which policy allowed a request.
func countHoldingAsUse(policies []candidate) {
	if slices.ContainsFunc(policies, func(c candidate) bool { return !c.LastUse.IsZero() }) {
		return
	}
	for i := range policies {
		policies[i].LastUse = policies[i].LastChange
	}
}

// builtinPolicies cannot be deleted.
var builtinPolicies = []string{"root", "default", "default-ceiling", "response-wrapping", "control-group"}

func (f *finder) judge(kind Kind, c candidate) (reason Reason, unused bool) {
	cutoff := f.report.Cutoff
	isBuiltin := kind == KindPolicy && slices.Contains(builtinPolicies, c.name)
	switch {
	case !c.LastUse.Before(cutoff), isBuiltin, f.isGone(kind, c):
		return "", false
	case !c.LastBulkUse.Before(cutoff):
		return BulkOnly, true
	case kind == KindPolicy && !c.LastChange.Before(cutoff):
		return HeldOnly, true
	case c.LastUse.IsZero() && c.LastBulkUse.IsZero():
		return NeverUsed, true
	}
	return Idle, true
}

// isGone reports whether Vault's lists, or else the log, show that a thing no longer exists.
func (f *finder) isGone(kind Kind, c candidate) bool {
	if c.exists {
		return false
	}
	if slices.ContainsFunc(f.inventory.Complete[kind], func(prefix string) bool { return strings.HasPrefix(c.Path, prefix) }) {
		return true
	}
	lastSign := later(c.LastChange, later(c.LastUse, c.LastBulkUse))
	return !c.LastDelete.IsZero() && !c.LastDelete.Before(lastSign)
}

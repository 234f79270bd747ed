package catalog

import (
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/wazuh"
)

// Finding is a fault that a component sees at one moment.
type Finding struct {
	Code  Code
	Of    string // the cluster, source or worker; empty where there is but one
	Text  string
	Since time.Time // zero: not known

	Looked string // what was looked at; empty: the daemon itself
	With   With   // for the command that fixes it
}

// Report is what components say at one moment. Each has a method Report that adds its own faults.
//
// A fault is over when its component no longer adds it. Faults outlive a restart, and a component that has just started
// cannot tell yet: it says so with Checking or Undecided, and the fault stays.
type Report struct {
	Now     time.Time
	Started time.Time // the daemon's start
	Loaded  time.Time // when the present configuration came into force

	Found []Finding
	// Awaited asks enrich status to wait for a first check, whether or not a fault is stored.
	Awaited bool

	open []openFault
}

// openFault is what a component cannot judge yet. Without codes it stands for every fault.
type openFault struct {
	of    string
	codes []Code
	soon  bool
}

// Any stands for every cluster, source or agent.
const Any = "*"

// Add reports a fault of a cluster, source or the like; of is empty where there is but one. The caller may set Since in
// the result, before the next Add.
func (r *Report) Add(code Code, of, format string, args ...any) *Finding {
	r.Found = append(r.Found, Finding{Code: code, Of: of, Text: fmt.Sprintf(format, args...)})
	return &r.Found[len(r.Found)-1]
}

// Has reports whether a fault was added so far.
func (r *Report) Has(code Code, of string) bool {
	return slices.ContainsFunc(r.Found, func(f Finding) bool { return f.Code == code && f.Of == of })
}

// Checking keeps stored faults while a check is under way that ends within seconds. enrich status waits for it.
func (r *Report) Checking(of string, codes ...Code) {
	r.open = append(r.open, openFault{of, codes, true})
}

// Undecided keeps stored faults whose end shows only after minutes or hours. Without codes it keeps all.
func (r *Report) Undecided(of string, codes ...Code) {
	r.open = append(r.open, openFault{of, codes, false})
}

// Keeps reports whether a component cannot tell yet that a fault is over, and whether it will within seconds.
func (r *Report) Keeps(code Code, of string) (kept, soon bool) {
	for _, o := range r.open {
		if (o.of == Any || o.of == of) && (o.codes == nil || slices.Contains(o.codes, code)) {
			kept, soon = true, soon || o.soon
		}
	}
	return kept, soon
}

// Early reports whether a worker may not have tried its work yet under this configuration: it may wait for a Vault that
// hangs.
func (r *Report) Early() bool { return r.Now.Sub(r.Loaded) < 15*time.Second }

// Lasted reports whether trouble is older than what passes by itself: a file that is being rotated, a socket that is
// full.
func (r *Report) Lasted(since time.Time) bool { return r.Now.Sub(since) >= 5*time.Second }

// Recent reports whether something happened within the last 24 hours. The zero time never did.
func (r *Report) Recent(at time.Time) bool { return !at.IsZero() && r.Now.Sub(at) < Recently }

// Recently is how long a past event counts as a fault.
const Recently = 24 * time.Hour

// Age is the time since then, in whole seconds.
func (r *Report) Age(since time.Time) time.Duration {
	return max(r.Now.Sub(since), 0).Round(time.Second)
}

// Stamp is a time in the text of a finding.
func Stamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }

// OfAgent is what the faults of an agent are of.
func OfAgent(id wazuh.AgentID) string { return "agent " + string(id) }

package escalation

import (
	"fmt"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/observe"
)

// Evidence is what the daemon has counted of a claim: by Vault's clock, and each request once.
type Evidence struct {
	Claim   Claim
	Counted int  // as many of the requests lie within the claim's time
	Missing int  // as many of the records that the rule has counted are unknown
	Hidden  bool // a load balancer stands before who is meant, so nothing can be counted
	// Own says that the frequency rule has not fired, and that the daemon alone has counted.
	Own bool `json:",omitempty"`
}

// Verdict is what the evidence says of the claim.
type Verdict string

// The verdicts.
const (
	Proved     Verdict = "proved"
	Refuted    Verdict = "refuted"    // whatever the missing records say
	Incomplete Verdict = "incomplete" // it may be true: that depends on the missing records
)

// Verdict compares what was counted with what is claimed.
func (e Evidence) Verdict() Verdict {
	switch {
	case e.Counted >= e.Claim.Times:
		return Proved
	case e.Counted+e.Missing < e.Claim.Times:
		return Refuted
	}
	return Incomplete
}

// refuted reports whether the daemon's count disproves what the alert's rule claims.
func (in *Input) refuted() bool { return in.Evidence != nil && in.Evidence.Verdict() == Refuted }

// Hollow reports whether a claim about a token's requests is true by the letter only: the daemon has seen as many, but
// they were housekeeping or about configuration, and too few were for secrets.
func (in *Input) Hollow() bool {
	e, seen := in.Evidence, &in.Seen.Last1m
	if e == nil || e.Claim.Alike != sameToken || e.Verdict() != Proved || seen.AtLeast || seen.Requests < e.Claim.Times {
		return false
	}
	return seen.Reads+seen.Lists+seen.Deletes+seen.Denied < e.Claim.Times ||
		e.Claim.Operation == "delete" && endpoint.Of(in.Alert.Record).Verb != endpoint.Destroy
}

// String says what was claimed and what was counted.
func (e Evidence) String() string {
	if e.Own {
		return fmt.Sprintf("custom-vault counted %d %s within %.0f seconds, and Wazuh's frequency rule has not fired", e.Counted, e.Claim.What, e.Claim.Within.Seconds())
	}
	claimed := fmt.Sprintf("Wazuh counted %d %s within %.0f seconds (rule %s)", e.Claim.Times, e.Claim.What, e.Claim.Within.Seconds(), e.Claim.Rule)
	if e.Hidden {
		return claimed + "; this is unconfirmed, because the address is a load balancer's and the audit log does not name the client"
	}
	counted := fmt.Sprintf("%s, but Vault's timestamps show only %d", claimed, e.Counted)
	switch e.Verdict() {
	case Refuted:
		return counted
	case Incomplete:
		return fmt.Sprintf("%s; this is unconfirmed, because records are missing (%d)", counted, e.Missing)
	case Proved:
	}
	return claimed + ", and Vault's timestamps confirm it"
}

// Note remembers the alert's record if frequency rules count it, and returns what it has in common with the others that
// they count; nothing where no rule counts it.
func Note(windows *observe.Windows, cluster string, a *alert.Alert, accepted observe.Times) (common string) {
	claim, _, ok := countedBy(a)
	if !ok || a.Record == nil {
		return ""
	}
	request, ok := a.Record.Counted()
	if common = claim.common(cluster, a); common != "" && ok {
		windows.Note(common, request, accepted)
	}
	return common
}

// MarkUntrusted remembers the alert's record as one that did not come from Vault's logs. Frequency rules count it all
// the same: they look at the agent, and not at the file.
func MarkUntrusted(windows *observe.Windows, a *alert.Alert) {
	if a.Record == nil {
		return
	}
	if request, ok := a.Record.Counted(); ok {
		windows.MarkUntrusted(request)
	}
}

// Weigh counts again what the alert's rule claims; nil where it claims nothing. The alert shows up to eleven of the
// records that its rule has counted: the windows may have lost them by a restart, or not know them yet.
func Weigh(windows *observe.Windows, cluster string, a *alert.Alert) *Evidence {
	claim, own, ok := countedBy(a)
	if !ok || !own {
		return nil
	}
	if a.Record == nil {
		return &Evidence{Claim: claim, Missing: claim.Times}
	}
	if claim.Alike != sameToken && a.Record.Client.Balancer != "" && a.Record.From() == "" {
		return &Evidence{Claim: claim, Missing: claim.Times, Hidden: true}
	}
	shown := claim.records(a)
	common := claim.common(cluster, a)
	counted, known := windows.Together(common, shown, claim.Operation, claim.Within)
	if claim.Alike != sameToken {
		known = max(known, len(shown)) + len(a.Earlier) + 1 - len(shown) // those of other clients of a load balancer are known, too
	}
	recounted := a.Rule.MovedTo != "" && a.Rule.Frequency == 0 // the alert of a frequency rule says its frequency
	cut := windows.Cut(common, a.Timestamp, claim.Within)
	return &Evidence{Claim: claim, Counted: counted, Missing: max(0, claim.Times-max(known, len(shown))) + cut, Own: recounted}
}

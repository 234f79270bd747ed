package pipeline

import (
	"time"

	"custom-vault/internal/domain/escalation"
)

// maxFired bounds the tokens for which it is remembered when a frequency rule last fired.
const maxFired = 20_000

// recount lets a frequency rule fire by the daemon's own count. analysisd looks through its last memory_size events
// only, so on a busy manager such a rule never fires. The alert then gets the rule's meaning, and keeps the id that
// Wazuh shows.
//
// It does so only where the rule set can act on nothing else in the alert, and not for a rule that the operator has
// tuned on the manager, or for a declared job: Wazuh may be silent on purpose then.
func (p *Pipeline) recount(in *Observed) {
	a := in.Alert
	ofToken := p.countForToken(in)
	claim, fired := escalation.ClaimEndingIn(a)
	if claim.Rule == "" || in.common == "" || (in.Rule != "" && !fired) {
		return
	}
	if last, ok := p.fired[in.common]; !fired {
		near := in.Seen.Last5m.Requests + p.windows.Later(in.Cluster, in.Seen.Subject, a.Record.Time) // another manager may have been quicker
		near = max(near, ofToken)
		if ok && a.Record.Time.Sub(last).Abs() <= claim.Within || near < claim.Times || p.deps.Tuned(claim.Rule) {
			return
		}
		if p.deps.Offline && p.ruleThatMayAct(a) != "" { // in.Rule does not tell
			return
		}
		raised := *a
		raised.Rule.ID, raised.Rule.MovedTo = claim.Rule, a.Rule.Shown()
		rule := p.ruleThatMayAct(&raised)
		if rule == "" || p.declared(in.Cluster).Of(in.Identity, a.Record).Job != "" ||
			escalation.Weigh(p.windows, in.Cluster, &raised).Verdict() != escalation.Proved {
			return
		}
		in.Alert, in.Rule = &raised, rule
	}
	if p.fired == nil || len(p.fired) >= maxFired {
		p.fired = make(map[string]time.Time)
	}
	p.fired[in.common] = a.Record.Time
}

// recentCount is an upper bound of a token's requests within a minute: those since a time, and those of the minute before.
type recentCount struct {
	since           time.Time
	current, before int
}

// countForToken counts a request by its token, as Wazuh's rule does. The subject's windows can have fewer: the subject changes
// when Vault names the token's entity, which on a busy manager comes some requests late.
func (p *Pipeline) countForToken(in *Observed) int {
	if in.common == "" {
		return 0
	}
	if p.recent == nil || len(p.recent) >= maxFired {
		p.recent = make(map[string]recentCount)
	}
	count, at := p.recent[in.common], in.Alert.Record.Time
	if at.Sub(count.since) > time.Minute {
		count = recentCount{since: at, before: count.current}
	}
	count.current++
	p.recent[in.common] = count
	return count.current + count.before
}

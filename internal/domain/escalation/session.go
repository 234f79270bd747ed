package escalation

import (
	"slices"

	"github.com/expr-lang/expr/parser"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/observe"
)

// SessionFacts are the facts of the request's session. Other logins of the same entity, or from the same address, add nothing.
type SessionFacts struct {
	Derived  bool             `expr:"derived" doc:"Another token has created this token. It does not come directly from a login."`
	Returned bool             `expr:"returned" doc:"A revoked login of this session is repeated. Never if its role uses several secret ids."`
	Findings FindingFacts     `expr:"findings" doc:"All findings of this session that count for a response."`
	Growing  bool             `expr:"growing" doc:"This request has added to one of them."`
	Last1m   observe.Span     `expr:"last_1m" doc:"As last_1m, for this session alone."`
	Last5m   observe.Span     `expr:"last_5m" doc:"As last_5m, for this session alone."`
	Last10m  observe.Span     `expr:"last_10m" doc:"As last_10m, for this session alone."`
	Last1h   observe.Span     `expr:"last_1h" doc:"As last_1h, for this session alone."`
	Pattern  observe.Pattern  `expr:"pattern" doc:"As pattern, without what rests on another session or on an address alone."`
	Baseline baseline.Facts   `expr:"baseline" doc:"As baseline, from session.findings."`
	Signals  []observe.Signal `expr:"signals" doc:"As signals, but only those that this session has caused by itself."`
}

func sessionFacts(seen *observe.Observations) SessionFacts {
	s := &seen.Session
	return SessionFacts{
		Findings: findingFacts(seen.Findings.Actionable()), Growing: isGrowing(seen.Findings),
		Derived: s.Derived, Returned: s.Returned,
		Last1m: s.Last1m, Last5m: s.Last5m, Last10m: s.Last10m, Last1h: s.Last1h,
		Pattern: s.Pattern, Baseline: s.Baseline,
	}
}

// sessionSignals returns those signals of the alert that its session has caused by itself. It evaluates each matching rule
// again, with the facts of the session in place of those of the actor.
func (l *review) sessionSignals(in *Input) []observe.Signal {
	if in.Seen.Session.ID == 0 || len(l.found) == 0 {
		return nil
	}
	narrowed := evaluatorOf(l.facts)
	defer evaluators.Put(narrowed)
	narrowed.facts.narrowToSession()
	narrowed.facts.Findings = findingFacts(newsOfSession(in.Seen.Findings))

	var own []asking
	for _, a := range l.matched {
		if a.Family == "" {
			continue
		}
		if matches, err := narrowed.matches(a.when); matches && err == nil {
			own = append(own, a)
		}
	}
	return signalsOf(in, own)
}

func earlierInSession(in *Input) []observe.Signal {
	if in.Past == nil || in.Seen.Session.ID == 0 {
		return nil
	}
	return in.Past.InSession(in.State.Cluster, in.Seen.Session, EvidenceTime(in.Alert))
}

func (f *Facts) narrowToSession() {
	f.Last1m = f.Session.Last1m
	f.Last5m = f.Session.Last5m
	f.Last10m = f.Session.Last10m
	f.Last1h = f.Session.Last1h
	f.Pattern = f.Session.Pattern
	f.Baseline = f.Session.Baseline
}

// readsSessionFact reports whether a condition names a fact of the session, such as signals, or the session as a whole.
func readsSessionFact(condition, fact string) bool {
	tree, err := parser.Parse(condition)
	if err != nil || slices.Contains(shadowedFacts(tree.Node), "session") {
		return false
	}
	return needsMore(tree.Node, func(name string) bool { return name != "session" && name != "session."+fact })
}

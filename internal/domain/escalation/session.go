package escalation

import (
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/observe"
)

// SessionFacts are the facts of the request's session. Other logins of the same entity, or from the same address, add nothing.
type SessionFacts struct {
	Derived  bool             `expr:"derived" doc:"Another token has created this token. It does not come directly from a login."`
	Returned bool             `expr:"returned" doc:"A revoked login of this session is repeated. Never if its role uses several secret ids."`
	Last1m   observe.Span     `expr:"last_1m" doc:"As last_1m, for this session alone."`
	Last5m   observe.Span     `expr:"last_5m" doc:"As last_5m, for this session alone."`
	Last10m  observe.Span     `expr:"last_10m" doc:"As last_10m, for this session alone."`
	Last1h   observe.Span     `expr:"last_1h" doc:"As last_1h, for this session alone."`
	Pattern  observe.Pattern  `expr:"pattern" doc:"As pattern, without what rests on another session or on an address alone."`
	Baseline baseline.Facts   `expr:"baseline" doc:"As baseline, for this session alone, from its first sign in baseline.hands."`
	Signals  []observe.Signal `expr:"signals" doc:"As signals, but only those that this session has caused by itself."`
}

func sessionFacts(s *observe.Session) SessionFacts {
	return SessionFacts{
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

	var own []asking
	for _, a := range l.matched {
		if a.Family == "" {
			continue
		}
		if matches, err := narrowed.matches(a.when); matches && err == nil {
			own = append(own, a)
		}
	}
	return signalsOf(*in, own)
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

// readsSessionSignals reports whether a condition names session.signals, or the session as a whole.
func readsSessionSignals(condition string) bool {
	tree, err := parser.Parse(condition)
	if err != nil || shadowsSession(tree.Node) {
		return false
	}
	return needsMore(tree.Node, func(name string) bool { return name != "session" && name != "session.signals" })
}

// shadowsSession reports whether a condition has a variable of its own called session. Rules for 0.2.0 may: the fact came later.
func shadowsSession(condition ast.Node) bool {
	return ast.Find(condition, func(node ast.Node) bool {
		let, ok := node.(*ast.VariableDeclaratorNode)
		return ok && let.Name == "session"
	}) != nil
}

// sessionVariable renames such a variable, because expr rejects one that has the name of a fact.
type sessionVariable struct{}

// Visit implements ast.Visitor.
func (sessionVariable) Visit(node *ast.Node) {
	const renamed = "session (variable)" // no condition can contain this name
	switch n := (*node).(type) {
	case *ast.VariableDeclaratorNode:
		if n.Name == "session" {
			n.Name = renamed
		}
	case *ast.IdentifierNode:
		if n.Value == "session" {
			n.Value = renamed
		}
	}
}

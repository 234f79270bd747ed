package grounds

import (
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
)

// Past asks for a decision what rules had found before, and notes the answers: what is remembered changes with the
// decision.
type Past struct {
	from  escalation.Past // nil: there is nothing but what was noted
	asked bool
	found observe.Past
	acts  []acts

	sessionAsked bool
	inSession    []observe.Signal
}

// acts is how often something was done within a time.
type acts struct {
	Act    string
	Within time.Duration
	Times  int
}

// Note notes what was done at a cluster before an alert of a time, and what else is asked.
func Note(from escalation.Past, cluster string, at time.Time) *Past {
	p := &Past{from: from}
	for _, act := range []escalation.Action{escalation.Revoke, escalation.Disable} {
		for _, within := range []time.Duration{time.Hour, 24 * time.Hour} {
			if times := from.Acts(cluster, act.String(), at, within); times > 0 {
				p.acts = append(p.acts, acts{act.String(), within, times})
			}
		}
	}
	return p
}

// Of implements escalation.Past for the one subject that a decision is about.
func (p *Past) Of(cluster, subject string, at time.Time) observe.Past {
	if !p.asked && p.from != nil {
		p.found = p.from.Of(cluster, subject, at)
	}
	p.asked = true
	return p.found
}

// InSession implements escalation.Past for the one session that a decision is about.
func (p *Past) InSession(cluster string, s observe.Session, at time.Time) []observe.Signal {
	if !p.sessionAsked && p.from != nil {
		p.inSession = p.from.InSession(cluster, s, at)
	}
	p.sessionAsked = true
	return p.inSession
}

// Acts implements escalation.Past.
func (p *Past) Acts(_, act string, _ time.Time, within time.Duration) int {
	for _, done := range p.acts {
		if done.Act == act && done.Within == within {
			return done.Times
		}
	}
	return 0
}

// past is the JSON form of the answers.
type past struct {
	Signals []signal        `json:",omitempty"`
	Around  []signal        `json:",omitempty"`
	Asked   []observe.Asked `json:",omitempty"`
	Acts    []acts          `json:",omitempty"`
	Session []signal        `json:",omitempty"`
}

// signal has what the JSON form of a signal leaves out.
type signal struct {
	observe.Signal
	Age  time.Duration `json:",omitempty"`
	Same bool          `json:",omitempty"`
}

// written is nil where nothing was found.
func (p *Past) written() *past {
	if len(p.found.Signals)+len(p.found.Around)+len(p.found.Asked)+len(p.acts)+len(p.inSession) == 0 {
		return nil
	}
	return &past{
		Signals: signalsOf(p.found.Signals), Around: signalsOf(p.found.Around), Asked: p.found.Asked, Acts: p.acts,
		Session: signalsOf(p.inSession),
	}
}

func signalsOf(found []observe.Signal) []signal {
	signals := make([]signal, len(found))
	for i, one := range found {
		signals[i] = signal{one, one.Age, one.Same}
	}
	return signals
}

func (p *past) read() *Past {
	if p == nil {
		return new(Past)
	}
	return &Past{
		found: observe.Past{Signals: p.signals(p.Signals), Around: p.signals(p.Around), Asked: p.Asked},
		acts:  p.Acts, inSession: p.signals(p.Session),
	}
}

func (*past) signals(kept []signal) []observe.Signal {
	if len(kept) == 0 {
		return nil
	}
	found := make([]observe.Signal, len(kept))
	for i, one := range kept {
		found[i] = one.Signal
		found[i].Age, found[i].Same = one.Age, one.Same
	}
	return found
}

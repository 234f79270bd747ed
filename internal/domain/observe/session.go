package observe

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/session"
)

// Session is what is known of the session of a request: the subject's facts, counted for that session alone.
type Session struct {
	ID       session.ID `json:",omitempty"`
	Login    session.ID `json:",omitempty"`
	Derived  bool       `json:",omitempty"`
	Returned bool       `json:",omitempty"`
	Reset    time.Time  `json:",omitzero"`

	Last1m   Span           `json:",omitzero"`
	Last5m   Span           `json:",omitzero"`
	Last10m  Span           `json:",omitzero"`
	Last1h   Span           `json:",omitzero"`
	Pattern  Pattern        `json:",omitzero"`
	Baseline baseline.Facts `json:",omitzero"` // filled by Detect
}

// wholeSubject selects the acts of all sessions of a subject.
const wholeSubject session.ID = 0

// isIn reports whether an act belongs to a session, or to wholeSubject.
func (s *state) isIn(a *act, id session.ID) bool {
	return id == wholeSubject || s.Origins[a.Origin].Session == id
}

// EndSessions ends the sessions of a subject, because an operator has given a verdict or undone a response.
func (w *Windows) EndSessions(cluster, subject string, at time.Time) {
	w.sessions.End(cluster, subject, at)
}

// SessionOf identifies the session of a record that Add does not count, because it is truncated or stale.
func (w *Windows) SessionOf(cluster, subject string, record *alert.Record) Session {
	found := w.sessions.Observe(cluster, subject, record, w.revocations)
	return Session{ID: found.ID, Login: found.Login, Derived: found.Derived}
}

// observeSession counts the acts of the record's session. a is the record's act, and seen is what is known of the subject.
func (w *Windows) observeSession(s *subject, d Doing, a act, seen *Observations) Session {
	if d.session.ID == 0 {
		return Session{}
	}
	spans := [...]Span{seen.Last1m, seen.Last5m, seen.Last10m, seen.Last1h}
	if slices.ContainsFunc(s.Origins, func(o origin) bool { return o.Session != d.session.ID }) {
		spans = w.count(s, d.Record.Time.UnixMicro(), d.session.ID)
	}
	own := Session{
		ID: d.session.ID, Login: d.session.Login, Derived: d.session.Derived, Returned: d.session.Returned, Reset: d.session.Reset,
		Last1m: spans[0], Last5m: spans[1], Last10m: spans[2], Last1h: spans[3],
	}
	if !d.Record.Forwarded {
		own.Pattern = w.sessionPattern(s, d, a, seen.Pattern, own.Last1h)
	}
	return own
}

// sessionPattern reduces the patterns of a subject to those that the session itself shows. It drops each that rests on
// another session of the entity, or only on a shared address.
func (w *Windows) sessionPattern(s *subject, d Doing, a act, p Pattern, lastHour Span) Pattern {
	p.Reminted = d.session.Reminted
	p.TwoNetworks = p.TwoNetworks && d.session.ID != d.session.Login // where it has logged in, the token is with its owner
	p.ListThenRead = w.listedThenRead(s, a, lastHour, d.session.ID)
	p.Guessed = p.Guessed && w.shared.guessedByName(d, a)
	p.SelfGranted = p.SelfGranted && w.shared.selfGranted(d, a, author.isHolderOf)
	p.TakenOver = p.TakenOver && movedToNewNetwork(a) && d.Record.Time.Sub(d.session.Reset) >= accountWithin
	p.OtherCase = p.OtherCase && w.shared.Denials.Kept[denialKey(d)].Session == d.session.ID
	p.Intercepted = false // the second user of a wrapping token is usually its intended recipient
	w.shared.countSeries(d, a, sessionSubject(d.session.ID), &p)
	return p
}

// guessedByName reports whether logins with the user's own name have failed since the user's sessions were last ended. Logins
// that fail while custom-vault keeps the entity disabled are no guesses, and other names at the same address prove nothing.
func (s *shared) guessedByName(d Doing, a act) bool {
	within := min(guessWithin, d.Record.Time.Sub(d.session.Reset))
	all, here := s.failed(loginKey(d, nameOf(d.Record)), addressOf(d.Record), a.At, within)
	return here > 0 || all >= guesses
}

// isHolderOf reports whether the author made a request: in the same session, or after another login from the same address.
func (by author) isHolderOf(d Doing) bool {
	return by.Session == d.session.ID || (by.Subject == sumOf(d.Subject) && by.isAt(d.Record))
}

// sessionPrefix starts the name under which Findings keeps the signals of a session.
const sessionPrefix = "session:"

func sessionSubject(id session.ID) string { return sessionPrefix + strconv.FormatUint(uint64(id), 16) }

func isSession(subject string) bool { return strings.HasPrefix(subject, sessionPrefix) }

// loginRows are the rows of docs/detections.md that say that a login itself is the attacker's.
var loginRows = []string{"F3", "C8"}

// KeepInSession remembers signals that a session has caused by itself.
func (f *Findings) KeepInSession(cluster string, id session.ID, at time.Time, signals []Signal) {
	if id != 0 {
		f.Keep(cluster, sessionSubject(id), at, signals, nil)
	}
}

// InSession returns the earlier signals of a session. A guessed or reset password counts for all tokens of that login.
func (f *Findings) InSession(cluster string, s Session, at time.Time) []Signal {
	signals := f.signalsOfSession(cluster, s.ID, at)
	if s.Login == s.ID {
		return signals
	}
	for _, signal := range f.signalsOfSession(cluster, s.Login, at) {
		if slices.Contains(loginRows, signal.Row) {
			signals = append(signals, signal)
		}
	}
	return signals
}

func (f *Findings) signalsOfSession(cluster string, id session.ID, at time.Time) []Signal {
	subject := sessionSubject(id)
	found := f.subjects[cluster+"\x00"+subject]
	if found == nil {
		return nil
	}
	return shown(slices.Clone(found.signals), subject, at, maxFound)
}

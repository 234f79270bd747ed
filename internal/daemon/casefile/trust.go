package casefile

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/store"
)

// trustDays is how far Trust looks back, today included.
const trustDays = 30

// Trust is what the rules have asked for lately, and what people found: the evidence for arming. Its JSON form is a contract: fields
// are only ever added.
type Trust struct {
	Since   time.Time     `json:"since"`
	Actions []ActionTrust `json:"actions"`
}

// ActionTrust is the record of one response. It counts incidents.
type ActionTrust struct {
	Action  escalation.Action `json:"action"`
	Mode    string            `json:"mode"`    // observe, approve or armed
	Would   Verdicts          `json:"would"`   // in which it was carried out, or would have been if it were armed
	Carried int               `json:"carried"` // of those
	Held    Verdicts          `json:"held"`    // in which a rule asked for it, and another guard stood against it
	Days    []Verdicts        `json:"days"`    // Would, from Since on
	Rules   []RuleTrust       `json:"rules"`   // Would, the busiest first
	Wrong   []Row             `json:"wrong"`   // the last of Would that were no attack
}

// RuleTrust is the share of one rule.
type RuleTrust struct {
	Rule string `json:"rule"`
	Verdicts
}

// Verdicts counts incidents by what people found.
type Verdicts struct {
	Attack     int `json:"true"`
	FalseAlarm int `json:"false"`
	Benign     int `json:"benign"`
	Open       int `json:"open"`
}

// All is their sum.
func (v Verdicts) All() int { return v.Attack + v.Wrong() + v.Open }

// Wrong counts those in which a response would have hit somebody innocent.
func (v Verdicts) Wrong() int { return v.FalseAlarm + v.Benign }

func (v *Verdicts) add(t store.Tally) {
	switch t.Verdict {
	case incident.Attack:
		v.Attack += t.N
	case incident.FalseAlarm:
		v.FalseAlarm += t.N
	case incident.Benign:
		v.Benign += t.N
	default:
		v.Open += t.N
	}
}

// Trust reads the last 30 days. It leaves Mode to its caller.
func (b *Browser) Trust(ctx context.Context, now time.Time) (Trust, error) {
	t := Trust{Since: now.UTC().Truncate(24*time.Hour).AddDate(0, 0, 1-trustDays)}
	tallies, err := b.index.Tallies(ctx, t.Since)
	for act := escalation.Revoke; act <= escalation.Seal && err == nil; act++ {
		a := trustOf(act, tallies, t.Since)
		a.Wrong, err = b.wrong(ctx, act, t.Since, now)
		t.Actions = append(t.Actions, a)
	}
	return t, err
}

// trustOf is pure.
func trustOf(act escalation.Action, tallies []store.Tally, since time.Time) ActionTrust {
	a := ActionTrust{Action: act, Days: make([]Verdicts, trustDays), Rules: []RuleTrust{}}
	for _, t := range tallies {
		switch {
		case t.Action != act:
			continue
		case t.Fate == store.AskHeld:
			a.Held.add(t)
			continue
		case t.Fate == store.AskCarried:
			a.Carried += t.N
		}
		a.Would.add(t)
		a.Days[min(int(t.Day.Sub(since)/(24*time.Hour)), trustDays-1)].add(t) // a clock may have been ahead
		at := slices.IndexFunc(a.Rules, func(r RuleTrust) bool { return r.Rule == t.Rule })
		if at < 0 {
			at, a.Rules = len(a.Rules), append(a.Rules, RuleTrust{Rule: t.Rule})
		}
		a.Rules[at].add(t)
	}
	slices.SortFunc(a.Rules, func(a, b RuleTrust) int { return cmp.Or(b.All()-a.All(), strings.Compare(a.Rule, b.Rule)) })
	return a
}

func (b *Browser) wrong(ctx context.Context, act escalation.Action, since, now time.Time) ([]Row, error) {
	var all []store.Judged
	for _, fate := range []store.AskFate{store.AskUnarmed, store.AskCarried} {
		for _, verdict := range []incident.Verdict{incident.FalseAlarm, incident.Benign} {
			some, err := b.index.Tallied(ctx, store.Tally{Day: since, Action: act, Fate: fate, Verdict: verdict}, fewEarlier)
			if err != nil {
				return nil, err
			}
			all = append(all, some...)
		}
	}
	slices.SortFunc(all, func(a, b store.Judged) int { return b.Opened.Compare(a.Opened) })
	return b.rows(ctx, all[:min(len(all), fewEarlier)], now)
}

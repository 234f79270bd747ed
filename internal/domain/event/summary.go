package event

import (
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
)

// Summary is what is known of many requests of one actor.
type Summary struct {
	Gravest    escalation.Input // the alert about which a rule asked for most
	Asked      escalation.Action
	Who        identity.Identity
	Activities []Activity
	Span       time.Duration // from the first request to the last
	From       string        // " from 192.0.2.1"
}

// Sentence says what happened: the two worst activities with their number, else what the gravest alert tells.
func (s Summary) Sentence() string {
	if len(s.Activities) == 0 || s.Gravest.Alert.Record == nil {
		return Description(s.Gravest)
	}
	worst, who := s.Activities[0], display.Word(s.Who.Name(), maxPath)
	switch {
	case s.Who.Rung == identity.RungNobody:
		who = "Somebody without a valid token"
	case escalation.KindOf(s.Who) == "root" && s.Who.Entity == nil:
		who = "A root token"
	}
	text := who + " " + worst.text()
	if refuted(s.Gravest) && s.Asked < escalation.Notify {
		text = "False alarm. " + text
	}
	for _, next := range s.Activities[1:] {
		if tail := activityKinds[next.kind].tail; next.happened && (tail == "" || tail != activityKinds[worst.kind].tail) {
			text += " and " + next.text()
			break
		}
	}
	if span := Lasted(s.Span); span != "" && (len(s.Activities) > 1 || worst.requests > 1) {
		text += " within " + span
	}
	text += s.From
	if refused := worst.refused(); refused != "" {
		text += ". " + strings.ToUpper(refused[:1]) + refused[1:]
	}
	return text
}

// Lasted is how long something took; empty: no time at all.
func Lasted(span time.Duration) string {
	switch {
	case span < time.Second:
		return ""
	case span < 2*time.Minute:
		return display.Count(int64(span/time.Second), "second")
	case span < 2*time.Hour:
		return display.Count(int64(span.Round(time.Minute)/time.Minute), "minute")
	case span < 48*time.Hour:
		return display.Count(int64(span.Round(time.Hour)/time.Hour), "hour")
	}
	return display.Count(int64(span/(24*time.Hour)), "day")
}

package event

import (
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// maxSentence is how long a sentence may become, in bytes. Wazuh makes descriptions of less than 1,024; of a longer one
// it shows the name of the field and nothing else (ParseRuleComment).
const maxSentence = 1000

// maxShown is how much of a stranger's text a sentence shows, in bytes.
const maxShown = 120

// account tells somebody who has half a minute who did what, why that matters, what custom-vault does about it, and
// what to do next. Each part is a sentence or more. What has to be known before all else leads.
type account struct {
	lead, did, when, extent, why, response string
	next                                   []Step
}

// String leaves out what is needed least until the text is short enough. The beginning is read in the subject of a
// mail, and the end says what to do.
func (a account) String() string {
	whole := func() string {
		var parts []string
		for _, part := range [][2]string{
			{"", a.lead}, {"", a.did}, {"", a.when}, {"", a.extent}, {"Why: ", a.why}, {"", a.response}, {"Next: ", textOf(a.next)},
		} {
			if part[1] != "" {
				parts = append(parts, stopped(part[0]+part[1]))
			}
		}
		return display.Visible(strings.Join(parts, " "))
	}
	for _, part := range []*string{&a.extent, &a.why, &a.response} {
		if len(whole()) <= maxSentence {
			return whole()
		}
		*part = ""
	}
	if over := len(whole()) - maxSentence; over > 0 {
		a.did = display.Clip(a.did, max(0, len(a.did)-over))
	}
	return display.Clip(whole(), maxSentence)
}

// stopped ends a sentence with a stop.
func stopped(text string) string { return strings.TrimSuffix(text, ".") + "." }

// describe gives an event its sentence, and the same parts as fields.
func (e *Event) describe(a account) {
	e.Sentence, e.Why, e.Do = a.String(), a.why, textOf(a.next)
	e.Wording = a.wording()
}

// accountOf tells of a decided alert.
func accountOf(in escalation.Input, d escalation.Decision, level int, incident string) account {
	a := account{why: Why(in, d), response: responseText(in, d)}
	if record := in.Alert.Record; record != nil {
		a.did = sentenceOf(in.Identity, record)
		if e := in.Evidence; e == nil || e.Claim.Within == time.Minute && in.Seen.Lately.Paths > 1 {
			a.extent = extentText(in.Seen.Lately, record)
		}
	} else {
		a.did = messageText(in.Alert)
	}
	switch {
	case d.Carried():
		a.lead = beginningText(in, d)
	case movedOn(d):
		if a.when = movedOnText(in, d); !refuted(in) {
			a.lead = "An attack from before Vault was sealed"
		}
	case refuted(in) && len(d.Besides) == 0:
		a.lead, a.response = "False alarm", ""
	case d.Silence != nil:
		a.response = strings.TrimSpace(a.response + " This is " + d.Silence.String() + ".")
	case level < in.Alert.Rule.Level && loweredBy(in, d) != "":
		a.response = strings.TrimSpace(a.response + " This is expected: " + loweredBy(in, d) + ".")
	}
	if movedOn(d) && in.State.Closed.Open {
		a.why = strings.TrimPrefix(a.why+"; since Vault was unsealed, tokens from before work again", "; ")
	}
	if level >= reviewLevel {
		a.next = nextSteps(in, d, incident)
	}
	return a
}

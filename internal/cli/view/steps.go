package view

import (
	"fmt"
	"io"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/display"
)

// sourceText says what the place of a line is worth.
func sourceText(standing config.Trust) string {
	switch standing {
	case config.Declared:
		return ""
	case config.Undeclared:
		return " (no sources are configured)"
	case config.Elsewhere:
	}
	return " (NOT A SOURCE of any cluster: the line may be forged)"
}

func heldText(held []escalation.Held) string {
	words := make([]string, len(held))
	for i, h := range held {
		words[i] = h.Reason
	}
	return strings.Join(words, "; ")
}

// WriteSteps tells a person what the pipeline has found out and decided, stage by stage.
func WriteSteps(w io.Writer, d pipeline.Decided) error {
	out := steps(d)
	switch {
	case d.Event != nil:
		out.Say("event", d.Event.Sentence)
	case d.Folded:
		out.Say("event", "none: it repeats an earlier one, and a summary counts it")
	default:
		out.Say("event", "none: with publish.what: notable such an alert has no event")
	}
	return out.Write(w)
}

func steps(d pipeline.Decided) display.Sheet {
	var out display.Sheet
	say := out.Say
	cluster := d.Cluster
	if cluster == "" {
		cluster = "none (its agent is in no configured cluster)"
	}
	say("alert", fmt.Sprintf("%s, rule %s, level %d: %s", d.Alert.ID, d.Alert.Rule.Shown(), d.Alert.Rule.Level, d.Alert.Rule.Description))
	say("agent", fmt.Sprintf("%s %s, cluster %s", d.Alert.Agent.ID, d.Alert.Agent.Name, cluster))
	say("from", d.Alert.Location+sourceText(d.Trust))
	if d.Identity.Rung == identity.RungNone && d.Alert.Record != nil {
		say("who", "not asked: the line may be forged, and so may the name in it")
	}
	if d.Identity.Rung != identity.RungNone && d.Alert.Record != nil {
		out = append(out, d.Identity.Describe()...)
	}
	if d.Seen.Subject != "" {
		say("seen", fmt.Sprintf("within a minute %s; within an hour %s", deeds(d.Seen.Last1m), deeds(d.Seen.Last1h)))
	}
	sayDecision(say, d.Decision)
	return out
}

// deeds says what somebody did within a length of time.
func deeds(s observe.Span) string {
	if s.Requests+s.FailedLogins == 0 {
		return "nothing that counts"
	}
	words := []string{display.Count(s.Requests, "request")}
	for _, part := range []struct {
		number int
		thing  string
	}{{s.Reads, "read"}, {s.Lists, "list"}, {s.Writes, "write"}, {s.Deletes, "delete"}, {s.Denied, "refusal"}, {s.FailedLogins,
		"failed login"}, {s.Paths, "path"}, {s.Addresses, "address"}} {
		if part.number > 0 {
			words = append(words, display.Count(part.number, part.thing))
		}
	}
	if s.AtLeast {
		words = append(words, "and more")
	}
	return strings.Join(words, ", ")
}

// sayDecision tells what was decided, why, and what held more back.
func sayDecision(say func(name, text string), d escalation.Decision) {
	asked := fmt.Sprintf("rule %s asked for %s", d.Rule, d.Wanted)
	if len(d.Matched) == 0 {
		asked = "no rule matched"
	}
	say("decision", fmt.Sprintf("%s (%s)", d.Action, asked))
	if d.Alone {
		say("  alone", "the rule needs no second signal")
	}
	for _, reason := range d.Reasons {
		say("  because", reason)
	}
	for _, held := range d.Held {
		say("  held by", held.Guard+": "+held.Reason)
	}
	if d.Silence != nil {
		say("  quiet", d.Silence.String())
	}
	if d.Undone != "" {
		say("  by hand", d.Undone)
	}
	for _, act := range d.Also {
		if !act.Asks {
			say("  also", fmt.Sprintf("%s (rule %s asked for it)", act.Action, act.Rule))
		}
	}
	for _, rung := range d.Below {
		say("  not yet", fmt.Sprintf("%s: %s", rung.Action, heldText(rung.Held)))
	}
	if next, ok := d.Next(); ok && (len(d.Held) == 0 || next.Action != d.Wanted) {
		say("  not yet", fmt.Sprintf("%s: %s", next.Action, heldText(next.Held)))
	}
}

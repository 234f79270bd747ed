package pages

import (
	"fmt"
	"html/template"
	"net/url"
	"strings"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/response"
)

func functions() template.FuncMap {
	return template.FuncMap{
		"ago": ago, "left": left, "sentence": sentence, "capital": capital, "link": link, "gravity": gravity, "state": state,
		"standing": standing, "share": share, "question": questionOf, "called": casefile.Called, "count": display.Count[int],
		"many": display.Many[int], "join": strings.Join, "few": few,
		"stamp": func(t time.Time) string { return t.UTC().Format("2 Jan 15:04 UTC") },
		"clock": func(t time.Time) string { return t.UTC().Format(time.TimeOnly) },
		"day":   func(t time.Time) string { return t.UTC().Format("2 Jan 2006") },
		"iso":   func(t time.Time) string { return t.UTC().Format(time.RFC3339) },
	}
}

func span(d time.Duration) string {
	switch {
	case d < time.Hour:
		return fmt.Sprintf("%d min", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", int(d.Hours()))
	}
	return fmt.Sprintf("%d days", int(d.Hours()/24))
}

func ago(t time.Time) string {
	if time.Since(t) < time.Minute {
		return "just now"
	}
	return span(time.Since(t)) + " ago"
}

func left(t time.Time) string {
	if time.Until(t) < time.Minute {
		return "under a minute"
	}
	return span(time.Until(t))
}

// capital is for our own words only: a name that begins a text keeps its letters.
func capital(text string) string {
	if text == "" || text[0] >= 0x80 || strings.HasPrefix(text, "custom-vault") {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

func sentence(text string) string {
	if text = strings.TrimRight(text, " .:;"); text == "" {
		return ""
	}
	return text + "."
}

// link is a page of ours, with names and values of its query by turns.
func link(path string, pairs ...string) string {
	query := make(url.Values)
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			query.Set(pairs[i], pairs[i+1])
		}
	}
	return strings.TrimSuffix(path+"?"+query.Encode(), "?")
}

// shortList is the first items of a list, and how many are left out.
type shortList struct {
	Items []string
	More  int
}

func few(n int, all []string) shortList { return shortList{all[:min(n, len(all))], max(0, len(all)-n)} }

// share is a width or a height in an SVG. What is there at all can be seen.
func share(part, whole int) string {
	if part <= 0 {
		return "0"
	}
	return fmt.Sprintf("%.1f%%", max(1, 100*float64(part)/float64(max(whole, part))))
}

// chip is a word with a colour: bad, warn, good, info or plain.
type chip struct{ Text, Tone string }

func gravity(asked escalation.Action) chip {
	switch {
	case asked >= escalation.Seal:
		return chip{"Critical", "bad"}
	case asked >= escalation.Revoke:
		return chip{"Serious", "bad"}
	case asked == escalation.Notify:
		return chip{"Suspicious", "warn"}
	}
	return chip{"Low", "plain"}
}

func state(s casefile.State, verdict string) chip {
	switch s {
	case casefile.Waiting:
		return chip{"Waits for approval", "warn"}
	case casefile.Responding:
		return chip{"Responding", "info"}
	case casefile.Partly:
		return chip{"Response not confirmed", "bad"}
	case casefile.Contained:
		return chip{"Response done", "good"}
	case casefile.Closed:
		return chip{"Closed: " + incident.Verdict(verdict).Means(), "plain"}
	case casefile.Watched:
		return chip{"Only watched", "plain"}
	default:
		return chip{"Open", "info"}
	}
}

func standing(s response.Standing) chip {
	switch {
	case s.State == response.PlanClosed || s.State == response.PlanFound:
		return chip{"Done, and Vault confirms it", "good"}
	case !s.Over():
		return chip{"Under way", "info"}
	case s.State == response.StandingHeld || s.State == response.PlanCancelled:
		return chip{"Not done", "warn"}
	}
	return chip{"Not confirmed", "bad"}
}

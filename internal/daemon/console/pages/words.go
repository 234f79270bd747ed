package pages

import (
	"fmt"
	"html/template"
	"net/url"
	"strings"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/response"
)

const (
	fewNames     = 3
	maxNameBytes = 60
)

func functions() template.FuncMap {
	return template.FuncMap{
		"ago": ago, "left": left, "sentence": sentence, "capital": capital, "link": link, "severity": severity, "status": status,
		"need": need, "effect": effect, "liveness": liveness, "parent": parentLabel, "ranges": timeRanges,
		"standing": standing, "share": share, "question": questionOf, "called": casefile.Called, "count": display.Count[int],
		"many": display.Many[int], "join": strings.Join,
		"few":   func(names []string) string { return display.Few(names, fewNames, maxNameBytes) },
		"stamp": func(t time.Time) string { return t.UTC().Format("2 Jan 15:04 UTC") },
		"clock": func(t time.Time) string { return t.UTC().Format(time.TimeOnly) },
		"day":   func(t time.Time) string { return t.UTC().Format("2 Jan 2006") },
		"iso":   func(t time.Time) string { return t.UTC().Format(time.RFC3339) },
	}
}

func ago(t time.Time) string {
	if time.Since(t) < time.Minute {
		return "just now"
	}
	return display.Span(time.Since(t)) + " ago"
}

func left(t time.Time) string { return display.Span(time.Until(t)) }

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

// share is a width or a height in an SVG. What is there at all can be seen.
func share(part, whole int) string {
	if part <= 0 {
		return "0"
	}
	return fmt.Sprintf("%.1f%%", max(1, 100*float64(part)/float64(max(whole, part))))
}

// chip is a word with a colour: bad, warn, good, info or plain.
type chip struct{ Text, Tone string }

func severity(s incident.Severity) chip {
	tones := map[incident.Severity]string{incident.Critical: "bad solid", incident.High: "bad", incident.Medium: "warn", incident.Low: "plain"}
	return chip{capital(s.String()), tones[s]}
}

func status(h incidentview.Header) chip {
	if h.Observation && h.Status == incident.StatusOpen {
		return chip{"Observation", "plain"}
	}
	tones := map[incident.Status]string{
		incident.StatusOpen: "info", incident.StatusAcknowledged: "plain", incident.StatusPartlyContained: "warn",
		incident.StatusContained: "good", incident.StatusClosed: "plain",
	}
	return chip{h.Status.Label(), tones[h.Status]}
}

// need is the zero chip if the incident needs nothing.
func need(n incidentview.Need) chip {
	return map[incidentview.Need]chip{
		incidentview.NeedApproval: {"Approval", "warn"}, incidentview.NeedAction: {"Action", "bad"},
		incidentview.NeedTriage: {"Triage", "info"}, incidentview.NeedFollowUp: {"Follow-up", "plain"},
	}[n]
}

// effect is the tone of a response. Only one that still holds is green.
func effect(e incidentview.Effect) string {
	return map[incidentview.Effect]string{
		incidentview.EffectPending: "warn", incidentview.EffectRunning: "info", incidentview.EffectActive: "good",
		incidentview.EffectPartial: "warn", incidentview.EffectFailed: "bad",
	}[e]
}

// parentLabel names the credential that produced another; empty for a root.
func parentLabel(all []incidentview.Credential, child incidentview.Credential) string {
	for _, c := range all {
		if child.Parent != "" && c.ID == child.Parent {
			return c.Label
		}
	}
	return ""
}

func standing(s response.Standing) chip {
	switch {
	case s.State == response.PlanClosed || s.State == response.PlanFound:
		return chip{"Confirmed by Vault", "good"}
	case !s.Over():
		return chip{"In progress", "info"}
	case s.State == response.StandingHeld || s.State == response.PlanCancelled:
		return chip{"Not carried out", "warn"}
	}
	return chip{"Not confirmed", "bad"}
}

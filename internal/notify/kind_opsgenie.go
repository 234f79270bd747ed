package notify

import (
	"context"
	"fmt"

	"custom-vault/internal/config"
)

func opsgenieKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "opsgenie", Needs: []string{"token_file"},
			DefaultURL: func(config.Notify) string { return "https://api.opsgenie.com/v2/alerts" },
		},
		perMinute: 120, together: true, send: (*Destination).sendOpsgenie,
	}
}

func (d *Destination) sendOpsgenie(ctx context.Context, n Notice, thread string) (answer, string, *Failure) {
	requests, err := Opsgenie(n, thread != "")
	var a answer
	var f *Failure
	for _, request := range requests {
		if a, f = d.ask(ctx, "GenieKey", request, err); f != nil {
			break
		}
	}
	return a, known, f
}

type opsgenieAlert struct {
	Message     string            `json:"message"`
	Alias       string            `json:"alias"`
	Description string            `json:"description"`
	Entity      string            `json:"entity,omitempty"`
	Source      string            `json:"source"`
	Priority    string            `json:"priority"`
	Tags        []string          `json:"tags"`
	Details     map[string]string `json:"details"`
}

// Opsgenie writes requests for the Alert API, which Jira Service Management has, too. The alert there follows our
// incident. known says that there is one. A message has at most 130 characters, and a description 15,000
// (https://docs.opsgenie.com/docs/alert-api).
//
// A second alert with the same alias only raises a count
// (https://support.atlassian.com/opsgenie/docs/what-is-alert-de-duplication), so its text goes into a note. The alert
// is sent all the same: it calls people if they have closed the first one.
func Opsgenie(n Notice, known bool) ([]Request, error) {
	s := n.story()
	text := plain.write(14_000, append([]piece{words(s.text + "\n\n")}, s.whatNext()...)...)
	var requests []Request
	if s.step == calls || s.step == goesOn && !known {
		m, err := jsonMessage(opsgenieAlert{
			Message: plain.write(130, words(s.title)), Alias: n.Thread(), Description: text,
			Entity: plain.write(200, words(s.cluster)), Source: source, Priority: grade(s.level, "P1", "P2", "P3", "P5"), Tags: []string{source,
				string(n[0].Kind)},
			Details: map[string]string{"incident": s.incident, "level": fmt.Sprint(s.level), "belongs to": plain.write(1000, s.facts()...)},
		})
		if requests = append(requests, Request{Message: m}); err != nil || !known {
			return requests, err
		}
	}
	m, err := jsonMessage(map[string]string{"source": source, "note": text})
	action := map[step]string{calls: "notes", goesOn: "notes", acknowledged: "acknowledge", over: "close"}[s.step]
	return append(requests, Request{m, "/" + n.Thread() + "/" + action + "?identifierType=alias"}), err
}

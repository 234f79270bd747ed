package incidentview_test

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/domain/lineage"
)

const (
	owner    = "10.0.0.7"
	attacker = "198.51.100.7"
)

var start = time.Date(2026, 10, 20, 14, 0, 0, 0, time.UTC)

// step is one request of a story.
type step struct {
	token, from, path string
	child             string // the accessor of the token that it creates
	marks             []mark
}

type mark func(*incidentview.Alert)

func read(token, from, secret string, marks ...mark) step {
	return step{token: token, from: from, path: "secret/data/" + secret, marks: marks}
}

func pages(a *incidentview.Alert)   { a.Decision.Wanted = escalation.Notify }
func earlier(a *incidentview.Alert) { a.Before = true }
func outside(a *incidentview.Alert) { a.Input.Place.Outside = true }
func grave(a *incidentview.Alert)   { a.Input.Alert.Rule.Level = incident.PagingLevel }

func replayed(a *incidentview.Alert) {
	a.Input.Seen.Findings = detector.Findings{{Kind: detector.TokenReplay, Confidence: detector.High, Session: 1}}
}

func summed(a *incidentview.Alert) {
	a.Input.Seen.Findings = detector.Findings{{Kind: detector.BulkRead, Confidence: detector.Medium}}
}

// factsOf tells a story, with one request a second.
func factsOf(steps ...step) incidentview.Facts {
	f := incidentview.Facts{Incident: incident.Incident{ID: "inc-1", Severity: incident.High, Opened: start}, Now: start.Add(time.Hour)}
	for i, s := range steps {
		var a incidentview.Alert
		a.Input.Alert = s.alert(i)
		a.Input.Identity.Accessor = s.token
		for _, mark := range s.marks {
			mark(&a)
		}
		f.Alerts = append(f.Alerts, a)
	}
	return f
}

func (s step) alert(number int) *alert.Alert {
	at := start.Add(time.Duration(number) * time.Second)
	operation, mount, answer := "read", "kv", `{"data":{"data":{"password":"x"}}}`
	if s.child != "" {
		operation, mount, answer = "update", "token", fmt.Sprintf(`{"auth":{"accessor":%q}}`, s.child)
	}
	record := fmt.Sprintf(`{"time":%q,"type":"response","auth":{"accessor":%q},"response":%s,`+
		`"request":{"id":"r-%d","operation":%q,"path":%q,"mount_type":%q,"remote_address":%q}}`,
		at.Format(time.RFC3339), s.token, answer, number, operation, s.path, mount, s.from)
	parsed, err := alert.Parse(fmt.Appendf(nil, `{"timestamp":%q,"id":"1.%d","location":"l","agent":{"id":"001"},`+
		`"decoder":{"name":"vault-audit"},"rule":{"id":"100612","level":3,"groups":["vault"]},"full_log":%q}`,
		at.Format("2006-01-02T15:04:05.000-0700"), number, record))
	if err != nil {
		panic(err) // the test's own values
	}
	return parsed
}

func revocationOf(targets ...incidentview.Target) incidentview.Plan {
	return incidentview.Plan{Action: escalation.Revoke, Effect: incidentview.EffectActive, Credentials: targets}
}

func ended(accessor string) incidentview.Target {
	return incidentview.Target{Kind: lineage.Token, Key: accessor, Ended: true}
}

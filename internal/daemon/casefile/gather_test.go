package casefile

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
)

// asked are requests, each a second after the one before: "read secret/data/a", and with a "!" in front, one that
// failed.
func asked(from string, texts ...string) []seen {
	var alerts []seen
	for i, text := range texts {
		text, fails := strings.CutPrefix(text, "!")
		operation, path, _ := strings.Cut(text, " ")
		mount, _, _ := strings.Cut(path, "/")
		kind := map[string]string{"secret": "kv", "sys": "system"}[mount]
		record := &alert.Record{
			Type: "response", RequestID: fmt.Sprint(from, i), Time: now.Add(time.Duration(i) * time.Second), Operation: operation, Path: path, MountType: kind, MountPoint: mount + "/",
			RemoteAddress: from, Client: alert.Client{Address: from}, Response: alert.Response{Failed: fails},
		}
		alerts = append(alerts, seen{in: escalation.Input{Alert: &alert.Alert{Kind: alert.KindAudit, Record: record}}})
	}
	return alerts
}

// The first suspicious request is seldom the first one of the attack. What the same login did long before, or
// elsewhere, is not part of it.
func TestWhatLedUpToAnIncidentBelongsToIt(t *testing.T) {
	t.Parallel()
	alerts := append(asked("192.0.2.1", "read secret/data/long-ago"), asked("192.0.2.1", "read secret/data/a", "read secret/data/b", "read secret/data/c")...)
	alerts = append(alerts[:2:2], append(asked("198.51.100.1", "read secret/data/elsewhere"), alerts[2:]...)...)
	alerts[0].in.Alert.Record.Time = now.Add(-2 * pause)
	for i := range alerts[:4] {
		alerts[i].before = true
	}
	leadUp(alerts)
	var own []string
	for _, s := range alerts {
		if !s.before {
			own = append(own, strings.TrimPrefix(s.in.Alert.Record.Path, "secret/data/"))
		}
	}
	if got := strings.Join(own, " "); got != "a b c" {
		t.Errorf("the incident has %q", got)
	}
}

// A login says whose it is, and not who used it.
func TestWhetherALoginWasMisused(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		matched    string
		implies    []escalation.Implication
		confidence identity.Confidence
		misused    bool
	}{
		{"notable", nil, identity.Confirmed, false},
		{"one-of-yours", []escalation.Implication{escalation.OtherHands}, identity.Confirmed, true},
		{"token-in-two-networks", nil, identity.Confirmed, true},
		{"token-in-two-networks", nil, identity.Unconfirmed, false},
	} {
		alerts := []seen{{}, {decision: escalation.Decision{Matched: []string{c.matched}, Implies: c.implies}}}
		if misused := isMisused(alerts, Actor{Identity: identity.Identity{Confidence: c.confidence}}); misused != c.misused {
			t.Errorf("%s, %s: %t", c.matched, c.confidence, misused)
		}
	}
}

// Whoever has the token with which another one was made can make the next one.
func TestTheTokenThatMakesOthersIsRevokedFirst(t *testing.T) {
	t.Parallel()
	root := identity.Identity{Policies: identity.Policies{All: []string{"root"}}}
	n := Incident{View: incidentview.View{Next: []event.Step{{Text: "Revoke", Action: event.StepRevoke, Target: "child"}}}}
	n.revokeFirst("x; reboot", root)
	n.revokeFirst("maker", root)
	if len(n.Next) != 2 || n.Next[0].Commands[0] != "vault token revoke -accessor maker" || n.View.Next[0].Target != "maker" {
		t.Errorf("%+v", n.View.Next)
	}
	closed := Incident{View: incidentview.View{Header: incidentview.Header{Status: incident.StatusClosed}}}
	if closed.revokeFirst("maker", root); len(closed.Next) > 0 {
		t.Errorf("a closed incident has steps: %+v", closed.Next)
	}
}

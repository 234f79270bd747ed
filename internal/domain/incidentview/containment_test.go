package incidentview_test

import (
	"slices"
	"testing"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/domain/lineage"
)

func TestAnIncidentIsContainedWhenNoTokenOfTheAttackerWorks(t *testing.T) {
	t.Parallel()
	theft := read("t", attacker, "a", replayed)
	secondLogin := read("second", attacker, "b", pages)
	makesChild := step{token: "t", from: attacker, path: "auth/token/create", child: "child"}
	unresolved := func(a *incidentview.Alert) {
		a.Input.Identity.Accessor, a.Input.Identity.AccessorHash = "", "hmac-sha256:ab"
	}
	disable := incidentview.Plan{Action: escalation.Disable, Effect: incidentview.EffectActive}
	undone := incidentview.Plan{Action: escalation.Disable, Effect: incidentview.EffectUndone}
	for name, c := range map[string]struct {
		story  []step
		plans  []incidentview.Plan
		status incident.Status
		live   []string
	}{
		"its only token is revoked": {[]step{theft}, []incidentview.Plan{revocationOf(ended("t"))}, incident.StatusContained, nil},
		"a second login's token works": {
			[]step{theft, secondLogin}, []incidentview.Plan{revocationOf(ended("t"))}, incident.StatusPartlyContained, []string{"second"},
		},
		"both are revoked": {
			[]step{theft, secondLogin}, []incidentview.Plan{revocationOf(ended("t")), revocationOf(ended("second"))}, incident.StatusContained, nil,
		},
		"the identity is disabled, too": {
			[]step{theft, secondLogin}, []incidentview.Plan{revocationOf(ended("t")), disable}, incident.StatusContained, nil,
		},
		"it is enabled again": {
			[]step{theft}, []incidentview.Plan{revocationOf(ended("t")), undone}, incident.StatusPartlyContained, nil,
		},
		"it is enabled again, and the revocation came in between": {
			[]step{theft}, []incidentview.Plan{undone, revocationOf(ended("t"))}, incident.StatusPartlyContained, nil,
		},
		"the other token is the owner's": {
			[]step{read("own", owner, "own", earlier), theft, read("own", owner, "own", pages)},
			[]incidentview.Plan{revocationOf(ended("t"))}, incident.StatusContained, nil,
		},
		"a child ends with its parent": {
			[]step{theft, makesChild, read("child", attacker, "b")}, []incidentview.Plan{revocationOf(ended("t"))}, incident.StatusContained, nil,
		},
		"a child outlives its parent": {
			[]step{theft, makesChild}, []incidentview.Plan{revocationOf(ended("t"), incidentview.Target{Kind: lineage.Token, Key: "child"})},
			incident.StatusPartlyContained, []string{"child"},
		},
		"the log has only the accessor's hash": {
			[]step{read("hmac-sha256:ab", attacker, "a", replayed, unresolved)},
			[]incidentview.Plan{revocationOf(incidentview.Target{Kind: lineage.Token, Key: "t", Hashed: "hmac-sha256:ab", Ended: true})},
			incident.StatusContained, nil,
		},
	} {
		facts := factsOf(c.story...)
		facts.Plans = c.plans
		view := incidentview.Build(facts)
		var live []string
		for _, credential := range view.Credentials {
			if credential.State == incidentview.Live {
				live = append(live, credential.ID)
			}
		}
		if view.Status != c.status || !slices.Equal(live, c.live) || len(view.Credentials) == 0 {
			t.Errorf("%s: %s with %+v, want %s with %q", name, view.Status, view.Credentials, c.status, c.live)
		}
		if header := incidentview.BuildHeader(facts); header != view.Header || !incidentview.HeaderNeedsAlerts(facts) {
			t.Errorf("%s: a list shows %+v", name, header)
		}
	}
}

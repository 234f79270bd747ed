package casefile

import (
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store/sqlite"
)

func TestADossierComparesAndProposes(t *testing.T) {
	t.Parallel()
	dir, from := kept(t, stolen(t))
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	defer s.Close()
	usual := baseline.View{Kind: baseline.Machine, Items: []baseline.Item{
		{Class: "address", Name: "10.20.4.140", State: baseline.Usual}, {Class: "address", Name: "198.51.100.61", State: "held"},
	}}
	page, err := NewBrowser(from, s).Page(t.Context(), Search{Words: "198.51.100.61"}, time.Now())
	if err != nil || !page.Exact || len(page.Incidents) != 1 {
		t.Fatalf("%+v, %v", page, err)
	}
	d, err := NewBrowser(from, s).Dossier(t.Context(), page.Incidents[0].ID, func(_, _ string) (baseline.View, bool) { return usual, true }, time.Now())
	must(t, err)
	addresses := d.Comparison.Traits[slices.IndexFunc(d.Comparison.Traits, func(t Traits) bool { return t.Class == "address" })]
	if !slices.Equal(addresses.Unusual, []string{"198.51.100.61"}) || !slices.Equal(addresses.Known, []string{"10.20.4.140"}) {
		t.Errorf("%+v", addresses)
	}
	if d.View.Title != page.Incidents[0].Headline || d.Signs[0] != (Sign{d.View.Evidence[0].Text, d.Asked}) {
		t.Errorf("the list says %q; the gravest sign is %+v", page.Incidents[0].Headline, d.Signs[0])
	}
	merged := strings.Replace(d.Declaration, "  networks:\n", "  networks:\n    - {name: datacentre, cidrs: [10.20.0.0/16]}\n", 1)
	cfg, err := config.File{Text: []byte(merged)}.Check(nil)
	if err != nil || len(cfg.Declared.Jobs) != 1 || !strings.Contains(d.Declaration, `"secret/fraud/*"`) || !cfg.Declared.Jobs[0].ReadOnly {
		t.Errorf("%v\n%s", err, d.Declaration)
	}
}

func TestTheStateFollowsTheLedger(t *testing.T) {
	t.Parallel()
	now := time.Now()
	steps := map[string]ledger.Entry{
		"asked":    {Kind: ledger.Asked, Act: "apr-1", Due: now.Add(time.Minute)},
		"overdue":  {Kind: ledger.Asked, Act: "apr-2", Due: now},
		"answered": {Kind: ledger.Answered, Act: "apr-1", Ends: true},
		"planned":  {Kind: ledger.Planned, Act: "plan-1", Action: "disable"},
		"proved":   {Kind: ledger.Proved, Act: "plan-1", Action: "disable", Ends: true},
		"partly":   {Kind: ledger.Unproved, Act: "plan-1", Action: "disable", Ends: true, Outcome: "partly"},
		"undone":   {Kind: ledger.Proved, Act: "plan-1", Action: "disable", Ends: true, ID: "enabled plan-1"},
		"left":     {Kind: ledger.Proved, Act: "plan-1", Action: "disable", Ends: true, ID: "enabled plan-1", Outcome: "left"},
		"signed":   {Kind: ledger.Asserted},
		"closed":   {Kind: ledger.Closed, At: now},
	}
	for history, want := range map[string]State{
		"": Open, "asked signed": Waiting, "overdue": Open, "asked answered": Open, "planned": Responding, "planned proved": Contained,
		"planned partly": Partly, "planned proved undone": Open, "planned proved closed": Closed, "closed asked": Waiting,
		"planned proved left": Contained,
	} {
		var entries []ledger.Entry
		for name := range strings.FieldsSeq(history) {
			entries = append(entries, steps[name])
		}
		m := material{row: incident.Incident{Severity: incident.Medium}, entries: entries, goals: goalsOf(nil, entries)}
		if history == "planned" {
			m.goals = goalsOf([]response.Plan{{ID: "plan-1", Action: escalation.Disable, State: response.PlanRunning}}, entries)
		}
		if got := stateOf(incidentview.BuildHeader(m.facts(now))); got != want {
			t.Errorf("%q: %s, want %s", history, got, want)
		}
	}
}

package event

import (
	"fmt"
	"strconv"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/repeat"
	"custom-vault/internal/platform/display"
)

// Repeats is how many alike alerts there were since an event told of the first one.
type Repeats struct {
	Actor     string   `json:"actor"`
	Rule      string   `json:"rule" doc:"id of Wazuh's rule"`
	Alerts    int      `json:"alerts" doc:"all so far: a later summary with the same since includes them"`
	Folded    int      `json:"folded" doc:"those of them without an event of their own"`
	Since     string   `json:"since"`
	Until     string   `json:"until"`
	Targets   []string `json:"targets,omitempty" doc:"the first five paths, or messages of the server's log"`
	Addresses []string `json:"addresses,omitempty" doc:"the first five"`
}

// Repeated makes the summary of a series. The same count has the same event.
func Repeated(s repeat.Series) Event {
	e := Event{
		V: Version, Kind: KindRepeats, ID: IDOf(KindRepeats, s.First, s.Actor, strconv.Itoa(s.Folded)), Cluster: s.Cluster, Incident: s.Incident,
		Repeats: &Repeats{
			Actor: s.Name, Rule: s.Rule, Alerts: s.Alerts, Folded: s.Folded, Since: stamp(s.Began), Until: stamp(s.Last),
			Targets: s.Targets, Addresses: s.Addresses,
		},
	}
	rule := "Wazuh rule " + display.Word(s.Rule, maxShown)
	if s.Rule == escalation.DecoyRule {
		rule = "rule " + s.Rule
	}
	a := account{did: fmt.Sprintf("Repeated: %s of %s about %s since %s, %d of them without an event of their own",
		display.Count(s.Alerts, "alert"), rule, display.Word(s.Name, maxShown),
		s.Began.UTC().Format("2006-01-02 15:04 UTC"), s.Folded)}
	if len(s.Targets) > 0 {
		a.extent = "Among them: " + display.Words(s.Targets, maxShown)
	}
	e.describe(a)
	return e
}

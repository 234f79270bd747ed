package event

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// Foreign is what is told of lines that look like Vault's and come from no source.
type Foreign struct {
	Lines int
	Since time.Time // when the first of them was met
	Other bool      // from further places, too
}

// ForeignSource makes the event about lines that look like Vault's and come from no source of a cluster. in is about
// the first of them. Who acted is left out: whoever wrote the line has chosen the name.
func ForeignSource(in escalation.Input, decision escalation.Decision, f Foreign) Event {
	a := in.Alert
	e := Event{
		V: Version, Kind: KindForeignSource, ID: IDOf(KindForeignSource, a.Key.String()),
		AlertID: a.ID, Agent: AgentOf(a), Cluster: in.State.Cluster, Manager: a.Node,
		Rule:     &Rule{ID: a.Rule.Shown(), Level: a.Rule.Level, Description: a.Rule.Description},
		Decision: decisionOf(decision),
		Source:   &Source{Location: a.Location, Kind: string(a.Kind), Lines: f.Lines, Since: stamp(f.Since)},
	}
	e.describe(account{
		did: foreignText(a, in.State.Cluster, f),
		why: "an attacker may be imitating Vault, so custom-vault, the Wazuh integration for Vault, ignores these lines. " +
			"If they are really Vault's, you are missing alerts",
		next: []Step{{
			Text:     "Find out which program writes there. If it is Vault, add the source to /etc/custom-vault/config.yml. This prints the lines",
			Commands: []string{"enrich config check"}, Action: StepInvestigate,
			Note: "If it is not, treat the machine as compromised, and keep the file",
		}},
	})
	return e
}

func foreignText(a *alert.Alert, cluster string, f Foreign) string {
	lines, came := display.Count(f.Lines, "line"), "came from "
	if f.Other {
		came = "came from many places, the first of them "
	}
	place := fmt.Sprintf("%s on %s (agent %s)", display.Word(a.Location, maxShown), display.Word(a.Agent.Name, maxShown), a.Agent.ID)
	of := "any Vault cluster"
	if cluster != "" {
		of = "Vault cluster " + cluster
	}
	return fmt.Sprintf("%s that %s like Vault's %s%s. The configuration of custom-vault does not list this place as a log of %s", lines, map[bool]string{true: "looks", false: "look"}[f.Lines == 1], came, place, of)
}

// NoSources makes the event about a cluster without sources, once a day.
func NoSources(cluster string, at time.Time) Event {
	e := Event{V: Version, Kind: KindNoSources, ID: IDOf(KindNoSources, cluster, at.UTC().Format(time.DateOnly)), Cluster: cluster}
	e.describe(account{
		did:  fmt.Sprintf("Cluster %s has no sources in the configuration", cluster),
		why:  "custom-vault cannot tell Vault's own lines from imitations, so it never seals this cluster",
		next: advise("Add the lines that this command prints on the Wazuh manager", "enrich config check"),
	})
	return e
}

// OtherManager makes the event about a plan that this daemon did not issue. a is the alert that tells of it.
func OtherManager(a *alert.Alert, plan, cluster string) Event {
	e := Event{
		V: Version, Kind: KindOtherManager, ID: IDOf(KindOtherManager, plan),
		AlertID: a.ID, Agent: AgentOf(a), Cluster: cluster, Manager: a.Node,
	}
	e.describe(account{
		did: fmt.Sprintf("Another manager sends commands to the agents of these Vault nodes: agent %s reports plan %s, "+
			"which this manager did not make", a.Agent.ID, display.Word(plan, maxShown)),
		why: "two managers may seal Vault for one alert",
		next: advise("Arm only one manager, and name it in decide.armed_node on all of them. If there is only one, it has lost its store",
			"enrich texts store-replaced"),
	})
	return e
}

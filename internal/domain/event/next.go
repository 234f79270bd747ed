package event

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// maxName is how much of a name or a place a step shows, in bytes.
const maxName = 60

func isHeldBy(d escalation.Decision, guard string) bool {
	return slices.ContainsFunc(d.Held, func(h escalation.Held) bool { return h.Guard == guard })
}

// movedOn reports whether the alert's request is older than a seal.
func movedOn(d escalation.Decision) bool { return isHeldBy(d, escalation.MovedOn) }

// nextSteps says what to do about one alert.
func nextSteps(in escalation.Input, d escalation.Decision, incident string) []Step {
	record := in.Alert.Record
	switch {
	case d.Carried() && d.Action != escalation.Seal:
		review := advise("Check that Vault confirms it, and which secrets to rotate", "enrich incident show "+cmp.Or(incident, "last"))
		return append(IsolateSteps(in), review...)
	case d.Carried():
		return UnsealSteps(SourceOf(record))
	case in.Alert.UsedDecoy() != nil:
		return DecoySteps(record)
	case movedOn(d):
		return stepsAfterSeal(in)
	case loweredBy(in, d) != "":
		return noAction
	case record == nil:
		return ServerSteps(in.Alert)
	case isHeldBy(d, "stale"):
		late := advise("Find out why this alert is so late: an agent was cut off, or old log lines are being replayed")
		return append(late, StopStep(in.Identity, record).If("If it has not been handled"))
	}
	stop := StopStep(in.Identity, record)
	if !stop.isInvestigation() {
		stop = stop.If(UnlessExpected(in.Identity, record))
	}
	steps := slices.Concat(AuditSteps(in.Alert), IsolateSteps(in), []Step{stop})
	switch {
	case d.Asks == escalation.Seal:
		steps = append(steps, advise("To stop all clients, applications too, approve the seal", "enrich approvals")...)
	case d.Wanted == escalation.Seal:
		steps = append(steps, SealStep(in.State.Cluster))
	}
	return steps
}

// IsolateSteps names the machine to isolate, if a Wazuh agent runs where the request came from. That comes first:
// some malware destroys data when its token is revoked.
func IsolateSteps(in escalation.Input) []Step {
	if in.State.Host == "" {
		return nil
	}
	return []Step{{Text: "First isolate the machine that sent the requests, which runs Wazuh " + in.State.Host, Action: StepBlock}}
}

// AuditSteps says what to do about an alert that concerns the audit log itself.
func AuditSteps(a *alert.Alert) []Step {
	rows := escalation.RowsOf(a)
	switch {
	case a.Record == nil:
		return nil
	case a.Record.Cut || slices.Contains(rows, "A8"):
		return advise(wholeRecordText(a))
	case slices.Contains(rows, "A1"):
		return []Step{{Text: "Enable the audit device again", Commands: []string{"vault audit enable -help"}, Action: StepRepair}}
	case slices.ContainsFunc(rows, func(row string) bool { return strings.HasPrefix(row, "A") }):
		return advise("Review the audit devices", "vault audit list -detailed")
	}
	return nil
}

// wholeRecordText says where to find a record of which Wazuh has a part.
func wholeRecordText(a *alert.Alert) string {
	which := escalation.EvidenceTime(a).UTC().Format(time.RFC3339)
	if id := a.Record.RequestID; id != "" {
		which = "request id " + display.Word(id, maxName) + ", " + which
	}
	return fmt.Sprintf("Read the whole record in %s on %s (%s)", display.Word(a.Location, maxName), display.Word(a.Agent.Name, maxName), which)
}

// SealStep seals a cluster by hand.
func SealStep(cluster string) Step {
	return Step{
		Text: "If the attack continues, seal Vault", Commands: []string{"vault operator seal"},
		Note: "This stops all applications, too", Action: StepSeal, Target: cluster,
	}
}

// UnsealSteps says what to do about a sealed cluster. from is the attacker's address, or empty.
func UnsealSteps(from string) []Step {
	steps := advise("Keep Vault sealed until the attacker is locked out. This prints the steps", "enrich texts sealed-by-us")
	if from != "" {
		steps = append([]Step{blockStep(from)}, steps...)
	}
	return steps
}

// BeforeUnsealing is UnsealSteps as prose.
func BeforeUnsealing(from string) string { return textOf(UnsealSteps(from)) }

// stepsAfterSeal says what to do about an alert whose request is older than a seal.
func stepsAfterSeal(in escalation.Input) []Step {
	record := in.Alert.Record
	switch {
	case !in.State.Closed.Open:
		return UnsealSteps(SourceOf(record))
	case record == nil:
		return []Step{SealStep(in.State.Cluster)}
	}
	stop := StopStep(in.Identity, record).If("Ask the operator who unsealed Vault whether the attacker was locked out. If not")
	return []Step{stop, SealStep(in.State.Cluster)}
}

const findWhoSealed = "Find out who sealed Vault before you unseal it"

// ServerSteps says what to do about an alert without an audit record.
func ServerSteps(a *alert.Alert) []Step {
	switch {
	case a.InGroup(alert.GroupShutdown):
		return advise("If no restart was planned, find out who stopped the service. Unseal Vault once it runs again", "vault status")
	case a.Operational != nil && strings.Contains(a.Operational.Message, "sealed"):
		return advise(findWhoSealed+": search Wazuh for sys/seal. Check each node", "vault status")
	case a.Operational != nil && strings.Contains(a.Operational.Message, "audit"):
		return advise("Check which audit devices are left", "vault audit list -detailed")
	case a.Report != nil:
		return advise("Check on each Vault server whether it is sealed", "vault status")
	}
	return advise("Check Vault's state", "vault status", "vault audit list -detailed")
}

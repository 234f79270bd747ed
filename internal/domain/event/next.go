package event

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
)

const (
	asAdministrator = ", as a Vault administrator"
	sealByHand      = "seal Vault by hand" + asAdministrator + ": `vault operator seal`"

	// maxName is how much of a name or a place is shown where it is told what to do, in bytes.
	maxName = 60
)

// BeforeUnsealing says what to do about a cluster that is sealed. from is the address of whoever is to be stopped;
// empty: it is not known.
func BeforeUnsealing(from string) string {
	if from == "" {
		return "do not unseal Vault before the attacker is stopped. This command on the Wazuh manager prints the steps: `enrich texts sealed-by-us`"
	}
	return "block " + from + " at the firewall, and do not unseal Vault yet. This command on the Wazuh manager prints the other steps: `enrich texts sealed-by-us`"
}

// SourceOf is the address that a firewall can block to stop whoever sent a request; empty: none is known.
func SourceOf(record *alert.Record) string {
	if record == nil {
		return ""
	}
	address, err := netip.ParseAddr(record.From())
	if err != nil || address.IsLoopback() {
		return ""
	}
	return address.WithZone("").String() // a zone can be any text
}

// movedOn says that what an alert tells of is older than a seal.
func movedOn(d escalation.Decision) bool {
	return slices.ContainsFunc(d.Held, func(h escalation.Held) bool { return h.Guard == escalation.MovedOn })
}

// nextText says what to do about an alert, with the command.
func nextText(in escalation.Input, d escalation.Decision, incident string) string {
	record := in.Alert.Record
	switch {
	case d.Carried() && d.Action != escalation.Seal:
		return meanwhileText(in, incident)
	case d.Carried():
		return BeforeUnsealing(SourceOf(record))
	case movedOn(d):
		return onceMoreText(in)
	case loweredBy(in, d) != "":
		return "nothing has to be done"
	case record == nil:
		return withoutActor(in.Alert)
	case slices.ContainsFunc(d.Held, func(h escalation.Held) bool { return h.Guard == "stale" }):
		return "find out why this arrives so late: an agent was cut off, or somebody replays old lines of the log. If nobody has handled it yet, " + stopText(in.Identity, record)
	}
	if client := record.Client; client.Balancer != "" && client.Address == "" && record.Login() && hasPasswords(record) {
		return "see whom Vault has locked out: `vault read sys/locked-users`. To learn the client's address from now on, let Vault log it: " +
			"`vault write sys/config/auditing/request-headers/x-forwarded-for hmac=false`"
	}
	next := unlessExplained(in.Identity, record) + isolateText(in) + stopText(in.Identity, record)
	switch rows := escalation.RowsOf(in.Alert); {
	case record.Cut || slices.Contains(rows, "A8"):
		next = wholeRecordText(in.Alert) + "; " + next
	case slices.Contains(rows, "A1"):
		next += ". In any case, a Vault administrator has to switch the audit log on again now; this shows how: `vault audit enable -help`"
	case slices.ContainsFunc(rows, func(row string) bool { return strings.HasPrefix(row, "A") }):
		next = "see which audit devices there are: `vault audit list -detailed`; " + next
	}
	switch {
	case d.Asks == escalation.Seal:
		next += ". To stop everybody, applications too, approve the seal: this shows how, on the Wazuh manager: `enrich approvals`"
	case d.Wanted == escalation.Seal:
		next += ". To stop everybody, applications too, " + sealByHand
	}
	return next
}

// isolateText says which machine to isolate before its user is stopped.
func isolateText(in escalation.Input) string {
	if in.State.Host == "" {
		return ""
	}
	return "first isolate the machine that the requests came from, which has Wazuh " + in.State.Host + ". Then "
}

// unlessExplained says whom to ask whether something was meant to happen.
func unlessExplained(who identity.Identity, record *alert.Record) string {
	name := ""
	if _, login, ok := strings.Cut(record.Path, "/login/"); ok && record.Login() {
		name = login
	} else if who.Entity != nil && !who.Entity.Gone {
		name = who.Name()
	}
	if name == "" {
		return "if nobody can explain this, "
	}
	if escalation.KindOf(who) == "machine" {
		return "ask the team that owns " + display.Word(name, maxName) + ". If nobody there answers or can explain this, "
	}
	return "if " + display.Word(name, maxName) + " does not answer or cannot explain this, "
}

// wholeRecordText says where to find a record of which Wazuh has a part.
func wholeRecordText(a *alert.Alert) string {
	which := escalation.EvidenceTime(a).UTC().Format(time.RFC3339)
	if id := a.Record.RequestID; id != "" {
		which = "request id " + display.Word(id, maxName) + ", " + which
	}
	return fmt.Sprintf("read the whole record in %s on %s (%s)", display.Word(a.Location, maxName), display.Word(a.Agent.Name, maxName), which)
}

// onceMoreText says what to do about a cluster that was sealed after what the alert tells of.
func onceMoreText(in escalation.Input) string {
	if !in.State.Closed.Open {
		return BeforeUnsealing(SourceOf(in.Alert.Record))
	}
	const again = "f the attack goes on, " + sealByHand
	if in.Alert.Record == nil {
		return "i" + again
	}
	return "ask whoever unsealed Vault whether the attacker was stopped first. If not, " + stopText(in.Identity, in.Alert.Record) + ". I" + again
}

func withoutActor(a *alert.Alert) string {
	switch {
	case a.InGroup(alert.GroupShutdown):
		return "if no restart was planned, see on the node who stopped the service. Unseal Vault when it runs again; this shows its state: `vault status`"
	case a.Operational != nil && strings.Contains(a.Operational.Message, "sealed"):
		return "find out who sealed Vault, and why, before you unseal it: search Wazuh for requests on sys/seal. To see whether a node is sealed, run this on it: `vault status`"
	case a.Operational != nil && strings.Contains(a.Operational.Message, "audit"):
		return "see which audit devices are left: `vault audit list -detailed`"
	case a.Report != nil:
		return "see which nodes are sealed: run this on each Vault server: `vault status`"
	}
	return "look at Vault's state: `vault status`, and `vault audit list -detailed`"
}

// pasteable is an id that can stand in a command: whoever forges a record must not write one for its reader.
var pasteable = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._/-]*$`)

// stopText says how to stop whoever acted.
func stopText(who identity.Identity, record *alert.Record) string {
	const batchToken = " (a batch token cannot be revoked)"
	source := SourceOf(record)
	if source == "" {
		source = "the client"
	}
	disable := ""
	if n := who.Entity; n != nil && !n.Gone && pasteable.MatchString(n.ID) {
		disable = "disable this user in Vault" + asAdministrator + ": `vault write " + inNamespace(who) + "identity/entity/id/" + n.ID +
			" disabled=true`. This stops all tokens of the user, also those of jobs"
		if escalation.KindOf(who) == "machine" {
			disable = strings.Replace(disable, "all tokens of the user, also those of jobs", "the real "+display.Word(who.Name(), maxName)+", too, until you enable it again", 1)
		}
	}
	switch batch := who.Token.Type == "batch"; {
	case batch && disable != "":
		return strings.Replace(disable, ":", batchToken+":", 1)
	case batch:
		return "block " + source + " at the firewall until the token ends" + batchToken
	case who.JWT != nil && disable != "":
		return disable
	case pasteable.MatchString(who.Accessor):
		return "revoke the token" + asAdministrator + ": `vault token revoke " + inNamespace(who) + "-accessor " + who.Accessor + "`"
	case disable != "":
		return disable
	case alert.Hashed(who.AccessorHash) && pasteable.MatchString(strings.TrimPrefix(who.AccessorHash, alert.HashPrefix)):
		return "find the token: run this on the Wazuh manager: `enrich lookup " + who.AccessorHash + "`"
	case record.Cut:
		return "see there who it was"
	case record.Login():
		return refusedLoginAdvice(record, source)
	case record.Actor().Acting == alert.ActingInvalidToken || record.Actor().Acting == alert.ActingHeldBack:
		// After a revocation the token's owner goes on using it, too.
		return "find out who is behind " + source + ": Vault refuses the token, and it may be its owner who has not noticed yet"
	}
	return "block " + source + " at the firewall"
}

func inNamespace(who identity.Identity) string {
	if ns := who.Token.Namespace; ns != "" && pasteable.MatchString(ns) {
		return "-namespace=" + ns + " "
	}
	return ""
}

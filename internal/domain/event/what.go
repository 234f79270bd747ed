package event

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/display"
)

const deadTokenOf = "a client with a dead token of"

// whoText names the actor, and says how far that can be believed. isName is false for a description, which takes a
// capital at the beginning of a sentence.
func whoText(id identity.Identity) (text string, isName bool) {
	name := id.Name()
	switch {
	case id.Owner != nil:
		return deadTokenOf + " " + display.Word(id.Owner.Name, maxShown), false
	case id.Rung == identity.RungNobody:
		return anonymousText(id.Why), false
	case name == "unknown":
		return withNotes("an unknown actor", id), false
	case name == id.Accessor || name == id.AccessorHash:
		return withNotes("the token with accessor "+display.Word(name, maxShown), id), false
	}
	return withNotes(display.Word(name, maxShown), id), true
}

// withNotes adds to a name what kind of token it has, and how certain it is.
func withNotes(name string, id identity.Identity) string {
	var notes []string
	if login := loginName(id); login != "" {
		notes = append(notes, "login name "+display.Word(login, maxShown))
	}
	switch {
	case slices.Contains(id.Policies.All, "root"):
		notes = append(notes, "a root token")
	case id.Token.Type == "batch":
		notes = append(notes, "a batch token")
	}
	switch {
	case id.Why == identity.ReasonCut:
		notes = append(notes, "not certain")
	case id.Confidence == identity.Unconfirmed:
		notes = append(notes, "not confirmed: "+string(id.Why))
	case id.Confidence == identity.Recorded:
		notes = append(notes, "named by the audit log only")
	case id.Token.State == identity.StateGone:
		notes = append(notes, "the token is gone")
	}
	if len(notes) == 0 {
		return name
	}
	return fmt.Sprintf("%s (%s)", name, strings.Join(notes, "; "))
}

// loginName is the name of the login, which Vault's log and Wazuh's alerts show; empty where it adds nothing to the
// actor's name. The maker of a child token has chosen its name.
func loginName(id identity.Identity) string {
	login, name := id.Token.DisplayName, id.Name()
	if id.JWT != nil || id.Entity == nil || id.Entity.Gone || login == name || strings.HasPrefix(login, "token-") || !strings.Contains(login, "-") ||
		strings.HasSuffix(login, "-"+strings.ReplaceAll(name, "/", "-")) {
		return ""
	}
	return login
}

func anonymousText(why identity.Reason) string {
	if why == identity.ReasonUnauthenticated {
		return "a client without a token"
	}
	if why == identity.ReasonInvalidToken {
		return "a client with an invalid token"
	}
	return "an unauthenticated client"
}

// clauseOf says who did what, for the middle of a sentence.
func clauseOf(id identity.Identity, record *alert.Record) string {
	who, _ := whoText(id)
	if a := actOf(record); isAllowedButUnanswered(record) && a.done != "" {
		return "Vault allowed " + who + " to " + a.do + " " + shownPath(a) + circumstancesOf(record)
	}
	return who + " " + whatText(record)
}

// sentenceOf is clauseOf for the beginning of a sentence. A name keeps its spelling.
func sentenceOf(id identity.Identity, record *alert.Record) string {
	if _, isName := whoText(id); isName {
		return clauseOf(id, record)
	}
	return Capitalize(clauseOf(id, record))
}

// Capitalize turns a clause that begins with a word of ours into a sentence.
func Capitalize(clause string) string {
	first, size := utf8.DecodeRuneInString(clause)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + clause[size:]
}

// isAllowedButUnanswered reports whether a request record shows that Vault's policies allow the request.
func isAllowedButUnanswered(record *alert.Record) bool {
	isWhole := !record.Cut && record.Error == ""
	return record.Outcome() == alert.Asked && record.Auth.Judged && isWhole && !record.Login()
}

func shownPath(a act) string {
	if a.on == "" {
		return "an unknown path"
	}
	return display.Word(a.on, maxShown)
}

// Deed is what an alert's actor did, and how often, for the middle of a sentence; empty where that is not known, or too
// long.
func Deed(in escalation.Input) string {
	if in.Alert.Record == nil {
		return ""
	}
	deed := clauseOf(in.Identity, in.Alert.Record)
	if e := in.Evidence; e != nil && e.Verdict() == escalation.Proved {
		deed += fmt.Sprintf(", the last of %d %s within %s", e.Claim.Times, e.Claim.What, spanText(e.Claim.Within))
	}
	if len(deed) > maxDeed {
		return ""
	}
	return deed
}

// maxDeed leaves room for what to do, in bytes.
const maxDeed = 400

// whatText says what a record tells: the act, where it was, and where it came from.
func whatText(record *alert.Record) string { return actText(record) + circumstancesOf(record) }

const cutRecordWarning = "a part of the audit record was cut off, so this may be wrong"

const otherPathChecked = "Vault checked its policies for another path"

func circumstancesOf(record *alert.Record) string {
	text := ""
	if record.Namespace != "" {
		text += " in namespace " + display.Word(strings.TrimSuffix(record.Namespace, "/"), maxShown)
	}
	text += fromText(record) + answerText(record)
	if _, unclean := record.UsedPath(); unclean {
		text += "; " + otherPathChecked + ", " + display.Word(record.Path, maxShown)
	}
	if record.Cut {
		text += "; " + cutRecordWarning
	}
	return text
}

// answerText says how far it is known what became of a request whose answer is not in the record.
func answerText(record *alert.Record) string {
	switch {
	case record.Forwarded:
		return " (a standby has forwarded the request to the active node)"
	case record.MaybeForwarded:
		return " (either the request was invalid, or a standby has forwarded it to the active node)"
	}
	if record.Cut || record.Outcome() != alert.Asked || record.Auth.Judged && !record.Login() {
		return ""
	}
	return " (Vault's answer is not known)"
}

var verbs = map[string]string{
	"read": "read", "list": "listed", "scan": "listed everything below",
	"create": "created", "update": "updated", "patch": "patched",
	"delete": "deleted", "help": "asked for help on",
}

func actText(record *alert.Record) string {
	a := actOf(record)
	shown := shownPath(a)
	switch outcome := record.Outcome(); {
	case record.Cut && record.Operation == "":
		return "sent a request"
	case record.Login():
		return loginText(outcome) + " at " + shown
	case a.done == "":
		return fmt.Sprintf("sent the operation %s to %s (%s)", display.Word(record.Operation, maxShown), shown, outcome)
	case outcome == alert.Denied:
		return fmt.Sprintf("was not allowed to %s %s", a.do, shown)
	case outcome == alert.Failed:
		return fmt.Sprintf("failed to %s %s", a.do, shown)
	case isAllowedButUnanswered(record):
		return "was allowed to " + a.do + " " + shown
	case outcome == alert.Asked:
		return fmt.Sprintf("tried to %s %s", a.do, shown)
	default:
		return a.done + " " + shown
	}
}

func loginText(outcome alert.Outcome) string {
	switch outcome {
	case alert.Asked:
		return "tried to log in"
	case alert.Denied, alert.Failed:
		return "failed to log in"
	case alert.Done:
	}
	return "logged in"
}

// fromText says where a request came from. Whom a load balancer stands for is not accused of it, and what a client says
// of itself is told as that.
func fromText(record *alert.Record) string {
	address, client := display.Word(record.From(), maxShown), record.Client
	switch {
	case client.Balancer != "" && record.From() == "":
		return " from a client behind load balancer " + display.Word(client.Balancer, maxShown) + ", whom the audit log does not name"
	case client.Balancer != "":
		return " from " + address + " through a load balancer"
	case client.Claimed != "":
		return fmt.Sprintf(" from %s, which says that it forwards for %s", address, client.Claimed)
	case record.From() != "":
		return " from " + address
	}
	return ""
}

// extentText says how much the actor did within a minute, and on which paths. What Vault refused, and logins, are
// counted apart.
func extentText(l observe.Lately, record *alert.Record) string {
	if l.All() <= 1 {
		return ""
	}
	var parts []string
	if l.Requests > 0 {
		text := fmt.Sprintf("%s on %s", display.Count(l.Requests, "request"), display.Count(l.Paths, "path"))
		if used, _ := record.UsedPath(); len(l.Latest) > 1 || len(l.Latest) == 1 && l.Latest[0] != used {
			text += " (" + display.Words(l.Latest, maxShown/2)
			if more := l.Paths - len(l.Latest); more > 0 {
				text += fmt.Sprintf(" and %d more", more)
			}
			text += ")"
		}
		parts = append(parts, text)
	}
	for _, apart := range []struct {
		n    int
		what string
	}{{l.Denied, "denied request"}, {l.Logins, "login"}, {l.Failed, "failed login"}} {
		if apart.n > 0 {
			parts = append(parts, display.Count(apart.n, apart.what))
		}
	}
	within := "Within one minute: "
	if l.AtLeast {
		within = "Within one minute, at least: "
	}
	return within + strings.Join(parts, ", ")
}

const shutDown = "was shut down by a signal, as at a restart or an upgrade"

// messageText is what an alert tells that has no audit record.
func messageText(a *alert.Alert) string {
	on := display.Word(a.Agent.Name, maxShown)
	if a.Agent.Name == "" {
		on = "agent " + display.Word(string(a.Agent.ID), maxShown)
	}
	switch {
	case a.InGroup(alert.GroupShutdown):
		return fmt.Sprintf("Vault on %s %s", on, shutDown)
	case a.Operational != nil && a.Operational.Message != "":
		return fmt.Sprintf("Vault's server log on %s says %s", on, quoted(a.Operational.Message))
	case a.Report != nil:
		return fmt.Sprintf("vault-seal on %s reports %s", on, quoted(a.Report.Message))
	}
	return "A line from " + on + " raised an alert"
}

// Description is what an alert tells, in a sentence: who did what, or what a line of a log says.
func Description(in escalation.Input) string {
	if in.Alert.Record == nil {
		return messageText(in.Alert)
	}
	return sentenceOf(in.Identity, in.Alert.Record)
}

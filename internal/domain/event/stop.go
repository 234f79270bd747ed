package event

import (
	"net/netip"
	"regexp"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
)

// pasteable is an id that can stand in a command. A forged record must not write a command for its reader.
var pasteable = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._/-]*$`)

// SourceOf returns the address of a request that a firewall can block, or "".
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

// If puts a condition in front of the step.
func (s Step) If(condition string) Step {
	s.Text = condition + ", " + strings.ToLower(s.Text[:1]) + s.Text[1:]
	return s
}

func (s Step) isInvestigation() bool { return s.Action == StepInvestigate }

// UnlessExpected returns the condition of a step that may hit a legitimate user. It says whom to ask.
func UnlessExpected(who identity.Identity, record *alert.Record) string {
	name := ""
	if _, login, ok := strings.Cut(record.Path, "/login/"); ok && record.Login() {
		name = login
	} else if who.Entity != nil && !who.Entity.Gone {
		name = who.Name()
	}
	switch {
	case name == "":
		return "If this was not expected"
	case escalation.KindOf(who) == "machine":
		return "Ask the owners of " + display.Word(name, maxName) + " whether this was expected. If not"
	}
	return "Ask " + display.Word(name, maxName) + " whether this was expected. If not"
}

// StopStep returns the narrowest step that ends the access of a request's client.
func StopStep(who identity.Identity, record *alert.Record) Step {
	const batchNote = "A batch token cannot be revoked"
	source := SourceOf(record)
	disable, canDisable := DisableStep(who)
	revoke, canRevoke := RevokeStep(who.Accessor, who.Token.Namespace)
	isBatch := who.Token.Type == "batch"
	acting := record.Actor().Acting
	switch {
	case isBatch && canDisable:
		disable.Note = batchNote + ". " + disable.Note
		return disable
	case isBatch:
		block := blockStep(source)
		block.Note = batchNote + ", so keep it blocked until the token expires"
		return block
	case who.JWT != nil && canDisable:
		return disable
	case canRevoke:
		return revoke
	case canDisable:
		return disable
	case alert.Hashed(who.AccessorHash) && pasteable.MatchString(strings.TrimPrefix(who.AccessorHash, alert.HashPrefix)):
		return Step{Text: "Find the token, and revoke it", Commands: []string{"enrich lookup " + who.AccessorHash}, Action: StepRepair}
	case record.Cut:
		return advise("Identify the client from the whole record")[0]
	case record.Login():
		return failedLoginStep(record, source)
	case acting == alert.ActingInvalidToken || acting == alert.ActingHeldBack:
		return Step{
			Text: "Find out who is behind " + sourceName(source), Action: StepInvestigate,
			Note: "Vault denies the token. Its owner may not have noticed yet",
		}
	}
	return blockStep(source)
}

// RevokeStep revokes a token. It reports false for an accessor that cannot stand in a command.
func RevokeStep(accessor, namespace string) (Step, bool) {
	return Step{
		Text: "Revoke the token", Commands: []string{"vault token revoke " + namespaceFlag(namespace) + "-accessor " + accessor},
		Action: StepRevoke, Target: accessor,
	}, pasteable.MatchString(accessor)
}

// DisableStep disables the entity of an identity. It reports false if there is none.
func DisableStep(who identity.Identity) (Step, bool) {
	entity := who.Entity
	if entity == nil || entity.Gone || !pasteable.MatchString(entity.ID) {
		return Step{}, false
	}
	name := display.Word(who.Name(), maxName)
	step := Step{
		Text: "Disable " + name + " in Vault", Note: "This blocks all of the user's tokens and logins",
		Commands: []string{"vault write " + namespaceFlag(who.Token.Namespace) + "identity/entity/id/" + entity.ID + " disabled=true"},
		Action:   StepDisable, Target: entity.ID,
	}
	if escalation.KindOf(who) == "machine" {
		step.Note = "This also stops the real service, until you enable it again"
	}
	return step, true
}

func blockStep(source string) Step {
	return Step{Text: "Block " + sourceName(source) + " at the firewall", Action: StepBlock, Target: source}
}

func sourceName(source string) string {
	if source == "" {
		return "the client"
	}
	return source
}

func namespaceFlag(namespace string) string {
	if pasteable.MatchString(namespace) {
		return "-namespace=" + namespace + " "
	}
	return ""
}

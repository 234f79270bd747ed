package event

import (
	"cmp"
	"fmt"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// beginningText says what custom-vault begins to do now.
func beginningText(in escalation.Input, d escalation.Decision) string {
	who := "somebody"
	if name := in.Identity.Name(); name != "" {
		who = display.Word(name, maxName)
	}
	switch d.Action {
	case escalation.Revoke:
		return "The Vault token of " + who + " is being revoked now"
	case escalation.Disable:
		return fmt.Sprintf("The user %s is being disabled in Vault now%s: Vault refuses all its tokens and logins", who, forText(d.For))
	default:
		if in.State.CatchingUp {
			return "Vault cluster " + in.State.Cluster + " is about to be sealed, unless newer alerts show that somebody has sealed it already"
		}
		return "Vault cluster " + in.State.Cluster + " is being sealed now: applications get no secrets from it"
	}
}

func forText(seconds int64) string {
	if seconds == 0 {
		return ""
	}
	return ", for " + display.Age(time.Duration(seconds)*time.Second)
}

// doingText says what custom-vault does to an actor.
func doingText(action escalation.Action) string {
	if action == escalation.Revoke {
		return "revokes the token"
	}
	return "disables the user's entity"
}

// meanwhileText says what to do while custom-vault stops somebody. Malware is known that acts when its token is
// revoked.
func meanwhileText(in escalation.Input, incident string) string {
	next := "see whether Vault confirms this, and which secrets you have to replace: run this on the Wazuh manager: `enrich incident show " + cmp.Or(incident, "last") + "`"
	if in.State.Host != "" {
		next = "isolate the machine that the requests came from, before anything else: it has Wazuh " + in.State.Host + ". Then " + next
	}
	return next
}

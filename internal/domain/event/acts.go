package event

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// beginningText says what custom-vault begins to do now.
func beginningText(in escalation.Input, d escalation.Decision) string {
	who := "an unknown client"
	if name := in.Identity.Name(); name != "" {
		who = display.Word(name, maxName)
	}
	switch d.Action {
	case escalation.Revoke:
		return "The Vault token of " + who + " is being revoked now"
	case escalation.Disable:
		return fmt.Sprintf("The user %s is being disabled in Vault now%s: Vault denies all its tokens and logins", who, forText(d.For))
	default:
		if in.State.CatchingUp {
			return "Vault cluster " + in.State.Cluster + " is about to be sealed, unless newer alerts show that it is already sealed"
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

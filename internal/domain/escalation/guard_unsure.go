package escalation

import (
	"slices"

	"custom-vault/internal/domain/identity"
)

func unsureGuard() Guard {
	return Guard{
		Name: "unsure", Holds: holdUnsure, When: deciding,
		What: "Vault has not confirmed the token to revoke, or the entity to disable",
		Do:   "ask Vault: enrich lookup ACCESSOR; " + ByHand,
	}
}

// holdUnsure: to revoke the wrong token, or to disable the wrong person, is the harm that an attacker wants. So Vault
// itself has to have confirmed who it was: the token before it is revoked, the entity before it is disabled. A seal
// does not depend on who it was. No token ever loses the policy root, so a record that Vault contradicts in this is
// forged.
func holdUnsure(in Input, action Action) (string, bool) {
	who := in.Identity
	confirmed := who.Confidence == identity.Confirmed && (who.Rung == identity.RungAccessor || who.Rung == identity.RungHash)
	if r := in.Alert.Record; confirmed && r != nil && slices.Contains(r.Auth.Policies, "root") && KindOf(who) != "root" {
		return "the record shows a root token, but Vault says it is not one", true
	}
	switch action {
	case Revoke:
		return "Vault has not confirmed the token's owner", !confirmed && !hasOnlyRelatives(in)
	case Disable:
		return "Vault has not confirmed the entity", who.Entity == nil || !who.Entity.Confirmed
	default:
	}
	return "", false
}

// hasOnlyRelatives reports whether Vault cannot confirm a token, and a revocation is still of use: it ends the rest of the
// compromised credentials. Each of those is looked up before it is touched.
func hasOnlyRelatives(in Input) bool {
	gone := in.Identity.Token.State == identity.StateGone && tokenOf(in) != ""
	return gone || isMadeBatchToken(in)
}

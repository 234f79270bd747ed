package escalation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/observe"
)

// disabledInstead is how long an entity is disabled whose token cannot be revoked.
const disabledInstead = 24 * time.Hour

// askingFor is what a rule asks for because of an alert. Where it wants to have a token revoked that nobody can revoke,
// the entity behind it is disabled.
func askingFor(rule *compiled, severity int, in Input) asking {
	a := asking{compiled: rule, Action: rule.Action, For: rule.For, severity: severity}
	if why := irrevocable(in); rule.Action == Revoke && why != "" {
		a.Action, a.For, a.instead = Disable, disabledInstead, why+", so the entity is disabled instead"
	}
	return a
}

// irrevocable says why an actor's token cannot be revoked, where its entity is known and can be disabled.
func irrevocable(in Input) string {
	who := in.Identity
	switch {
	case who.Accessor != "" || who.AccessorHash != "": // a hash is looked up in the index
		return ""
	case isMadeBatchToken(in): // it may end with its parent; if not, the response disables its entity
		return ""
	case who.Entity == nil || !who.Entity.Confirmed || who.Entity.Gone:
		return ""
	case who.JWT != nil:
		return "the actor uses a JWT, which cannot be revoked"
	}
	return "a batch token cannot be revoked"
}

// isMadeBatchToken reports whether the actor is a batch token that a token has made, and no login. Vault begins the display name of
// such a token with "token", and that of a login's with the name of its mount.
func isMadeBatchToken(in Input) bool {
	r := in.Alert.Record
	if r == nil || r.Auth.TokenType != "batch" || r.Login() {
		return false
	}
	return r.Auth.DisplayName == "token" || strings.HasPrefix(r.Auth.DisplayName, "token-")
}

// tokenOf names the token of an alert.
func tokenOf(in Input) string { return cmp.Or(in.Identity.Accessor, in.Identity.AccessorHash) }

// sameAgain is how long nothing is done a second time to the same token or entity: the lines about what it did before
// come for a while.
const sameAgain = 5 * time.Minute

// repeats says whether a token was revoked, or an entity disabled, just now.
func (l *review) repeats(action Action, in Input) bool {
	at := EvidenceTime(in.Alert)
	return (action == Revoke || action == Disable) && slices.ContainsFunc(l.past.Asked, func(asked observe.Asked) bool {
		return asked.Act == action.String() && at.Sub(asked.At).Abs() < sameAgain && !otherToken(asked, in) && in.stillCools(asked)
	})
}

// otherToken says whether an act does not keep a rule from acting again, since it was about another token of the same
// actor: whoever gets a new one, or has several, is not stopped.
func otherToken(asked observe.Asked, in Input) bool {
	return asked.Token != "" && asked.Token != tokenOf(in)
}

package escalation

import (
	"slices"
	"strings"

	"custom-vault/internal/domain/identity"
)

func actorFacts(in *Input) ActorFacts {
	who := in.Identity
	facts := ActorFacts{
		Name: who.Name(), Rung: who.Rung.String(), Confirmed: who.Confidence == identity.Confirmed, Anonymous: anonymous(who),
		Method: MethodOf(who), Policies: who.Policies.All, TokenPolicies: who.Policies.Token, IdentityPolicies: who.Policies.Identity,
		Batch: who.Token.Type == "batch", Orphan: who.Token.Orphan,
	}
	if who.Reach != nil {
		facts.Powers = who.Reach.Powers
	}
	if entity := who.Entity; entity != nil {
		facts.Entity = entity.ID
		for _, group := range slices.Concat(entity.DirectGroups, entity.InheritedGroups) {
			facts.Groups = append(facts.Groups, group.Name)
		}
	}
	if created := who.Token.Created; !created.IsZero() {
		facts.Age = max(0, EvidenceTime(in.Alert).Sub(created))
	}
	facts.Kind = KindOf(who)
	return facts
}

// KindOf tells what somebody is: root (a token that no policy binds), person or machine; empty: it is not known.
func KindOf(who identity.Identity) string {
	if slices.Contains(who.Policies.All, "root") || who.Reach != nil && who.Reach.Has(identity.PowerRoot) {
		return "root"
	}
	return identity.KindOfMethod(MethodOf(who))
}

func anonymous(who identity.Identity) bool {
	return who.Rung == identity.RungNobody || who.Rung == identity.RungNone
}

// MethodOf is the type of the auth method. The way that a token came to be names only the mount, which mostly has the
// name of its type. So does the display name, which Vault begins with the mount for a login and with "token" for every
// token that somebody makes with another one (vault: request_handling.go, token_store.go).
func MethodOf(who identity.Identity) string {
	if who.Entity != nil && len(who.Entity.Aliases) > 0 && who.Entity.Aliases[0].MountType != "" {
		return who.Entity.Aliases[0].MountType
	}
	if rest, ok := strings.CutPrefix(who.Token.Path, "auth/"); ok {
		mount, _, _ := strings.Cut(rest, "/")
		return mount
	}
	if mount, _, _ := strings.Cut(who.Token.DisplayName, "-"); mount != "token" && mount != "root" {
		return mount
	}
	return ""
}

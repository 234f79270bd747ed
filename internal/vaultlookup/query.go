package vaultlookup

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultclient"
)

// query is what a record gives to ask Vault about.
type query struct {
	accessor string // raw
	hash     string
	entity   string

	namespace string // of the request
}

func (a query) empty() bool { return a.accessor == "" && a.hash == "" && a.entity == "" }

// FromRecord is who acted as far as the record itself tells it, for those who ask no Vault.
func FromRecord(a *alert.Alert) identity.Identity {
	who, _ := queryOf(a)
	return who
}

// queryOf reads who acted out of the record: the identity as far as the record itself tells it, and what to ask Vault
// about for more.
func queryOf(a *alert.Alert) (identity.Identity, query) {
	base, ask := actorOf(a)
	return withRecord(base, a), ask
}

// actorOf reads of the record only what stays when Vault has said something of the token: nearly every alert is
// answered from the cache, and needs no more.
func actorOf(a *alert.Alert) (identity.Identity, query) {
	base := identity.Identity{V: identity.Version, Confidence: identity.Recorded, Token: identity.Token{State: identity.StateUnknown}}
	if a == nil || a.Record == nil {
		base.Why = identity.ReasonNoRecord
		return base, query{}
	}
	record := a.Record
	actor := record.Actor()
	if actor.Acting == alert.ActingUnknown {
		base.Why = identity.ReasonCut
		return base, query{}
	}
	if reason := nobody(record, actor.Acting); reason != identity.ReasonNone {
		base.Rung, base.Why = identity.RungNobody, reason
		return base, query{}
	}
	base.Rung = identity.RungRecord
	ask := query{entity: actor.EntityID, namespace: record.Namespace}
	switch {
	case actor.Accessor == "" && record.Cut:
		base.Why = identity.ReasonCut
	case actor.Acting == alert.ActingJWT:
		base.Why = identity.ReasonJWT
	case actor.Accessor == "":
		base.Why = identity.ReasonNoAccessor
	case alert.Hashed(actor.Accessor):
		ask.hash = actor.Accessor
		base.AccessorHash, base.Why = actor.Accessor, identity.ReasonHashed
	default:
		ask.accessor = actor.Accessor
		base.Accessor = actor.Accessor
	}
	return base, ask
}

// withRecord adds what the record says of the actor's token.
func withRecord(base identity.Identity, a *alert.Alert) identity.Identity {
	if base.Rung != identity.RungRecord {
		return base
	}
	auth := a.Record.Credentials()
	base.Token = recordedToken(auth)
	if base.Why == identity.ReasonJWT {
		base.JWT, base.Token.State = jwtOf(auth), identity.StateNone
	}
	base.Policies = policies(auth.TokenPolicies, auth.IdentityPolicies, auth.Policies)
	if entity := a.Record.Actor().EntityID; entity != "" {
		base.Entity = &identity.Entity{ID: entity}
	}
	return base
}

// nobody says in which way there is no token behind a record, or ReasonNone if there is one.
func nobody(record *alert.Record, acting alert.Acting) identity.Reason {
	switch acting {
	case alert.ActingLogin:
		if record.Forwarded || record.Error == "" && !record.Response.Failed {
			return identity.ReasonLogin
		}
		return identity.ReasonFailedLogin
	case alert.ActingInvalidToken:
		if record.Forwarded {
			return identity.ReasonNoAccessor // the standby may not have heard of a new token yet
		}
		return identity.ReasonInvalidToken
	case alert.ActingHeldBack:
		if record.ClientTokenAccessor == "" {
			return identity.ReasonNoAccessor // a batch token: the record has no other trace of whose it is
		}
	case alert.ActingUnauthenticated:
		if strings.Contains(record.Error, "rate limit quota exceeded") {
			// Judged before Vault looks at the token: who it was is not in the record.
			return identity.ReasonNoAccessor
		}
		return identity.ReasonUnauthenticated
	case alert.ActingToken, alert.ActingJWT, alert.ActingLoggedIn, alert.ActingUnknown:
	}
	return identity.ReasonNone
}

func recordedToken(auth alert.Auth) identity.Token {
	token := identity.Token{
		Type: auth.TokenType, DisplayName: auth.DisplayName, Created: auth.IssueTime, TTL: identity.SecondsOf(auth.TokenTTL),
		UsesLeft: auth.RemainingUses, Metadata: auth.Metadata, State: identity.StateUnknown,
	}
	if !auth.IssueTime.IsZero() && auth.TokenTTL > 0 {
		// token_ttl is what the token was given, at its making or last renewal, not what is left of it.
		token.Expires = auth.IssueTime.Add(auth.TokenTTL)
	}
	if auth.TokenType == "batch" && auth.ClientToken != "" {
		// The same at each use, and where log_raw is on the token itself: not to be kept as it is.
		sum := sha256.Sum256([]byte(auth.ClientToken))
		token.Mark = hex.EncodeToString(sum[:8])
	}
	return token
}

// jwtOf reads what Vault Enterprise says of a JWT: the entity in auth is the subject's, and the agent acts for it.
func jwtOf(auth alert.Auth) *identity.JWT {
	return &identity.JWT{
		Issuer: auth.Metadata["jwt_issuer"], ID: auth.Metadata["jwt_unique_id"],
		Agent: auth.Metadata["actor_entity_name"], AgentEntity: auth.Metadata["actor_entity_id"],
	}
}

// policies sums up where policies come from.
func policies(token, ofIdentity, all []string) identity.Policies {
	union := slices.Concat(token, ofIdentity, all)
	if len(union) == 0 {
		return identity.Policies{}
	}
	slices.Sort(union)
	return identity.Policies{Token: token, Identity: ofIdentity, All: slices.Compact(union)}
}

// withToken puts what Vault said of the token in the place of what the record says. usesLeft is by the record.
func withToken(base identity.Identity, known knownToken, ask query, usesLeft int) identity.Identity {
	base.Rung = identity.RungAccessor
	if ask.hash != "" {
		base.Rung = identity.RungHash
	}
	base.Confidence, base.Why, base.At = identity.Confirmed, reasonOf(known.partly), known.at
	base.Accessor = ask.accessor
	base.Token = known.token
	if base.Token.UsesLeft == 0 {
		base.Token.UsesLeft = max(usesLeft, 0)
	}
	base.Policies = known.policies
	base.Reach = known.reach
	base.Entity = known.entity
	if known.entity == nil && known.entityID != "" {
		base.Entity = &identity.Entity{ID: known.entityID}
	}
	if base.Entity != nil && base.Entity.Gone {
		return unconfirmed(base, identity.ReasonEntityGone) // Vault answers for the token as if it could still be used
	}
	return base
}

// withoutToken notes why Vault said nothing of the token. That it is gone is an answer, everything else is none.
func withoutToken(base identity.Identity, failure vaultclient.Failure, ask query) identity.Identity {
	base.Accessor = ask.accessor
	if failure == vaultclient.Gone {
		base.Why, base.Token.State = identity.ReasonGone, identity.StateGone
		return base
	}
	return unconfirmed(base, reasonOf(failure))
}

func unconfirmed(base identity.Identity, why identity.Reason) identity.Identity {
	base.Confidence, base.Why = identity.Unconfirmed, why
	return base
}

// withEntity puts what Vault said of the record's entity over the record. Why stays what it was: the token itself was
// not confirmed.
func withEntity(base identity.Identity, known knownEntity, failure vaultclient.Failure) identity.Identity {
	if failure != vaultclient.None {
		if base.Confidence == identity.Recorded {
			base = unconfirmed(base, reasonOf(failure))
		}
		return base
	}
	base.Entity, base.At = known.entity, known.at
	switch {
	case known.entity.Gone && base.Why == identity.ReasonNotAsked:
		return base // Vault may still know the token
	case known.entity.Gone:
		return unconfirmed(base, identity.ReasonEntityGone)
	}
	base.Rung, base.Confidence = identity.RungEntity, identity.Confirmed
	return base
}

// reasonOf says in the identity's words what a call's failure means for it.
func reasonOf(failure vaultclient.Failure) identity.Reason {
	switch failure {
	case vaultclient.None:
		return identity.ReasonNone
	case notAsked:
		return identity.ReasonNotAsked
	case notConfigured:
		return identity.ReasonNamespace
	case vaultclient.Gone:
		return identity.ReasonGone
	case vaultclient.OwnTokenInvalid:
		return identity.ReasonOwnTokenInvalid
	case vaultclient.OwnTokenTooLong:
		return identity.ReasonOwnTokenTooLong
	case vaultclient.NotPermitted:
		return identity.ReasonNotPermitted
	case vaultclient.Sealed:
		return identity.ReasonSealed
	case vaultclient.Throttled:
		return identity.ReasonThrottled
	case vaultclient.Timeout:
		return identity.ReasonTimeout
	case vaultclient.Unanswerable, vaultclient.NotFound, vaultclient.Rejected:
		return identity.ReasonUnanswerable
	case vaultclient.BadAnswer, vaultclient.Redirect:
		return identity.ReasonBadAnswer
	default:
		return identity.ReasonUnreachable // standby, server error, TLS, no connection
	}
}

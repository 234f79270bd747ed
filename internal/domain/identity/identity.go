// Package identity is the answer to "who was it, and what may they do": the one type that the resolver fills, the rules
// decide on and the analysts read. It must never touch the world: asking Vault is the work of package vaultlookup.
package identity

import (
	"slices"
	"time"
)

// Version is that of the JSON form of Identity. Fields are only ever added; a changed meaning raises it. Version 1 had
// the token's ttl, explicit_max_ttl and period, in nanoseconds.
const Version = 2

// Rung says which step of the ladder the answer stands on. A lower number is better evidence.
type Rung int

// The ladder, best first.
const (
	RungNone     Rung = iota // not asked, or nothing to ask about
	RungAccessor             // the record's raw accessor, looked up in Vault
	RungHash                 // the record's hashed accessor, found in the audit-hash index and looked up
	RungEntity               // the record's entity id, read from Vault's identity store
	RungRecord               // the audit record's own words; nothing was confirmed by Vault
	RungNobody               // there is no token behind the record: unauthenticated, invalid token, failed login
)

var rungNames = [...]string{"none", "accessor", "hash", "entity", "record", "nobody"}

func (r Rung) String() string {
	if r < 0 || int(r) >= len(rungNames) {
		return "unknown"
	}
	return rungNames[r]
}

// MarshalText writes the rung's name, so that JSON shows a word and not a number.
func (r Rung) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText reads a rung's name; an unknown name is RungNone.
func (r *Rung) UnmarshalText(text []byte) error {
	*r = RungNone
	for i, name := range rungNames {
		if name == string(text) {
			*r = Rung(i)
		}
	}
	return nil
}

// Confidence says how far an Identity may be relied on.
type Confidence string

// The three grades of confidence.
const (
	Confirmed   Confidence = "confirmed"   // Vault itself answered for this token or its entity: see Identity.At
	Recorded    Confidence = "recorded"    // only the audit record says so: Vault wrote it, nobody asked again
	Unconfirmed Confidence = "unconfirmed" // an answer was wanted and could not be had: see Identity.Why
)

// State says whether the token can still be used.
type State string

// The states of a token.
const (
	StateUnknown State = "unknown" // Vault was not asked, or could not answer
	StateLive    State = "live"    // Vault knows the accessor
	StateNone    State = "none"    // there is no stored token: a JWT came with the request
	StateGone    State = "gone"    // Vault does not know it any more: revoked, expired or used up
)

// Reason says why the answer is not better than it is: a closed set, used alike in logs, metrics and events.
// The values are codes, so their spelling is frozen.
type Reason string

// ReasonNone says that nothing is missing.
const ReasonNone Reason = ""

// The reasons, none of which is an error of the alert itself.
var (
	ReasonHashed          = reason("accessor is hashed")
	ReasonNoAccessor      = reason("record has no accessor")
	ReasonJWT             = reason("request carried a JWT") // there is no token to look up or to revoke
	ReasonGone            = reason("token is gone")
	ReasonEntityGone      = reason("entity is gone")
	ReasonUnreachable     = reason("vault unreachable")
	ReasonSealed          = reason("vault sealed")
	ReasonTimeout         = reason("lookup ran out of time")
	ReasonThrottled       = reason("vault rate limit")
	ReasonNotAsked        = reason("vault was not asked yet") // too many new actors at once
	ReasonRoutine         = reason("routine request: token was not looked up")
	ReasonNotPermitted    = reason("own token lacks permission")
	ReasonOwnTokenInvalid = reason("own token is invalid")
	ReasonOwnTokenTooLong = reason("own token is too long")
	ReasonBadAnswer       = reason("vault's answer made no sense")
	ReasonUnanswerable    = reason("vault has no answer about this actor") // it answers others
	ReasonNamespace       = reason("namespace is not configured")
	ReasonOff             = reason("no vault lookup configured")
	ReasonOwnToken        = reason("the daemon's own token: not asked about") // each question would be the next record
	ReasonUnauthenticated = reason("request carried no token")
	ReasonInvalidToken    = reason("request carried an invalid token")
	ReasonFailedLogin     = reason("login was refused")
	ReasonLogin           = reason("login is under way") // the request's record: the response's will name the token
	ReasonNoRecord        = reason("alert carries no audit record")
	ReasonCut             = reason("audit record was cut") // what is missing of it may say who acted
)

// Identity is what is known about the actor of one alert.
type Identity struct {
	V          int        `json:"v"`
	Rung       Rung       `json:"rung"`
	Confidence Confidence `json:"confidence"`
	Why        Reason     `json:"why,omitempty"`
	At         time.Time  `json:"at,omitzero"` // when Vault was asked; zero when it was not

	Accessor     string `json:"accessor,omitempty"`      // raw
	AccessorHash string `json:"accessor_hash,omitempty"` // as the audit device wrote it

	JWT      *JWT     `json:"jwt,omitempty"` // nil: there is a token, or nobody acted
	Token    Token    `json:"token"`
	Login    *Login   `json:"login,omitempty"`  // nil: the token stems from no login, or that is not known
	Entity   *Entity  `json:"entity,omitempty"` // nil: the token has none (root and its kin), or it is not known
	Policies Policies `json:"policies"`
	Reach    *Reach   `json:"reach,omitempty"` // nil: not asked
	Owner    *Owner   `json:"owner,omitempty"` // of a token that Vault no longer takes; nil: it is not known, or the token is good
}

// Owner is who used a token while it was good. Whoever sends it now may be somebody else, so nothing is counted against
// the owner, and nothing is done to them.
type Owner struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
}

// JWT is a credential that a client sends with each request in place of a token (Vault Enterprise). Nothing is stored
// that could be revoked: to stop the client, disable its entity, and that of its agent.
type JWT struct {
	Issuer      string `json:"issuer,omitempty"`
	ID          string `json:"id,omitempty"`
	Agent       string `json:"agent,omitempty"` // name of the entity that acts for the one that the identity names
	AgentEntity string `json:"agent_entity,omitempty"`
}

// Token is what Vault, or the record, says of the token itself. DisplayName and Metadata of a child token were chosen
// by its maker: evidence of what somebody claimed, never of who they are.
type Token struct {
	Type           string            `json:"type,omitempty"` // service, batch, default
	DisplayName    string            `json:"display_name,omitempty"`
	Namespace      string            `json:"namespace,omitempty"` // team1/; empty: the root one, or not known
	Path           string            `json:"path,omitempty"`      // how it came to be: auth/userpass/login/bob, auth/token/create
	Created        time.Time         `json:"created,omitzero"`
	Expires        time.Time         `json:"expires,omitzero"`
	Orphan         bool              `json:"orphan,omitempty"`
	Renewable      bool              `json:"renewable,omitempty"`
	UsesLeft       int               `json:"uses_left,omitempty"` // 0: unlimited
	BoundCIDRs     []string          `json:"bound_cidrs,omitempty"`
	Metadata       map[string]string `json:"metadata,omitempty"`
	State          State             `json:"state"`
	TTL            Seconds           `json:"ttl_s,omitempty"` // what was left when Vault was asked
	ExplicitMaxTTL Seconds           `json:"explicit_max_ttl_s,omitempty"`
	Period         Seconds           `json:"period_s,omitempty"`

	// Mark tells batch tokens apart, which have no accessor. It is a sum of what the audit device wrote.
	Mark string `json:"-"`
}

// Seconds is a duration in whole seconds, as Vault has them.
type Seconds int64

// SecondsOf drops what is less than a second.
func SecondsOf(d time.Duration) Seconds { return Seconds(d / time.Second) }

// Duration is the same as a time.Duration.
func (s Seconds) Duration() time.Duration { return time.Duration(s) * time.Second }

// Entity is the person or machine behind the token, as Vault's identity store knows it.
type Entity struct {
	ID              string            `json:"id"`
	Name            string            `json:"name,omitempty"` // entity_xxxxxxxx unless somebody renamed it
	Aliases         []Alias           `json:"aliases,omitempty"`
	DirectGroups    []Group           `json:"direct_groups,omitempty"`
	InheritedGroups []Group           `json:"inherited_groups,omitempty"`
	Metadata        map[string]string `json:"metadata,omitempty"`
	Disabled        bool              `json:"disabled,omitempty"`
	Gone            bool              `json:"gone,omitempty"` // deleted, or merged into another
	Confirmed       bool              `json:"confirmed"`      // false: only the record names it
}

// Alias is a login name on one auth mount: the name that people know.
type Alias struct {
	Name      string `json:"name"`
	Label     string `json:"label,omitempty"` // what people call it, where the name is an id: an AppRole role, a service account, an address
	Role      string `json:"role,omitempty"`  // of the last login, where the method keeps it
	Mount     string `json:"mount,omitempty"` // auth/userpass/
	MountType string `json:"mount_type,omitempty"`
}

// Group is an identity group.
type Group struct {
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

// Policies tells apart where a policy comes from. All is the union, sorted, without doubles.
type Policies struct {
	Token    []string `json:"token,omitempty"`
	Identity []string `json:"identity,omitempty"`
	All      []string `json:"all,omitempty"`
}

// Reach is what Vault itself says the token may do on the configured sensitive places.
type Reach struct {
	Powers       []string            `json:"powers,omitempty"`       // at a glance: root-equivalent, can seal, reads all of secret/
	Capabilities map[string][]string `json:"capabilities,omitempty"` // path → capabilities, as Vault answered
}

// Powers that others go by.
const (
	PowerRoot = "root-equivalent" // policies do not bind the token
	PowerSeal = "can seal"
)

// Has reports whether the token has a power.
func (r *Reach) Has(power string) bool { return slices.Contains(r.Powers, power) }

// MayImprove reports whether asking again later may give a better answer: Vault was away or throttled us, our own token
// was bad, or the accessor's hash was not indexed yet.
func (id Identity) MayImprove() bool {
	switch id.Why {
	case ReasonHashed, ReasonUnreachable, ReasonSealed, ReasonTimeout, ReasonThrottled, ReasonNotAsked, ReasonNotPermitted,
		ReasonOwnTokenInvalid, ReasonOwnTokenTooLong, ReasonBadAnswer:
		return true
	case ReasonNone, ReasonNoAccessor, ReasonJWT, ReasonGone, ReasonEntityGone, ReasonUnanswerable, ReasonNamespace, ReasonOff, ReasonOwnToken, ReasonUnauthenticated, ReasonInvalidToken,
		ReasonFailedLogin, ReasonLogin, ReasonNoRecord, ReasonCut, ReasonRoutine:
	}
	return false
}

// Better reports whether id stands on a better rung than other, or on the same with more behind it: upwards only.
func (id Identity) Better(other Identity) bool {
	if id.Rung == RungNone {
		return false
	}
	if other.Rung == RungNone || id.Rung != other.Rung {
		return other.Rung == RungNone || id.Rung < other.Rung
	}
	if id.Confidence != Confirmed {
		return false
	}
	return other.Confidence != Confirmed || other.MayImprove() && !id.MayImprove()
}

// Subject is the key under which acts of the same actor are counted: the entity, else the accessor (raw or hashed),
// else nothing.
func (id Identity) Subject() string {
	switch {
	case id.Entity != nil && id.Entity.ID != "":
		return "entity:" + id.Entity.ID
	case id.Accessor != "":
		return "accessor:" + id.Accessor
	case id.AccessorHash != "":
		return "accessor:" + id.AccessorHash
	case id.Token.Mark != "":
		return "batch:" + id.Token.Mark
	}
	return ""
}

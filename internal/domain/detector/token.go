package detector

import (
	"time"

	"custom-vault/internal/domain/baseline"
)

// Token is where a token is at home: where, and with which client, it was first seen. It is stored with encoding/gob.
type Token struct {
	// Subject is that of the token's maker, whose baseline a token without an entity shares. It is empty for other tokens.
	Subject string

	HasHome bool
	Place   baseline.Key // 0 if the log does not show it
	Exposed bool         // the place is on the internet, or outside the declared networks
	Client  baseline.Key // 0 if the log does not show it
	AtHome  time.Time    // when it was last used at Place

	HasMinted bool       // it has asked for a dynamic credential
	Dormant   Confidence // of the finding dormant-token, which holds for all its sessions
}

// settleAt makes an origin the token's home, unless it has one.
func (t *Token) settleAt(origin baseline.Origin, exposed bool) {
	if t.HasHome {
		return
	}
	t.HasHome = true
	t.Place = origin.Place().Key
	t.Exposed = exposed
	if origin.HasClient() {
		t.Client = origin.Client.Key
	}
}

// IsAway reports whether an origin is in another network than the token's home.
func (t *Token) IsAway(origin baseline.Origin) bool {
	place := origin.Place().Key
	return place != 0 && t.Place != 0 && place != t.Place
}

// HasOtherClient reports whether an origin has another client than the token's home.
func (t *Token) HasOtherClient(origin baseline.Origin) bool {
	return t.Client != 0 && origin.Client.Key != t.Client
}

// child returns the state of a token that this one creates. A child that is made at home may be meant for another holder,
// so its first use gives it a home. One that is made elsewhere is as far from home as its parent.
func (t *Token) child(subject string, origin baseline.Origin) *Token {
	if t.IsAway(origin) || t.HasOtherClient(origin) {
		inherited := *t
		inherited.Subject = subject
		inherited.HasMinted = false
		return &inherited
	}
	return &Token{Subject: subject, Dormant: t.Dormant}
}

// Package login finds out who is at the console: by an OpenID Connect provider, by a passkey, or by a token of the API. It also has a
// person sign for one act. It must never grant a right: the configuration does, anew for each request.
package login

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// Why somebody is not let in, or their proof is not taken.
var (
	ErrNobody     = errors.New("you are not logged in, or your session has expired")
	ErrNoRights   = errors.New("console.people in the daemon's configuration does not name you")
	ErrInvitation = errors.New("this invitation was already used, or has expired: ask for a new one")
	ErrChallenge  = errors.New("this signature was already used, or has expired: try again")
	ErrOtherAct   = errors.New("this signature is for another action")
	ErrRejected   = errors.New("the passkey is not accepted")
	ErrNoPasskey  = errors.New("you have no passkey yet")
	ErrHasPasskey = errors.New("you already have a passkey: use it to add another")
	ErrStale      = errors.New("log in again: a first passkey needs a login at the provider within the last five minutes")
)

// Store keeps credentials.
type Store interface {
	ChangeCredentials(ctx context.Context, remove []string, add []access.Credential, entry ledger.Entry, events ...event.Message) error
	Removals(ctx context.Context) (access.Removals, error)
	UpdateCredential(ctx context.Context, c access.Credential) error
	Credential(ctx context.Context, id string, now time.Time) (access.Credential, error)
	Credentials(ctx context.Context, account string, now time.Time) ([]access.Credential, error)
}

// Session is one login in one browser.
type Session struct {
	Account access.Account
	CSRF    string // which each form has to send
	Expires time.Time
	Notice  atomic.Pointer[Notice] // for the next page

	began         time.Time
	authenticated time.Time // when the provider last checked the person; zero: it did not say
	passkey       string    // that it rests on; empty: the provider's word
}

// Notice is what came of the last act.
type Notice struct{ Text, Link string }

// Memory has the sessions and the open challenges. It outlives a reload, and not the process. The zero value is ready.
type Memory struct {
	sessions  table[*Session]
	strangers table[ceremony] // logins and registrations, which anybody can begin
	proofs    table[ceremony]
}

// LoggedIn returns the account of each session.
func (m *Memory) LoggedIn() (accounts []access.Account) {
	for _, s := range m.sessions.values() {
		accounts = append(accounts, s.Account)
	}
	return accounts
}

// Config is what a Gate works with.
type Config struct {
	Origin  string // https://host
	Issuer  string // of the provider; empty: there is none
	Session time.Duration
	Grants  access.AccountGrants
	Store   Store
	Memory  *Memory
}

// Gate is the logins under one configuration. It is safe for concurrent use.
type Gate struct {
	cfg Config
	rp  *webauthn.WebAuthn
}

// NewGate returns a gate whose passkeys are bound to the origin's host.
func NewGate(cfg Config) (*Gate, error) {
	origin, err := url.Parse(cfg.Origin)
	if err != nil {
		return nil, err
	}
	timeout := webauthn.TimeoutConfig{Timeout: ceremonyLife, TimeoutUVD: ceremonyLife}
	rp, err := webauthn.New(&webauthn.Config{
		RPID: origin.Hostname(), RPDisplayName: "custom-vault", RPOrigins: []string{cfg.Origin},
		Timeouts: webauthn.TimeoutsConfig{Login: timeout, Registration: timeout},
		AuthenticatorSelection: protocol.AuthenticatorSelection{
			ResidentKey: protocol.ResidentKeyRequirementRequired, RequireResidentKey: new(true), UserVerification: protocol.VerificationRequired,
		},
	})
	if err != nil {
		return nil, fmt.Errorf("console.url: %w", err)
	}
	return &Gate{cfg, rp}, nil
}

// Admit begins a session for somebody whom the provider has named, and returns its secret.
func (g *Gate) Admit(who Identity) (secret string, err error) {
	return g.admit(who.Account, "", who.Authenticated)
}

func (g *Gate) admit(account access.Account, passkey string, authenticated time.Time) (string, error) {
	if g.cfg.Grants.Principal(account).Check(access.Read) != nil {
		return "", ErrNoRights
	}
	now, secret := time.Now(), rand.Text()
	s := &Session{Account: account, CSRF: rand.Text(), Expires: now.Add(g.cfg.Session), began: now, passkey: passkey}
	s.authenticated = authenticated
	g.cfg.Memory.sessions.put(secret, account.Key(), s, s.Expires)
	return secret, nil
}

// Session finds one by its secret, without a look at the store; nil: there is none.
func (g *Gate) Session(secret string) *Session {
	s, _ := g.cfg.Memory.sessions.get(secret)
	return s
}

// Principal gives a session the rights of now. It has ended if its passkey or account was removed, or has no rights any more.
func (g *Gate) Principal(ctx context.Context, s *Session) (access.Principal, error) {
	if s == nil {
		return access.Principal{}, ErrNobody
	}
	if s.passkey != "" {
		if _, err := g.credential(ctx, access.Passkey, s.passkey, ErrNobody); err != nil {
			return access.Principal{}, err
		}
	}
	if err := g.checkAccount(ctx, s.Account, s.began, ErrNobody); err != nil {
		return access.Principal{}, err
	}
	who := g.cfg.Grants.Principal(s.Account)
	if who.Check(access.Read) != nil {
		return access.Principal{}, ErrNobody
	}
	return who, nil
}

// checkAccount returns ended if an account was removed since a time, or belongs to a provider that was replaced.
func (g *Gate) checkAccount(ctx context.Context, account access.Account, since time.Time, ended error) error {
	removals, err := g.cfg.Store.Removals(ctx)
	if err != nil {
		return err
	}
	if removals.Since(account.Key(), since) || (account.Method == access.ByOIDC && account.Issuer != g.cfg.Issuer) {
		return ended
	}
	return nil
}

// Logout ends a session.
func (g *Gate) Logout(secret string) { g.cfg.Memory.sessions.take(secret) }

// Bearer finds out whose token this is.
func (g *Gate) Bearer(ctx context.Context, token string) (access.Principal, error) {
	c, err := g.credential(ctx, access.Token, access.CredentialID(access.Token, []byte(token)), ErrNobody)
	if err != nil {
		return access.Principal{}, err
	}
	return c.Principal(), nil
}

func (g *Gate) credential(ctx context.Context, kind access.CredentialKind, id string, missing error) (access.Credential, error) {
	c, err := g.cfg.Store.Credential(ctx, id, time.Now())
	if errors.Is(err, store.ErrNoCredential) || err == nil && c.Kind != kind {
		err = missing
	}
	return c, err
}

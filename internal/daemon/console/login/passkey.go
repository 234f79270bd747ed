package login

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

const (
	ceremonyLife = 2 * time.Minute // from a challenge to its answer
	// freshLogin is how long after a login at the provider a first passkey may be registered: whoever steals a session later cannot.
	freshLogin = 5 * time.Minute
)

// ceremony is a challenge that waits for its answer.
type ceremony struct {
	data       webauthn.SessionData
	session    *Session          // of a proof, or of a first passkey
	invitation access.Credential // of any other registration
	statement  statement         // of a proof
}

// holder is an account with its passkeys. It implements webauthn.User.
type holder struct {
	account access.Account
	stored  []access.Credential
	keys    []webauthn.Credential
}

func (h holder) WebAuthnID() []byte {
	sum := sha256.Sum256([]byte(h.account.Key()))
	return sum[:]
}

func (h holder) WebAuthnName() string                       { return h.account.Name }
func (h holder) WebAuthnDisplayName() string                { return h.account.Name }
func (h holder) WebAuthnCredentials() []webauthn.Credential { return h.keys }

// allowBackup lets a passkey change whether it can be backed up, as it does when a keychain is first synchronised.
// The library rejects that, and nothing here depends on the flag.
func (h holder) allowBackup(assertion *protocol.ParsedCredentialAssertionData) {
	for i := range h.keys {
		h.keys[i].Flags.BackupEligible = assertion.Response.AuthenticatorData.Flags.HasBackupEligible()
	}
}

// Passkeys lists those of an account.
func (g *Gate) Passkeys(ctx context.Context, account access.Account) ([]access.Credential, error) {
	all, err := g.cfg.Store.Credentials(ctx, account.Key(), time.Now())
	return slices.DeleteFunc(all, func(c access.Credential) bool {
		otherProvider := c.Account.Issuer != "" && c.Account.Issuer != account.Issuer
		return c.Kind != access.Passkey || otherProvider
	}), err
}

func (g *Gate) holder(ctx context.Context, account access.Account) (h holder, err error) {
	h.account = account
	h.stored, err = g.Passkeys(ctx, account)
	h.keys = make([]webauthn.Credential, len(h.stored))
	for i, c := range h.stored {
		if err := json.Unmarshal(c.Key, &h.keys[i]); err != nil {
			return h, fmt.Errorf("read passkey %s: %w", c.Short(), err)
		}
	}
	return h, err
}

func rejected(err error) error { return fmt.Errorf("%w: %w", ErrRejected, err) }

// BeginRegistration gives the options for a new passkey: of whom an invitation is for, or without one, the first of a session's
// account. from is the client's address.
func (g *Gate) BeginRegistration(ctx context.Context, from, invitation string, s *Session) (_ *protocol.CredentialCreation, err error) {
	c := ceremony{session: s}
	if invitation != "" || s == nil {
		c.session = nil
		c.invitation, err = g.credential(ctx, access.Invitation, access.CredentialID(access.Invitation, []byte(invitation)), ErrInvitation)
		if err != nil {
			return nil, err
		}
	}
	h, err := g.registrant(ctx, c)
	if err != nil {
		return nil, err
	}
	options, data, err := g.rp.BeginRegistration(h, webauthn.WithExclusions(webauthn.Credentials(h.keys).CredentialDescriptors()))
	if err != nil {
		return nil, err
	}
	c.data = *data
	g.cfg.Memory.strangers.put("create "+data.Challenge, from, c, time.Now().Add(ceremonyLife))
	return options, nil
}

// registrant is who may register a passkey in a ceremony.
func (g *Gate) registrant(ctx context.Context, c ceremony) (holder, error) {
	if c.session == nil {
		return g.invitee(ctx, c.invitation)
	}
	if _, err := g.Principal(ctx, c.session); err != nil {
		return holder{}, err
	}
	h, err := g.holder(ctx, c.session.Account)
	switch {
	case err != nil:
		return h, err
	case len(h.keys) > 0 || c.session.passkey != "":
		return h, ErrHasPasskey
	case time.Since(c.session.began) > freshLogin || time.Since(c.session.authenticated) > freshLogin:
		return h, ErrStale
	}
	wholeSecond := c.session.authenticated.Add(time.Second) // auth_time has no fraction
	return h, g.checkAccount(ctx, c.session.Account, wholeSecond, ErrStale)
}

// invitee is the holder of an invitation, if that account still has access.
func (g *Gate) invitee(ctx context.Context, invitation access.Credential) (holder, error) {
	account := invitation.Account
	if account.Method == access.ByPasskey && g.cfg.Grants.Principal(account).Check(access.Read) != nil {
		return holder{}, ErrNoRights
	}
	if err := g.checkAccount(ctx, account, invitation.Created, ErrInvitation); err != nil {
		return holder{}, err
	}
	return g.holder(ctx, account)
}

// FinishRegistration keeps the passkey, and uses the invitation up. An invited person is logged in by it: secret is then that of a new
// session.
func (g *Gate) FinishRegistration(ctx context.Context, response []byte) (account access.Account, secret string, err error) {
	parsed, err := protocol.ParseCredentialCreationResponseBytes(response)
	if err != nil {
		return account, "", rejected(err)
	}
	c, open := g.cfg.Memory.strangers.take("create " + parsed.Response.CollectedClientData.Challenge)
	if !open {
		return account, "", ErrChallenge
	}
	h, err := g.registrant(ctx, c)
	if err != nil {
		return account, "", err
	}
	key, err := g.rp.CreateCredential(h, c.data, parsed)
	if err != nil {
		return account, "", rejected(err)
	}
	id, err := g.keep(ctx, h.account, key, c.invitation)
	if err == nil && h.account.Method == access.ByPasskey {
		secret, err = g.admit(h.account, id, time.Time{})
	}
	return h.account, secret, err
}

func (g *Gate) keep(ctx context.Context, account access.Account, key *webauthn.Credential, invitation access.Credential) (string, error) {
	key.Attestation = webauthn.CredentialAttestation{} // none is asked for, and a client chooses its size
	record, err := json.Marshal(key)
	if err != nil {
		return "", err
	}
	passkey := access.Credential{
		V: access.CredentialVersion, ID: access.CredentialID(access.Passkey, key.ID), Kind: access.Passkey, Account: account,
		By: account.Name, Created: time.Now(), Key: record,
	}
	var used []string
	how := "after a login at the provider"
	if invitation.ID != "" {
		used, passkey.By, how = []string{invitation.ID}, invitation.By, "by an invitation of "+invitation.By
	}
	entry := ledger.Entry{
		Kind: ledger.Credentialed, At: passkey.Created, By: account.Name,
		Text: fmt.Sprintf("%s (account %s) has registered passkey %s, %s", account.Name, account.Key(), passkey.Short(), how),
		Sums: map[string]string{"passkey": passkey.ID, "public_key": fmt.Sprintf("%x", sha256.Sum256([]byte(publicKey(key))))},
	}
	message, err := event.MessageFor(event.Analysisd, event.Credentialed(entry.Text, entry.At))
	if err != nil {
		return "", err
	}
	err = g.cfg.Store.ChangeCredentials(ctx, used, []access.Credential{passkey}, entry, message)
	if errors.Is(err, store.ErrNoCredential) {
		err = ErrInvitation
	}
	return passkey.ID, err
}

// BeginLogin gives the options for a login with any passkey. from is the client's address.
func (g *Gate) BeginLogin(from string) (*protocol.CredentialAssertion, error) {
	options, data, err := g.rp.BeginDiscoverableLogin()
	if err == nil {
		g.cfg.Memory.strangers.put("get "+data.Challenge, from, ceremony{data: *data}, time.Now().Add(ceremonyLife))
	}
	return options, err
}

// FinishLogin begins a session. The passkey of somebody at the provider logs nobody in: only the provider knows their groups of today.
func (g *Gate) FinishLogin(ctx context.Context, response []byte) (account access.Account, secret string, err error) {
	parsed, err := protocol.ParseCredentialRequestResponseBytes(response)
	if err != nil {
		return account, "", rejected(err)
	}
	c, open := g.cfg.Memory.strangers.take("get " + parsed.Response.CollectedClientData.Challenge)
	if !open {
		return account, "", ErrChallenge
	}
	passkey, err := g.credential(ctx, access.Passkey, access.CredentialID(access.Passkey, parsed.RawID), ErrRejected)
	if err != nil {
		return account, "", err
	}
	h, err := g.holder(ctx, passkey.Account)
	if err != nil {
		return account, "", err
	}
	h.allowBackup(parsed)
	key, err := g.rp.ValidateDiscoverableLogin(func(_, _ []byte) (webauthn.User, error) { return h, nil }, c.data, parsed)
	if err == nil && h.account.Method != access.ByPasskey {
		err = errors.New("it only signs for acts: log in with single sign-on")
	}
	if err != nil {
		return account, "", rejected(err)
	}
	if err := g.used(ctx, h, key); err != nil {
		return account, "", err
	}
	secret, err = g.admit(h.account, passkey.ID, time.Time{})
	return h.account, secret, err
}

// used keeps a passkey's counter, and refuses one whose counter has gone back (WebAuthn level 3, 6.1.1).
func (g *Gate) used(ctx context.Context, h holder, key *webauthn.Credential) error {
	if key.Authenticator.CloneWarning {
		return rejected(errors.New("its counter has gone back, so there may be a copy of it"))
	}
	record, err := json.Marshal(key)
	for _, c := range h.stored {
		if c.ID == access.CredentialID(access.Passkey, key.ID) && err == nil {
			c.Key, c.Used = record, time.Now()
			c.Account.Issuer = h.account.Issuer      // 0.2.0 did not store it
			_ = g.cfg.Store.UpdateCredential(ctx, c) // a full disk keeps nobody from halting; it is a fault of its own
		}
	}
	return err
}

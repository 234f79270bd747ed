package login

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/protocol/webauthncose"
	"github.com/go-webauthn/webauthn/webauthn"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/respond/ledger"
)

// Act is exactly what somebody signs for.
type Act struct {
	Name    string            `json:"act"`
	Request map[string]string `json:"request"` // all that it is carried out with
	Shown   []string          `json:"shown"`   // what the page said that it would do
}

func (a Act) equal(b Act) bool {
	return a.Name == b.Name && maps.Equal(a.Request, b.Request) && slices.Equal(a.Shown, b.Shown)
}

// statement is what the challenge of a proof is the SHA-256 of. The ledger keeps its JSON form.
type statement struct {
	V       int    `json:"v"`
	Origin  string `json:"origin"`
	Account string `json:"account"`
	Act
	Nonce   string    `json:"nonce"`
	Expires time.Time `json:"expires"`
}

// BeginProof gives the options for an assertion that is good for one act, in one session, once, for two minutes.
func (g *Gate) BeginProof(ctx context.Context, s *Session, act Act) (*protocol.CredentialAssertion, error) {
	h, err := g.holder(ctx, s.Account)
	if err != nil {
		return nil, err
	}
	if len(h.keys) == 0 {
		return nil, ErrNoPasskey
	}
	said := statement{V: 1, Origin: g.cfg.Origin, Account: s.Account.Key(), Act: act, Nonce: rand.Text()}
	said.Expires = time.Now().Add(ceremonyLife).UTC()
	text, err := json.Marshal(said)
	if err != nil {
		return nil, err
	}
	challenge := sha256.Sum256(text)
	options, data, err := g.rp.BeginLogin(h, webauthn.WithChallenge(challenge[:]))
	if err == nil {
		g.cfg.Memory.proofs.put(data.Challenge, s.Account.Key(), ceremony{data: *data, session: s, statement: said}, said.Expires)
	}
	return options, err
}

// FinishProof checks that an assertion is the session's, and for this act. Its challenge is used up, whatever comes of it.
func (g *Gate) FinishProof(ctx context.Context, s *Session, act Act, response []byte) (proof ledger.Assertion, err error) {
	parsed, err := protocol.ParseCredentialRequestResponseBytes(response)
	if err != nil {
		return proof, rejected(err)
	}
	c, open := g.cfg.Memory.proofs.take(parsed.Response.CollectedClientData.Challenge)
	switch {
	case !open || c.session != s:
		return proof, ErrChallenge
	case !c.statement.Act.equal(act):
		return proof, ErrOtherAct
	}
	h, err := g.holder(ctx, s.Account)
	if err != nil {
		return proof, err
	}
	h.allowBackup(parsed)
	key, err := g.rp.ValidateLogin(h, c.data, parsed)
	if err != nil {
		return proof, rejected(err)
	}
	if err := g.used(ctx, h, key); err != nil {
		return proof, err
	}
	raw := parsed.Raw.AssertionResponse
	proof = ledger.Assertion{
		Passkey: access.CredentialID(access.Passkey, key.ID), PublicKey: publicKey(key),
		AuthenticatorData: raw.AuthenticatorData, ClientData: raw.ClientDataJSON, Signature: raw.Signature,
	}
	proof.Statement, err = json.Marshal(c.statement)
	return proof, err
}

// publicKey is in PEM, which openssl reads.
func publicKey(key *webauthn.Credential) string { return webauthncose.DisplayPublicKey(key.PublicKey) }

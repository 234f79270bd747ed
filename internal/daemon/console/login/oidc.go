package login

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/secret"
)

// ErrProvider says that a login at the provider has failed.
var ErrProvider = errors.New("single sign-on has failed")

const (
	providerTimeout = 8 * time.Second
	maxAnswer       = 1 << 20 // bytes
	maxName         = 100
	maxSubject      = 255 // OpenID Connect Core 1.0, 2
)

// Provider is an OpenID Connect provider, used by the code flow with PKCE. It is first asked at the first login, so the daemon starts
// without it. It is safe for concurrent use.
type Provider struct {
	cfg        config.OIDC
	redirect   string
	transport  *http.Transport
	discovered atomic.Pointer[oidc.Provider]
}

// NewProvider returns one that is checked against the certificates in caPEM, or without any against those of the system.
func NewProvider(cfg config.OIDC, redirect string, caPEM []byte) *Provider {
	trust := &tls.Config{MinVersion: tls.VersionTLS12}
	if len(caPEM) > 0 {
		trust.RootCAs = x509.NewCertPool()
		trust.RootCAs.AppendCertsFromPEM(caPEM)
	}
	transport := &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true, Proxy: http.ProxyFromEnvironment}
	if cfg.Proxy != "" {
		transport.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(cfg.Proxy) }
	}
	return &Provider{cfg: cfg, redirect: redirect, transport: transport}
}

// Check fetches the discovery document. The error names both issuers if they differ.
func (p *Provider) Check(ctx context.Context) error {
	_, _, err := p.client(ctx)
	return err
}

// Identity is what the provider says about a person.
type Identity struct {
	access.Account
	Authenticated time.Time // the claim auth_time; zero: there is none
	AboutGroups   string    // which groups came, or why none did
}

// RoundTrip implements http.RoundTripper: whatever discovery names, it is TLS, and its answer is bounded.
func (p *Provider) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Scheme != "https" {
		return nil, errors.New("the provider names an address without TLS")
	}
	answer, err := p.transport.RoundTrip(r)
	if err == nil {
		answer.Body = http.MaxBytesReader(nil, answer.Body, maxAnswer)
	}
	return answer, err
}

func (p *Provider) withClient(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{
		Transport: p, Timeout: providerTimeout, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	})
}

func (p *Provider) client(ctx context.Context) (_ *oidc.Provider, _ *oauth2.Config, err error) {
	provider := p.discovered.Load()
	if provider == nil {
		if provider, err = oidc.NewProvider(p.withClient(ctx), p.cfg.Issuer); err != nil {
			return nil, nil, fmt.Errorf("%w: discovery: %w", ErrProvider, err)
		}
		p.discovered.Store(provider)
	}
	return provider, &oauth2.Config{
		ClientID: p.cfg.ClientID, Endpoint: provider.Endpoint(), RedirectURL: p.redirect,
		Scopes: slices.Concat([]string{oidc.ScopeOpenID, "profile", "email"}, p.cfg.Scopes),
	}, nil
}

// Begin says where the browser is to go. The browser keeps attempt until it comes back; the daemon keeps nothing.
// fresh makes the provider check the person again, whatever session it has.
func (p *Provider) Begin(ctx context.Context, fresh bool) (location, attempt string, err error) {
	_, client, err := p.client(ctx)
	if err != nil {
		return "", "", err
	}
	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	options := []oauth2.AuthCodeOption{oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier)}
	if fresh {
		options = append(options, oauth2.SetAuthURLParam("max_age", "0"), oauth2.SetAuthURLParam("prompt", "login"))
	}
	return client.AuthCodeURL(state, options...), state + "." + nonce + "." + verifier, nil
}

// Finish takes the query with which the browser has come back, and says who it is.
func (p *Provider) Finish(ctx context.Context, attempt string, query url.Values) (none Identity, err error) {
	parts := strings.Split(attempt, ".")
	if len(parts) != 3 || parts[0] == "" || subtle.ConstantTimeCompare([]byte(parts[0]), []byte(query.Get("state"))) != 1 {
		return none, fmt.Errorf("%w: this browser has not begun that login, or it took too long", ErrProvider)
	}
	if query.Has("error") {
		return none, fmt.Errorf("%w: the provider says %s", ErrProvider, display.Word(query.Get("error"), maxName))
	}
	provider, client, err := p.client(ctx)
	if err != nil {
		return none, err
	}
	if p.cfg.SecretFile != "" {
		held, err := secret.ReadFile(p.cfg.SecretFile)
		if err != nil {
			return none, fmt.Errorf("%w: %w", ErrProvider, err)
		}
		client.ClientSecret = string(held.Reveal())
	}
	tokens, err := client.Exchange(p.withClient(ctx), query.Get("code"), oauth2.VerifierOption(parts[2]))
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // its body may repeat what was sent
		err = fmt.Errorf("the provider answers %d %s", refusal.Response.StatusCode, display.Word(refusal.ErrorCode, maxName))
	}
	if err != nil {
		return none, fmt.Errorf("%w: %w", ErrProvider, err)
	}
	raw, _ := tokens.Extra("id_token").(string)
	token, err := provider.Verifier(&oidc.Config{ClientID: p.cfg.ClientID}).Verify(ctx, raw)
	if err == nil && (token.Nonce == "" || token.Nonce != parts[1]) {
		err = errors.New("the ID token is of another login")
	}
	if err != nil {
		return none, fmt.Errorf("%w: %w", ErrProvider, err)
	}
	who, claims, err := p.identityOf(token)
	if err != nil {
		return none, fmt.Errorf("%w: %w", ErrProvider, err)
	}
	groups := groupsIn(claims, p.cfg.GroupsClaim, "the ID token")
	if groups.missing && provider.UserInfoEndpoint() != "" {
		groups = groups.or(p.userInfoGroups(ctx, provider, tokens, token.Subject))
	}
	who.Groups, who.AboutGroups = groups.names, groups.about
	return who, nil
}

func (p *Provider) identityOf(token *oidc.IDToken) (who Identity, all claims, err error) {
	err = token.Claims(&all)
	if err != nil || token.Subject == "" || len(token.Subject) > maxSubject || display.Visible(token.Subject) != token.Subject {
		return who, nil, errors.New("the ID token names no subject")
	}
	_, hasParty := all["azp"]
	if (hasParty || len(token.Audience) > 1) && all.text("azp") != p.cfg.ClientID { // OpenID Connect Core 1.0, 3.1.3.7
		return who, nil, errors.New("the ID token was not issued to this client: its azp is not console.oidc.client_id")
	}
	who.Account = access.Account{Method: access.ByOIDC, ID: token.Subject, Issuer: p.cfg.Issuer}
	who.Name = display.Line(cmp.Or(all.text("preferred_username"), all.text("email"), token.Subject), maxName)
	var seconds float64
	if json.Unmarshal(all["auth_time"], &seconds) == nil && seconds > 0 {
		who.Authenticated = time.Unix(int64(seconds), 0)
	}
	return who, all, nil
}

// userInfoGroups asks the UserInfo endpoint. Its answer counts only for the same subject (OpenID Connect Core 1.0, 5.3.2).
func (p *Provider) userInfoGroups(ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token, subject string) groups {
	var all claims
	info, err := provider.UserInfo(p.withClient(ctx), oauth2.StaticTokenSource(tokens))
	if err != nil || info.Claims(&all) != nil {
		return groups{about: "UserInfo could not be read"} // the error may repeat the access token
	}
	if info.Subject != subject {
		return groups{about: "UserInfo is about another subject"}
	}
	return groupsIn(all, p.cfg.GroupsClaim, "UserInfo")
}

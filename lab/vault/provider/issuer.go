package provider

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"custom-vault/lab/vault"
)

const (
	audience    = "vault"
	redirectURI = "http://localhost:8250/oidc/callback" // that of the vault CLI; nobody connects to it
	keyID       = "lab"
)

// issuer signs JWTs, and serves OIDC discovery, the keys, the token endpoint, and Kubernetes' TokenReview.
type issuer struct {
	url   string
	key   *rsa.PrivateKey
	codes sync.Map // authorization code → ID token
}

func (p *Providers) startIssuer() (err error) {
	if p.issuer != nil {
		return nil
	}
	i := new(issuer)
	if i.key, err = rsa.GenerateKey(rand.Reader, 2048); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /.well-known/openid-configuration", i.discovery)
	mux.HandleFunc("GET /keys", i.keys)
	mux.HandleFunc("POST /token", i.token)
	mux.HandleFunc("POST /apis/authentication.k8s.io/v1/tokenreviews", i.review)
	if i.url, err = p.serve(mux); err == nil {
		p.issuer = i
	}
	return err
}

func reply(w http.ResponseWriter, status int, body map[string]any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if Vault has hung up
}

func (i *issuer) discovery(w http.ResponseWriter, r *http.Request) {
	base := "https://" + r.Host
	reply(w, http.StatusOK, map[string]any{
		"issuer": base, "authorization_endpoint": base + "/authorize", "token_endpoint": base + "/token", "jwks_uri": base + "/keys",
		"id_token_signing_alg_values_supported": []string{"RS256"},
	})
}

func (i *issuer) keys(w http.ResponseWriter, _ *http.Request) {
	modulus := base64.RawURLEncoding.EncodeToString(i.key.N.Bytes())
	reply(w, http.StatusOK, map[string]any{"keys": []map[string]string{{"kty": "RSA", "alg": "RS256", "kid": keyID, "n": modulus, "e": "AQAB"}}})
}

// token redeems an authorization code, once.
func (i *issuer) token(w http.ResponseWriter, r *http.Request) {
	idToken, ok := i.codes.LoadAndDelete(r.PostFormValue("code"))
	if !ok {
		reply(w, http.StatusBadRequest, map[string]any{"error": "invalid_grant"})
		return
	}
	reply(w, http.StatusOK, map[string]any{"access_token": rand.Text(), "token_type": "Bearer", "expires_in": 3600, "id_token": idToken})
}

func (i *issuer) sign(subject string, more jwt.MapClaims) (string, error) {
	now := time.Now()
	claims := jwt.MapClaims{"iss": i.url, "aud": []string{audience}, "sub": subject, "iat": now.Unix(), "exp": now.Add(time.Hour).Unix()}
	maps.Copy(claims, more)
	token := jwt.NewWithClaims(jwt.SigningMethodRS256, claims)
	token.Header["kid"] = keyID
	return token.SignedString(i.key)
}

// enrollSubject writes a role of the method jwt or oidc, whose alias is the subject.
func (p *Providers) enrollSubject(ctx context.Context, who Principal) (vault.Account, error) {
	config := map[string]any{"oidc_discovery_url": p.issuer.url, "oidc_discovery_ca_pem": string(p.ca.PEM())}
	claims, mappings := jwt.MapClaims{}, map[string]string{}
	for name, value := range who.Claims {
		claims[name], mappings[name] = value, name
	}
	role := map[string]any{
		"role_type": who.Method, "user_claim": "sub", "bound_audiences": audience, "claim_mappings": mappings, "token_policies": who.Policies,
	}
	login := func(ctx context.Context, c *vault.Client) (vault.Auth, error) {
		return p.issuer.present(ctx, c, who, who.Name, claims)
	}
	if who.Method == OIDC {
		config["oidc_client_id"], config["oidc_client_secret"], role["allowed_redirect_uris"] = audience, rand.Text(), redirectURI
		login = func(ctx context.Context, c *vault.Client) (vault.Auth, error) {
			return p.issuer.browse(ctx, c, who, claims)
		}
	}
	if err := p.mount(ctx, who.Method, config); err != nil {
		return vault.Account{}, err
	}
	_, err := p.root.Write(ctx, fmt.Sprintf("auth/%s/role/%s", who.Method, who.Role), role)
	return p.root.NewAccount(who.Name, login), err
}

// present logs in with a new JWT.
func (i *issuer) present(ctx context.Context, c *vault.Client, who Principal, subject string, claims jwt.MapClaims) (vault.Auth, error) {
	token, err := i.sign(subject, claims)
	if err != nil {
		return vault.Auth{}, err
	}
	return c.Issue(ctx, fmt.Sprintf("auth/%s/login", who.Method), map[string]string{"role": who.Role, "jwt": token})
}

// browse plays the authorization code flow. Vault sees the two requests that the CLI or its UI sends.
func (i *issuer) browse(ctx context.Context, c *vault.Client, who Principal, claims jwt.MapClaims) (vault.Auth, error) {
	data, err := c.Write(ctx, "auth/oidc/oidc/auth_url", map[string]string{"role": who.Role, "redirect_uri": redirectURI})
	if err != nil {
		return vault.Auth{}, err
	}
	var answer struct {
		URL string `json:"auth_url"`
	}
	if err := json.Unmarshal(data, &answer); err != nil {
		return vault.Auth{}, err
	}
	query, err := i.consent(answer.URL, who.Name, claims)
	if err != nil {
		return vault.Auth{}, fmt.Errorf("role %s: %w", who.Role, err)
	}
	return c.Redeem(ctx, "auth/oidc/oidc/callback?"+query)
}

// consent is what happens in the browser. It gives the query of the callback.
func (i *issuer) consent(authURL, subject string, more jwt.MapClaims) (string, error) {
	authorize, err := url.Parse(authURL)
	if err != nil || authURL == "" {
		return "", fmt.Errorf("vault gave no auth_url: %q", authURL)
	}
	claims := jwt.MapClaims{"nonce": authorize.Query().Get("nonce")}
	maps.Copy(claims, more)
	idToken, err := i.sign(subject, claims)
	if err != nil {
		return "", err
	}
	code := rand.Text()
	i.codes.Store(code, idToken)
	return url.Values{"state": {authorize.Query().Get("state")}, "code": {code}}.Encode(), nil
}

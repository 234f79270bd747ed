// Package sso is an OpenID Connect provider for a browser, on loopback: the code flow of OpenID Connect Core 1.0 with PKCE (RFC 7636).
// Its login page has a button for each person, and asks for no password.
package sso

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"html/template"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// Config is the provider's one client, and its people.
type Config struct {
	Certificate                   tls.Certificate
	ClientID, Secret, RedirectURI string
	Groups                        map[string][]string // by the name of each person; the subject is "sub-" and the name
}

// Provider runs until Close. Its URL is the issuer.
type Provider struct {
	*httptest.Server
	cfg   Config
	key   *rsa.PrivateKey
	codes sync.Map // authorization code → the query that it was issued for
}

// Start starts one.
func Start(cfg Config) (p *Provider, err error) {
	p = &Provider{cfg: cfg}
	if p.key, err = rsa.GenerateKey(rand.Reader, 2048); err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /.well-known/openid-configuration", p.discovery)
	mux.HandleFunc("GET /keys", p.keys)
	mux.HandleFunc("/authorize", p.authorize)
	mux.HandleFunc("POST /token", p.token)
	p.Server = httptest.NewUnstartedServer(mux)
	p.TLS = &tls.Config{Certificates: []tls.Certificate{cfg.Certificate}}
	p.Config.ErrorLog = log.New(io.Discard, "", 0) // browsers open connections that they never use
	p.StartTLS()
	return p, nil
}

func reply(w http.ResponseWriter, status int, body map[string]any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the client has hung up
}

func (p *Provider) discovery(w http.ResponseWriter, _ *http.Request) {
	reply(w, http.StatusOK, map[string]any{
		"issuer": p.URL, "authorization_endpoint": p.URL + "/authorize", "token_endpoint": p.URL + "/token", "jwks_uri": p.URL + "/keys",
		"id_token_signing_alg_values_supported": []string{"RS256"},
	})
}

func (p *Provider) keys(w http.ResponseWriter, _ *http.Request) {
	modulus := base64.RawURLEncoding.EncodeToString(p.key.N.Bytes())
	reply(w, http.StatusOK, map[string]any{"keys": []map[string]string{{"kty": "RSA", "alg": "RS256", "kid": "lab", "n": modulus, "e": "AQAB"}}})
}

var page = template.Must(template.New("").Parse(`<!doctype html><meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
<title>The lab's provider</title><h1>Who are you?</h1><form method="post">
{{range $name, $groups := .}}<p><button name="who" value="{{$name}}">{{$name}}</button> {{$groups}}</p>{{end}}</form>`))

func (p *Provider) authorize(w http.ResponseWriter, r *http.Request) {
	asked := r.URL.Query()
	if asked.Get("client_id") != p.cfg.ClientID || asked.Get("redirect_uri") != p.cfg.RedirectURI || asked.Get("response_type") != "code" ||
		asked.Get("code_challenge_method") != "S256" || !slices.Contains(strings.Fields(asked.Get("scope")), "openid") {
		http.Error(w, "invalid_request", http.StatusBadRequest)
		return
	}
	who := r.PostFormValue("who")
	if _, known := p.cfg.Groups[who]; !known {
		_ = page.Execute(w, p.cfg.Groups) // fails only if the browser has hung up
		return
	}
	code := rand.Text()
	asked.Set("who", who)
	p.codes.Store(code, asked)
	http.Redirect(w, r, p.cfg.RedirectURI+"?"+url.Values{"code": {code}, "state": {asked.Get("state")}}.Encode(), http.StatusSeeOther)
}

func (p *Provider) token(w http.ResponseWriter, r *http.Request) {
	if id, secret, _ := r.BasicAuth(); id != p.cfg.ClientID || secret != p.cfg.Secret {
		reply(w, http.StatusUnauthorized, map[string]any{"error": "invalid_client"})
		return
	}
	stored, _ := p.codes.LoadAndDelete(r.PostFormValue("code"))
	asked, _ := stored.(url.Values)
	proof := sha256.Sum256([]byte(r.PostFormValue("code_verifier")))
	if asked.Get("code_challenge") != base64.RawURLEncoding.EncodeToString(proof[:]) || r.PostFormValue("redirect_uri") != p.cfg.RedirectURI {
		reply(w, http.StatusBadRequest, map[string]any{"error": "invalid_grant"})
		return
	}
	who, now := asked.Get("who"), time.Now()
	token := jwt.NewWithClaims(jwt.SigningMethodRS256, jwt.MapClaims{
		"iss": p.URL, "aud": p.cfg.ClientID, "sub": "sub-" + who, "iat": now.Unix(), "exp": now.Add(5 * time.Minute).Unix(),
		"auth_time": now.Unix(), // it keeps no session, so each login is fresh
		"nonce":     asked.Get("nonce"), "preferred_username": who, "groups": p.cfg.Groups[who],
	})
	token.Header["kid"] = "lab"
	signed, err := token.SignedString(p.key)
	if err != nil {
		reply(w, http.StatusInternalServerError, map[string]any{"error": "server_error"})
		return
	}
	reply(w, http.StatusOK, map[string]any{"access_token": rand.Text(), "token_type": "Bearer", "expires_in": 300, "id_token": signed})
}

// Package provider sets up the auth methods and secrets engines that need another server, and plays these servers on
// loopback: an OIDC issuer, Kubernetes' TokenReview API, a client CA, a database. Vault's own plugins do all of the
// verifying. It imports the lab's vault and pki.
package provider

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/vault"
)

// Providers serve one Vault. The methods are for one goroutine at a time.
type Providers struct {
	root     *vault.Client
	ca       *pki.CA // of the providers' certificates, and of clients'
	issuer   *issuer // nil until an auth method needs it
	database *database
	servers  []*httptest.Server
	mounts   []string // auth mounts that are configured
}

// New starts nothing yet. The caller ends what later calls start, with Close.
func New(root *vault.Client) (*Providers, error) {
	ca, err := pki.NewCA("lab provider authority")
	return &Providers{root: root, ca: ca}, err
}

// Close stops all servers.
func (p *Providers) Close() {
	for _, server := range p.servers {
		server.Close()
	}
}

// serve starts an HTTPS server on a free port of loopback, and returns its URL.
func (p *Providers) serve(handler http.Handler) (string, error) {
	config, err := p.ca.ServerConfig(pki.Options{})
	if err != nil {
		return "", err
	}
	server := httptest.NewUnstartedServer(handler)
	server.TLS = config
	server.StartTLS()
	p.servers = append(p.servers, server)
	return server.URL, nil
}

// Method is the type of an auth method.
type Method string

// The auth methods that Enroll knows.
const (
	AppRole    Method = "approle"
	Cert       Method = "cert"
	JWT        Method = "jwt"
	Kubernetes Method = "kubernetes"
	OIDC       Method = "oidc"
)

// Principal is somebody who is to log in.
type Principal struct {
	Method Method
	// Name is the subject of a JWT or an ID token, the name of a service account, or a certificate's common name.
	Name string
	// Role is the role at the auth method; empty: Name. An AppRole has only this.
	Role     string
	Policies []string
	// Claims are further claims of a JWT or an ID token. The role copies each into the login's metadata.
	Claims map[string]string
}

// Enroll mounts the auth method under its own name if that is not done yet, and writes the role. Vault makes the entity
// at the first login, with a name such as entity_1a2b3c4d.
func (p *Providers) Enroll(ctx context.Context, who Principal) (vault.Account, error) {
	if who.Role == "" {
		who.Role = who.Name
	}
	switch who.Method {
	case AppRole:
		if err := p.mount(ctx, AppRole, nil); err != nil {
			return vault.Account{}, err
		}
		return p.root.AddMachine(ctx, who.Role, who.Policies...)
	case Cert:
		return p.enrollCert(ctx, who)
	case JWT, OIDC, Kubernetes:
		if err := p.startIssuer(); err != nil {
			return vault.Account{}, err
		}
		if who.Method == Kubernetes {
			return p.enrollPod(ctx, who)
		}
		return p.enrollSubject(ctx, who)
	}
	return vault.Account{}, fmt.Errorf("auth method %q is none of approle, cert, jwt, kubernetes, oidc", who.Method)
}

// mount enables an auth method once, and writes its configuration if there is one.
func (p *Providers) mount(ctx context.Context, method Method, config map[string]any) error {
	name := string(method)
	if slices.Contains(p.mounts, name) {
		return nil
	}
	if _, err := p.root.Write(ctx, "sys/auth/"+name, map[string]string{"type": name}); err != nil {
		return explainMissing(err)
	}
	p.mounts = append(p.mounts, name)
	if config == nil {
		return nil
	}
	_, err := p.root.Write(ctx, "auth/"+name+"/config", config)
	return err
}

// explainMissing adds the remedy if Vault does not have the plugin.
func explainMissing(err error) error {
	if strings.Contains(err.Error(), "plugin not found in the catalog") {
		return fmt.Errorf("%w: this build of Vault lacks the plugin; set %s to a complete one", err, vault.BinaryVariable)
	}
	return err
}

func (p *Providers) enrollCert(ctx context.Context, who Principal) (vault.Account, error) {
	if err := p.mount(ctx, Cert, nil); err != nil {
		return vault.Account{}, err
	}
	certPEM, keyPEM, err := p.ca.Issue(pki.Options{CommonName: who.Name, Client: true})
	if err != nil {
		return vault.Account{}, err
	}
	certificate, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil {
		return vault.Account{}, err
	}
	_, err = p.root.Write(ctx, "auth/cert/certs/"+who.Role, map[string]any{"certificate": string(p.ca.PEM()), "token_policies": who.Policies})
	return p.root.NewAccount(who.Name, func(ctx context.Context, c *vault.Client) (vault.Auth, error) {
		return c.WithCertificate(certificate).Issue(ctx, "auth/cert/login", map[string]string{"name": who.Role})
	}), err
}

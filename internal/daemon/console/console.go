// Package console serves the web console and the JSON API. It is a client of package service, as the commands are: it says who asks,
// has them sign for an act, and shows what the service answers. It must never decide anything, change anything by a GET, or take a
// right from a link.
package console

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"net/netip"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
)

// Memory is what outlives a reload. The zero value is ready.
type Memory struct {
	logins login.Memory
	limits limiter
}

// LoggedIn returns the account of each session.
func (m *Memory) LoggedIn() []access.Account { return m.logins.LoggedIn() }

// Deps are what a console works with.
type Deps struct {
	Config  config.Config
	Service *service.Service
	Store   login.Store
	Memory  *Memory
	Report  report.Func
	// Failing says why this manager, one of several, may not be the leader any more. Nothing but a halt is carried out then.
	Failing func() error
	// Ping fails while the database is unavailable; nil: it always is available.
	Ping func(context.Context) error
}

// Console is the console under one configuration.
type Console struct {
	Deps
	origin   string
	proxies  []netip.Prefix
	tls      *tls.Config // nil: a proxy ends TLS
	gate     *login.Gate
	provider *login.Provider // nil: there is none
	pages    *pages.Set
	mux      *http.ServeMux
	api      http.Handler
}

// New reads the files that the configuration names, and starts nothing. It returns nil where no console is to be served.
func New(deps Deps) (*Console, error) {
	cfg := deps.Config.Console
	if cfg.Listen == "" {
		return nil, nil
	}
	f, problems := readFiles(deps.Config)
	if len(problems) > 0 {
		errs := make([]error, len(problems))
		for i, problem := range problems {
			errs[i] = problem
		}
		return nil, errors.Join(errs...)
	}
	c := &Console{Deps: deps, origin: cfg.Origin(), proxies: cfg.ProxyNetworks(), tls: f.tls}
	if cfg.OIDC.Issuer != "" {
		c.provider = login.NewProvider(cfg.OIDC, c.origin+"/login/callback", f.providerCA)
	}
	var noGate, noPages error
	c.gate, noGate = login.NewGate(login.Config{
		Origin: c.origin, Issuer: cfg.OIDC.Issuer, Session: cfg.Session, Grants: f.grants, Store: deps.Store, Memory: &deps.Memory.logins,
	})
	c.pages, noPages = pages.Parse()
	c.mux, c.api = c.newMux(), http.StripPrefix("/api", api.Unless(deps.Failing, api.PublicHandler(deps.Service, bearerOf)))
	return c, cmp.Or(noGate, noPages)
}

// Check tells all that is wrong with the files and users that the console's configuration names.
func Check(cfg config.Config) []config.Problem {
	if cfg.Console.Listen == "" {
		return nil
	}
	_, problems := readFiles(cfg)
	return problems
}

// CheckProvider fetches the discovery document of the configured provider, and compares its issuer.
func CheckProvider(ctx context.Context, cfg config.Console) error {
	if cfg.Listen == "" || cfg.OIDC.Issuer == "" {
		return nil
	}
	var authorities []byte
	if cfg.OIDC.CAFile != "" {
		read, err := smallfile.ReadCertificates(cfg.OIDC.CAFile)
		if err != nil {
			return err
		}
		authorities = read.PEM
	}
	return login.NewProvider(cfg.OIDC, "", authorities).Check(ctx)
}

type files struct {
	tls        *tls.Config
	providerCA []byte
	grants     access.AccountGrants
}

func readFiles(cfg config.Config) (f files, problems []config.Problem) {
	f.grants, problems = cfg.ConsoleGrants()
	note := func(key string, err error) {
		if err != nil {
			problems = append(problems, config.Problem{Path: "$.console." + key, Text: err.Error()})
		}
	}
	if con := cfg.Console; con.CertFile != "" {
		chain, noChain := smallfile.Read(con.CertFile, smallfile.Want{What: "certificate", Most: maxPEM})
		key, noKey := smallfile.Read(con.KeyFile, smallfile.Want{What: "key", Most: maxPEM, Guard: smallfile.Private})
		note("cert_file", noChain)
		note("key_file", noKey)
		if noChain == nil && noKey == nil {
			pair, err := tls.X509KeyPair(chain, key)
			note("cert_file", err)
			f.tls = &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}
		}
	}
	if path := cfg.Console.OIDC.CAFile; path != "" {
		authorities, err := smallfile.ReadCertificates(path)
		note("oidc.ca_file", err)
		f.providerCA = authorities.PEM
	}
	if path := cfg.Console.OIDC.SecretFile; path != "" {
		_, err := secret.ReadFile(path)
		note("oidc.client_secret_file", err)
	}
	return f, problems
}

const maxPEM = 1 << 20

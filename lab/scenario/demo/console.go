package demo

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/testbed/ports"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/testbed/sso"
	"custom-vault/lab/vault"
)

// Console is a site in mode approve whose daemon serves the console, with a provider to log in at.
type Console struct {
	*service.Service
	URL string
	CA  *pki.CA
	// Pin is the SHA-256 of the public key that console and provider show, as Chromium's --ignore-certificate-errors-spki-list takes it.
	Pin string

	provider  *sso.Provider
	settings  map[string]any
	policies  string
	responder vault.Auth
	accounts  map[string]vault.Account
}

// ShowConsole plays a bad day, prints how to open the console, and runs until ctx ends.
func ShowConsole(ctx context.Context, repository string, out io.Writer) (err error) {
	dir := filepath.Join(repository, "build", "demo-console")
	if err := errors.Join(scratch.Clear(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return fmt.Errorf("clear the folder of the last run: %w", err)
	}
	setting, cancel := context.WithTimeout(ctx, setTime+storyTime)
	defer cancel()
	c, err := StartConsole(setting, dir, repository, func(step string) { fmt.Fprintln(out, " ", step) })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	_, incident, err := c.Steal(setting, victim)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, `  somebody uses the token of %s from %s, and custom-vault asks whether to revoke it

The console is at %s. The theft, which waits for you for an hour:

  %[3]s/incidents/%[4]s

Log in with single sign-on as ann, who is on call. Passkeys work only where the browser trusts the certificate. This opens one that does:

  chromium --user-data-dir=%[5]s --ignore-certificate-errors-spki-list=%[6]s %[3]s/incidents/%[4]s

For another browser import %[7]s. Ctrl-C ends everything.
`, victim, thiefAddress, c.URL, incident, c.Path("browser"), c.Pin, c.Path("tls", "ca.pem"))
	<-ctx.Done()
	return nil
}

// StartConsole sets the site up, hands its daemon a history, and plays all of the bad day but the theft.
func StartConsole(ctx context.Context, dir, repository string, done func(step string)) (_ *Console, err error) {
	if repository, err = filepath.Abs(repository); err != nil {
		return nil, err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	c := &Console{policies: filepath.Join(repository, "ossec-snippets", "vault-policies"), accounts: make(map[string]vault.Account)}
	c.Service, err = service.Start(ctx, service.Config{
		Dir: dir, Repository: repository, Site: site.Config{TrustForwardedFrom: []string{"127.0.0.1/32"}, Prepare: c.hire, Done: done},
		Settings: site.Settings{Rules: "default", Seal: "approve", SealsPerDay: 1, Publish: "notable", SeenWithin: time.Minute},
	})
	if err != nil {
		return nil, fmt.Errorf("set-up: %w", err)
	}
	for _, step := range []struct {
		what string
		do   func(context.Context) error
	}{
		{"start a provider, and enrich serve with the console: people approve each response", c.serve},
		{"hand the daemon a MADE-UP history of 14 days; all that follows is live", c.teach},
		{"let people and machines do what they should not", c.misbehave},
		{"let an analyst close some incidents, disable an entity and begin a silence", c.tidy},
	} {
		if err := step.do(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("%s: %w", step.what, err), c.Close())
		}
		done(step.what)
	}
	return c, nil
}

// Close ends everything.
func (c *Console) Close() error {
	if c.provider != nil {
		c.provider.Close()
	}
	return c.Stop()
}

func (c *Console) serve(ctx context.Context) (err error) {
	if c.CA, err = pki.NewCA("the lab's console"); err != nil {
		return err
	}
	files, unwritten := c.CA.WriteFiles(c.Path("tls"), "console", pki.Options{})
	pair, unread := tls.LoadX509KeyPair(files.Cert, files.Key)
	port, taken := ports.Free()
	if err := errors.Join(unwritten, unread, taken); err != nil {
		return err
	}
	pin, secret := sha256.Sum256(pair.Leaf.RawSubjectPublicKeyInfo), rand.Text()
	c.URL, c.Pin = fmt.Sprint("https://localhost:", port), base64.StdEncoding.EncodeToString(pin[:])
	c.provider, err = sso.Start(sso.Config{
		Certificate: pair, ClientID: "custom-vault", Secret: secret, RedirectURI: c.URL + "/login/callback",
		Groups: map[string][]string{"ann": {"on-call"}, "ben": {"on-call"}, "rita": {"auditors"}, "sam": {"sales"}},
	})
	responder, clientSecret := c.Path("secrets", "responder"), c.Path("secrets", "oidc")
	if err := errors.Join(err, c.responder.WriteTokenFile(responder), os.WriteFile(clientSecret, []byte(secret), 0o400)); err != nil {
		return err
	}
	type section = map[string]any
	all := []any{"halt", "resume", "silence", "close", "seal", "revoke", "secrets"}
	c.settings = section{
		"clusters": []any{section{"responder_token_file": responder}}, "decide": section{"revoke": "approve", "disable": "approve"},
		"lookup": section{"canary_every": "15s"},
		"access": section{"approve_within": "1h", "people": []any{
			section{"user": fmt.Sprint(os.Getuid()), "may": append([]any{"invite"}, all...), "approve": "seal"},
		}},
		"declared": section{"honey_paths": []any{"secret/" + honey}, "networks": []any{
			section{"name": "datacentre", "cidrs": []any{"10.20.0.0/16", "127.0.0.1"}}, section{"name": "office", "cidrs": []any{"10.40.0.0/16"}},
		}},
		"console": section{
			"url": c.URL, "listen": fmt.Sprint("127.0.0.1:", port), "cert_file": files.Cert, "key_file": files.Key,
			"oidc": section{"issuer": c.provider.URL, "client_id": "custom-vault", "client_secret_file": clientSecret, "ca_file": files.CA},
			"people": []any{
				section{"group": "on-call", "may": all, "approve": "seal"}, section{"group": "auditors"}, section{"name": "ida", "may": all},
			},
		},
	}
	if err := c.Configure(c.settings); err != nil {
		return err
	}
	return c.Daemon.Start(ctx)
}

// Change changes the configuration as Configure does, and reloads the daemon.
func (c *Console) Change(ctx context.Context, changes map[string]any) error {
	if err := c.Configure(c.settings, changes); err != nil {
		return err
	}
	return c.Daemon.Reload(ctx)
}

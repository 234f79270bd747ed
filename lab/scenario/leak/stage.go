// Package leak is the story of make demo-leak: a real Vault, the lab's Wazuh with the product's rules, and the real daemon.
package leak

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/scenario/story"
	"custom-vault/lab/vault"
)

// Addresses reach Vault by X-Forwarded-For. The attacker's is one for documentation (RFC 5737).
const (
	attackerAddress = "198.51.100.23"
	operatorAddress = "10.40.0.7"
)

// The secrets, below the mount.
const (
	paymentsDB  = "payments/db"
	reportsDB   = "reports/payments-db" // a copy of the password
	decoySecret = "payments/legacy-db"
)

// services read one secret each.
var services = []struct{ name, address, secret string }{
	{"payments-api", "10.20.4.17", paymentsDB},
	{"billing-worker", "10.20.4.31", paymentsDB},
	{"reports", "10.20.9.5", reportsDB},
}

// stage is everything that runs.
type stage struct {
	*service.Service
	out      io.Writer
	password string // of the database, in both secrets
	accounts map[string]vault.Account
	tokens   map[string]vault.Auth // by the name of the service
}

// start brings the site and the daemon up, and lets the services work once. The caller stops the stage.
func start(ctx context.Context, repository, dir string, out io.Writer) (_ *stage, err error) {
	s := &stage{out: out, password: rand.Text(), accounts: make(map[string]vault.Account), tokens: make(map[string]vault.Auth)}
	if repository, err = filepath.Abs(repository); err != nil {
		return nil, err
	}
	s.Service, err = service.Start(ctx, service.Config{
		Dir: dir, Repository: repository,
		Site:     site.Config{TrustForwardedFrom: []string{"127.0.0.1/32"}, Prepare: s.prepare},
		Settings: site.Settings{Rules: "default", Seal: "armed", SealsPerDay: 1, Publish: "notable", SeenWithin: time.Minute},
	})
	if err != nil {
		return nil, fmt.Errorf("set up: %w", err)
	}
	err = s.Configure(map[string]any{"declared": map[string]any{"honey_paths": []string{story.Mount + "/" + decoySecret}}})
	if err == nil {
		err = s.Daemon.Start(ctx)
	}
	if err == nil {
		err = s.work(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, s.Stop())
	}
	return s, nil
}

func (s *stage) prepare(ctx context.Context, prepared *story.Stage) error {
	root := prepared.Server.Root()
	_, mounted := root.Write(ctx, "sys/auth/approle", map[string]string{"type": "approle"})
	err := errors.Join(mounted,
		root.WriteSecret(ctx, story.Mount, paymentsDB, map[string]string{"username": "payments", "password": s.password}),
		root.WriteSecret(ctx, story.Mount, reportsDB, map[string]string{"db_password": s.password}),
		root.WriteSecret(ctx, story.Mount, decoySecret, map[string]string{"password": rand.Text()}),
		root.WritePolicy(ctx, "apps", `path "secret/data/*" { capabilities = ["read"] }`),
		root.WritePolicy(ctx, "operators", `path "secret/data/*" { capabilities = ["create", "update", "patch"] }`),
	)
	if err != nil {
		return err
	}
	for _, one := range services {
		if s.accounts[one.name], err = root.From(one.address).AddMachine(ctx, one.name, "apps"); err != nil {
			return err
		}
	}
	s.accounts["mia"], err = root.From(operatorAddress).AddPerson(ctx, "mia", "operators")
	return err
}

// work lets each service log in and read its secret.
func (s *stage) work(ctx context.Context) error {
	for _, one := range services {
		auth, err := s.accounts[one.name].Login(ctx)
		if err != nil {
			return err
		}
		s.tokens[one.name] = auth
		if _, _, err := s.Vault.Client(auth.ClientToken).From(one.address).ReadSecret(ctx, story.Mount, one.secret); err != nil {
			return err
		}
	}
	return s.Idle(ctx)
}

// writePassword has the operator write the secret of payments.
func (s *stage) writePassword(ctx context.Context, password string) error {
	auth, err := s.accounts["mia"].Login(ctx)
	if err != nil {
		return err
	}
	values := map[string]string{"username": "payments", "password": password}
	if err := s.Vault.Client(auth.ClientToken).From(operatorAddress).WriteSecret(ctx, story.Mount, paymentsDB, values); err != nil {
		return err
	}
	return s.Idle(ctx)
}

// attacker is a client with a token that may be empty.
func (s *stage) attacker(token string) *vault.Client {
	return s.Vault.Client(token).From(attackerAddress).WithHeader("User-Agent", "curl/8.5.0")
}

// itemsOpen is the exit code of a checklist that is not done.
const itemsOpen = 8

// enrich runs a command that has to succeed, and returns what it prints.
func (s *stage) enrich(ctx context.Context, stdin string, args ...string) (string, error) {
	out, err := s.Feed(ctx, strings.NewReader(stdin), args...)
	if err == nil && out.Code != 0 && out.Code != itemsOpen {
		err = fmt.Errorf("enrich %s ends with %d: %s%s", strings.Join(args, " "), out.Code, out.Stdout, out.Stderr)
	}
	return out.Stdout, err
}

// ask runs a command with --json.
func (s *stage) ask(ctx context.Context, stdin string, args ...string) (gjson.Result, error) {
	out, err := s.enrich(ctx, stdin, append(args, "--json")...)
	return gjson.Parse(out), err
}

// expect checks the fields of an answer. want has paths of gjson, and what they must give as JSON.
func expect(answer gjson.Result, want map[string]string) error {
	var errs []error
	for path, value := range want {
		if got := answer.Get(path).Get("@ugly").Raw; got != value {
			errs = append(errs, fmt.Errorf("%s is %s, want %s", path, got, value))
		}
	}
	if len(errs) > 0 {
		errs = append(errs, fmt.Errorf("in %s", answer.Raw))
	}
	return errors.Join(errs...)
}

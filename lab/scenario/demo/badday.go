package demo

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/vault"
)

const (
	honey     = "admin/break-glass"
	cliClient = "vault-cli/1.21"
)

// member is a person or a machine of the made-up company. Each usually reads three secrets of one team.
type member struct {
	name, team, address, policy string
}

func (m member) isPerson() bool { return strings.HasPrefix(m.address, "10.40.") }

func (m member) client() string {
	if m.isPerson() {
		return cliClient
	}
	return victimClient
}

var company = []member{
	{victim, "payments", victimAddress, "apps"}, {"billing-worker", "billing", "10.20.4.31", "apps"},
	{"search-indexer", "search", "10.20.5.8", "apps"}, {"mail-relay", "mail", "10.20.5.9", "apps"},
	{"reports-batch", "reports", "10.20.6.12", "apps"}, {"deploy-bot", "web", "10.20.7.3", "apps"},
	{"cleanup-job", "shipping", "10.20.7.9", "admins"},
	{"katya", "support", "10.40.4.66", "apps"}, {"oscar", "identity", "10.40.2.10", "admins"}, {"dmitri", "mobile", "10.40.3.21", "admins"},
	{"mia", "web", "10.40.3.40", "apps"}, {"lena", "support", "10.40.5.77", "interns"},
}

func memberOf(name string) member {
	return company[slices.IndexFunc(company, func(m member) bool { return m.name == name })]
}

// hire makes the company, before Vault audits anything.
func (c *Console) hire(ctx context.Context, stage *story.Stage) (err error) {
	root := stage.Server.Root()
	for _, path := range append(secretsOf(teams), honey) {
		err = cmp.Or(err, root.WriteSecret(ctx, story.Mount, path, map[string]string{"value": rand.Text()}))
	}
	_, mounted := root.Write(ctx, "sys/auth/approle", map[string]string{"type": "approle"})
	err = errors.Join(err, mounted,
		root.WritePolicy(ctx, "apps", `path "secret/*" { capabilities = ["read", "list"] }
			path "auth/token/create" { capabilities = ["update"] }`),
		root.WritePolicy(ctx, "admins", `path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }`),
		root.WritePolicy(ctx, "interns", `path "secret/data/support/*" { capabilities = ["read"] }`))
	for _, m := range company {
		from := root.From(m.address).WithHeader("User-Agent", m.client())
		add := from.AddMachine
		if m.isPerson() {
			add = from.AddPerson
		}
		if err == nil {
			c.accounts[m.name], err = add(ctx, m.name, m.policy)
		}
	}
	if err == nil {
		c.responder, err = stage.MachineToken(ctx, c.policies, "wazuh-respond", 24*time.Hour)
	}
	return err
}

func secretsOf(teams []string) (paths []string) {
	for _, team := range teams {
		for _, kind := range kinds {
			paths = append(paths, team+"/"+kind)
		}
	}
	return paths
}

func read(ctx context.Context, client *vault.Client, paths ...string) error {
	for _, path := range paths {
		if _, _, err := client.ReadSecret(ctx, story.Mount, path); err != nil {
			return err
		}
	}
	return nil
}

// Work lets a member log in and do the usual.
func (c *Console) Work(ctx context.Context, name string) (*vault.Client, vault.Auth, error) {
	m := memberOf(name)
	auth, err := c.accounts[name].Login(ctx)
	client := c.Vault.Client(auth.ClientToken).From(m.address).WithHeader("User-Agent", m.client())
	if err == nil {
		err = read(ctx, client, secretsOf([]string{m.team})[:3]...)
	}
	return client, auth, err
}

// Must runs a command that has to succeed, and returns what it prints.
func (c *Console) Must(ctx context.Context, args ...string) (string, error) {
	out, err := c.Run(ctx, args...)
	if err == nil && out.Code != 0 {
		err = fmt.Errorf("enrich %s ends with %d: %s", strings.Join(args, " "), out.Code, out.Stderr)
	}
	return strings.TrimSpace(out.Stdout), err
}

func (c *Console) teach(ctx context.Context) error {
	people := make(map[string]bool) // by entity
	for _, m := range company {
		_, auth, err := c.Work(ctx, m.name)
		if err != nil {
			return err
		}
		people[auth.EntityID] = m.isPerson()
	}
	history := c.Path("history.log")
	err := makeUpHistory(c.Story.AuditFile, history, func(entity string, hoursAgo int) bool {
		if isPerson, known := people[entity]; !isPerson {
			return known && hoursAgo%3 == 0
		}
		fromNow := min(hoursAgo%24, 24-hoursAgo%24) // the middle of their working day, whenever the demo runs
		return hoursAgo/24%5 >= fromNow
	})
	if err == nil {
		_, err = c.Must(ctx, "scan", "--learn", history)
	}
	return err
}

// Steal lets somebody outside use the token of a machine, until the daemon asks whether to revoke it.
func (c *Console) Steal(ctx context.Context, name string) (stolen vault.Auth, incident string, err error) {
	if _, stolen, err = c.Work(ctx, name); err != nil {
		return stolen, "", err
	}
	thief := c.Vault.Client(stolen.ClientToken).From(thiefAddress).WithHeader("User-Agent", thiefClient)
	if _, err := thief.Issue(ctx, "auth/token/create", map[string]string{"display_name": "sync", "ttl": "24h"}); err != nil {
		return stolen, "", err
	}
	if err := errors.Join(read(ctx, thief, secretsOf(teams)[6:30]...), c.Idle(ctx)); err != nil {
		return stolen, "", err
	}
	incident, err = c.Asked(ctx, "revoke", stolen.EntityID)
	return stolen, incident, err
}

// Asked waits until people are asked about an act against an entity, and returns the incident.
func (c *Console) Asked(ctx context.Context, act, entity string) (incident string, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		waiting, err := c.Must(ctx, "approvals", "--json")
		for _, a := range gjson.Parse(waiting).Array() {
			if a.Get("plan.subject").Str == "entity:"+entity && a.Get("plan.action").Str == act {
				return a.Get("plan.incident").Str, nil
			}
		}
		if err != nil || !pause.For(ctx, 100*time.Millisecond) {
			return "", errors.Join(fmt.Errorf("nobody is asked whether to %s: %s", act, waiting), err)
		}
	}
}

// refused turns a request that has to be refused into one that has to succeed.
func refused(err error) error {
	if status := vault.StatusOf(err); status != http.StatusForbidden && status != http.StatusBadRequest {
		return errors.Join(errors.New("vault has not refused a request"), err)
	}
	return nil
}

func (c *Console) misbehave(ctx context.Context) error {
	for _, deed := range []struct {
		who string
		do  func(*vault.Client) error
	}{
		{"reports-batch", func(as *vault.Client) error { return read(ctx, as, secretsOf(teams)[:45]...) }},
		{"lena", func(as *vault.Client) (err error) {
			for _, path := range secretsOf(teams)[:24] {
				err = cmp.Or(err, refused(read(ctx, as, path)))
			}
			return err
		}},
		{"katya", func(as *vault.Client) (err error) {
			for _, team := range teams[:7] {
				_, unlisted := as.List(ctx, "secret/metadata/"+team)
				err = cmp.Or(err, unlisted, read(ctx, as, secretsOf([]string{team})...))
			}
			return err
		}},
		{"deploy-bot", func(as *vault.Client) error { return read(ctx, as, honey) }},
		{"oscar", func(as *vault.Client) error {
			_, err := as.Write(ctx, "sys/audit/siem", map[string]any{"type": "file", "options": map[string]string{"file_path": "discard"}})
			return errors.Join(err, as.DisableAudit(ctx, "siem"))
		}},
		{"dmitri", func(as *vault.Client) error {
			_, err := as.Issue(ctx, "auth/token/create-orphan", map[string]any{"policies": []string{"admins"}, "period": "768h"})
			return errors.Join(err, as.WritePolicy(ctx, "default-extra", `path "*" { capabilities = ["read", "sudo"] }`))
		}},
		{"mia", func(*vault.Client) error { return c.guess(ctx, "mia") }},
		{"cleanup-job", func(as *vault.Client) (err error) {
			for _, path := range secretsOf(teams)[45:] {
				if !slices.Contains(kinds[:3], path[strings.Index(path, "/")+1:]) { // nobody works with these
					answer, failed := as.Do(ctx, http.MethodDelete, "secret/metadata/"+path, nil)
					err = cmp.Or(err, failed, answer.Err(http.MethodDelete, path))
				}
			}
			return err
		}},
	} {
		client, _, err := c.Work(ctx, deed.who)
		if err == nil {
			err = deed.do(client)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", deed.who, err)
		}
	}
	root := c.Vault.Root().From("192.0.2.118").WithHeader("User-Agent", "python-requests/2.32")
	return errors.Join(read(ctx, root, secretsOf(teams)[:4]...), c.Idle(ctx))
}

// guess finds a person's password at the fifth try: Vault would lock the account at the sixth.
func (c *Console) guess(ctx context.Context, name string) error {
	const from = "203.0.113.50"
	for _, tried := range []string{"admin", "root", "vault", "test", "backup", "ops", "dev", "jenkins", "git", "ci", name, name, name, name} {
		if _, err := c.Vault.Client("").From(from).Login(ctx, tried, "Winter2026!"); refused(err) != nil {
			return refused(err)
		}
	}
	auth, err := c.accounts[name].From(from).Login(ctx)
	if err != nil {
		return err
	}
	return read(ctx, c.Vault.Client(auth.ClientToken).From(from).WithHeader("User-Agent", cliClient), secretsOf(teams)[:2]...)
}

// tidy does by commands what an analyst may have done earlier that day.
func (c *Console) tidy(ctx context.Context) error {
	list, err := c.Must(ctx, "incident", "list", "--json", "--least", "watch")
	incidentOf := func(name string) string { return gjson.Get(list, `incidents.#(name=="`+name+`").id`).Str }
	for _, args := range [][]string{
		{"incident", "close", incidentOf("reports-batch"), "--verdict", "benign", "--why", "the export at the end of the year"},
		{"silence", "add", "--subject", "reports-batch", "--until", "12h", "--why", "the export runs until tonight"},
		{"revoke", "mia", "--for", "4h", "--reason", "her password was guessed"},
	} {
		if err == nil {
			_, err = c.Must(ctx, args...)
		}
	}
	return errors.Join(err, c.Idle(ctx))
}

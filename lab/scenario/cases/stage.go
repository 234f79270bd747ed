package cases

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/goccy/go-yaml"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/vault"
	"custom-vault/lab/vault/provider"
	"custom-vault/lab/vault/vaultproxy"
	"custom-vault/lab/wazuh/agent"
)

// stage is what one case is played on: an installation and a real Vault of its own.
type stage struct {
	repository string // the checkout
	*service.Service
	c         *Case
	dir       string
	changes   []map[string]any // of the configuration, the last one wins
	proxy     *vaultproxy.Proxy
	providers *provider.Providers
	responder vault.Auth // the token with which the daemon revokes and disables
	clock     *clock
	people    map[string]*known
	replacer  *strings.Replacer // of what the files of the case say, by what is true here
	fed       []fed
	said      []string // what commands did not do as they have to
}

// clock is the manager's. It runs with the real one, but for lines that are fed at the pace at which they were written:
// then it shows the time of the line. In its zone it is noon, so that no day ends while a case is played.
type clock struct {
	zone  *time.Location
	shown atomic.Pointer[time.Time]
}

func newClock() *clock {
	now := time.Now().UTC()
	return &clock{zone: time.FixedZone("", (12-now.Hour())*3600)}
}

func (c *clock) now() time.Time {
	if shown := c.shown.Load(); shown != nil {
		return shown.In(c.zone)
	}
	return time.Now().In(c.zone)
}

// set stops the clock at a time; the zero time lets it run.
func (c *clock) set(t time.Time) {
	if t.IsZero() {
		c.shown.Store(nil)
		return
	}
	c.shown.Store(&t)
}

func (p *stage) now() time.Time { return p.clock.now() }

// play sets the stage, does the steps, and looks what came of them.
func play(ctx context.Context, c *Case, dir string, o Options) (problems, seen []string, err error) {
	p := &stage{c: c, dir: dir, repository: o.Repository, clock: newClock(), people: make(map[string]*known)}
	defer func() {
		if p.providers != nil {
			p.providers.Close()
		}
	}()
	if err := p.set(ctx, o.Repository); err != nil {
		return nil, nil, fmt.Errorf("set the stage: %w", err)
	}
	defer func() { err = errors.Join(err, p.close()) }()
	status, err := p.Vault.SealStatus(ctx)
	if err != nil {
		return nil, nil, err
	}
	if len(c.OnlyOnVault) > 0 && !slices.Contains(c.OnlyOnVault, status.Version) {
		return nil, nil, fmt.Errorf("%w: it needs Vault %s, and this is %s", errSkipped, strings.Join(c.OnlyOnVault, " or "), status.Version)
	}
	for i, step := range c.Steps {
		if err := step.do(ctx, p); err != nil {
			return p.said, p.seen(), fmt.Errorf("step %d: %w", i+1, err)
		}
	}
	problems, err = p.check(ctx, o.Patience)
	return problems, p.seen(), err
}

func (p *stage) set(ctx context.Context, repository string) (err error) {
	cfg := service.Config{
		Dir: p.dir, Repository: repository,
		// Everything that can be armed is armed: what is not to happen has no other reason not to.
		Settings: site.Settings{Rules: "article", Seal: "armed", SealsPerDay: 1, Publish: "all", SeenWithin: time.Minute},
		Site: site.Config{
			TrustForwardedFrom: []string{"127.0.0.1/32"},
			Before:             p.furnish, Installed: func(s *site.Site) error { return errors.Join(p.tuneAgent(s), p.introduce(ctx, s)) },
		},
	}
	cfg.Site.Manager.Now = p.clock.now
	cfg.Site.Queues = len(p.c.Logcollector) > 0
	p.placeFiles(&cfg.Site)
	if p.Service, err = service.Start(ctx, cfg); err != nil {
		return err
	}
	for _, do := range []func() error{
		p.armRevocation,
		p.interpose,
		func() error { return p.change(p.c.Config) },
		func() error { return p.tryRules(ctx) },
		func() error { return p.Daemon.Start(ctx) },
		func() error { return p.knowsItself(ctx) },
	} {
		if err := do(); err != nil {
			return errors.Join(err, p.close())
		}
	}
	return nil
}

// tuneAgent writes the case's options for logcollector.
func (p *stage) tuneAgent(s *site.Site) error {
	var text []byte
	for name, value := range p.c.Logcollector {
		text = fmt.Appendf(text, "logcollector.%s=%d\n", name, value)
	}
	if text == nil {
		return nil
	}
	return os.WriteFile(filepath.Join(s.AgentHome(), "etc", "local_internal_options.conf"), text, 0o640)
}

// armRevocation arms the two responses that site.Settings leaves alone.
func (p *stage) armRevocation() error {
	file := p.Path("secrets", "vault-responder-token")
	if err := p.responder.WriteTokenFile(file); err != nil {
		return err
	}
	return p.change(map[string]any{
		"clusters": []any{map[string]any{"responder_token_file": file}},
		"decide":   map[string]any{"revoke": "armed", "disable": "armed"},
	})
}

// tryRules does what the daemon wants of everybody who arms responses: it looks what the rules do about old alerts.
// Here there is one. A case may have any sources, so the replay runs without them.
func (p *stage) tryRules(ctx context.Context) error {
	old := filepath.Join(p.dir, "old-alerts.json")
	line := fmt.Appendf(nil, `{"timestamp":"2026-01-01T12:00:00.000+0000","id":"1.1","rule":{"id":"100611","level":3,"groups":["vault"]},"agent":{"id":%q}}`+"\n", site.Agent)
	if err := os.WriteFile(old, line, 0o600); err != nil {
		return err
	}
	noSources := map[string]any{"clusters": []any{map[string]any{"sources": nil}}}
	if err := p.Configure(append(slices.Clone(p.changes), noSources)...); err != nil {
		return err
	}
	out, err := p.Run(ctx, "replay", "--report", filepath.Join(p.Store(), "replay.json"), old)
	if err == nil && out.Code != 0 {
		err = fmt.Errorf("enrich replay ends with %d: %s", out.Code, out.Stderr)
	}
	return errors.Join(err, p.Configure(p.changes...))
}

// change changes the configuration, besides what was changed before. Accessors in it become those of the real Vault.
func (p *stage) change(values map[string]any) error {
	text, err := yaml.Marshal(values)
	if err != nil {
		return err
	}
	var real map[string]any
	if err := yaml.Unmarshal([]byte(p.real(string(text))), &real); err != nil {
		return err
	}
	p.changes = append(p.changes, real)
	return p.Configure(p.changes...)
}

// interpose puts a proxy between the daemon and Vault where a step wants to spoil answers.
func (p *stage) interpose() (err error) {
	for _, step := range p.c.Steps {
		if fault, ok := step.action.(*vaultFault); !ok || !fault.spoils() {
			continue
		}
		if p.proxy, err = vaultproxy.Start(p.Vault); err != nil {
			return err
		}
		node := map[string]any{"name": site.Node, "agent": site.Agent, "address": p.proxy.Address()}
		return p.change(map[string]any{"clusters": []any{map[string]any{"nodes": []any{node}}}})
	}
	return nil
}

// knowsItself returns when Vault has told the daemon who it is, if it is to be told.
func (p *stage) knowsItself(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for {
		numbers, err := p.Metrics(ctx)
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("%w: %s", err, p.Daemon.LastWords())
		}
		if numbers[`custom_vault_vault_token_valid{cluster="`+site.Cluster+`"}`] == 1 || !pause.For(ctx, 10*time.Millisecond) {
			return nil
		}
	}
}

func (p *stage) close() error {
	err := p.Stop()
	if p.proxy != nil {
		err = errors.Join(err, p.proxy.Close())
	}
	return err
}

// placeFiles lets agents collect what the steps feed them.
func (p *stage) placeFiles(s *site.Config) {
	others := make(map[string]int) // agent → its place in the list
	placed := make(map[string]bool)
	for _, step := range p.c.Steps {
		f, ok := step.action.(*feed)
		if !ok || f.Into != "" || placed[f.agent()+f.location()] {
			continue
		}
		placed[f.agent()+f.location()] = true
		file := agent.File{Path: p.collectedFile(f.agent(), f.location()), Location: f.location()}
		if f.agent() == site.Agent {
			if !installed(f.location()) {
				s.Files = append(s.Files, file)
			}
			continue
		}
		i, known := others[f.agent()]
		if !known {
			i, others[f.agent()] = len(s.Agents), len(s.Agents)
			s.Agents = append(s.Agents, agent.Config{ID: f.agent(), Name: "host-" + f.agent(), Poll: 100 * time.Millisecond})
		}
		s.Agents[i].Files = append(s.Agents[i].Files, file)
	}
}

const reportsLocation = "/var/ossec/logs/active-responses.log"

// installed says whether the node's agent collects that place anyway.
func installed(location string) bool {
	return location == site.AuditLocation || location == site.ServerLocation || location == reportsLocation
}

func (p *stage) collectedFile(agent, location string) string {
	return filepath.Join(p.dir, "collected-"+agent+strings.ReplaceAll(location, "/", "_"))
}

// collected is the real file of a place.
func (p *stage) collected(agent, location string) string {
	switch {
	case agent != site.Agent || !installed(location):
		return p.collectedFile(agent, location)
	case location == site.AuditLocation:
		return p.Story.AuditFile
	case location == site.ServerLocation:
		return p.Vault.LogFile()
	}
	return filepath.Join(p.AgentHome(), "logs", "active-responses.log")
}

// inputs makes a copy of a file of the case with its times moved and the real accessors in it.
func (p *stage) input(ctx context.Context, name string) (string, error) {
	f := &feed{File: name}
	lines, err := f.read(ctx, p)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	for _, line := range lines {
		text.WriteString(line.text + "\n")
	}
	path := p.Path("input-" + filepath.Base(name))
	return path, os.WriteFile(path, []byte(text.String()), 0o600)
}

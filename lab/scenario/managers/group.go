// Package managers plays on three Wazuh managers that share a real PostgreSQL, and watch one real Vault: a demo, and a torture. The
// agent's lines reach any of them, as behind a load balancer; orders go through the master's API. It must never import the product,
// nor judge by what the product says of itself where a receiver can tell.
package managers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/postgres"
	"custom-vault/lab/scenario/fleet"
	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/wazuh/manager"
)

// node is a manager with its daemon.
type node struct {
	name    string
	wazuh   *manager.Manager
	daemon  *service.Daemon
	proxy   *proxy
	config  string
	machine // of a group that enrich setup has installed
}

// setting is what a group is made with.
type setting struct {
	repository, dir    string
	sealsPerDay        int
	responderTokenFile string        // set: the default rules decide, and may revoke and disable; empty: the article's
	skew               time.Duration // the workers' Wazuh is ahead and behind by so much, and the database ahead
	program            string        // in place of enrich serve; empty: that
	prepare            string        // SQL, before the first daemon
	bySetup            bool          // enrich setup installs the managers
	sqlite             bool          // with bySetup: they share no store
	withoutSetup       string        // with bySetup: a worker that only gets the master's files
	onOrder            func(message []byte) []byte
}

// group is everything that runs.
type group struct {
	*service.Service
	database *postgres.Installation
	primary  atomic.Pointer[postgres.Server]
	nodes    []*node
	record   *record
	balance  atomic.Pointer[func() *node] // which manager gets the agent's next line; nil: the master
}

var names = []string{"master", "worker-1", "worker-2"}

// startGroup starts all but the daemons.
func startGroup(ctx context.Context, set setting) (_ *group, err error) {
	if err := errors.Join(scratch.Clear(set.dir), os.MkdirAll(set.dir, 0o755)); err != nil {
		return nil, fmt.Errorf("clear the folder of the last run: %w", err)
	}
	g := &group{record: newRecord()}
	var primary *postgres.Server
	if g.database, primary, err = postgres.Start(ctx); err != nil {
		return nil, err
	}
	g.primary.Store(primary)
	start := g.start
	if set.bySetup {
		start = g.startBySetup
	}
	if err := start(ctx, set); err != nil {
		return nil, errors.Join(err, g.stop())
	}
	return g, nil
}

func (g *group) start(ctx context.Context, set setting) (err error) {
	rules := "article"
	if set.responderTokenFile != "" {
		rules = "default"
	}
	g.Service, err = service.Start(ctx, service.Config{
		Dir: set.dir, Repository: set.repository, OnAlert: g.record.at(names[0]),
		Site: site.Config{
			TrustForwardedFrom: []string{fleet.Loopback},
			Manager:            manager.Config{HostName: names[0], Tamper: set.onOrder, Balance: g.nextManager},
		},
		Settings: site.Settings{
			Rules: rules, Seal: "armed", SealsPerDay: set.sealsPerDay, Publish: "all", SeenWithin: 20 * time.Second,
			ResponderTokenFile: set.responderTokenFile,
		},
	})
	if err != nil {
		return err
	}
	if err := g.prepareDatabase(ctx, set); err != nil {
		return err
	}
	for i, name := range names {
		n := &node{name: name, wazuh: g.Manager, config: g.Path(name + ".yml")}
		if skew := set.skew * time.Duration(2*i-3); i > 0 {
			n.wazuh, err = g.AddWorker(ctx, manager.Config{HostName: name, OnAlert: g.record.at(name), Now: func() time.Time { return time.Now().Add(skew) }})
		}
		if err != nil {
			return err
		}
		if g.nodes = append(g.nodes, n); err == nil {
			err = g.install(ctx, n, set)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// prepareDatabase gives each manager a role. Its clock is moved by a function that is found before PostgreSQL's own.
func (g *group) prepareDatabase(ctx context.Context, set setting) error {
	var sql strings.Builder
	for _, name := range names {
		fmt.Fprintf(&sql, "CREATE USER %[1]q PASSWORD '%[2]s' IN ROLE %[3]s; ALTER ROLE %[1]q SET role %[3]s;\n", name, g.database.Password, postgres.Owner)
	}
	if set.skew > 0 {
		fmt.Fprintf(&sql, `CREATE FUNCTION clock_timestamp() RETURNS TIMESTAMPTZ LANGUAGE SQL AS 'SELECT pg_catalog.clock_timestamp()+''%d ms''';
ALTER DATABASE %s SET search_path=public,pg_catalog;`, set.skew.Milliseconds(), postgres.Database)
	}
	_, err := g.primary.Load().SQL(ctx, sql.String()+set.prepare)
	return errors.Join(err, os.WriteFile(g.Path("secrets", "postgres"), []byte(g.database.Password), 0o400))
}

func (g *group) install(ctx context.Context, n *node, set setting) (err error) {
	if n.proxy, err = startProxy(ctx, func() string { return g.primary.Load().Address() }); err != nil {
		return err
	}
	state := g.Path("state-" + n.name)
	err = errors.Join(os.Mkdir(state, 0o700), g.ConfigureAt(n.config, map[string]any{
		"wazuh": map[string]any{"home": n.wazuh.Home()}, "control": map[string]any{"socket": g.Path(n.name + ".sock")}, "metrics": nil,
		"decide": map[string]any{"halt_file": g.Path("halt-" + n.name)},
		"store": map[string]any{
			"dir": state, "manager": n.name, "password_file": g.Path("secrets", "postgres"), "ca_file": g.database.CAFile(),
			"url": fmt.Sprintf("postgres://%s@%s/%s", n.name, n.proxy.listener.Addr(), postgres.Database),
		},
	}))
	if err != nil {
		return err
	}
	if set.program == "" {
		set.program = g.Enrich()
	}
	n.daemon, err = service.NewDaemon(set.program, n.config, g.Path(n.name+".log"), g.Path(n.name+".notify"))
	return err
}

func (g *group) nextManager() *manager.Manager {
	if pick := g.balance.Load(); pick != nil {
		return (*pick)().wazuh
	}
	return nil
}

// inTurn has the agent's lines go to one manager after the other.
func (g *group) inTurn(nodes ...*node) {
	var turn atomic.Int64
	g.balance.Store(new(func() *node { return nodes[turn.Add(1)%int64(len(nodes))] }))
}

func (g *group) startDaemons(ctx context.Context) error {
	for _, n := range g.nodes {
		if err := n.daemon.Start(ctx); err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
	}
	return nil
}

// enrich runs a command on a manager. An exit code other than 0 is an error.
func (g *group) enrich(ctx context.Context, on *node, args ...string) (string, error) {
	out, err := g.RunWith(ctx, on.config, args...)
	if err == nil && out.Code != 0 {
		err = fmt.Errorf("enrich %s on %s ends with %d: %s%s", strings.Join(args, " "), on.name, out.Code, out.Stdout, out.Stderr)
	}
	return out.Stdout, err
}

// leader asks a manager which one decides; nil: none.
func (g *group) leader(ctx context.Context, asked *node) *node {
	text, _ := g.enrich(ctx, asked, "status", "--json") // a fault is no reason not to look
	status := gjson.Parse(text)
	for _, n := range g.nodes {
		if status.Get("sources.#").Int() > 0 && status.Get("managers.#(leads==true).name").Str == n.name {
			return n
		}
	}
	return nil
}

func (g *group) others(than *node) (others []*node) {
	for _, n := range g.nodes {
		if n != than {
			others = append(others, n)
		}
	}
	return others
}

// within reports whether something comes true in time.
func within(ctx context.Context, most time.Duration, holds func() bool) bool {
	for deadline := time.Now().Add(most); !holds(); {
		if time.Now().After(deadline) || !pause.For(ctx, 100*time.Millisecond) {
			return false
		}
	}
	return true
}

func (g *group) isSealed(ctx context.Context) bool {
	status, err := g.Vault.SealStatus(ctx)
	return err == nil && status.Sealed
}

func (g *group) reportsFile() string {
	return filepath.Join(g.AgentHome(), "logs", "active-responses.log")
}

func (g *group) stop() (err error) {
	for _, n := range g.nodes {
		if n.daemon != nil {
			err = errors.Join(err, n.daemon.Close())
		}
	}
	if g.Service != nil && g.Daemon != nil {
		err = errors.Join(err, g.Daemon.Close())
	}
	if g.Service != nil {
		err = errors.Join(err, g.Site.Stop())
	}
	for _, n := range g.nodes {
		if n.api != nil {
			err = errors.Join(err, n.api.Close())
		}
		if n.proxy != nil {
			err = errors.Join(err, n.proxy.close())
		}
	}
	return errors.Join(err, g.database.Close())
}

package main

import (
	"context"
	_ "embed"
	"net/netip"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/detection"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/vaultlookup"
)

const (
	auditFile  = "/var/log/vault_audit.log"
	decoyPath  = "secret/data/decoy"
	sitePrefix = "secret/data/site/"
)

//go:embed site.yml
var siteRules []byte

var loadRules = sync.OnceValue(func() *rules.Set {
	set, err := rules.Load(func(string) ([]byte, error) { return siteRules, nil }, "default", "/site.yml")
	must(err)
	return set
})

var loadWithRetiredRule = sync.OnceValue(func() *rules.Set {
	set, err := loadRules().Keeping(rules.Acceptance{escalation.Revoke: {"stolen-credential"}})
	must(err)
	return set
})

func (w *world) rules() *escalation.RuleSet {
	if w.setup.has(retiredRule) {
		return loadWithRetiredRule().RuleSet
	}
	return loadRules().RuleSet
}

// equipment is what takes long to make, and serves one history after the other.
type equipment struct {
	asking  sync.Mutex // held while the model answers the driver
	wazuh   *detection.Matcher
	line    alert.LogLine
	records *vaultlookup.Resolver // asks nothing
	lookups *vaultlookup.Resolver // asks the model
}

func newWorld(planted *plantedFault) *world {
	w := &world{planted: planted, equipment: &equipment{wazuh: detection.NewMatcher()}}
	var err error
	w.records, err = vaultlookup.New(vaultlookup.Options{})
	must(err)
	w.lookups, err = vaultlookup.New(vaultlookup.Options{Vault: vaultAPI{w}, Deadline: time.Hour})
	must(err)
	return w
}

func (w *world) close() {
	w.records.Close()
	w.lookups.Close()
}

// settings is the configuration as the pipeline gets it.
func (w *world) settings() config.Config {
	cfg, c := config.Default(), &w.config
	cfg.Store.Dir, cfg.Decide.HaltFile = "", ""                   // manager.recall has the halt
	cfg.Wazuh.API.Addresses = []string{"https://127.0.0.1:55000"} // never asked
	target := config.Cluster{Name: cluster, Sources: []config.Source{{Agent: agentIDs[0], Location: auditFile, Kind: config.SourceAudit}}}
	for _, node := range w.target().Nodes {
		target.Nodes = append(target.Nodes, config.Node{Name: node.Name, Agent: node.Agent})
	}
	cfg.Clusters, cfg.Declared, cfg.Changed = []config.Cluster{target}, w.declared(), w.clock()

	modes := [...]config.Mode{armed: config.ModeArmed, approve: config.ModeApprove, observing: config.ModeObserve}
	d := &cfg.Decide
	d.Revoke, d.Disable, d.Seal = modes[c.modes[escalation.Revoke]], modes[c.modes[escalation.Disable]], modes[c.modes[escalation.Seal]]
	d.RevokesPerHour, d.RevokesPerDay = c.budgets[escalation.Revoke].Hour, c.budgets[escalation.Revoke].Day
	d.DisablesPerHour, d.DisablesPerDay = c.budgets[escalation.Disable].Hour, c.budgets[escalation.Disable].Day
	d.SealsPerHour, d.SealsPerDay = c.budgets[escalation.Seal].Hour, c.budgets[escalation.Seal].Day
	d.ObserveOnly, d.StaleAfter = c.observeOnly, staleAfter
	cfg.Access.ApproveWithin = approveWithin
	cfg.Access.Approvers = config.Approvers{Seal: c.needed, Revoke: c.needed, Disable: c.needed}
	return cfg
}

// insideNetworks has one network for each account, and one for the administrator and the manager.
var insideNetworks = func() (networks []declared.Network) {
	add := func(name, host string, bits int) {
		prefix := netip.PrefixFrom(netip.MustParseAddr(host), bits).Masked()
		networks = append(networks, declared.Network{Name: name, CIDRs: []declared.Addresses{declared.Addresses(prefix)}})
	}
	for account, name := range accountNames {
		add(name, homeOf(account), 24)
	}
	add("operations", adminHost, 16)
	return networks
}()

func (w *world) declared() declared.Declared {
	d := declared.Declared{Networks: insideNetworks, HoneyPaths: []declared.Path{"secret/decoy"}}
	for entity, protected := range w.config.protected {
		if protected {
			d.Protected = append(d.Protected, declared.Who(entityIDs[entity]))
		}
	}
	return d
}

// resolver says who acted, by the record and by what Vault would confirm of it. It uses up no quota.
type resolver struct{ *world }

func (r resolver) FromCache(_ string, a *alert.Alert, _ bool) (who identity.Identity, more bool) {
	who, _ = r.records.FromCache(a)
	return replay.Confirmed(who, true), false
}

func (r resolver) Ask(_ context.Context, name string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	who, _ := r.FromCache(name, a, false)
	return who
}

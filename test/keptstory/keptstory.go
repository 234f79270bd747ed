// Package keptstory fills a store with recorded alerts, as the daemon would have, each at its own time. Vault confirms
// what the records say. Only tests and their tools may import it. It must never write into the store of a real daemon.
package keptstory

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"net/netip"
	"os"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// Read reads a file of alerts.json that is packed with gzip.
func Read(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	unzip, err := gzip.NewReader(file)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(unzip)
}

// Keep takes lines of alerts.json through the pipeline, with sets or files of rules, into the store of a folder.
func Keep(ctx context.Context, dir string, alerts []byte, sets ...string) error {
	set, err := rules.Load(rules.ReadFile, sets...)
	if err != nil {
		return err
	}
	kept, err := sqlite.Open(ctx, dir)
	if err != nil {
		return err
	}
	defer func() { _ = kept.Close() }() // each commit is on the disk
	var now time.Time
	p := pipeline.New(configuration(alerts), pipeline.Deps{
		Store: kept, Resolver: confirming{}, Rules: set.RuleSet, Now: func() time.Time { return now },
		Screen: screen.New(func(string) screen.Self { return screen.Self{} }, screen.NopRequestLog{}),
	})
	for line := range bytes.Lines(alerts) {
		line = bytes.TrimSpace(line)
		a, err := alert.Parse(line)
		if err != nil {
			return err
		}
		now = a.Timestamp
		if _, err := p.Take(ctx, source.Parse("alerts", source.Line{Text: line})); err != nil {
			return err
		}
	}
	return nil
}

// configuration has each place that the alerts come from as a source, and one network.
func configuration(alerts []byte) config.Config {
	cfg := config.Default()
	cluster := config.Cluster{Name: "prod", Nodes: []config.Node{{Name: "vault-1", Agent: "001"}}}
	for line := range bytes.Lines(alerts) {
		if a, err := alert.Parse(bytes.TrimSpace(line)); err == nil {
			if source := (config.Source{Agent: a.Agent.ID, Location: a.Location, Kind: config.SourceAudit}); !slices.Contains(cluster.Sources, source) {
				cluster.Sources = append(cluster.Sources, source)
			}
		}
	}
	cfg.Clusters = []config.Cluster{cluster}
	cfg.Declared.Networks = []declared.Network{{Name: "datacentre", CIDRs: []declared.Addresses{declared.Addresses(netip.MustParsePrefix("10.0.0.0/8"))}}}
	return cfg
}

// confirming is a Vault that knows all that the records say.
type confirming struct{}

// FromCache implements pipeline.Resolver.
func (confirming) FromCache(_ string, a *alert.Alert, _ bool) (identity.Identity, bool) {
	who := vaultlookup.FromRecord(a)
	if who.Rung == identity.RungRecord && who.Accessor != "" {
		who.Rung, who.Confidence, who.Why = identity.RungAccessor, identity.Confirmed, identity.ReasonNone
	}
	return who, false
}

// Ask implements pipeline.Resolver.
func (c confirming) Ask(_ context.Context, cluster string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	who, _ := c.FromCache(cluster, a, false)
	return who
}

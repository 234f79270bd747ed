package pipeline

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// BenchmarkAcceptToCommit takes alerts from the text of their lines to a durable commit, with the default rules. It is
// for profiles. Alerts come one by one in ordinary hours, and in full batches after an outage.
func BenchmarkAcceptToCommit(b *testing.B) {
	away := new(remote)
	away.away.Store(true)
	for _, c := range []struct {
		name     string
		settings func(*config.Config)
		size     int
		location string
		resolver Resolver
	}{
		{name: "one by one", settings: publishing("notable"), size: 1},
		{name: "one by one, with declarations", settings: declaring(b), size: 1},
		{name: "batches", settings: publishing("notable"), size: source.MaxLines},
		{name: "batches, all published", settings: publishing("all"), size: source.MaxLines},
		{name: "batches, Vault is away", settings: publishing("notable"), size: source.MaxLines, resolver: away},
		{name: "batches from no source", settings: publishing("notable"), size: source.MaxLines, location: "/var/log/syslog"},
	} {
		b.Run(c.name, func(b *testing.B) {
			w, alerts := newWorld(b, c.settings), newFakes(b, c.size)
			if w.deps.Resolver = c.resolver; c.resolver == nil {
				w.deps.Resolver = &caching{Resolver: w.vault}
			}
			if c.location != "" {
				alerts.line = from(alerts.line, "001", c.location)
			}
			for b.Loop() {
				if err := w.process(b.Context(), w.newJob(alerts.batch())); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(alerts.n)/b.Elapsed().Seconds(), "alerts/s")
		})
	}
}

// fakes makes batches of alerts as different as real ones are: one read after the other by 200 tokens, a millisecond
// apart. The text is that of a recorded alert, with its ids and its time exchanged.
type fakes struct {
	line string
	size int // alerts of a batch
	n    int
}

func newFakes(b *testing.B, size int) *fakes {
	b.Helper()
	for _, line := range bobsLines(b) {
		if strings.Contains(line, `\"operation\":\"read\"`) {
			return &fakes{line: line, size: size}
		}
	}
	b.Fatal("no read in bob's story")
	return nil
}

func (f *fakes) batch() source.Batch {
	const request, accessor = 16, 24 // bytes of each that are replaced
	between := func(text, before string, n int) string {
		i := strings.Index(text, before) + len(before)
		return text[i : i+n]
	}
	id := between(f.line[strings.Index(f.line, `\"request\":`):], `\"id\":\"`, request)
	token := between(f.line, `\"accessor\":\"`, accessor)
	stamp := between(f.line, `"timestamp":"`, len(alert.TimeLayout))
	var lines []string
	for range f.size {
		f.n++
		text := strings.ReplaceAll(f.line, id, fmt.Sprintf("%016d", f.n))
		text = strings.ReplaceAll(text, token, fmt.Sprintf("%024d", f.n%200))
		text = strings.Replace(text, stamp, recordedAt.Add(time.Duration(f.n)*time.Millisecond-10*time.Minute).Format(alert.TimeLayout), 1)
		lines = append(lines, text)
	}
	return batchOf("alerts", fmt.Sprint(f.n), lines...)
}

func publishing(what string) func(*config.Config) {
	return func(cfg *config.Config) { cfg.Publish.What, cfg.Decide.Rules = what, config.RuleSets{"default"} }
}

// declaring is what operators of a real installation declare. None of it is about the alerts of fakes.
func declaring(b *testing.B) func(*config.Config) {
	b.Helper()
	var berlin declared.Zone
	if err := berlin.UnmarshalText([]byte("Europe/Berlin")); err != nil {
		b.Fatal(err)
	}
	return func(cfg *config.Config) {
		publishing("notable")(cfg)
		cfg.Declared = declared.Declared{
			Zone:       berlin,
			Networks:   []declared.Network{{Name: "servers", CIDRs: []declared.Addresses{declared.Addresses(netip.MustParsePrefix("10.20.0.0/16"))}}},
			Jobs:       []declared.Job{{Name: "backup", Role: "approle/backup"}, {Name: "terraform", Entity: "terraform"}},
			Protected:  []declared.Who{"break-glass"},
			HoneyPaths: []declared.Path{"secret/data/backup/domain-admin", "secret/data/legacy/*"},
			Windows:    []declared.Window{{Name: "weekend", Cron: "0 22 * * sat", Zone: berlin, Length: 8 * time.Hour}},
		}
	}
}

// caching asks about each token once, as the daemon's resolver does.
type caching struct {
	Resolver
	known sync.Map // accessor → identity
}

func (c *caching) FromCache(cluster string, a *alert.Alert, own bool) (identity.Identity, bool) {
	if who, ok := c.known.Load(a.Record.Auth.Accessor); ok {
		return who.(identity.Identity), false
	}
	return c.Resolver.FromCache(cluster, a, own)
}

func (c *caching) Ask(ctx context.Context, cluster string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity {
	who := c.Resolver.Ask(ctx, cluster, a, purpose)
	c.known.Store(a.Record.Auth.Accessor, who)
	return who
}

package wazuh5

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed"
	"custom-vault/lab/wazuh/indexer"
)

// quick shortens the waits of Wazuh 5. Sites that share a real OpenSearch must not run in parallel.
func quick() site.Wazuh5Config {
	const pause = 50 * time.Millisecond
	return site.Wazuh5Config{
		Batch: pause, Poll: pause, KeepAlive: pause,
		Indexer: indexer.Config{Upstream: os.Getenv("INDEXER"), Templates: os.Getenv("WAZUH5_FILES")},
	}
}

func startSite(t *testing.T, wazuh5 *site.Wazuh5Config, seal string) *service.Service {
	t.Helper()
	s, err := service.Start(t.Context(), service.Config{
		Dir: testbed.Home(t), Repository: repository, Site: site.Config{Wazuh5: wazuh5},
		Settings: site.Settings{Rules: "article", Seal: seal, SealsPerDay: 1, Publish: "all", SeenWithin: time.Minute},
	})
	must(t, err)
	t.Cleanup(func() { must(t, s.Stop()) })
	return s
}

func enrich(t *testing.T, s *service.Service, args ...string) gjson.Result {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	out, err := s.Run(ctx, append(args, "--json")...)
	must(t, err)
	if !gjson.Valid(out.Stdout) {
		t.Fatalf("enrich %q: %+v", args, out)
	}
	return gjson.Parse(out.Stdout)
}

// checkCodes returns the codes that enrich check finds, also those that follow from others.
func checkCodes(t *testing.T, s *service.Service, args ...string) (codes []string) {
	t.Helper()
	for _, code := range enrich(t, s, append([]string{"check"}, args...)...).Get("faults.@dig:code").Array() {
		codes = append(codes, code.Str)
	}
	return codes
}

func findings(t *testing.T, s *service.Service) []gjson.Result {
	t.Helper()
	all, err := s.Wazuh5.Indexer.Findings()
	must(t, err)
	return all
}

func count(all []gjson.Result, field, value string) (n int) {
	for _, finding := range all {
		if finding.Get(field).Str == value {
			n++
		}
	}
	return n
}

func TestOutagesKillsAndRolloversLoseAndRepeatNoFinding(t *testing.T) {
	cfg := quick()
	s, ctx := startSite(t, &cfg, "observe"), t.Context()
	server := s.Wazuh5.Indexer
	bob, err := s.Vault.Client("").Login(ctx, story.User, s.Story.Password())
	must(t, err)
	reads := 0
	readSecret := func() {
		_, _, err := s.Vault.Client(bob.ClientToken).ReadSecret(ctx, story.Mount, "myapp/config")
		must(t, err)
		must(t, s.Judged(ctx))
		reads++
	}
	findingsOfReads := func() int { return count(findings(t, s), "file.path", story.Mount+"/data/myapp/config") }
	must(t, s.Daemon.Start(ctx))
	must(t, s.Idle(ctx))
	earlier := findingsOfReads()

	for _, kill := range []bool{false, true} {
		// The indexer stores the findings, and the daemon does not learn of it before the rollover.
		server.SetOutage(indexer.LosesAnswers)
		readSecret()
		testbed.Until(t, "a finding without an answer", func() bool { return findingsOfReads() > earlier+2*(reads-1) })
		server.SetOutage(indexer.Down)
		readSecret()
		if kill {
			must(t, s.Daemon.Kill())
			must(t, s.Daemon.Start(ctx))
		}
		must(t, server.Rollover())
		server.SetOutage(indexer.Up)
		must(t, s.Idle(ctx))
	}

	all := findings(t, s)
	for _, finding := range all {
		if id := finding.Get("event.id").Str; count(all, "event.id", id) != 1 {
			t.Errorf("%s is there more than once", id)
		}
	}
	if got := findingsOfReads() - earlier; got != 2*reads { // a request and a response each
		t.Errorf("%d findings about %d reads", got, reads)
	}
}

func TestSetupMovesAnArmedSiteFromWazuh4(t *testing.T) {
	s, ctx := startSite(t, nil, "armed"), t.Context()
	must(t, s.Daemon.Start(ctx))
	must(t, s.Idle(ctx))
	must(t, s.Daemon.Stop())
	before := read(t, s.ConfigFile())
	must(t, s.Site.MoveToWazuh5(quick()))
	h := host{T: t, dir: s.Path(), home: s.Wazuh5.Home, config: s.ConfigFile(), indexer: s.Wazuh5.Indexer}
	h.layOut()

	h.setup(0)

	after := read(t, s.ConfigFile())
	for line := range strings.Lines(before) {
		if !strings.Contains(after, line) && !strings.Contains(line, "home:") {
			t.Errorf("the configuration has lost %q", line)
		}
	}
	must(t, s.Daemon.Start(ctx))
	codes := checkCodes(t, s, "--canary")
	isOfWazuh := func(code string) bool {
		return strings.HasPrefix(code, "indexer-") || strings.HasPrefix(code, "wazuh-")
	}
	if !slices.Contains(codes, "seal-slow") || slices.Contains(codes, "engine-output") || slices.ContainsFunc(codes, isOfWazuh) {
		t.Errorf("enrich check finds %q", codes)
	}
	if count(findings(t, s), "event.dataset", "custom-vault.canary") != 1 {
		t.Error("enrich check --canary has stored no test event")
	}
	if drill := enrich(t, s, "drill", "--yes"); drill.Get("state").Str != "closed" {
		t.Errorf("drill: %s", drill)
	}

	must(t, os.Remove(filepath.Join(h.home, "etc/outputs/default/custom-vault.yml")))
	h.indexer.AddDaemon("custom-vault", "changed")
	if codes := checkCodes(t, s); !slices.Contains(codes, "engine-output") || !slices.Contains(codes, "indexer-denied") {
		t.Errorf("without the output and the password, enrich check finds %q", codes)
	}
	h.setup(0)
	if seal := enrich(t, s, "seal", "--yes", "--reason", "test"); seal.Get("state").Str != "closed" {
		t.Errorf("seal: %s", seal)
	}
}

// The manager polls so seldom that each command outlasts the times that hold on Wazuh 4.
func TestSlowADrillAndASealWaitForThePoller(t *testing.T) {
	cfg := quick()
	cfg.Poll = 50 * time.Second
	s := startSite(t, &cfg, "armed")
	must(t, s.Daemon.Start(t.Context()))

	if drill := enrich(t, s, "drill", "--yes"); drill.Get("state").Str != "closed" {
		t.Errorf("drill: %s", drill)
	}
	if seal := enrich(t, s, "seal", "--yes", "--reason", "test"); seal.Get("state").Str != "closed" {
		t.Errorf("seal: %s", seal)
	}
	testbed.Until(t, "the finding of the seal", func() bool { return count(findings(t, s), "event.code", "sealed") == 1 })
	if count(findings(t, s), "event.code", "stuck") > 0 {
		t.Error("the seal was reported as stuck")
	}
}

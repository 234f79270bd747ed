package service_test

import (
	"context"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/vault"
	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/engine"
)

func startSite(t *testing.T, cfg site.Config) (context.Context, *service.Service) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	s, err := service.Start(ctx, service.Config{
		Dir: testbed.Home(t), Repository: filepath.Join("..", "..", ".."), Site: cfg,
		Settings: site.Settings{Rules: "article", Seal: "observe", SealsPerDay: 1, Publish: "all", SeenWithin: time.Minute},
	})
	fatalIf(t, err)
	t.Cleanup(func() { fatalIf(t, s.Stop()) })
	return ctx, s
}

// published returns the product's events of a kind.
func published(t *testing.T, s *service.Service, kind string) (events []gjson.Result) {
	t.Helper()
	all, err := s.Published()
	fatalIf(t, err)
	for _, e := range all {
		if e.Ours().Get("event").Str == kind {
			events = append(events, e.Ours())
		}
	}
	return events
}

func runJSON(ctx context.Context, t *testing.T, s *service.Service, args ...string) gjson.Result {
	t.Helper()
	out, err := s.Run(ctx, append(args, "--json")...)
	fatalIf(t, err)
	if !gjson.Valid(out.Stdout) {
		t.Fatalf("enrich %q: %+v", args, out)
	}
	return gjson.Parse(out.Stdout)
}

func TestSlowOnWazuh5KillsLoseAndRepeatNothing(t *testing.T) {
	t.Parallel()
	var zoneHours atomic.Int64 // the engine's day turns when its time zone does
	zoneHours.Store(-12)
	now := func() time.Time { return time.Now().In(time.FixedZone("", int(zoneHours.Load())*3600)) }
	ctx, s := startSite(t, site.Config{Wazuh5: &site.Wazuh5Config{Batch: 50 * time.Millisecond, Now: now}})
	fatalIf(t, s.Daemon.Start(ctx))
	bob, err := s.Vault.Client("").Login(ctx, story.User, s.Story.Password())
	fatalIf(t, err)
	read := func(times int) {
		for range times {
			_, _, err := s.Vault.Client(bob.ClientToken).ReadSecret(ctx, story.Mount, "myapp/config")
			fatalIf(t, err)
		}
		fatalIf(t, s.Judged(ctx))
	}
	const kills = 12
	for round := range kills {
		read(7)
		pause.For(ctx, rand.N(60*time.Millisecond))
		fatalIf(t, s.Daemon.Kill())
		read(3)
		switch round {
		case 3:
			zoneHours.Store(12)
		case 7:
			fatalIf(t, s.Wazuh5.Engine.KillWhileWriting(engine.Event{Location: site.AuditLocation, Text: "lost"}))
			read(1) // the agent keeps it
			fatalIf(t, s.Wazuh5.Engine.Start())
		}
		read(3)
		fatalIf(t, s.Daemon.Start(ctx))
	}
	fatalIf(t, s.Idle(ctx))

	rules := make(map[string][]string) // by request
	for _, event := range published(t, s, "enriched") {
		id := event.Get("request.id").Str
		rules[id] = append(rules[id], event.Get("rule.id").Str)
	}
	records, err := vault.ReadAudit(s.Story.AuditFile)
	fatalIf(t, err)
	reads := 0
	for _, record := range records {
		if record.Type != "request" || record.Auth.Accessor != bob.Accessor {
			continue
		}
		reads++
		want := []string{"100611", "100612"}
		if reads%10 == 0 {
			want = []string{"100612", "100617"}
		}
		if got := slices.Sorted(slices.Values(rules[record.Request.ID])); !slices.Equal(got, want) {
			t.Errorf("read %d has findings about the rules %q, want %q", reads, got, want)
		}
	}
	if gaps := published(t, s, "gap"); reads != 13*kills+1 || len(gaps) != 1 || gaps[0].Get("gap.reason").Str != "torn" {
		t.Errorf("%d reads; gaps: %s", reads, gaps)
	}
	if archives, _ := filepath.Glob(filepath.Join(s.Wazuh5.Home, "logs/custom-vault/*/*/*.gz")); len(archives) == 0 {
		t.Error("no file was compressed")
	}
}

func TestASiteMovesToWazuh5WithItsStore(t *testing.T) {
	t.Parallel()
	other := filepath.Join(testbed.Home(t), "other.log")
	fatalIf(t, os.WriteFile(other, nil, 0o600))
	ctx, s := startSite(t, site.Config{Files: []agent.File{{Path: other, Location: "/var/log/other.log"}}})
	fatalIf(t, s.Daemon.Start(ctx))
	_, err := s.Story.Run(ctx, story.Pace{}, nil)
	fatalIf(t, err)
	fatalIf(t, s.Idle(ctx))
	const decision = `#(rule.id=="100617").[decision.action,decision.wanted,decision.rule,actor.name,incident]`
	on4 := gjson.Parse(listOf(published(t, s, "enriched"))).Get(decision).Raw
	fatalIf(t, s.Daemon.Stop())

	fatalIf(t, s.MoveToWazuh5(site.Wazuh5Config{}))
	fatalIf(t, os.RemoveAll(s.ManagerHome()))
	_, err = s.Story.Run(ctx, story.Pace{}, nil) // before the daemon is back
	fatalIf(t, err)
	audit, err := os.ReadFile(s.Story.AuditFile)
	fatalIf(t, err)
	fatalIf(t, os.WriteFile(other, audit[:strings.IndexByte(string(audit), '\n')+1], 0o600))
	fatalIf(t, s.Judged(ctx))
	fatalIf(t, s.Daemon.Start(ctx))
	fatalIf(t, s.Idle(ctx))

	if on5 := gjson.Parse(listOf(published(t, s, "enriched"))).Get(decision).Raw; on4 == "" || on5 != on4 {
		t.Errorf("the decision about bob is %s, and was %s", on5, on4)
	}
	if lost := slices.Concat(published(t, s, "store"), published(t, s, "gap")); len(lost) > 0 {
		t.Errorf("the daemon reports a loss: %s", lost)
	}
	if foreign := published(t, s, "foreign-source"); len(foreign) != 1 {
		t.Errorf("events about the record in another file: %s", foreign)
	}
	for _, fault := range runJSON(ctx, t, s, "status").Get("faults").Array() {
		if fault.Get("code").Str != "foreign-source" || strings.Contains(fault.Raw, "alerts.json") {
			t.Errorf("status: %s", fault)
		}
	}
	if scanned := runJSON(ctx, t, s, "scan", s.Wazuh5.Engine.File()); scanned.Get("incidents.0.action").Str != "seal" {
		t.Errorf("scan of the engine's file: %s", scanned)
	}
	replayed := runJSON(ctx, t, s, "replay", "--as-set", s.Wazuh5.Engine.File()).Get("results.0")
	if replayed.Get("same").Int() < story.Reads {
		t.Errorf("replay of the engine's file: %s", replayed)
	}
}

func listOf(events []gjson.Result) string {
	raw := make([]string, len(events))
	for i, event := range events {
		raw[i] = event.Raw
	}
	return "[" + strings.Join(raw, ",") + "]"
}

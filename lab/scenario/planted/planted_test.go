package planted_test

import (
	"context"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/lab/scenario/planted"
	"custom-vault/lab/scenario/service"
	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/testbed/phrase"
)

// One fault of each kind: a file, the manager, Vault. make planted-faults plants all of them.
func TestFaultsAreFoundAndMendedByTheirCommands(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	stage, err := planted.Start(ctx, testbed.Home(t), filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := stage.Stop(); err != nil {
			t.Error(err)
		}
	}()
	chosen := []string{"secret-missing", "json-alerts-off", "vault-sealed", "audit-device-none"}
	for _, fault := range planted.Faults() {
		if !slices.Contains(chosen, fault.Code) {
			continue
		}
		if result := stage.Play(ctx, fault); result.Err != nil || result.Ran == "" {
			t.Fatal(result)
		}
	}
	theDaemonTestsTheChain(ctx, t, stage)
}

// The canary passes honey paths without an alarm. When the agent stops, an event and the status name it. The event has
// level 14, because the fault audit-device-none has just removed an audit device (row A7).
func theDaemonTestsTheChain(ctx context.Context, t *testing.T, stage *planted.Stage) {
	before := len(stage.All())
	await := func(what string, fits func(service.Event) bool) service.Event {
		for stage.Daemon.Running() && pause.For(ctx, 100*time.Millisecond) {
			events := stage.All()[before:]
			if at := slices.IndexFunc(events, fits); at >= 0 {
				return events[at]
			}
		}
		t.Fatalf("there is no %s: %s", what, stage.Daemon.LastWords())
		return service.Event{}
	}
	changes := map[string]any{"lookup": map[string]any{"canary_every": "10s"}, "declared": map[string]any{"honey_paths": []any{"secret/data/vault-canary*"}}}
	if err := errors.Join(stage.Configure(changes), stage.Daemon.Reload(ctx)); err != nil {
		t.Fatal(err)
	}
	await("test event", func(e service.Event) bool { return e.Rule() == "100996" })
	for _, kind := range []string{"request", "response"} {
		record := await("test of the honey path", func(e service.Event) bool {
			return strings.Contains(e.Alert.Get("data.request.path").String(), "vault-canary") && e.Alert.Get("data.type").String() == kind
		})
		if record.Rule() != "100809" {
			t.Errorf("the test of a honey path raises rule %s: %s", record.Rule(), record.Text)
		}
	}
	stage.Manager.Agent("001").StopAgentd()
	// On a slow machine an earlier test may have failed, so only the status has to name the agent.
	alarm := await("alarm", func(e service.Event) bool { return e.Ours().Get("fault.code").String() == "audit-log-silent" })
	deadLink := phrase.Text("dead-link")
	if alarm.Level() != 14 || !strings.Contains(alarm.Sentence(), "(row A1)") || !strings.Contains(alarm.Sentence(), deadLink) {
		t.Errorf("the alarm: %s", alarm.Alert.Raw)
	}
	// The status has the faults of the manager's files, too.
	if err := os.Remove(filepath.Join(stage.ManagerHome(), "integrations", "custom-vault")); err != nil {
		t.Fatal(err)
	}
	for {
		status, err := stage.Run(ctx, "status", "--json")
		if status.Code == 1 && strings.Contains(status.Stdout, `"hook-missing"`) &&
			strings.Contains(status.Stdout, deadLink+" "+phrase.Text("link-agent")) &&
			strings.Contains(status.Stdout, alarm.Ours().Get("fault.run").String()) {
			return
		}
		if err != nil || !pause.For(ctx, time.Second) {
			t.Fatalf("the status: %+v, %v", status, err)
		}
	}
}

var update = flag.Bool("update", false, "write the table of README.md")

func TestTheDocumentationListsThePlantedFaults(t *testing.T) {
	t.Parallel()
	const page, mark = "README.md", "<!-- in lab: go test ./scenario/planted -run Documentation -update -->\n"
	text, err := os.ReadFile(page)
	head, table, _ := strings.Cut(string(text), mark)
	if want := planted.Table(planted.Faults()); err == nil && *update {
		err = os.WriteFile(page, []byte(head+mark+want), 0o644)
	} else if table != want {
		t.Errorf("%s is out of date: %s", page, mark)
	}
	if err != nil {
		t.Fatal(err)
	}
}

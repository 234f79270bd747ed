package sealer

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"custom-vault/test/vaultfake"
)

// host has a Vault that cannot be sealed through its API, because its audit device is blocked, and a service that is
// restarted and stopped by programs.
type host struct {
	cfg   Config
	vault *vaultfake.Server
	did   []string // by the programs; to be read when the service is at rest
	steps []string
}

// newHost makes one. restarted is what a restart does to the Vault.
func newHost(t *testing.T, restarted func(*vaultfake.Server)) *host {
	t.Helper()
	h := &host{vault: vaultfake.ForTest(t, vaultfake.Good)}
	h.cfg = configFor(t, h.vault)
	h.vault.Always("sys/seal", vaultfake.Status(500, "failed to audit request, cannot continue"))
	dir := t.TempDir()
	orders, answers, running := filepath.Join(dir, "orders"), filepath.Join(dir, "answers"), filepath.Join(dir, "running")
	for _, fifo := range []string{orders, answers} {
		if err := syscall.Mkfifo(fifo, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(running, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	program := func(verb string) []string {
		return []string{"sh", "-c", "echo " + verb + " > " + orders + "; exit $(cat " + answers + ")"}
	}
	h.cfg.Nodes[0].Service = &Service{Restart: program("restart"), Stop: program("stop"), IsActive: []string{"test", "-e", running}}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for {
			text, _ := os.ReadFile(orders) // waits until a program has written
			verb := strings.TrimSpace(string(text))
			h.did = append(h.did, verb)
			switch verb {
			case "restart":
				restarted(h.vault)
			case "stop":
				_ = os.Remove(running)
				h.vault.StopListening()
			default:
				return
			}
			_ = os.WriteFile(answers, []byte("0"), 0) // waits until the program reads
		}
	}()
	t.Cleanup(func() { _ = os.WriteFile(orders, []byte("end"), 0); <-ended })
	return h
}

func (h *host) seal(t *testing.T) Outcome {
	t.Helper()
	var last Outcome
	Seal(t.Context(), h.cfg, h.cfg.Targets(), func(o Outcome) {
		last = o
		if o.State == AtWork {
			h.steps = append(h.steps, o.Reason)
		}
	})
	return last
}

func TestAVaultThatCannotBeSealedIsEndedByItsService(t *testing.T) {
	t.Parallel()
	const blocked = "its audit device is blocked"
	comesBackSealed := func(v *vaultfake.Server) { v.Seal(true) }
	for name, c := range map[string]struct {
		prepare   func(*host)
		restarted func(*vaultfake.Server)
		did       string
		state     State
		steps     []string
	}{
		"people unseal it": {func(*host) {}, comesBackSealed, "restart", Sealed, []string{"its service is restarted, because it could not be sealed: " + blocked}},
		"a key service unseals it": {func(h *host) {
			h.vault.Always("sys/seal-status", vaultfake.Raw(200, `{"initialized":true,"sealed":false,"recovery_seal":true}`))
		}, comesBackSealed, "stop", NotRunning, []string{"its service is stopped, because it could not be sealed: " + blocked}},
		"it comes back open": {func(*host) {}, func(*vaultfake.Server) {}, "restart stop", NotRunning, []string{"its service is restarted", "it is not sealed after its service was restarted"}},
		"it cannot be restarted": {func(h *host) { h.cfg.Nodes[0].Service.Restart = []string{"sh", "-c", "echo no such unit >&2; exit 5"} }, nil,
			"stop", NotRunning, []string{"its service is restarted", "could not be restarted: sh -c echo no such unit >&2; exit 5: exit status 5: no such unit"}},
		"there is no token":               {func(h *host) { h.cfg.TokenFile = "/nonexistent" }, comesBackSealed, "restart", Sealed, []string{"no such file"}},
		"its certificate is not believed": {func(h *host) { h.cfg.Nodes[0].ServerName = "other.example" }, nil, "stop", NotRunning, []string{"its service is stopped"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHost(t, c.restarted)
			c.prepare(h)
			wantState(t, h.seal(t), c.state, "service was")
			if did := strings.Join(h.did, " "); did != c.did {
				t.Errorf("the service was told to %q, want %q", did, c.did)
			}
			if len(h.steps) != len(c.steps) {
				t.Fatalf("steps %q, want %q", h.steps, c.steps)
			}
			for i, want := range c.steps {
				if !strings.Contains(h.steps[i], want) {
					t.Errorf("step %q, want %q", h.steps[i], want)
				}
			}
		})
	}
}

func TestAServiceThatDoesNotRunIsLeftAlone(t *testing.T) {
	t.Parallel()
	h := newHost(t, nil)
	h.vault.StopListening()
	h.cfg.Nodes[0].Service.IsActive = []string{"false"}
	wantState(t, h.seal(t), NotRunning, "did not run any more")
	if len(h.did) > 0 {
		t.Errorf("it was told to %q", h.did)
	}
}

func TestAServiceThatCannotBeStoppedIsNoProof(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*Service){
		"its port goes on answering": func(s *Service) { s.Stop, s.IsActive = []string{"true"}, []string{"false"} },
		"the program fails":          func(s *Service) { s.Stop = []string{"sh", "-c", "exit 1"} },
		"there is no such program":   func(s *Service) { s.Stop = []string{"no-such-program"} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHost(t, nil)
			h.cfg.Nodes[0].Service.Restart = []string{"false"}
			prepare(h.cfg.Nodes[0].Service)
			wantState(t, h.seal(t), NotSealed, "end its process")
		})
	}
}

func TestBeginLeavesWhatNeedsTime(t *testing.T) {
	t.Parallel()
	h := newHost(t, nil)
	quick := vaultfake.ForTest(t, vaultfake.Good)
	h.cfg.CAFile = writeFile(t, "ca.pem", string(h.vault.CAPEM)+string(quick.CAPEM), 0o644)
	h.cfg.Nodes = append(h.cfg.Nodes, Node{Name: "vault-2", Address: quick.URL})
	var outcomes []Outcome
	left := Begin(t.Context(), h.cfg, func(o Outcome) { outcomes = append(outcomes, o) })
	if len(left) != 1 || left[0].Node != "vault-1" || left[0].SealRequested || left[0].Since.IsZero() || len(outcomes) != 1 || outcomes[0].Node != "vault-2" || outcomes[0].State != Sealed {
		t.Errorf("left %+v, outcomes %+v", left, outcomes)
	}
	if len(h.did) > 0 {
		t.Errorf("the service was told to %q", h.did)
	}
}

func TestAServiceIsWholeOrRefused(t *testing.T) {
	t.Parallel()
	unit := &Service{Unit: "vault", Stop: []string{"/bin/stop-vault"}}
	if err := unit.complete(); err != nil || strings.Join(unit.Restart, " ") != "systemctl restart vault" || unit.Stop[0] != "/bin/stop-vault" ||
		strings.Join(unit.IsActive, " ") != "systemctl is-active --quiet vault" {
		t.Errorf("%+v, %v", unit, err)
	}
	for _, bad := range []*Service{{}, {Restart: []string{"x"}, Stop: []string{"x"}}, {Unit: "--now"}} {
		if bad.complete() == nil {
			t.Errorf("%+v is taken", bad)
		}
	}
}

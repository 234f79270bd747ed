package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"custom-vault/lab/testbed"
	"custom-vault/lab/vault"
)

// control lets vault-seal restart and stop the host's Vault by programs, as systemctl would, and returns what the
// configuration says of them. Each program writes its order into a FIFO, and waits for the exit code at another one.
func (h *sealHost) control(t *testing.T) (service string) {
	t.Helper()
	orders, answers, running := filepath.Join(h.home, "orders"), filepath.Join(h.home, "answers"), filepath.Join(h.home, "running")
	fatalIf(t, errors.Join(syscall.Mkfifo(orders, 0o600), syscall.Mkfifo(answers, 0o600), os.WriteFile(running, nil, 0o600)))
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for {
			text, _ := os.ReadFile(orders) // waits until a program has written
			var err error
			switch strings.TrimSpace(string(text)) {
			case "restart":
				err = h.vault.Restart(t.Context())
			case "stop":
				err = errors.Join(h.vault.Stop(t.Context()), os.Remove(running))
			default:
				return
			}
			code := "0"
			if err != nil {
				t.Error(err)
				code = "1"
			}
			_ = os.WriteFile(answers, []byte(code), 0) // waits until the program reads
		}
	}()
	t.Cleanup(func() { _ = os.WriteFile(orders, []byte("end"), 0); <-ended })
	program := func(verb string) string {
		return fmt.Sprintf(`[sh, -c, "echo %s > %s; exit $(cat %s)"]`, verb, orders, answers)
	}
	return fmt.Sprintf(", service: {restart: %s, stop: %s, is_active: [test, -e, %s]}", program("restart"), program("stop"), running)
}

// sealHosts starts vault-seal on several hosts at once, and gives the exit codes.
func sealHosts(t *testing.T, hosts []*sealHost, plan string) []int {
	t.Helper()
	codes, failures := make([]int, len(hosts)), make([]error, len(hosts))
	program := vaultSealBinary(t)
	began := time.Now()
	var agents sync.WaitGroup
	for i, h := range hosts {
		agents.Go(func() {
			codes[i], failures[i] = h.run(t.Context(), program, plan)
			t.Logf("%s: host %d ends with %d after %s", plan, i+1, codes[i], time.Since(began).Round(time.Millisecond))
		})
	}
	agents.Wait()
	fatalIf(t, errors.Join(failures...))
	for i, h := range hosts {
		report, err := os.ReadFile(filepath.Join(h.home, "logs/active-responses.log"))
		fatalIf(t, err)
		for line := range strings.Lines(string(report)) {
			if strings.Contains(line, "plan="+plan) {
				t.Logf("host %d: %s", i+1, line)
			}
		}
	}
	return codes
}

// In a raft cluster of three the leadership moves on when the active node is sealed, until no quorum is left: the third
// node is a standby for good, which Vault refuses to seal. It serves nothing, and would go on as soon as one of the
// others is unsealed.
func TestSlowVaultSealOnEachNodeOfACluster(t *testing.T) {
	t.Parallel()
	binary, err := vault.Binary()
	fatalIf(t, err)
	cluster, err := vault.StartCluster(t.Context(), 3, vault.Config{Binary: binary, Dir: testbed.Home(t)})
	fatalIf(t, err)
	t.Cleanup(cluster.Kill)
	fatalIf(t, cluster.WaitVoters(t.Context()))
	sealer := sealerOf(t, cluster.Nodes[0])
	hosts := make([]*sealHost, len(cluster.Nodes))
	for i, node := range cluster.Nodes {
		hosts[i] = hostOf(t, node, sealer)
		for _, other := range cluster.Nodes {
			if other != node {
				hosts[i].peers = append(hosts[i].peers, other.Address())
			}
		}
		hosts[i].configure(t, "20s")
	}

	var sealed, left int
	for i, code := range sealHosts(t, hosts, "plan-1") {
		if code == 0 {
			sealed++
			hosts[i].wantSealed(t, true)
			hosts[i].wantReport(t, "SUCCESS", "sealed", "plan-1")
			continue
		}
		left++
		hosts[i].wantSealed(t, false)
		hosts[i].wantReport(t, "ERROR", "no quorum: it is a standby", "plan-1")
	}
	if sealed != 2 || left != 1 {
		t.Fatalf("%d nodes are sealed, %d are left: want 2 and 1", sealed, left)
	}

	for _, h := range hosts {
		h.configure(t, "20s", h.control(t))
	}
	unseal := func() {
		t.Helper()
		for _, h := range hosts {
			if status, err := h.vault.SealStatus(t.Context()); err != nil || status.Sealed {
				fatalIf(t, errors.Join(err, h.vault.Unseal(t.Context())))
			}
		}
	}
	wantClosed := func(codes []int) {
		t.Helper()
		for i, code := range codes {
			if code != 0 {
				t.Errorf("host %d: exit code %d", i+1, code)
			}
		}
		for _, h := range hosts {
			h.wantSealed(t, true)
		}
	}
	unseal()
	leader, err := cluster.WaitActive(t.Context())
	fatalIf(t, err)
	_, err = leader.Root().Write(t.Context(), "sys/step-down", nil) // another one leads by the time that the order comes
	fatalIf(t, err)
	wantClosed(sealHosts(t, hosts, "plan-2"))

	// Some agents are away.
	split := func() (active, standbys []*sealHost) {
		t.Helper()
		unseal()
		leader, err := cluster.WaitActive(t.Context())
		fatalIf(t, err)
		for _, h := range hosts {
			if h.vault == leader {
				active = append(active, h)
			} else {
				standbys = append(standbys, h)
			}
		}
		return active, standbys
	}
	_, standbys := split()
	wantClosed(sealHosts(t, standbys, "plan-3"))

	active, standbys := split()
	for i, code := range sealHosts(t, active, "plan-4") {
		if code != 0 {
			t.Errorf("the active node's host %d: exit code %d", i+1, code)
		}
	}
	var open int
	for _, h := range standbys {
		if status, err := h.vault.SealStatus(t.Context()); err != nil || !status.Sealed {
			open++
		}
		if _, err := h.vault.Root().Read(t.Context(), "sys/mounts"); err == nil {
			t.Error("a node still serves")
		}
	}
	if open != 1 {
		t.Errorf("%d nodes are open, want the one that cannot lead", open)
	}
}

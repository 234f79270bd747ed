package e2e

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/lab/testbed"
	"custom-vault/lab/wazuh/execd"
	"custom-vault/lab/wazuh/osseclog"
)

// underExecd is a host whose vault-seal is started by the agent's execd.
type underExecd struct {
	*sealHost
	*execd.Daemon
	runs  chan execd.Run
	queue *net.UnixConn
}

// startExecd registers vault-seal with a timeout, too, as vault-seal600.
func startExecd(t *testing.T, h *sealHost) *underExecd {
	t.Helper()
	bin := filepath.Join(h.home, "active-response/bin")
	fatalIf(t, os.MkdirAll(bin, 0o750))
	// execd passes no arguments, so a script names the configuration, which elsewhere is
	// /etc/vault-seal/vault-seal.yml.
	testbed.Write(t, filepath.Join(bin, "vault-seal"), 0o750, fmt.Sprintf("#!/bin/sh\nexec %s -config %s\n", vaultSealBinary(t), h.config))
	testbed.Write(t, filepath.Join(bin, "other"), 0o750, "#!/bin/sh\nexit 0\n")
	testbed.Write(t, filepath.Join(h.home, "etc/shared/ar.conf"), 0o640, "vault-seal600 - vault-seal - 600\n")
	u := &underExecd{sealHost: h, runs: make(chan execd.Run, 10)}
	var err error
	u.Daemon, err = execd.Start(execd.Config{Home: h.home, OnRun: func(r execd.Run) { u.runs <- r }, Log: osseclog.Logger{Program: "wazuh-execd", Sink: new(osseclog.Memory)}})
	fatalIf(t, err)
	t.Cleanup(u.Stop)
	u.queue, err = net.DialUnix("unixgram", nil, &net.UnixAddr{Name: filepath.Join(h.home, execd.SocketPath), Net: "unixgram"})
	fatalIf(t, err)
	t.Cleanup(func() { _ = u.queue.Close() })
	return u
}

// send gives execd a message, as agentd does.
func (u *underExecd) send(t *testing.T, command string, arguments ...string) {
	t.Helper()
	list := ""
	if len(arguments) > 0 {
		list = `"` + strings.Join(arguments, `","`) + `"`
	}
	_, err := fmt.Fprintf(u.queue, `{"version":1,"origin":{"name":"node01","module":"API"},"command":%q,"parameters":{"extra_args":[%s],"alert":{}}}`, command, list)
	fatalIf(t, err)
}

func (u *underExecd) next(t *testing.T) execd.Run {
	t.Helper()
	select {
	case run := <-u.runs:
		return run
	case <-time.After(testbed.Patience):
		t.Fatal("execd runs nothing")
		return execd.Run{}
	}
}

func (h *sealHost) reports(t *testing.T, text string) bool {
	t.Helper()
	report, err := os.ReadFile(filepath.Join(h.home, "logs/active-responses.log"))
	return err == nil && strings.Contains(string(report), text)
}

// execd runs one program after the other, and waits for the end of each.
func TestAVaultThatHangsDoesNotHoldExecdUp(t *testing.T) {
	t.Parallel()
	h := newSealHost(t)
	h.configure(t, "60s")
	u := startExecd(t, h)
	fatalIf(t, h.vault.Signal(syscall.SIGSTOP))
	u.send(t, "!vault-seal", "plan=plan-1")
	u.send(t, "!other")
	if run := u.next(t); run.ExitCode != 8 || run.Took > 10*time.Second {
		t.Errorf("vault-seal ended with %d after %s", run.ExitCode, run.Took)
	}
	if run := u.next(t); run.Program != "active-response/bin/other" {
		t.Errorf("then ran %s", run.Program)
	}
	fatalIf(t, h.vault.Signal(syscall.SIGCONT))
	testbed.Until(t, "the process that goes on seals Vault", func() bool { return h.reports(t, "sealed plan=plan-1 node=vault-1") })
	h.wantSealed(t, true)
	testbed.Until(t, "it has noted that", func() bool { // the last that it writes
		_, err := os.Stat(filepath.Join(h.home, "var/vault-seal/obeyed-plan-1"))
		return err == nil
	})
}

// execd aborts a response with a known key until its timeout has passed, and then sends delete. The same order has to
// seal again after an unseal, and delete must not seal.
func TestATimeoutThatIsRegisteredChangesNothing(t *testing.T) {
	t.Parallel()
	h := newSealHost(t)
	u := startExecd(t, h)
	for range 2 {
		u.send(t, "vault-seal600")
		if run := u.next(t); run.ExitCode != 0 || run.Answer != "continue" {
			t.Errorf("%+v", run)
		}
		h.wantReport(t, "SUCCESS", "sealed", "none")
		fatalIf(t, h.vault.Unseal(t.Context()))
		fatalIf(t, h.vault.WaitActive(t.Context()))
	}
	u.Stop() // which undoes what is pending
	testbed.Until(t, "vault-seal gets delete", func() bool { return h.reports(t, "a seal is not undone") })
	h.wantSealed(t, false)
}

// execd was busy with something else, and the order is too old when its turn comes.
func TestAnOrderThatWaitedTooLongInExecdDoesNothing(t *testing.T) {
	t.Parallel()
	h, ours := newSealHost(t), newSigner(t)
	h.trust(t, ours)
	u := startExecd(t, h)
	u.Suspend()
	const life = 2 * time.Second
	line := ours.order("plan-1", "production", "001", life, 0)
	_, rest, _ := strings.Cut(line, `"order=`)
	signed, _, _ := strings.Cut(rest, `"`)
	u.send(t, "!vault-seal", "plan=plan-1", "order="+signed)
	<-time.After(life)
	u.Continue()
	if run := u.next(t); run.ExitCode != 7 {
		t.Errorf("exit code %d", run.ExitCode)
	}
	h.wantSealed(t, false)
	h.wantReportOf(t, "REFUSED", "it expired", "plan-1", "none")
}

func TestAnOrderThatWasKilledHalfwayIsCarriedOutWhenItComesAgain(t *testing.T) {
	t.Parallel()
	h := newSealHost(t)
	h.configure(t, "60s")
	fatalIf(t, h.vault.Signal(syscall.SIGSTOP))
	first := exec.Command(vaultSealBinary(t), "-config", h.config)
	first.Dir, first.Stdin = h.home, strings.NewReader(fmt.Sprintf(sealOrder, "plan-1"))
	fatalIf(t, first.Start())
	testbed.Until(t, "vault-seal is at work", func() bool {
		_, err := os.Stat(filepath.Join(h.home, "var/vault-seal/lock"))
		return err == nil
	})
	fatalIf(t, first.Process.Kill())
	_ = first.Wait()
	fatalIf(t, h.vault.Signal(syscall.SIGCONT))
	if code := h.order(t, "plan-1"); code != 0 {
		t.Errorf("exit code %d", code)
	}
	h.wantSealed(t, true)
}

// A full disk: Vault does nothing that it cannot record, and cannot be sealed either.
func TestVaultSealRestartsAVaultThatCannotWriteItsAuditLog(t *testing.T) {
	t.Parallel()
	h := newSealHost(t)
	h.blockAudit(t)
	h.configure(t, "20s", h.control(t))
	if code := h.order(t, "plan-1"); code != 0 {
		t.Errorf("exit code %d", code)
	}
	h.wantSealed(t, true)
	h.wantReport(t, "SUCCESS", "sealed: its service was restarted", "plan-1")
}

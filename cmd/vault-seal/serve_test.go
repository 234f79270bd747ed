package main

import (
	"bufio"
	"crypto/ed25519"
	"crypto/x509"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/direct"
	signing "custom-vault/internal/respond/order"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// serving is a host whose vault-seal also runs as a service. Its policy would obey unsigned orders of execd.
type serving struct {
	*agent
	client direct.Client
	stop   func()
}

func newServing(t *testing.T) *serving {
	t.Helper()
	s := &serving{agent: newAgent(t)}
	dir := t.TempDir()
	if err := vaultfake.WriteFiles(dir); err != nil {
		t.Fatal(err)
	}
	s.trust(t, fmt.Sprintf("cluster: production\nunsigned: accept\nhalt_file: %s/halt\n", s.home)+
		fmt.Sprintf("serve: {listen: \"127.0.0.1:0\", cert_file: %s/cert.pem, key_file: %[1]s/key.pem}", dir), keyOf("a"))
	ca, _ := os.ReadFile(filepath.Join(dir, "ca.pem"))
	s.client = direct.Client{Roots: x509.NewCertPool(), Key: func() (ed25519.PrivateKey, error) { return keyOf("a"), nil }}
	s.client.Roots.AppendCertsFromPEM(ca)
	return s
}

// start runs the service as systemd and a container do: as the leader of a session.
func (s *serving) start(t *testing.T, args ...string) *serving {
	t.Helper()
	cmd := exec.Command(filepath.Join(s.home, relative), append([]string{"serve", "-config", s.config}, args...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	stderr, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	log := bufio.NewReader(stderr)
	first, _ := log.ReadString('\n')
	go io.Copy(io.Discard, log)
	s.stop = sync.OnceFunc(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		if err := cmd.Wait(); err != nil {
			t.Errorf("%v: %s", err, first)
		}
	})
	t.Cleanup(s.stop)
	_, s.client.Address, _ = strings.Cut(strings.TrimSpace(first), " at ")
	return s
}

// send gives the reports about an order, each as "LEVEL - text".
func (s *serving) send(t *testing.T, order string) string {
	t.Helper()
	call, err := s.client.Dial(t.Context())
	if err == nil {
		err = call.Order(t.Context(), order)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer call.Close()
	var lines []string
	call.Follow(func(r direct.Report) { lines = append(lines, r.Level+" - "+r.Text) })
	return strings.Join(lines, "\n")
}

func (s *serving) wantSeals(t *testing.T, want int) {
	t.Helper()
	if n := s.vault.Count("sys/seal"); n != want {
		t.Errorf("%d requests to seal, want %d", n, want)
	}
}

func forNode(o *signing.Order) { o.Agent, o.Node = "", "vault-1" }

func fenced(plan string, fence int64) func(*signing.Order) {
	return func(o *signing.Order) { o.Plan, o.Fence = plan, fence }
}

func TestBothCarriersRefuseReplayedExpiredUnsignedAndForeignOrders(t *testing.T) {
	t.Parallel()
	for _, carrier := range []string{"wazuh", "direct"} {
		t.Run(carrier, func(t *testing.T) {
			t.Parallel()
			s := newServing(t).start(t)
			own, other, send := forNode, func(o *signing.Order) { o.Agent, o.Node = "001", "" }, s.send
			if carrier == "wazuh" {
				s.reconfigure(t, "unsigned: accept", "unsigned: refuse")
				own, other, send = other, own, func(t *testing.T, order string) string {
					s.run(t, lineOf("plan=plan-1", "order="+order))
					testbed.Until(t, "no process goes on", func() bool { return !s.goesOn() })
					return s.lastReport(t)
				}
			}
			good := signed(t, keyOf("a"), own, fenced("plan-2", 20))
			refused := func(cases map[string]string) {
				for name, order := range cases {
					if said := send(t, order); !strings.Contains(said, "REFUSED - ") {
						t.Errorf("%s: %s", name, said)
					}
				}
			}
			refused(map[string]string{
				"expired":             signed(t, keyOf("a"), own, func(o *signing.Order) { o.Expires = time.Now().Add(-time.Second) }),
				"unsigned":            good[:strings.LastIndexByte(good, ':')],
				"a bare plan":         "plan=plan-1",
				"changed":             strings.Replace(good, "plan-2", "plan-3", 1),
				"another key":         signed(t, keyOf("b"), own),
				"another cluster":     signed(t, keyOf("a"), own, func(o *signing.Order) { o.Cluster = "staging" }),
				"another node":        signed(t, keyOf("a"), func(o *signing.Order) { o.Agent, o.Node = "", "vault-2" }),
				"another agent":       signed(t, keyOf("a"), func(o *signing.Order) { o.Agent = "002" }),
				"the other carrier's": signed(t, keyOf("a"), other),
			})
			s.wantSeals(t, 0)
			if said := send(t, good); !strings.Contains(said, "SUCCESS - sealed") {
				t.Fatal(said)
			}
			s.vault.Seal(false)
			s.stop()
			s.start(t) // what it has had outlives it
			refused(map[string]string{"replayed": good, "held up": signed(t, keyOf("a"), own, fenced("plan-1", 10))})
			s.wantSeals(t, 1)
		})
	}
}

func TestTheSlowerCarrierIsARecordedNoOp(t *testing.T) {
	t.Parallel()
	s := newServing(t).start(t)
	viaWazuh := func(change func(*signing.Order)) string {
		s.run(t, lineOf("order="+signed(t, keyOf("a"), change)))
		testbed.Until(t, "no process goes on", func() bool { return !s.goesOn() })
		return s.lastReport(t)
	}
	directly := func(change func(*signing.Order)) string { return s.send(t, signed(t, keyOf("a"), forNode, change)) }
	for i, step := range []struct {
		send  func(func(*signing.Order)) string
		plan  string
		fence int64
		want  string
	}{
		{directly, "plan-1", 10, "SUCCESS"}, {viaWazuh, "plan-1", 10, "INFO - nothing to do"}, {viaWazuh, "plan-1", 10, "REFUSED"},
		{viaWazuh, "plan-2", 21, "SUCCESS"}, {directly, "plan-2", 20, "INFO - nothing to do"}, {directly, "plan-2", 20, "REFUSED"},
		// An older plan that was held up on one way is fenced by what came the other way.
		{directly, "plan-4", 40, "SUCCESS"}, {viaWazuh, "plan-3", 30, "REFUSED"},
		{viaWazuh, "plan-6", 60, "SUCCESS"}, {directly, "plan-5", 50, "REFUSED"},
	} {
		s.vault.Seal(false) // so that a second seal would show
		if said := step.send(fenced(step.plan, step.fence)); !strings.Contains(said, step.want) {
			t.Errorf("step %d: %s, want %s", i, said, step.want)
		}
	}
	s.wantSeals(t, 4)
	if n := strings.Count(s.report(t), "INFO - nothing to do"); n != 2 {
		t.Errorf("the agent's file has %d no-ops:\n%s", n, s.report(t))
	}
}

func TestCopiesOfAnOrderAtOnceSealOnce(t *testing.T) {
	t.Parallel()
	s, order := newServing(t).start(t), signed(t, keyOf("a"), forNode)
	said := make([]string, 6)
	var sending sync.WaitGroup
	for i := range said {
		sending.Go(func() { said[i] = s.send(t, order) })
	}
	sending.Wait()
	if all := strings.Join(said, "\n"); strings.Count(all, "SUCCESS") != 1 || strings.Count(all, signing.Repeated) != len(said)-1 {
		t.Error(all)
	}
	s.wantSeals(t, 1)
}

func TestASidecarNeedsNoAgent(t *testing.T) {
	t.Parallel()
	s := newServing(t)
	s.remove(t, "etc/client.keys")
	s.remove(t, "logs")
	s.reconfigure(t, "nodes: [", "nodes: [{name: vault-0, address: \""+s.vault.URL+"/\"}, ")
	if code := s.run(t, "", "serve"); code != exit.Usage {
		t.Errorf("two nodes without -node: exit code %d", code)
	}
	s.start(t, "-node", "vault-1")
	testbed.Until(t, "it has renewed its token", func() bool {
		time.Sleep(200 * time.Millisecond) // within the rate of one source
		status, err := s.client.Status(t.Context())
		return err == nil && status.Node == "vault-1" && status.Cluster == "production" && status.Token.Level != ""
	})
	drill := signed(t, keyOf("a"), forNode, func(o *signing.Order) { o.Action = signing.Drill })
	if said := s.send(t, drill); strings.Contains(said, "agent") || strings.Contains(said, "report") || !strings.Contains(said, "sealed this node") {
		t.Errorf("a drill: %s", said)
	}
	s.write(t, "halt", "", 0o600)
	if said := s.send(t, signed(t, keyOf("a"), forNode)); !strings.Contains(said, "REFUSED - the order does nothing: "+signing.Halted) {
		t.Errorf("halted: %s", said)
	}
	s.wantSeals(t, 0)
	s.remove(t, "halt")
	s.write(t, "vault-seal.yml", "broken: [", 0o640)
	if said := s.send(t, signed(t, keyOf("a"), forNode)); !strings.HasPrefix(said, "SUCCESS - sealed") {
		t.Errorf("with the last good configuration: %s", said)
	}
}

func TestTheServiceDoesNotStartWithoutPublicKeys(t *testing.T) {
	t.Parallel()
	s := newServing(t)
	s.remove(t, "order.pub")
	if code := s.run(t, "", "serve"); code != exit.Usage {
		t.Errorf("exit code %d", code)
	}
}

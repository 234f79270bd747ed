// Package kubetest starts a real kube-apiserver with etcd for tests: on loopback, with TLS, RBAC and the default admission
// plug-ins. There is no kubelet and no scheduler, so no pod ever runs.
package kubetest

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/test/vaultfake"
)

const patience = 3 * time.Minute

const kubeconfig = `apiVersion: v1
kind: Config
current-context: test
clusters: [{name: test, cluster: {server: %q, certificate-authority: %q}}]
users: [{name: admin, user: {token: %q}}]
contexts: [{name: test, context: {cluster: test, user: admin}}]
`

// Server is a Kubernetes API that ends with its test.
type Server struct {
	URL    string // https://127.0.0.1:PORT
	CAFile string // the authority of its certificate

	t   testing.TB
	dir string
}

// Program gives the path of kubectl, helm or the like in the folder KUBE_BIN. Without that variable the test is skipped.
func Program(t testing.TB, name string) string {
	t.Helper()
	bin := os.Getenv("KUBE_BIN")
	if bin == "" {
		t.Skip("needs Kubernetes' programs: make test-deploy")
	}
	return filepath.Join(bin, name)
}

// Start makes a server, and waits until it is ready.
func Start(t testing.TB) *Server {
	t.Helper()
	Program(t, "etcd")
	s := &Server{t: t, dir: t.TempDir()}
	ports := s.freePorts(3)
	s.URL, s.CAFile = "https://127.0.0.1:"+ports[0], s.path("ca.pem")
	etcd, peer, token := "http://127.0.0.1:"+ports[1], "http://127.0.0.1:"+ports[2], rand.Text()
	s.must(vaultfake.WriteFiles(s.dir))
	s.must(os.WriteFile(s.path("tokens.csv"), []byte(token+",admin,admin,system:masters\n"), 0o600))
	s.must(os.WriteFile(s.path("kubeconfig"), fmt.Appendf(nil, kubeconfig, s.URL, s.CAFile, token), 0o600))
	s.start("etcd", "--data-dir=etcd", "--listen-client-urls="+etcd, "--advertise-client-urls="+etcd,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)
	s.start("kube-apiserver", "--etcd-servers="+etcd, "--bind-address=127.0.0.1", "--secure-port="+ports[0],
		"--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/16",
		"--tls-cert-file=cert.pem", "--tls-private-key-file=key.pem", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
		"--service-account-issuer="+s.URL, "--service-account-key-file=cert.pem", "--service-account-signing-key-file=key.pem",
		"--allow-privileged")
	s.Until("get", "--raw=/readyz")
	s.Until("get", "namespace", "default")
	return s
}

// StartControllers runs the real controllers of StatefulSets and service accounts, so that pods are made and deleted as
// the replicas change. They stay pending.
func (s *Server) StartControllers(further ...string) {
	more := strings.Join(append([]string{""}, further...), ",")
	s.start("kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0", "--leader-elect=false",
		"--controllers=statefulset-controller,serviceaccount-controller"+more)
}

// Kubeconfig is the administrator's file, for other clients than Kubectl.
func (s *Server) Kubeconfig() string { return s.path("kubeconfig") }

// Kubectl runs kubectl as the cluster's administrator, and returns its stdout. The error has its stderr.
func (s *Server) Kubectl(stdin string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	cmd := s.command(ctx, "kubectl", append([]string{"--kubeconfig=kubeconfig"}, args...)...)
	var stderr bytes.Buffer
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, &stderr)
	}
	return string(out), err
}

// Must is Kubectl for a command that has to work.
func (s *Server) Must(stdin string, args ...string) string {
	s.t.Helper()
	out, err := s.Kubectl(stdin, args...)
	s.must(err)
	return out
}

// Until repeats a command of kubectl until it works.
func (s *Server) Until(args ...string) {
	s.t.Helper()
	for limit := time.Now().Add(patience); ; time.Sleep(500 * time.Millisecond) {
		if _, err := s.Kubectl("", args...); err == nil {
			return
		} else if time.Now().After(limit) {
			log, _ := os.ReadFile(s.path("log")) // then the error has to do
			s.t.Fatalf("%v\n%s", err, log[max(0, len(log)-4000):])
		}
	}
}

// Token makes a token of a service account, as the kubelet would for a pod.
func (s *Server) Token(namespace, account string) string {
	s.t.Helper()
	return strings.TrimSpace(s.Must("", "create", "token", account, "--namespace", namespace))
}

func (s *Server) start(program string, args ...string) {
	log, err := os.OpenFile(s.path("log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	s.must(err)
	defer log.Close()
	cmd := s.command(s.t.Context(), program, args...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	s.must(cmd.Start())
	s.t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
}

// command leaves out the caller's environment, which may name a real cluster.
func (s *Server) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, Program(s.t, program), args...)
	cmd.Dir, cmd.Env = s.dir, []string{"HOME=" + s.dir}
	return cmd
}

func (s *Server) freePorts(n int) (ports []string) {
	for range n {
		free, err := new(net.ListenConfig).Listen(s.t.Context(), "tcp", "127.0.0.1:0")
		s.must(err)
		defer free.Close()
		ports = append(ports, fmt.Sprint(free.Addr().(*net.TCPAddr).Port))
	}
	return ports
}

func (s *Server) path(name string) string { return filepath.Join(s.dir, name) }

func (s *Server) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

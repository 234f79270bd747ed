package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/vault"
)

// restartTime bounds how long a node is away while its service restarts.
const restartTime = 20 * time.Second

// ErrOpen says that the story was played to its end, and not every node is closed.
var ErrOpen = errors.New("not every node is closed")

// Closing is how the nodes of a cluster ended.
type Closing struct {
	Nodes  []NodeEnd `json:"nodes"`
	Closed bool      `json:"closed"` // says the product
	// ClosedMS is from the plan's begin until the last node was known to be closed.
	ClosedMS int64 `json:"closed_ms,omitempty"`
	// LastRead is when somebody with a valid token last got the secret from any node, and how long after the plan's
	// begin.
	LastRead   time.Time `json:"last_read"`
	LastReadMS int64     `json:"last_read_ms"`
	// Certificate is the file that enrich verify has found genuine.
	Certificate string `json:"certificate,omitempty"`
}

// NodeEnd is how one node ended.
type NodeEnd struct {
	Name       string `json:"name"`
	RoleBefore string `json:"role_before"`
	State      string `json:"state"`
	Detail     string `json:"detail,omitempty"`
	ProvedBy   string `json:"proved_by,omitempty"` // the node itself, or an agent
	MS         int64  `json:"ms"`                  // from the plan's begin until this state was known
}

// write tells a person.
func (c *Closing) write(w io.Writer) {
	outcome := fmt.Sprintf("every node is closed, %d ms after the decision", c.ClosedMS)
	if !c.Closed {
		outcome = "NOT every node is closed"
	}
	fmt.Fprintf(w, "  outcome  %s\n", outcome)
	for _, n := range c.Nodes {
		by := ""
		if n.ProvedBy != "" {
			by = ", says " + n.ProvedBy
		}
		fmt.Fprintf(w, "           %s (%s before): %s after %d ms%s\n", n.Name, n.RoleBefore, n.State, n.MS, by)
	}
	fmt.Fprintf(w, "  reads    the last one that got the secret: %d ms after the decision\n", c.LastReadMS)
	if c.Certificate != "" {
		fmt.Fprintf(w, "  proof    %s (enrich verify finds it genuine)\n", c.Certificate)
	}
}

// killWithin is how long after the rule has fired the daemon may be killed: by then most clusters are closed.
const killWithin = 5 * time.Second

// ends are the states in which a response ends.
var ends = []string{"sealed", "partly", "failed", "cancelled", "held"}

// playCluster plays bob on a cluster, while somebody with a valid token goes on reading from every node.
func (s *stage) playCluster(ctx context.Context, tell *teller, o Options) (err error) {
	ctx, cancel := context.WithTimeout(ctx, storyTime)
	defer cancel()
	active, err := s.Cluster.WaitActive(ctx)
	if err != nil {
		return err
	}
	token, err := s.Vault.Root().CreateOrphanPeriodicToken(ctx, vault.Token{DisplayName: "app", Policies: []string{story.UserPolicy}, Period: time.Hour})
	if err != nil {
		return fmt.Errorf("make a token for somebody who reads: %w", err)
	}
	if o.Freeze {
		last := s.Cluster.Nodes[len(s.Cluster.Nodes)-1]
		if err := last.Signal(syscall.SIGSTOP); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, last.Signal(syscall.SIGCONT)) }()
		tell.tell(KindVault, "the last node hangs (SIGSTOP)")
	}
	watching, stop := context.WithCancel(ctx)
	watch := newWatcher(tell)
	watch.unsaid = []string{"100603", "100604"} // nodes that lose each other write a hundred lines of errors
	watched := make(chan error, 1)
	go func() { watched <- watch.follow(watching, s.Manager.AlertsFile()) }()
	defer func() { stop(); err = errors.Join(err, <-watched) }()
	if o.Carrier == Direct {
		if err := s.enrich.Process.Signal(syscall.SIGSTOP); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, s.enrich.Process.Signal(syscall.SIGCONT)) }()
	}
	// With the CLI the rule fires while bob is still reading.
	ctx, fail := context.WithCancelCause(ctx)
	played := make(chan struct{})
	go func() {
		defer close(played)
		if _, err := s.playBob(ctx, tell); err != nil {
			fail(err)
		}
	}()
	defer func() { fail(nil); <-played }()
	if err := watch.until(ctx, "an alert of rule "+exfiltration, func(w *watcher) bool { return w.tripped != "" }); err != nil {
		return err
	}
	reads := newReader(ctx, s.Cluster.Nodes, token.ClientToken)
	defer reads.end()
	if o.Carrier == Direct {
		if err := s.loseWazuh(tell); err != nil {
			return err
		}
	}
	if o.Kill {
		after := rand.N(killWithin)
		select {
		case <-time.After(after):
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := s.kill(); err != nil {
			return fmt.Errorf("kill the daemon and start it again: %w", err)
		}
		tell.tell(KindStage, "the daemon was killed %d ms after the rule fired, and started again", after.Milliseconds())
	}
	if err := watch.until(ctx, "the end of the response", func(w *watcher) bool {
		return len(w.responses) > 0 && slices.Contains(ends, w.responses[len(w.responses)-1])
	}); err != nil {
		return err
	}
	<-played
	closing, err := s.closing(ctx, watch.plan, active)
	if err != nil {
		return err
	}
	select { // a node that serves again would show
	case <-time.After(quiet):
	case <-ctx.Done():
		return ctx.Err()
	}
	last := reads.end()
	closing.LastRead, closing.LastReadMS = last, last.Sub(closing.began).Milliseconds()
	tell.change(func(t *Timeline) { t.Closing = &closing.Closing })
	if err := s.onlyPlan(ctx, watch.plan); err != nil {
		return err
	}
	tell.tell(KindStage, "the ledger has exactly one plan")
	if !closing.Closed {
		return ErrOpen
	}
	if last.After(closing.ended) {
		return fmt.Errorf("somebody read the secret at %s, after the cluster was closed at %s", last, closing.ended)
	}
	for i, node := range s.Cluster.Nodes {
		status, err := node.SealStatus(ctx)
		// A node can say that it is sealed while it shuts down, and its agent may be restarting it still.
		for end := time.Now().Add(restartTime); err != nil && node.Running() && time.Now().Before(end) && ctx.Err() == nil; {
			time.Sleep(restartTime / 200)
			status, err = node.SealStatus(ctx)
		}
		if node.Running() && (err != nil || !status.Sealed) {
			return fmt.Errorf("node %d says that it is not sealed, or nothing: %w", i+1, err)
		}
	}
	if (o.Carrier == Direct || o.Carrier == Both) && !o.Kill { // a daemon that was killed orders again
		if err := s.proveCarrier(ctx, tell, o.Carrier); err != nil {
			return err
		}
	}
	closing.Certificate, err = s.certified(ctx, watch.plan, o.Dir)
	return err
}

// onlyPlan checks that the ledger has this plan and no other, also where the daemon was killed.
func (s *stage) onlyPlan(ctx context.Context, plan string) error {
	entries, err := exec.CommandContext(ctx, s.Enrich(), "--config", s.config, "ledger", "show", "--json").Output()
	if err != nil {
		return fmt.Errorf("enrich ledger show: %w", err)
	}
	if plans := gjson.GetBytes(entries, `..#(kind=="planned")#.act`).Raw; plans != fmt.Sprintf("[%q]", plan) {
		return fmt.Errorf("the ledger has the plans %s, and should have only %s", plans, plan)
	}
	return nil
}

// closed is what the daemon says of a plan.
type closed struct {
	Closing
	began, ended time.Time
}

// closing asks the daemon how each node has ended.
func (s *stage) closing(ctx context.Context, plan string, active *vault.Server) (c closed, err error) {
	client := &http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", s.Path("control.sock"))
	}}}
	defer client.CloseIdleConnections()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://daemon/v1/responses/"+plan, nil)
	if err != nil {
		return c, err
	}
	answer, err := client.Do(request)
	if err != nil {
		return c, fmt.Errorf("ask the daemon how %s has ended: %w", plan, err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	said := gjson.ParseBytes(text)
	if err != nil || answer.StatusCode != http.StatusOK {
		return c, fmt.Errorf("ask the daemon how %s has ended: %s %s: %w", plan, answer.Status, text, err)
	}
	c.began = said.Get("began").Time()
	c.Closed, c.ClosedMS = said.Get("state").String() == "closed", said.Get("took_ms").Int()
	c.ended = c.began.Add(time.Duration(c.ClosedMS) * time.Millisecond)
	for i, n := range said.Get("nodes").Array() {
		end := NodeEnd{Name: n.Get("name").String(), RoleBefore: "standby", State: n.Get("state").String(), Detail: n.Get("detail").String(), MS: n.Get("since").Time().Sub(c.began).Milliseconds()}
		if s.Cluster.Nodes[i] == active {
			end.RoleBefore = "active"
		}
		if n.Get("proved").Exists() {
			end.ProvedBy = "the node itself"
			if agent := n.Get("proved_by").String(); agent != "" {
				end.ProvedBy = "agent " + agent
			} else if n.Get("witness").String() == "service" {
				end.ProvedBy = "its service"
			}
		}
		c.Nodes = append(c.Nodes, end)
	}
	return c, nil
}

// certified fetches the certificate, and has another process check it that knows nothing but the public key.
func (s *stage) certified(ctx context.Context, plan, dir string) (file string, err error) {
	own := func(args ...string) ([]byte, error) {
		return exec.CommandContext(ctx, s.Enrich(), append([]string{"--config", s.Path("config.yml")}, args...)...).Output()
	}
	text, err := own("incident", "certificate", plan)
	for ; err != nil && ctx.Err() == nil; text, err = own("incident", "certificate", plan) { // the daemon signs it next
		select {
		case <-ctx.Done():
		case <-time.After(100 * time.Millisecond):
		}
	}
	if err != nil {
		return "", fmt.Errorf("the certificate of %s: %w", plan, err)
	}
	entries, err := own("ledger", "show", "--json")
	if err != nil {
		return "", fmt.Errorf("enrich ledger show: %w", err)
	}
	key := ""
	for line := range strings.Lines(string(entries)) {
		if named := gjson.Get(line, "key").String(); named != "" {
			key = named
		}
	}
	file = filepath.Join(dir, "closure.txt")
	if err := os.WriteFile(file, text, 0o644); err != nil {
		return "", err
	}
	verify := exec.CommandContext(ctx, s.Enrich(), "--config", "/nowhere", "verify", file, "--key", key, "--json")
	verify.Dir, verify.Env = "/", []string{}
	said, err := verify.Output()
	if err != nil || !json.Valid(said) || gjson.GetBytes(said, "plan").String() != plan {
		return "", fmt.Errorf("enrich verify %s: %w\n%s", file, err, said)
	}
	return file, nil
}

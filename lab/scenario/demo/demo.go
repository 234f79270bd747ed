// Package demo plays a theft and bob's story with everything real but Wazuh itself: a real Vault, the product's three binaries as
// processes, and the lab's stand-in for manager and agent. It proves the end by asking Vault. It must never make
// anything up: what did not happen is an error that names the step.
package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
)

// Mode says what is armed.
type Mode string

// The modes.
const (
	Seal    Mode = "seal"
	Observe Mode = "observe"
	Approve Mode = "approve"
	Revoke  Mode = "revoke" // that of Theft
)

// Options of a run.
type Options struct {
	Mode       Mode
	Keep       bool
	Repository string
	Dir        string             // of the run; empty: build/demo of the repository, or build/demo-ha
	Nodes      int                // of Vault, as a raft cluster, each with an agent; 0: one
	Restarts   bool               // the agents may restart their Vault
	Freeze     bool               // the last node hangs
	Kill       bool               // the daemon is killed at a random moment of the response, and started again
	Carrier    Carrier            // of a cluster's orders; empty: Wazuh
	Wazuh5     *site.Wazuh5Config // for Theft and SealOnWazuh5; nil: Wazuh 4.14
	Out        io.Writer
}

// Bounds of the story's parts.
const (
	setTime   = 3 * time.Minute // a busy machine takes long
	storyTime = 5 * time.Minute
	// quiet is how long observe mode is watched for a request that must not come, after all has been decided and shown.
	quiet = 2 * time.Second
	// pace between bob's reads: ten within a second, so that even a quick product does not seal before the tenth.
	pace = 40 * time.Millisecond
)

// Run plays the story. It leaves timeline.json in build/demo, whether it succeeds or not.
func Run(ctx context.Context, o Options) (err error) {
	if o.Repository, err = filepath.Abs(o.Repository); err != nil {
		return err
	}
	if o.Dir == "" {
		o.Dir = filepath.Join(o.Repository, "build", "demo")
		if o.Nodes > 1 {
			o.Dir += "-ha"
		}
	}
	if err := scratch.Clear(o.Dir); err != nil {
		return fmt.Errorf("clear the folder of the last run: %w", err)
	}
	if err := os.MkdirAll(o.Dir, 0o755); err != nil {
		return err
	}
	tell := newTeller(o.Out, o.Mode)
	defer func() {
		err = errors.Join(err, tell.write(filepath.Join(o.Dir, "timeline.json")))
	}()
	setting, cancel := context.WithTimeout(ctx, setTime+time.Duration(o.Nodes)*time.Minute)
	defer cancel()
	s, err := set(setting, tell, o)
	if err != nil {
		return fmt.Errorf("set-up: %w", err)
	}
	defer func() { err = errors.Join(err, s.close()) }()
	var open error // the story was played, and the cluster is not closed
	if o.Nodes > 1 {
		err = s.playCluster(ctx, tell, o)
		if errors.Is(err, ErrOpen) {
			open, err = err, nil
		}
	} else {
		err = s.play(ctx, tell, o.Mode)
	}
	if err != nil {
		return err
	}
	tell.summarise(filepath.Join(o.Dir, "timeline.json"))
	if !o.Keep {
		return open
	}
	if err := tell.write(filepath.Join(o.Dir, "timeline.json")); err != nil { // it is looked at while all is running
		return err
	}
	s.keep(ctx, o)
	return open
}

func (s *stage) play(ctx context.Context, tell *teller, mode Mode) error {
	ctx, cancel := context.WithTimeout(ctx, storyTime)
	defer cancel()
	before, err := s.sealStatus(ctx)
	if err != nil {
		return fmt.Errorf("before the story: %w", err)
	}
	tell.change(func(t *Timeline) { t.SealStatus.Before = before })
	tell.tell(KindSeal, "vault %s says: sealed %t", gjson.GetBytes(before, "version"), sealed(before))

	watching, stop := context.WithCancel(ctx)
	watch := newWatcher(tell)
	watched := make(chan error, 1)
	go func() { watched <- watch.follow(watching, s.Manager.AlertsFile()) }()
	err = s.act(ctx, tell, watch, mode)
	stop()
	return errors.Join(err, <-watched)
}

// act plays bob and follows what comes of it, up to the proof.
func (s *stage) act(ctx context.Context, tell *teller, watch *watcher, mode Mode) error {
	type answer struct {
		at  time.Time
		err error
	}
	waiting, stop := context.WithCancel(ctx)
	defer stop()
	asked := make(chan answer, 1)
	go func() {
		_, at, err := s.Vault.WaitSealed(waiting)
		if err == nil { // told at once: what comes of it follows
			tell.tellAt(at, KindSeal, "vault says: sealed true")
		}
		asked <- answer{at, err}
	}()
	timeline, err := s.playBob(ctx, tell)
	if err != nil {
		return err
	}
	if err := watch.until(ctx, "the enriched alert of rule "+exfiltration, func(w *watcher) bool { return w.enriched.Exists() }); err != nil {
		return err
	}
	if err := s.proveHandOver(ctx, tell, watch); err != nil {
		return err
	}
	if mode == Observe {
		return s.proveNothingWasDone(ctx, tell, timeline)
	}
	if mode == Approve {
		if proceed, err := s.approve(ctx, tell, watch); err != nil || !proceed {
			return err
		}
	}
	first := <-asked
	if first.err != nil {
		return fmt.Errorf("vault was not sealed: %w", first.err)
	}
	took := first.at.Sub(watch.trippedAt()).Milliseconds()
	tell.change(func(t *Timeline) { t.TimeToSealMS = &took })
	if err := watch.until(ctx, "the agent's report and the product's word that every node is sealed", func(w *watcher) bool {
		return len(w.reports) > 0 && len(w.responses) > 0 && w.responses[len(w.responses)-1] == "sealed"
	}); err != nil {
		return err
	}
	return s.proveSealed(ctx, tell, timeline, mode)
}

// playBob plays the story until its end, or until Vault stops serving him. The caller proves why it has stopped.
func (s *stage) playBob(ctx context.Context, tell *teller) (story.Timeline, error) {
	if s.Vault.HasCLI() {
		tell.tell(KindStage, "bob uses the vault command: each `vault kv get` is two requests")
	}
	timeline, err := s.Story.Run(ctx, story.Pace{BetweenReads: pace}, func(step story.Step) {
		tell.tellAt(step.At, KindVault, "%s", strings.TrimSpace(fmt.Sprintf("%s: %d %s", step.Text, step.Status, step.Reason)))
	})
	if err != nil && !story.CutShort(err) {
		return timeline, fmt.Errorf("bob's story: %w", err)
	}
	return timeline, nil
}

func (s *stage) sealStatus(ctx context.Context) (json.RawMessage, error) {
	answer, err := s.Vault.Client("").Do(ctx, http.MethodGet, "sys/seal-status", nil)
	if err != nil {
		return nil, fmt.Errorf("ask vault for its seal status: %w", err)
	}
	return json.RawMessage(answer.Body), nil
}

func sealed(status json.RawMessage) bool {
	var s vault.SealStatus
	return json.Unmarshal(status, &s) == nil && s.Sealed
}

// keep leaves all running until ctx ends, and says where to look.
func (s *stage) keep(ctx context.Context, o Options) {
	fmt.Fprintf(o.Out, `
Everything is still running; Ctrl-C ends it.
  Vault           %s
  its CA          %s
  ask it          curl --cacert %s %s/v1/sys/seal-status
  audit file      %s
  Wazuh API       %s (CA %s)
  queue socket    %s
  alerts          %s
  log of enrich   %s
  configuration   %s, as for: build/bin/enrich -c … status
  timeline        %s
%s`, s.Vault.Address(), s.Vault.CAFile(), s.Vault.CAFile(), s.Vault.Address(), s.Story.AuditFile, s.Manager.URL(), s.Manager.CAFile(),
		s.Manager.QueueSocket(), s.Manager.AlertsFile(), s.log, s.Path("config.yml"), filepath.Join(o.Dir, "timeline.json"), s.logins())
	if s.Cluster != nil {
		fmt.Fprintln(o.Out, "The nodes have the same key. Vault serves again when most of them are unsealed:")
		for i, node := range s.Cluster.Nodes {
			fmt.Fprintf(o.Out, "  vault operator unseal -address=%s %s   # vault-%d\n", node.Address(), node.Keys().Unseal[0], i+1)
		}
	}
	<-ctx.Done()
}

// logins says how to log in, with keys that are worth nothing elsewhere.
func (s *stage) logins() string {
	var out strings.Builder
	fmt.Fprintf(&out, "\nTo log in to Vault:\n  export VAULT_ADDR=%s VAULT_CACERT=%s\n", s.Vault.Address(), s.Vault.CAFile())
	for _, key := range s.Vault.Keys().Unseal {
		fmt.Fprintf(&out, "  vault operator unseal %s   # while it is sealed\n", key)
	}
	fmt.Fprintf(&out, "  vault login %s   # as root\n  vault login -method=userpass username=%s password=%s\n", s.Vault.Keys().RootToken, story.User, s.Story.Password())
	fmt.Fprintf(&out, "Without the vault program:\n  curl --cacert %s %s/v1/auth/userpass/login/%s -d '{\"password\":\"%s\"}'\n", s.Vault.CAFile(), s.Vault.Address(), story.User, s.Story.Password())
	if user, err := s.Manager.User(site.APIUser); err == nil {
		fmt.Fprintf(&out, "To log in to the Wazuh API:\n  curl --cacert %s -u '%s:%s' -X POST %s/security/user/authenticate\n", s.Manager.CAFile(), user.Name, user.Password, s.Manager.URL())
	}
	return out.String()
}

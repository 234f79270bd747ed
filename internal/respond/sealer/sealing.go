// Package sealer is the agent's active response. It reads what execd writes to stdin, seals the Vault nodes of this
// host, believes only each node's own seal-status, and reports in one line per node, which Wazuh's decoder "vault-seal"
// reads. Its readiness checks say whether a seal would work, with clients that cannot seal. It must never print, read
// the environment, seal a node that its configuration does not name, or report text that it has not escaped and
// bounded.
package sealer

import (
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/vault/vaultclient"
)

// State is how one node stands.
type State string

// States of a node. Only a node's own seal-status makes the first two.
const (
	Sealed        State = "sealed"
	AlreadySealed State = "already sealed"   // before this run asked for it, or although its requests were refused
	NotRunning    State = "vault is stopped" // its service does not run, and its port refuses connections
	NotSealed     State = "not sealed"       // or not known to be
	// AtWork is no end: the reason says what is being done about the node.
	AtWork State = ""
)

// Outcome is what became of one node, or what is being done about it.
type Outcome struct {
	Node  string
	State State
	// Reason says why the node is not sealed, and what can be done about it; for the others it may add something.
	Reason string
	Code   order.Reason // empty: the state says all that a program needs
	// Misconfigured tells a cause that lies in this host's configuration from one that lies with Vault.
	Misconfigured bool
}

// Closed reports whether nobody gets a secret from the node.
func (o Outcome) Closed() bool {
	return o.State == Sealed || o.State == AlreadySealed || o.State == NotRunning
}

const (
	// BeginTime is how long Begin takes at most. A node that leads its cluster is sealed in half a second.
	BeginTime = time.Second
	// serviceTime is how long the service of a node may take to restart, and then to stop.
	serviceTime = 2*commandTime + 2*startTime
)

// Target is a node that is to be sealed.
type Target struct {
	Node          string `json:"node"`
	SealRequested bool   `json:"told"` // a request to seal may have reached it
	// Since is when the work on it began; zero: it begins now.
	Since time.Time `json:"since"`
}

// Targets are all nodes of the configuration.
func (c Config) Targets() (all []Target) {
	for _, node := range c.Nodes {
		all = append(all, Target{Node: node.Name})
	}
	return all
}

// Begin seals the nodes of a configuration that can be sealed at once, and hands on their outcomes as Seal does. It
// returns the nodes that need more time, or their service. Seal goes on with them.
func Begin(ctx context.Context, cfg Config, each func(Outcome)) (left []Target) {
	brief, cancel := context.WithTimeout(ctx, BeginTime)
	defer cancel()
	return onEach(cfg, cfg.Targets(), each, func(job *job) (Outcome, bool) {
		outcome := job.byVault(brief)
		return outcome, outcome.Closed() || ctx.Err() != nil || !job.last.cutOff && job.node.Service == nil
	})
}

// Seal seals nodes of a configuration, all at once, and hands on what is done about them and their outcomes, one after
// the other. It returns when every node has its outcome: after cfg.Timeout, or where the service of a node has to be
// restarted or stopped, after half of it and the time that this takes.
func Seal(ctx context.Context, cfg Config, targets []Target, each func(Outcome)) {
	onEach(cfg, targets, each, func(job *job) (Outcome, bool) {
		most := cfg.Timeout
		if job.node.Service != nil {
			most /= 2
		}
		limited, cancel := context.WithTimeout(ctx, most)
		defer cancel()
		outcome := job.byVault(limited)
		if outcome.Closed() || job.node.Service == nil || ctx.Err() != nil {
			return outcome, true
		}
		limited, cancel = context.WithTimeout(ctx, serviceTime)
		defer cancel()
		return job.byService(limited, outcome.Reason), true
	})
}

// onEach does something with all targets at once, and hands on one outcome after the other. It returns the targets
// whose outcome is not final.
func onEach(cfg Config, targets []Target, each func(Outcome), do func(*job) (o Outcome, final bool)) (left []Target) {
	token, tokenErr := secret.ReadFile(cfg.TokenFile)
	var (
		one     sync.Mutex
		running sync.WaitGroup
	)
	for _, target := range targets {
		say := func(o Outcome) {
			one.Lock()
			defer one.Unlock()
			o.Node = target.Node
			each(o)
		}
		at := slices.IndexFunc(cfg.Nodes, func(n Node) bool { return n.Name == target.Node })
		if at < 0 {
			say(Outcome{State: NotSealed, Reason: "the configuration was changed meanwhile, and does not name it any more", Misconfigured: true})
			continue
		}
		running.Go(func() {
			job := &job{cfg: cfg, node: cfg.Nodes[at], token: token, tokenErr: tokenErr, connect: connectSealer}
			job.onStep = func(step string) { say(Outcome{State: AtWork, Reason: step}) }
			job.last.requested, job.last.cluster.begun = target.SealRequested, target.Since
			defer job.close()
			outcome, final := do(job)
			if final {
				say(outcome)
				return
			}
			one.Lock()
			defer one.Unlock()
			left = append(left, Target{target.Node, job.last.requested, job.last.cluster.begun})
		})
	}
	running.Wait()
	return left
}

// connection is a client of one node.
type connection interface {
	member
	Close()
}

func connectSealer(to vaultclient.Config) (connection, error) { return vaultclient.NewSealer(to) }

// job is to seal one node.
type job struct {
	cfg      Config
	node     Node
	token    secret.Text
	tokenErr error
	onStep   func(step string)
	connect  func(vaultclient.Config) (connection, error) // all that differs in a drill

	clients  []connection // the first is the node's
	last     attempt
	loggedIn bool
}

func (j *job) close() {
	for _, client := range j.clients {
		client.Close()
	}
}

func (j *job) client(node Node) (connection, error) {
	client, err := j.connect(j.cfg.ClientOf(node, j.token))
	if err == nil {
		j.clients = append(j.clients, client)
	}
	return client, err
}

// byVault asks Vault to seal itself. A token that cannot be used still leaves the question whether the node is sealed
// already.
func (j *job) byVault(ctx context.Context) Outcome {
	own, err := j.client(j.node)
	if err != nil {
		return Outcome{State: NotSealed, Reason: err.Error(), Misconfigured: true}
	}
	j.last.node, j.last.resort, j.last.cluster.onStep = own, j.node.Service != nil, j.onStep
	if j.tokenErr != nil {
		if outcome, done := j.last.ask(ctx); done && outcome.Closed() {
			return outcome
		}
		if j.logIn(ctx) {
			return j.byVault(ctx)
		}
		return Outcome{State: NotSealed, Reason: j.tokenErr.Error(), Misconfigured: true}
	}
	for _, other := range j.cfg.others(j.node) {
		client, err := j.client(other)
		if err != nil {
			return Outcome{State: NotSealed, Reason: err.Error(), Misconfigured: true}
		}
		j.last.cluster.others = append(j.last.cluster.others, client)
	}
	outcome := j.last.seal(ctx)
	if vaultclient.Classify(j.last.refused) == vaultclient.OwnTokenInvalid && !outcome.Closed() && j.logIn(ctx) {
		return j.byVault(ctx)
	}
	return outcome
}

// logIn gets a token by the AppRole of the configuration, once. Renew writes such a token into its file, this does not:
// there is no time.
func (j *job) logIn(ctx context.Context) bool {
	if j.cfg.AppRole == (AppRole{}) || j.loggedIn {
		return false
	}
	j.loggedIn = true
	token, err := login(ctx, j.cfg)
	for vaultclient.Classify(err) == vaultclient.Throttled && wait.For(ctx, requestEvery) {
		token, err = login(ctx, j.cfg)
	}
	if err != nil {
		j.onStep("there is no new token: " + err.Error())
		return false
	}
	j.token, j.tokenErr = token, nil
	j.close()
	j.clients, j.last = nil, attempt{requested: j.last.requested, cluster: cluster{begun: j.last.cluster.begun}}
	return true
}

// byService ends the node's process, which takes the keys along.
func (j *job) byService(ctx context.Context, why string) Outcome {
	c := controlled{Node: j.node, onStep: j.onStep}
	if len(j.clients) > 0 {
		c.vault = j.clients[0]
	}
	return c.end(ctx, j.last, why)
}

// others are the nodes of the cluster without some of this host.
func (c Config) others(without ...Node) (others []Node) {
	for _, node := range c.Nodes {
		if !slices.ContainsFunc(without, func(n Node) bool { return n.Name == node.Name }) {
			others = append(others, node)
		}
	}
	for _, peer := range c.Peers {
		if !slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.Address == peer.Address }) {
			others = append(others, Node{Address: peer.Address, ServerName: peer.ServerName})
		}
	}
	return others
}

// ClientOf says how a node is asked.
func (c Config) ClientOf(node Node, token secret.Text) vaultclient.Config {
	return vaultclient.Config{Address: node.Address, ServerName: node.ServerName, CAFile: c.CAFile, Token: token, Timeout: callTime(c.Timeout)}
}

// callTime bounds one call to Vault, so that one that hangs leaves time for another. A seal takes up to 3.1 s where
// other nodes of the cluster are dead.
func callTime(total time.Duration) time.Duration { return min(5*time.Second, total/2) }

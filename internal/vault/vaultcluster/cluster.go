// Package vaultcluster asks the nodes of one Vault cluster: it chooses a node, goes to the next one where a node does
// not answer, leaves a node alone for a while that failed several times in a row, leaves a rate limit to the calls that matter
// most, and reads answers within bounds. It must never keep an answer, get a token by itself, or say who acted.
package vaultcluster

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/vaultclient"

	"github.com/failsafe-go/failsafe-go"
	"github.com/failsafe-go/failsafe-go/retrypolicy"
)

// DefaultPause is how long a node is left alone that failed three times in a row.
const DefaultPause = 5 * time.Second

// Trace learns of each request before it is sent, in the words of Vault's audit log. answered is called with the id of
// Vault's answer, which is that of the audit record, and is empty for an error. It is not called where Vault may have
// written no record: the answer was lost on the way, or came from a node that does not answer for itself.
type Trace interface {
	Sending(operation, path string, at time.Time) (answered func(requestID string))
}

type noTrace struct{}

func (noTrace) Sending(string, string, time.Time) func(string) { return func(string) {} }

// Options say whom to ask. Only Nodes is required.
type Options struct {
	Nodes      []*vaultclient.Client // in the order in which they are tried
	Namespaces []string              // in which ReadIn and ListIn may ask, and in which accessors are sought
	Pause      time.Duration         // how long a node is left alone that failed three times in a row
	Trace      Trace
	Backoff    *Backoff // shared with the cluster's other connections
	Now        func() time.Time
	Report     report.Func // told when a node gives no answers, and when it is over
	OnRecovery func()      // called when a node answers again, or a rate limit may be over
}

// Cluster asks the nodes of one cluster, with one token for all. It is safe for concurrent use.
type Cluster struct {
	nodes   []*node
	retry   failsafe.Executor[Answer] // one layer of retries over all nodes
	first   atomic.Int64              // index of the node that answered last
	trace   Trace
	backoff *Backoff
	now     func() time.Time
	probing atomic.Bool
	tokens  atomic.Int64 // rises with each new token
	invalid atomic.Bool  // Vault said so of our token: asking on would only fill the audit log
	held    atomic.Bool  // our token is new, and only Call may ask yet
	hung    hung

	gaveUp     wait.Signal // a rate limit has outlasted a call that waited for it
	onRecovery func()

	namespaces namespaceCache
	// onInvalidToken is called once for a token that turns out to be invalid.
	onInvalidToken func()

	mu       sync.Mutex
	calls    map[string]int64
	failures map[vaultclient.Failure]int64
}

// failedCall carries a call's failure through failsafe.
type failedCall struct {
	failure vaultclient.Failure
	again   bool // another node, or the same a little later, may answer
}

func (e *failedCall) Error() string { return string(e.failure) }

// New makes a cluster of its nodes' clients. It opens no connection.
func New(opts Options) *Cluster {
	if opts.Pause <= 0 {
		opts.Pause = DefaultPause
	}
	if opts.Trace == nil {
		opts.Trace = noTrace{}
	}
	if opts.Backoff == nil {
		opts.Backoff = new(Backoff)
	}
	if opts.Now == nil {
		opts.Now = time.Now
	}
	if opts.Report == nil {
		opts.Report = report.Nobody
	}
	if opts.OnRecovery == nil {
		opts.OnRecovery = func() {}
	}
	c := &Cluster{
		trace: opts.Trace, backoff: opts.Backoff, now: opts.Now, onInvalidToken: func() {},
		gaveUp: wait.NewSignal(), onRecovery: opts.OnRecovery,
		calls: make(map[string]int64), failures: make(map[vaultclient.Failure]int64),
	}
	c.namespaces.all = append([]string{""}, opts.Namespaces...)
	for _, client := range opts.Nodes {
		c.nodes = append(c.nodes, newNode(client, opts))
	}
	c.retry = failsafe.With[Answer](retrypolicy.NewBuilder[Answer]().
		HandleIf(func(_ Answer, err error) bool {
			var failed *failedCall
			return errors.As(err, &failed) && failed.again
		}).
		WithMaxAttempts(len(opts.Nodes)+1).
		WithBackoff(30*time.Millisecond, 200*time.Millisecond).WithJitterFactor(0.25). // a failover takes 10–40 ms
		ReturnLastFailure().
		Build())
	return c
}

// Close closes the idle connections.
func (c *Cluster) Close() {
	for _, n := range c.nodes {
		n.client.Close()
	}
}

// Read reads a path, unless our token is held back or known to be invalid.
func (c *Cluster) Read(ctx context.Context, path string) (Fields, vaultclient.Failure) {
	return c.ask(ctx, question{operation: Read, path: path})
}

// ReadIn reads a path of a namespace, likewise; "" is that of our own token.
func (c *Cluster) ReadIn(ctx context.Context, namespace, path string) (Fields, vaultclient.Failure) {
	return c.ask(ctx, question{operation: Read, namespace: namespace, path: path})
}

// Write sends a body to a path, likewise.
func (c *Cluster) Write(ctx context.Context, path string, body map[string]any) (Fields, vaultclient.Failure) {
	return c.ask(ctx, question{operation: Update, path: path, body: body})
}

// WriteIn sends a body to a path of a namespace, likewise.
func (c *Cluster) WriteIn(ctx context.Context, namespace, path string, body map[string]any) (Fields, vaultclient.Failure) {
	return c.ask(ctx, question{operation: Update, namespace: namespace, path: path, body: body})
}

// ListIn lists a path of a namespace, likewise.
func (c *Cluster) ListIn(ctx context.Context, namespace, path string) (Fields, vaultclient.Failure) {
	return c.ask(ctx, question{operation: List, namespace: namespace, path: path})
}

// Submit sends a body to a path of a namespace, likewise. That there is no failure says that Vault has taken it, and
// proves nothing more.
// unheard says that each node that was asked has turned the request away, so that it cannot have had an effect.
func (c *Cluster) Submit(ctx context.Context, namespace, path string, body map[string]any) (failure vaultclient.Failure, unheard bool) {
	heard := false
	_, failure = c.ask(ctx, question{operation: Update, namespace: namespace, path: path, body: body, tells: true, heard: &heard})
	return failure, !heard
}

// Knock tests whether Vault refuses to read a path. It drops the answer.
func (c *Cluster) Knock(ctx context.Context, path string) vaultclient.Failure {
	_, failure := c.ask(ctx, question{operation: Read, path: path, knocks: true})
	return failure
}

func (c *Cluster) ask(ctx context.Context, q question) (Fields, vaultclient.Failure) {
	if c.invalid.Load() || c.held.Load() {
		return nil, vaultclient.OwnTokenInvalid
	}
	if id := q.namespaceID(); id != "" {
		answer, failure := c.callInTokenNamespace(ctx, q, id)
		return answer.Data, failure
	}
	answer, failure := c.call(ctx, q)
	return answer.Data, failure
}

// Call tries the nodes until one answers, whatever is known of our token: for who gets and keeps that token.
func (c *Cluster) Call(ctx context.Context, operation Operation, path string, body map[string]any) (Answer, vaultclient.Failure) {
	return c.call(Needed(ctx), question{operation: operation, path: path, body: body})
}

// callNodes tries the nodes until one answers.
func (c *Cluster) callNodes(ctx context.Context, q *question) (Answer, vaultclient.Failure) {
	answer, err := c.retry.WithContext(ctx).GetWithExecution(func(failsafe.Execution[Answer]) (Answer, error) {
		at, others := c.pick()
		if at < 0 && IsUrgent(ctx) { // a response races the attacker when Vault is back, and must not wait for a pause to end
			at = int(c.first.Load())
		}
		if at < 0 {
			return Answer{}, &failedCall{failure: c.heldBack()}
		}
		return c.try(ctx, at, others, q)
	})
	var failed *failedCall
	switch {
	case err == nil:
		return answer, vaultclient.None
	case q.hangs: // the end of the caller's time hides the failure
		return Answer{}, vaultclient.Unanswerable
	case errors.As(err, &failed):
		return Answer{}, failed.failure
	case errors.Is(err, context.DeadlineExceeded):
		return Answer{}, vaultclient.Timeout
	}
	return Answer{}, vaultclient.Canceled
}

// try asks one node, whose breaker has given its permit.
func (c *Cluster) try(ctx context.Context, at int, others bool, q *question) (Answer, error) {
	n := c.nodes[at]
	if deadline, ok := ctx.Deadline(); ok && others {
		// Leave time for another node: one that hangs must not take it all.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	before := n.answers.Load()
	last, _ := n.failed()
	answer, failure := c.send(ctx, n, q)
	switch {
	case failure.MayBeTheQuestion() && c.answersOthers(ctx, n, before, *q):
		n.well()
		c.first.Store(int64(at))
		again := !q.doubted // a failover may have ended just now
		q.doubted = true
		return Answer{}, &failedCall{failure: vaultclient.Unanswerable, again: again}
	case failure == vaultclient.Timeout && c.hung.always(n, *q):
		q.hangs = true
		n.breaker.RecordFailure()
		return Answer{}, &failedCall{failure: vaultclient.Unanswerable}
	case failure == vaultclient.Throttled: // the node is well: an open breaker would keep acts from it, too
	case failure.AnswersNothing(), failure == vaultclient.Canceled:
		n.breaker.RecordFailure()
		c.first.CompareAndSwap(int64(at), int64((at+1)%len(c.nodes)))
		return Answer{}, &failedCall{failure: failure, again: again(failure, others)}
	}
	if last == vaultclient.Sealed && n.breaker.IsOpen() { // a response has found it unsealed
		n.breaker.Close()
	}
	n.breaker.RecordSuccess()
	c.first.Store(int64(at))
	if failure != vaultclient.None {
		return Answer{}, &failedCall{failure: failure}
	}
	return answer, nil
}

// send asks a node once, and takes note of how that ended.
func (c *Cluster) send(ctx context.Context, n *node, q *question) (Answer, vaultclient.Failure) {
	token := c.tokens.Load()
	answered := c.trace.Sending(string(q.operation), q.path, c.now())
	answer, err := n.send(ctx, *q)
	failure := vaultclient.Classify(err)
	if !q.knocks { // its refusal is no failure, and a metric must not give a honey path away
		c.count(q.operation, q.path, failure)
	}
	if q.heard != nil && !failure.TurnsAway() {
		*q.heard = true
	}
	n.remember(failure, err)
	if failure == vaultclient.Throttled {
		q.retryAfter = vaultclient.RetryAfter(err)
		c.backoff.throttled(c.now(), q.retryAfter)
	}
	if failure.AnswersNothing() || failure == vaultclient.Canceled {
		return Answer{}, failure
	}
	n.answers.Add(1)
	// A refusal that comes late is about the token before.
	if failure == vaultclient.OwnTokenInvalid && c.tokens.Load() == token && !c.invalid.Swap(true) {
		c.onInvalidToken()
	}
	if failure != vaultclient.None {
		answered("")
		return Answer{}, failure
	}
	answered(answer.RequestID)
	read := answerOf(answer)
	read.RequestID = answer.RequestID
	return read, vaultclient.None
}

// again says whether another try may succeed within the time of one alert.
func again(failure vaultclient.Failure, others bool) bool {
	switch failure {
	case vaultclient.Canceled:
		return false
	case vaultclient.Standby, vaultclient.Lagging, vaultclient.Redirect, vaultclient.Unreachable, vaultclient.ServerError:
		return true // a failover takes the same node 10–40 ms
	default:
		return others // what was sealed, hung, or spoke nonsense does so again
	}
}

// pick chooses a node whose breaker permits a call, and says whether there is another one behind it.
func (c *Cluster) pick() (at int, others bool) {
	first := int(c.first.Load())
	for i := range c.nodes {
		at := (first + i) % len(c.nodes)
		if c.probing.Load() && !c.nodes[at].breaker.IsClosed() || !c.nodes[at].breaker.TryAcquirePermit() {
			continue
		}
		for j := i + 1; j < len(c.nodes); j++ {
			others = others || c.nodes[(first+j)%len(c.nodes)].breaker.IsClosed()
		}
		return at, others
	}
	return -1, false
}

// heldBack names the failure of a call that was not made: sealed if that is what all said, else unreachable.
func (c *Cluster) heldBack() vaultclient.Failure {
	for _, n := range c.nodes {
		if last, _ := n.failed(); last != vaultclient.Sealed {
			return vaultclient.Unreachable
		}
	}
	return vaultclient.Sealed
}

// SetToken has all nodes asked with another token from the next call on.
func (c *Cluster) SetToken(token secret.Text) error {
	for _, n := range c.nodes {
		if err := n.setToken(token); err != nil {
			return err
		}
	}
	c.tokens.Add(1)
	c.invalid.Store(false)
	return nil
}

// Hold keeps all but Call from asking, until it is called with false.
func (c *Cluster) Hold(held bool) { c.held.Store(held) }

// OnInvalidToken says whom to tell, once for each token, that Vault refuses it as invalid. It is called before the
// first call.
func (c *Cluster) OnInvalidToken(callback func()) { c.onInvalidToken = callback }

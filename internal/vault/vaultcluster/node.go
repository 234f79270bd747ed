package vaultcluster

import (
	"context"
	"errors"
	"sync/atomic"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"

	"github.com/failsafe-go/failsafe-go/circuitbreaker"
	"github.com/hashicorp/vault/api"
)

// breakerFailures in a row open the breaker of one node; after Options.Pause it lets one call through.
const breakerFailures = 3

// node is one address of the cluster.
type node struct {
	client  *vaultclient.Client
	in      map[string]*vaultclient.Client // for each namespace
	breaker circuitbreaker.CircuitBreaker[any]
	last    atomic.Pointer[callResult] // of the last call
	answers atomic.Int64               // so many calls told something
	outage  *outage
}

// callResult is how a call ended.
type callResult struct {
	failure vaultclient.Failure
	detail  string // what the call said of itself
}

func newNode(client *vaultclient.Client, opts Options) *node {
	n := &node{client: client, outage: &outage{address: client.Address(), pause: opts.Pause, now: opts.Now, report: opts.Report}}
	n.in = map[string]*vaultclient.Client{"": client}
	for _, namespace := range opts.Namespaces {
		n.in[namespace] = client.In(namespace)
	}
	n.last.Store(new(callResult))
	n.breaker = circuitbreaker.NewBuilder[any]().
		WithFailureThreshold(breakerFailures).WithDelay(opts.Pause).WithJitterFactor(0.1).WithSuccessThreshold(1).
		OnOpen(func(circuitbreaker.StateChangedEvent) { n.outage.opened(n.failed()) }).
		OnClose(func(circuitbreaker.StateChangedEvent) {
			n.outage.closed()
			opts.OnRecovery()
		}).
		Build()
	return n
}

func (n *node) send(ctx context.Context, q question) (*api.Secret, error) {
	client := n.in[q.namespace]
	if q.tells {
		id, err := client.Submit(ctx, q.path, q.body)
		return &api.Secret{RequestID: id}, err
	}
	if q.knocks {
		return client.Knock(ctx, q.path)
	}
	switch q.operation {
	case Update:
		return client.Write(ctx, q.path, q.body)
	case List:
		return client.List(ctx, q.path)
	case Read:
	}
	return client.Read(ctx, q.path)
}

func (n *node) setToken(token secret.Text) error {
	for _, client := range n.in {
		if err := client.SetToken(token); err != nil {
			return err
		}
	}
	return nil
}

// well notes that the node is, though its last call failed.
func (n *node) well() {
	n.breaker.RecordSuccess()
	n.last.Store(new(callResult))
}

// remember keeps how a call ended.
func (n *node) remember(failure vaultclient.Failure, err error) {
	end := &callResult{failure: failure}
	var failed *vaultclient.Error
	if errors.As(err, &failed) {
		end.detail = failed.Detail()
	}
	n.last.Store(end)
}

// failed gives the last call's failure, and what it said of itself without the address and the path.
func (n *node) failed() (vaultclient.Failure, string) {
	last := n.last.Load()
	return last.failure, last.detail
}

// Package directcarrier carries orders straight to the services of nodes, and their reports back. It must never send an
// order that response has not made, nor one without a signature.
package directcarrier

import (
	"context"
	"errors"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/direct"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
)

// Node names a Vault node.
type Node struct{ Cluster, Name string }

// Config is what a carrier works with.
type Config struct {
	Services map[Node]direct.Client
	Adjust   func(order.Order) order.Order // moves an order's expiry to the clock of its node
	// Hear takes each report about an order, concurrently. Its text is bounded and printable.
	Hear func(from Node, plan string, said direct.Report)
}

// Carrier is safe for concurrent use.
type Carrier struct {
	Config
	closed    context.Context
	close     context.CancelFunc
	mu        sync.Mutex // no call begins to be followed while Close waits
	following sync.WaitGroup
}

// New returns a carrier that has sent nothing.
func New(cfg Config) *Carrier {
	closed, cancel := context.WithCancel(context.Background())
	return &Carrier{Config: cfg, closed: closed, close: cancel}
}

// sent is the reason of a receipt for an order that a service has taken.
const sent = "direct-sent"

// Reasons are all reasons of a receipt, for metrics that begin at zero.
func Reasons() []string {
	reasons := []string{sent}
	for _, failure := range direct.Failures() {
		reasons = append(reasons, string(failure))
	}
	return reasons
}

// freshFor is how long a connection may wait for its order. The service waits five seconds.
const freshFor = 2 * time.Second

// line is a connection that waits for its order.
type line struct {
	*Carrier
	node   Node
	call   *direct.Call // nil once it is used, or with an error
	err    error
	dialed time.Time
}

// Dial makes the handshake with an order's service, and sends nothing of the order. The line carries that order only.
func (c *Carrier) Dial(ctx context.Context, o response.Order) response.Line {
	l := &line{Carrier: c, node: Node{o.Content().Cluster, o.Content().Node}}
	l.dial(ctx)
	return l
}

func (l *line) dial(ctx context.Context) {
	l.Release()
	l.call, l.err = l.Services[l.node].Dial(ctx)
	l.dialed = time.Now()
}

// Release implements response.Line.
func (l *line) Release() {
	if l.call != nil {
		l.call.Close()
		l.call = nil
	}
}

// Carry implements response.Carrier. It returns when the service has the order; its reports follow.
func (l *line) Carry(ctx context.Context, o response.Order) (response.Receipt, error) {
	return l.carry(ctx, o.Content())
}

func (l *line) carry(ctx context.Context, content order.Order) (response.Receipt, error) {
	if time.Since(l.dialed) > freshFor && l.err == nil {
		l.dial(ctx)
	}
	if l.err == nil {
		l.err = l.send(ctx, content)
	}
	if failed, ok := errors.AsType[*direct.Error](l.err); ok {
		return receipt(failed.Failure), l.err
	}
	l.follow(l.call, l.node, content.Plan)
	l.call = nil
	return response.Receipt{Delivery: response.Sent, Reason: sent}, nil
}

func (l *line) send(ctx context.Context, content order.Order) error {
	service, signed := l.Services[l.node], ""
	key, err := service.Key()
	if err == nil {
		signed, err = l.Adjust(content).Sign(key)
	}
	if err != nil {
		return &direct.Error{Failure: direct.NoKey, Address: service.Address, Err: err}
	}
	return l.call.Order(ctx, signed)
}

func receipt(failure direct.Failure) response.Receipt {
	if failure == direct.NoAnswer {
		return response.Receipt{Delivery: response.Unknown, Reason: string(failure), Retry: true}
	}
	return response.Receipt{Delivery: response.Refused, Reason: string(failure), Retry: failure == direct.Unreachable}
}

func (c *Carrier) follow(call *direct.Call, node Node, plan string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed.Err() != nil {
		call.Close()
		return
	}
	c.following.Go(func() {
		defer call.Close()
		defer context.AfterFunc(c.closed, call.Close)()
		call.Follow(func(said direct.Report) {
			// A service at the wrong address says nothing about this node but that it refuses.
			if call.Status.Cluster == node.Cluster && call.Status.Node == node.Name || said.Level == alert.ReportRefused {
				c.Hear(node, plan, Clean(said))
			}
		})
	})
}

// Clean bounds what a node has written, and makes it printable.
func Clean(said direct.Report) direct.Report {
	if !order.IsLabel(said.Accessor) {
		said.Accessor = ""
	}
	said.Level, said.Text = display.Word(said.Level, 20), display.Line(said.Text, 600)
	said.Reason = display.Line(said.Reason, 32)
	return said
}

// Close stops listening to reports. The services go on with their orders.
func (c *Carrier) Close() {
	c.mu.Lock()
	c.close()
	c.mu.Unlock()
	c.following.Wait()
}

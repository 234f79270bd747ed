package managers

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/pause"
)

// fault is one thing that goes wrong in the middle of a theft. do calls finish for the rest of the theft, and mends what it has broken.
// halted says that a person has stopped the response.
type fault struct {
	name       string
	do         func(ctx context.Context, leader *node, finish func()) (halted bool, err error)
	needsOrder bool
}

// pastLease is longer than a takeover takes.
const pastLease = 18 * time.Second

// faults lists them. The first comes first, so that a short run has it.
func (t *torture) faults() []fault {
	// lasting breaks something, lets the theft end at some moment of the first second, and mends it later.
	lasting := func(name string, d time.Duration, onLeader bool, breaks func(context.Context, *node) (mend func() error, err error)) fault {
		return fault{name: name, do: func(ctx context.Context, n *node, finish func()) (bool, error) {
			if !onLeader {
				n = t.others(n)[t.random.IntN(2)]
			}
			first, then := finish, func() {}
			if t.random.IntN(2) == 0 {
				first, then = then, first
			}
			first()
			pause.For(ctx, time.Duration(t.random.Int64N(int64(500*time.Millisecond))))
			mend, err := breaks(ctx, n)
			if err != nil {
				return false, err
			}
			then()
			pause.For(ctx, d)
			return false, mend()
		}}
	}
	return []fault{
		{name: "the leader sleeps with an order on its way", do: t.sleepWithOrder, needsOrder: true},
		{name: "the leader is killed as its order leaves", do: t.killWithOrder, needsOrder: true},
		lasting("the leader is killed", pastLease, true, t.kill),
		lasting("the leader is killed, and restarts", time.Second, true, t.kill),
		lasting("a follower is killed", 5*time.Second, false, t.kill),
		lasting("the leader freezes", pastLease, true, freeze),
		lasting("a follower freezes", 12*time.Second, false, freeze),
		lasting("the leader is cut off from the database", pastLease, true, cutOff),
		lasting("a follower is cut off from the database", 12*time.Second, false, cutOff),
		lasting("the database restarts", 2*time.Second, true, t.crashDatabase),
		lasting("the database is away for longer than the lease", pastLease, true, t.crashDatabase),
		lasting("the database fails over to its standby", 2*time.Second, true, t.failOver),
	}
}

// kill also leaves what a lagging integratord does: copies in the journal of alerts that were handed over before.
func (t *torture) kill(ctx context.Context, n *node) (func() error, error) {
	late := t.record.lastLines(n.name)
	return func() error {
		path := filepath.Join(n.wazuh.Home(), "queue", "custom-vault", "journal", time.Now().UTC().Format("2006010215")+".jsonl")
		file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o640)
		if err != nil {
			return err
		}
		_, err = file.Write(bytes.TrimPrefix(late, []byte("\n")))
		return errors.Join(err, file.Close(), n.daemon.Start(ctx))
	}, n.daemon.Kill()
}

func freeze(_ context.Context, n *node) (func() error, error) {
	return func() error { return n.daemon.Signal(syscall.SIGCONT) }, n.daemon.Signal(syscall.SIGSTOP)
}

func cutOff(_ context.Context, n *node) (func() error, error) {
	n.proxy.cut.Store(true)
	return func() error { n.proxy.cut.Store(false); return nil }, nil
}

func (t *torture) crashDatabase(ctx context.Context, _ *node) (func() error, error) {
	return func() error { return t.primary.Load().Up(ctx) }, t.primary.Load().Crash(ctx)
}

func (t *torture) failOver(ctx context.Context, _ *node) (func() error, error) {
	old := t.primary.Load()
	standby, err := old.Standby(ctx)
	if err != nil {
		return nil, err
	}
	return func() error { t.primary.Store(standby); return standby.Promote(ctx) }, old.Crash(ctx)
}

// trap catches the next order to seal on its way from the API to the agent.
type trap struct {
	mu     sync.Mutex
	caught func(message []byte) []byte
}

func (t *trap) set(caught func(message []byte) []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.caught = caught
}

func (t *trap) pass(message []byte) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	if caught := t.caught; caught != nil && bytes.Contains(message, []byte(":seal:")) {
		t.caught = nil
		return caught(message)
	}
	return message
}

// catchOrder finishes the theft, and signals the leader when its order has reached the API; nil: none has come.
func (t *torture) catchOrder(ctx context.Context, leader *node, finish func(), signal syscall.Signal, deliver bool) []byte {
	orders := make(chan []byte, 1)
	t.trap.set(func(message []byte) []byte {
		_ = leader.daemon.Signal(signal) // it runs
		if orders <- bytes.Clone(message); deliver {
			return message
		}
		return []byte("{}")
	})
	defer t.trap.set(nil)
	if finish(); within(ctx, sealTime, func() bool { return len(orders) > 0 }) {
		return <-orders
	}
	return nil
}

func (t *torture) killWithOrder(ctx context.Context, leader *node, finish func()) (bool, error) {
	t.catchOrder(ctx, leader, finish, syscall.SIGKILL, t.random.IntN(2) == 0)
	mend, err := t.kill(ctx, leader)
	pause.For(ctx, pastLease)
	return false, errors.Join(err, mend())
}

// sleepWithOrder holds the order up while its manager sleeps. A person halts, and another manager takes over, which so sends no later
// order. Then the old one arrives, and its manager wakes up.
func (t *torture) sleepWithOrder(ctx context.Context, leader *node, finish func()) (halted bool, err error) {
	order := t.catchOrder(ctx, leader, finish, syscall.SIGSTOP, false)
	if order == nil {
		return false, nil
	}
	other := t.others(leader)[0]
	if _, err := t.enrich(ctx, other, "halt"); err != nil {
		return false, errors.Join(err, leader.daemon.Signal(syscall.SIGCONT))
	}
	pause.For(ctx, pastLease)
	t.Manager.Send(site.Agent, order)
	pause.For(ctx, 2*time.Second)
	if err := leader.daemon.Signal(syscall.SIGCONT); err != nil {
		return false, err
	}
	if within(ctx, 5*time.Second, func() bool { return t.isSealed(ctx) }) {
		t.StaleOrders++
	}
	within(ctx, patience, func() bool { _, err = t.enrich(ctx, other, "resume"); return err == nil })
	return true, err
}

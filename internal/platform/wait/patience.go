package wait

import (
	"context"
	"sync"
	"time"
)

const (
	// hurryFor is how long an operator counts as waiting after a call. A command that follows a response calls ten times a second.
	hurryFor = 5 * time.Second
	// slowAfter is how long a read may take while an operator waits.
	slowAfter = 2 * time.Second
	// skipFor is how long no read is tried after a slow one: one command needs several, and must not wait for each.
	skipFor = 5 * time.Second
)

// Patience lets reads of a slow store fail while an operator waits, and leaves them alone at all other times. It is safe for
// concurrent use. A nil Patience never runs out.
type Patience struct {
	mu         sync.Mutex
	hurryUntil time.Time
	skipUntil  time.Time
}

// Hurry says that an operator waits. It also ends slow reads that have begun before.
func (p *Patience) Hurry() {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hurryUntil = time.Now().Add(hurryFor)
}

// NoPatience returns a Patience under which every read fails.
func NoPatience() *Patience {
	const forever = 100 * 365 * 24 * time.Hour
	return &Patience{skipUntil: time.Now().Add(forever)}
}

func (p *Patience) isOut() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Now().Before(p.skipUntil)
}

// runOut is called for a slow read, and reports whether that has to end.
func (p *Patience) runOut() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if now.After(p.hurryUntil) {
		return false
	}
	p.skipUntil = now.Add(skipFor)
	return true
}

type patienceKey struct{}

// WithPatience makes the reads under ctx go by p. Other work under ctx, such as a request to Vault, keeps its own deadline.
func WithPatience(ctx context.Context, p *Patience) context.Context {
	return context.WithValue(ctx, patienceKey{}, p)
}

// Read returns the context for one read. It ends early if the Patience of ctx runs out.
func Read(ctx context.Context) (_ context.Context, done func()) {
	p, _ := ctx.Value(patienceKey{}).(*Patience)
	if p == nil {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	if p.isOut() {
		cancel()
		return ctx, cancel
	}
	watch := time.AfterFunc(slowAfter, func() {
		for !p.runOut() && For(ctx, slowAfter/10) {
		}
		cancel()
	})
	return ctx, func() {
		watch.Stop()
		cancel()
	}
}

// writeWaits is how long Write waits.
const writeWaits = time.Second

// Write runs a write that nothing can cancel, and that the caller's own work must not wait for. A slow one goes on in the
// background, so it has to report its own error, and have a deadline of its own.
func Write(write func()) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		write()
	}()
	limit := time.NewTimer(writeWaits)
	defer limit.Stop()
	select {
	case <-ended:
	case <-limit.C:
	}
}

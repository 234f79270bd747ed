package vaultcluster

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"
)

// question is what is asked of a cluster.
type question struct {
	operation Operation
	namespace string // empty: that of our own token
	path      string
	body      map[string]any
	tells     bool // the answer may be empty
	knocks    bool // it is a test, which Vault is expected to refuse
	doubted   bool // it has failed at a node that answers others
	hangs     bool // it always gets no answer in time from a node that answers others

	heard      *bool         // is set when a try may have had an effect; nil: nobody asks
	retryAfter time.Duration // of its last 429
}

// answersOthers finds out whether a question has failed at a node that is well. Either the node has answered another
// one since, or it answers now what every node answers: what our own token is.
func (c *Cluster) answersOthers(ctx context.Context, n *node, before int64, q question) bool {
	if n.answers.Load() != before {
		return true
	}
	if q.path == LookupSelf {
		return false
	}
	_, failure := c.send(ctx, n, &question{operation: Read, path: LookupSelf})
	return !failure.AnswersNothing() && ctx.Err() == nil
}

const (
	// alwaysHangs is how often a question must have hung at a node that answered others in between. A node that is busy
	// lets one or two pass by chance.
	alwaysHangs = 3
	maxHung     = 256 // questions that are remembered
)

// hung remembers questions that a node did not answer in time. Whether the node hangs, or the question does, is seen
// later, when there was no time left to ask another one.
type hung struct {
	mu    sync.Mutex
	times map[[sha256.Size]byte]hangs
}

type hangs struct {
	number  int
	answers int64 // of the node, until the last of them
}

// always notes that a question hung at a node, and reports whether it does so always while the node answers others.
func (h *hung) always(n *node, q question) bool {
	// fmt prints a map in the order of its keys.
	key := sha256.Sum256(fmt.Appendf(nil, "%s %s %s %s %v", n.client.Address(), q.operation, q.namespace, q.path, q.body))
	answers := n.answers.Load()
	h.mu.Lock()
	defer h.mu.Unlock()
	was, known := h.times[key]
	if known && was.answers == answers {
		return false
	}
	if h.times == nil {
		h.times = make(map[[sha256.Size]byte]hangs)
	}
	if !known && len(h.times) >= maxHung {
		for other := range h.times { // any: what hangs still is noted anew
			delete(h.times, other)
			break
		}
	}
	now := hangs{number: was.number + 1, answers: answers}
	h.times[key] = now
	return now.number >= alwaysHangs
}

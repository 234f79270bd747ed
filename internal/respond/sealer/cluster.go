package sealer

import (
	"context"
	"sync"
	"time"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
)

const (
	// probeTime is how long the other nodes have to answer. One that does not is taken for one that may lead.
	probeTime = time.Second
	// headStart is how long the agent of the node that leads has to seal it, before others tell it to seal.
	headStart = time.Second
	// othersTime is how long the other nodes are looked at when those of this host are sealed: a node that has crashed
	// is followed by the next leader after 17 s at most.
	othersTime = 20 * time.Second
	// raft is a storage in which a node leads only while a majority goes with it.
	raft = "raft"
)

// member is another node of the cluster.
type member interface {
	vault
	Leader(context.Context) (vaultclient.Leader, error)
}

// cluster is the other nodes of a node's cluster.
type cluster struct {
	others []member
	onStep func(step string)
	begun  time.Time
	next   time.Time // not before it a leader is told again
}

// view is what the other nodes say at one moment.
type view struct {
	open    int      // nodes that are not sealed, or may not be
	raft    bool     // one of them has that storage
	reads   bool     // one of them may serve reads without quorum
	serving []member // the one that leads, and standbys that may serve reads
}

// poll asks all other nodes at once. It tells the nodes that serve to seal, where that has not happened by itself.
func (c *cluster) poll(ctx context.Context) view {
	now := pollMembers(ctx, c.others)
	if len(now.serving) > 0 && time.Since(c.begun) >= headStart && !time.Now().Before(c.next) {
		does := "leads the cluster"
		if now.reads {
			does = "may serve reads"
		}
		c.onStep("another node " + does + ", and is not sealed yet: it is told to seal from here, too")
		var told sync.WaitGroup
		for _, other := range now.serving {
			told.Go(func() { _ = other.Seal(ctx) }) // what it answers proves nothing; it is looked at again
		}
		told.Wait()
		c.next = time.Now().Add(effectTime)
	}
	return now
}

func pollMembers(ctx context.Context, others []member) view {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	var (
		mu    sync.Mutex
		found view
		asked sync.WaitGroup
	)
	for _, other := range others {
		asked.Go(func() {
			status, err := other.SealStatus(ctx)
			if err == nil && status.Sealed || refusesConnections(err) {
				return
			}
			serves := status.StandbyReads()
			if err == nil && !serves {
				leader, err := other.Leader(ctx)
				serves = err == nil && leader.IsSelf
			}
			mu.Lock()
			defer mu.Unlock()
			found.open++
			found.raft = found.raft || status.StorageType == raft
			found.reads = found.reads || status.StandbyReads()
			if serves {
				found.serving = append(found.serving, other)
			}
		})
	}
	asked.Wait()
	return found
}

// quorum is how many of so many nodes must be open for one of them to lead.
func quorum(nodes int) int { return nodes/2 + 1 }

// closeOthers goes on until no other node of the cluster serves, or can serve again by itself. all counts the nodes of
// the cluster; those that are not among the others are closed.
func (c *cluster) closeOthers(ctx context.Context, all int) {
	again := time.NewTicker(requestEvery)
	defer again.Stop()
	for {
		if now := c.poll(ctx); now.open == 0 || now.raft && now.open < quorum(all) && !now.reads {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-again.C:
		}
	}
}

// SealOthers sees to it that the cluster does not go on without the nodes of this host, which are closed: the order may
// not have reached the agents of the others. It says what it does.
func SealOthers(ctx context.Context, cfg Config, each func(Outcome)) {
	others := cfg.others(cfg.Nodes...)
	token, err := secret.ReadFile(cfg.TokenFile)
	if err != nil || len(others) == 0 {
		return // that there is no token was said about the nodes of this host
	}
	ctx, cancel := context.WithTimeout(ctx, othersTime)
	defer cancel()
	c := cluster{begun: time.Now(), onStep: func(step string) { each(Outcome{Node: NoNode, State: AtWork, Reason: step}) }}
	for _, other := range others {
		client, err := vaultclient.NewSealer(cfg.ClientOf(other, token))
		if err != nil {
			continue // said already: every client has the same authority
		}
		defer client.Close()
		c.others = append(c.others, client)
	}
	c.closeOthers(ctx, len(cfg.Nodes)+len(others))
}

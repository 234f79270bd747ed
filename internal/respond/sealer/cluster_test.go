package sealer

import (
	"context"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/vault/vaultclient"

	"github.com/hashicorp/vault/api"
)

// peer is another node of a cluster, as it is after a time.
type peer struct {
	start       time.Time
	sealedAfter time.Duration // negative: never by itself
	leads       bool
	fails       error
	hangs       bool
	storage     string
	told        int
}

func (p *peer) SealStatus(ctx context.Context) (vaultclient.SealStatus, error) {
	if p.hangs {
		<-ctx.Done()
		return vaultclient.SealStatus{}, ctx.Err()
	}
	if p.fails != nil {
		return vaultclient.SealStatus{}, p.fails
	}
	sealed := p.told > 0 || p.sealedAfter >= 0 && time.Since(p.start) >= p.sealedAfter
	return vaultclient.SealStatus{Initialized: true, Sealed: sealed, StorageType: p.storage}, nil
}

func (p *peer) Leader(context.Context) (vaultclient.Leader, error) {
	return vaultclient.Leader{HAEnabled: true, IsSelf: p.leads}, nil
}

func (p *peer) Seal(context.Context) error { p.told++; return nil }

// standbyOf is a node that stays a standby.
type standbyOf struct {
	scripted
	storage string
}

func (s *standbyOf) SealStatus(ctx context.Context) (vaultclient.SealStatus, error) {
	status, err := s.scripted.SealStatus(ctx)
	status.StorageType = s.storage
	return status, err
}

func TestAStandbyKnowsWhenItWillNeverLead(t *testing.T) {
	t.Parallel()
	const never = -1
	for name, c := range map[string]struct {
		storage string
		others  []*peer
		after   time.Duration
		reason  string
	}{
		"two of three are sealed":                 {raft, []*peer{{sealedAfter: 0}, {sealedAfter: time.Second}}, time.Second, "no quorum"},
		"one is sealed, one does not run":         {raft, []*peer{{sealedAfter: 0}, {fails: syscall.ECONNREFUSED}}, 0, "no quorum"},
		"three of five are sealed":                {raft, []*peer{{}, {}, {}, {sealedAfter: never}}, 0, "no quorum"},
		"two of five are sealed":                  {raft, []*peer{{}, {}, {sealedAfter: never}, {sealedAfter: never}}, 20 * time.Second, "it is a standby"},
		"one that does not answer may lead":       {raft, []*peer{{}, {hangs: true}}, 20 * time.Second, "it is a standby"},
		"one that says no more than that it errs": {raft, []*peer{{}, {fails: &api.ResponseError{StatusCode: 502}}}, 20 * time.Second, "it is a standby"},
		"a storage without a quorum":              {"consul", []*peer{{}, {}}, 20 * time.Second, "it is a standby"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				begun := time.Now()
				node := &standbyOf{scripted{start: begun, sealed: func(time.Duration, int) bool { return false }, answer: func(time.Duration, int) error { return standbyAnswer() }}, c.storage}
				a := &attempt{node: node, cluster: cluster{onStep: func(string) {}}}
				for _, p := range c.others {
					p.start = begun
					a.cluster.others = append(a.cluster.others, p)
				}
				ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
				defer cancel()
				wantState(t, a.seal(ctx), NotSealed, c.reason)
				if took := time.Since(begun); took < c.after || took > c.after+requestEvery {
					t.Errorf("it took %s, want %s", took, c.after)
				}
			})
		})
	}
}

// The agent of the node that leads is away, or never had the order.
func TestAStandbyTellsTheLeaderToSealIfNobodyElseDoes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		leader := &peer{sealedAfter: -1, leads: true}
		node := &standbyOf{storage: raft}
		node.start = begun
		taken := false
		node.sealed = func(time.Duration, int) bool { return taken }
		node.answer = func(time.Duration, int) error { // it leads when the other one is sealed
			if leader.told == 0 {
				return standbyAnswer()
			}
			taken = true
			return nil
		}
		var steps []string
		a := &attempt{node: node, cluster: cluster{others: []member{leader, &peer{sealedAfter: -1}}, onStep: func(step string) { steps = append(steps, step) }}}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		wantState(t, a.seal(ctx), Sealed, "")
		if took := time.Since(begun); took < headStart || took > headStart+2*requestEvery || leader.told != 1 || len(steps) != 1 {
			t.Errorf("after %s the leader was told %d times; steps: %q", took, leader.told, steps)
		}
	})
}

// The order has reached one host of three only.
func TestTheClusterDoesNotGoOnWithoutTheNodesOfThisHost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		storage string
		told    int // of the two others
		after   time.Duration
	}{
		"raft: the last one cannot lead":      {raft, 1, headStart},
		"another storage: each of them leads": {"consul", 2, headStart + effectTime},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				first, second := &peer{sealedAfter: -1, leads: true, storage: c.storage}, &successor{peer: peer{sealedAfter: -1, storage: c.storage}}
				second.of = first
				begun := time.Now()
				others := cluster{others: []member{first, second}, begun: begun, onStep: func(string) {}}
				ctx, cancel := context.WithTimeout(t.Context(), othersTime)
				defer cancel()
				others.closeOthers(ctx, 3)
				if took := time.Since(begun); first.told+second.told != c.told || took < c.after || took > c.after+2*requestEvery {
					t.Errorf("told %d and %d times, in %s", first.told, second.told, took)
				}
			})
		})
	}
}

// successor leads when another node is sealed.
type successor struct {
	peer
	of *peer
}

func (s *successor) Leader(context.Context) (vaultclient.Leader, error) {
	return vaultclient.Leader{HAEnabled: true, IsSelf: s.of.told > 0}, nil
}

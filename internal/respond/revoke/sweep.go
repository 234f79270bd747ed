package revoke

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

const (
	// maxAccessors bounds the tokens of a cluster that a sweep goes through.
	maxAccessors = 100_000
	// maxPeers bounds the recent tokens among which a sweep looks for others with the attacker's policies.
	maxPeers = 20_000
)

// census is what is known of all live tokens of one namespace. Goals that sweep at the same time share one listing.
type census struct {
	mu        sync.Mutex
	namespace string
	listed    time.Time           // when the last complete listing began
	tokens    map[string]*counted // by raw accessor; nil: the log has shown it, or a login has made it
}

// counted is a token that another token has made.
type counted struct {
	created  time.Time
	policies []string
	orphan   bool
}

// sweep finds the live tokens that the log has not shown.
func (d *Driver) sweep(ctx context.Context, task response.Sweep) response.Swept {
	swept := response.Swept{Ref: task.Ref}
	c, err := d.cluster(task.Cluster)
	if err != nil {
		swept.Problem = notReady(err)
		return swept
	}
	// First, so that the tokens are as fresh as they can be when the core gets them.
	if swept.Peers, err = d.peers(ctx, task); err != nil {
		swept.Problem = problemOf(err)
		return swept
	}
	candidates, problem := d.count(ctx, c, task)
	if problem.Text != "" {
		swept.Problem = problem
		return swept
	}
	swept.Tokens, err = d.confirmUnlogged(ctx, c, task.Cluster, candidates)
	swept.Problem = problemOf(err)
	return swept
}

// peers gives the logged orphans that have the policies of a sweep.
func (d *Driver) peers(ctx context.Context, task response.Sweep) ([]lineage.Edge, error) {
	if task.Policies == nil {
		return nil, nil
	}
	edges, err := d.Store.TokensSince(ctx, task.Cluster, task.PeersSince, maxPeers)
	return slices.DeleteFunc(edges, func(e lineage.Edge) bool {
		return e.FromLogin() || e.Unwraps() || e.Bond == lineage.BondChild || !slices.Equal(e.Policies, task.Policies)
	}), err
}

// count renews the census unless that has happened since the call, and returns the tokens that fit a sweep, the oldest first.
func (d *Driver) count(ctx context.Context, c Cluster, task response.Sweep) ([]response.Unlogged, response.Problem) {
	asked, all := time.Now(), &d.memoryOf(task.Cluster).census
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.namespace != task.Namespace || all.listed.Before(asked) {
		if problem := d.renew(ctx, c, task, all); problem.Text != "" {
			return nil, problem
		}
	}
	var fitting []response.Unlogged
	for accessor, t := range all.tokens {
		if t != nil && !t.created.Before(task.Since) && (task.Policies == nil || slices.Equal(t.policies, task.Policies)) {
			fitting = append(fitting, response.Unlogged{Accessor: accessor, Created: t.created, Policies: t.policies, Orphan: t.orphan})
		}
	}
	slices.SortFunc(fitting, func(a, b response.Unlogged) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.Accessor, b.Accessor))
	})
	return fitting, response.Problem{}
}

// renew lists all accessors, and looks up those that neither the census nor the graph knows. After a failure it keeps what it has.
func (d *Driver) renew(ctx context.Context, c Cluster, task response.Sweep, all *census) response.Problem {
	began := time.Now()
	accessors, problem := list(ctx, c, task.Namespace, vaultcluster.Accessors, maxAccessors, "the accessors of all tokens")
	if problem.Text != "" {
		return problem
	}
	tokens := make(map[string]*counted, len(accessors))
	var fresh []string
	for _, accessor := range accessors {
		if t, known := all.tokens[accessor]; known {
			tokens[accessor] = t
		} else {
			fresh = append(fresh, accessor)
		}
	}
	all.namespace, all.tokens, all.listed = task.Namespace, tokens, time.Time{}
	logged, err := d.Store.EdgesTo(ctx, task.Cluster, fresh)
	if err != nil {
		return problemOf(err)
	}
	for _, e := range logged {
		tokens[e.Child] = nil
	}
	fresh = slices.DeleteFunc(fresh, func(accessor string) bool {
		_, known := tokens[accessor]
		return known
	})
	var mu sync.Mutex
	err = inParallel(ctx, len(fresh), func(ctx context.Context, i int) error {
		t, err := c.lookUp(ctx, fresh[i])
		if err == nil {
			mu.Lock()
			defer mu.Unlock()
			tokens[fresh[i]] = t
		}
		return err
	})
	if err == nil {
		all.listed = began
	}
	return problemOf(err)
}

// lookUp asks how a token was made. It returns nil if no token has made it, or if it is gone.
func (c Cluster) lookUp(ctx context.Context, accessor string) (made *counted, err error) {
	fields, failure := c.Lookups.Write(ctx, vaultcluster.LookupAccessor, map[string]any{"accessor": accessor})
	switch {
	case failure == vaultclient.Gone, failure == vaultclient.Unanswerable:
	case failure != vaultclient.None:
		err = vaultcluster.ErrorOf(failure)
	case strings.HasPrefix(fields.Text("path"), createToken) && !slices.Contains(fields.List("policies"), wrappingPolicy):
		created := cmp.Or(fields.Time("issue_time"), time.Unix(fields.Number("creation_time"), 0))
		made = &counted{created: created, policies: lineage.PolicySet(fields.List("policies")), orphan: fields.Yes("orphan")}
	}
	return made, err
}

// confirmUnlogged keeps the candidates that live and that the log still has not shown, and says whose they are.
func (d *Driver) confirmUnlogged(ctx context.Context, c Cluster, cluster string, tokens []response.Unlogged) ([]response.Unlogged, error) {
	err := inParallel(ctx, len(tokens), func(ctx context.Context, i int) error {
		token := &tokens[i]
		hashes, err := c.Hashes(ctx, token.Accessor)
		if err != nil {
			return err
		}
		names := append(hashes, token.Accessor)
		logged, err := d.Store.EdgesTo(ctx, cluster, names)
		if err != nil || len(logged) > 0 {
			return err
		}
		who, err := c.Who(ctx, token.Accessor)
		if errors.Is(err, vaultcluster.ErrGone) {
			return nil
		}
		token.ID, token.Entity, token.Spared = names[0], WhomOf(who).Entity, c.Spares(who)
		return err
	})
	return slices.DeleteFunc(tokens, func(token response.Unlogged) bool { return token.ID == "" }), err
}

package vaultcluster

import (
	"context"
	"slices"
	"strings"
	"sync"

	"custom-vault/internal/vault/vaultclient"
)

// maxNamespaceIDs bounds the cache of namespace ids, which come out of alerts.
const maxNamespaceIDs = 4096

// namespaceCache remembers for the id of a namespace, the suffix of its accessors, which paths it can have. An id never
// moves to another path.
type namespaceCache struct {
	all []string // the root namespace, then the configured ones

	mu   sync.Mutex
	byID map[string][]string
}

func (n *namespaceCache) candidates(id string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	if paths, ok := n.byID[id]; ok {
		return paths
	}
	return n.all
}

func (n *namespaceCache) set(id string, paths []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.byID == nil || len(n.byID) >= maxNamespaceIDs {
		n.byID = make(map[string][]string)
	}
	n.byID[id] = paths
}

// namespaceID is the suffix of the accessor or the lease that a question is about; empty in the root namespace.
func (q question) namespaceID() string {
	accessor, _ := q.body["accessor"].(string)
	lease, _ := q.body["lease_id"].(string)
	_, id, _ := strings.Cut(accessor+lease[strings.LastIndexByte(lease, '/')+1:], ".")
	return id
}

// callInTokenNamespace asks about a token where the server answers: Vault Enterprise in the root namespace, OpenBao
// only in the token's own. The failure is OtherNamespace where that is none of the configured ones.
func (c *Cluster) callInTokenNamespace(ctx context.Context, q question, id string) (Answer, vaultclient.Failure) {
	result := vaultclient.OtherNamespace
	left := c.namespaces.candidates(id)
	for _, q.namespace = range left {
		answer, failure := c.call(ctx, q)
		switch {
		case failure == vaultclient.OtherNamespace:
			left = slices.DeleteFunc(slices.Clone(left), func(path string) bool { return path == q.namespace })
			c.namespaces.set(id, left)
		case failure == vaultclient.Rejected && q.path == LookupLease: // "invalid lease", which other namespaces say, too
			if result == vaultclient.OtherNamespace {
				result = failure
			}
		case failure == vaultclient.None && q.path != LookupLease:
			c.namespaces.set(id, []string{q.namespace})
			return answer, failure
		case q.namespace != "" && (failure == vaultclient.NotPermitted || failure == vaultclient.Unanswerable):
			result = failure // our policy lacks this namespace, or it is sealed or locked: the token may be in a later one
		default:
			return answer, failure
		}
	}
	return Answer{}, result
}

package vaults

import (
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/policy"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

const (
	// policyCacheTime keeps a person who looks at many secrets from filling the audit log with reads of policies.
	policyCacheTime = time.Minute
	policyReadTime  = 3 * time.Second
	policyReaders   = 4
)

// policyCache holds the policies that were read since a time.
type policyCache struct {
	mu     sync.Mutex
	since  time.Time
	texts  map[string]*policy.Policy // nil: Vault has no such policy
	listed []string                  // nil: they were not listed
}

// PolicyTexts reads the policies of a cluster from Vault; nil: the daemon has no token for it.
func (s *Set) PolicyTexts(cluster string) usage.PolicyTexts {
	if v := s.Clusters[cluster]; v != nil {
		return v.readPolicies
	}
	return nil
}

func (v *Cluster) readPolicies(ctx context.Context, names []string) usage.Policies {
	ctx, cancel := context.WithTimeout(ctx, policyReadTime)
	defer cancel()
	cache := &v.policies
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if time.Since(cache.since) > policyCacheTime {
		cache.since = time.Now()
		cache.texts = make(map[string]*policy.Policy)
		cache.listed = v.listPolicies(ctx)
	}
	if cache.listed != nil {
		names = cache.listed
	}
	missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, cached := cache.texts[name]
		return cached
	})
	texts, known := make([]*policy.Policy, len(missing)), make([]bool, len(missing))
	wait.AllBy(policyReaders, len(missing), func(i int) { texts[i], known[i] = v.readPolicy(ctx, missing[i]) })

	found := usage.Policies{Parsed: make(map[string]policy.Policy), Listed: cache.listed != nil}
	for i, name := range missing {
		if known[i] {
			cache.texts[name] = texts[i]
		} else {
			found.Unread = append(found.Unread, name)
		}
	}
	for _, name := range names {
		if text := cache.texts[name]; text != nil {
			found.Parsed[name] = *text
		}
	}
	return found
}

// listPolicies returns all policies but root, which has no text; nil: they cannot be listed.
func (v *Cluster) listPolicies(ctx context.Context) []string {
	if !v.mayList() {
		return nil
	}
	answer, failure := v.Nodes.ListIn(ctx, "", vaultcluster.Policies)
	names, complete := answer.Keys(usage.MaxPolicies)
	if failure != vaultclient.None || !complete {
		return nil
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == policy.Root })
}

// readPolicy returns nil for a policy that does not exist. known is false if Vault has not said.
func (v *Cluster) readPolicy(ctx context.Context, name string) (_ *policy.Policy, known bool) {
	if !isPlainPath(name) || ctx.Err() != nil {
		return nil, false
	}
	answer, failure := v.Nodes.Read(ctx, vaultcluster.Policies+"/"+name)
	if failure != vaultclient.None {
		return nil, failure == vaultclient.NotFound
	}
	text, _ := answer["policy"].(string) // Text would shorten it
	parsed, err := policy.Parse(text)
	return &parsed, err == nil
}

// Package groups caches what the Wazuh API says about the groups of agents, for sources that are named by a group. It
// must never count an agent as a member unless the API has said so.
package groups

import (
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/wazuhapi"
)

const (
	askTime    = 3 * time.Second // alerts wait for the first answer about an agent
	maxAge     = time.Minute     // of an answer, before it is asked for again
	maxEntries = 10_000

	// The pause after a failure doubles between these two. It starts short, because the lines of an unknown agent do not count
	// meanwhile, and the API rejects a good login in the second in which its security settings change.
	firstBackoff = time.Second
	maxBackoff   = 30 * time.Second
)

// Resolving returns the configuration with a resolver of groups, if one of its sources needs it.
func Resolving(cfg config.Config) config.Config {
	byGroup := func(s config.Source) bool { return s.AgentGroup != "" }
	if slices.ContainsFunc(cfg.Clusters, func(c config.Cluster) bool { return slices.ContainsFunc(c.Sources, byGroup) }) {
		cfg.Groups = newCache(func(ctx context.Context, id wazuh.AgentID) ([]string, error) { return askAPI(ctx, cfg.Wazuh.API, id) })
	}
	return cfg
}

// cache is safe for concurrent use. An old answer is used while a new one is fetched, and for as long as the API fails.
type cache struct {
	ask func(context.Context, wazuh.AgentID) ([]string, error)

	mu      sync.Mutex
	entries map[wazuh.AgentID]entry
	failed  time.Time
	backoff time.Duration // 0 after a success
}

type entry struct {
	groups []string
	asked  time.Time
}

func newCache(ask func(context.Context, wazuh.AgentID) ([]string, error)) *cache {
	return &cache{ask: ask, entries: make(map[wazuh.AgentID]entry)}
}

// InGroup implements config.GroupResolver. It waits for the API only for an agent that it does not know yet.
func (c *cache) InGroup(agent wazuh.AgentID, group string) bool {
	c.mu.Lock()
	e, known := c.entries[agent]
	stale := time.Since(e.asked) >= maxAge
	mayAsk := time.Since(c.failed) >= c.backoff
	hasRoom := known || len(c.entries) < maxEntries
	due := stale && mayAsk && hasRoom
	if due && known {
		c.entries[agent] = entry{e.groups, time.Now()}
	}
	c.mu.Unlock()
	switch {
	case due && known:
		go c.fetch(agent)
	case due:
		e.groups = c.fetch(agent)
	}
	return slices.Contains(e.groups, group)
}

func (c *cache) fetch(agent wazuh.AgentID) []string {
	ctx, cancel := context.WithTimeout(context.Background(), askTime)
	defer cancel()
	groups, err := c.ask(ctx, agent)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil { // the watch of the API reports it
		c.failed = time.Now()
		c.backoff = min(max(2*c.backoff, firstBackoff), maxBackoff)
		return nil
	}
	c.backoff = 0
	c.entries[agent] = entry{groups, time.Now()}
	return groups
}

// askAPI gives no groups for an agent that the API's user may not see.
func askAPI(ctx context.Context, api config.WazuhAPI, agent wazuh.AgentID) ([]string, error) {
	ca, err := smallfile.ReadCertificates(api.CAFile)
	if err != nil {
		return nil, err
	}
	client, err := wazuhapi.New(wazuhapi.Config{
		Addresses: api.Addresses, CAPEM: ca.PEM, ServerName: api.ServerName, User: api.User,
		Password: func() ([]byte, error) {
			password, err := secret.ReadFile(api.PasswordFile)
			return password.Reveal(), err
		},
	})
	if err != nil {
		return nil, err
	}
	defer client.Close()
	listed, err := client.Agents(ctx, []wazuh.AgentID{agent})
	if err != nil {
		return nil, err
	}
	return listed[0].Groups, nil
}

package vaults

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/vaultclient"
)

// surveyTime is how long Vault has to say which nodes it has.
const surveyTime = 2 * time.Second

// survey is what the configured nodes of a cluster say about its members.
type survey struct {
	configured []string             // addresses
	leaders    []vaultclient.Leader // one for each configured node; zero if it is sealed, away, or has no cluster
	listed     []string             // the addresses in sys/ha-status; none if Vault has not answered
}

// Members finds nodes that a cluster has beyond its configuration.
type Members struct {
	Set    *Set
	Prober *Prober
	Store  *store.Store // keeps such a finding, because sealed nodes cannot repeat it
	Report report.Func
}

// Unlisted names those nodes.
func (m Members) Unlisted(ctx context.Context, cluster string) []string {
	reportFailure := func(err error) {
		if err != nil && ctx.Err() == nil {
			m.Report(report.Failure("response: the store failed; the daemon tries again", err, report.Fields{"cluster": cluster}))
		}
	}
	// The survey comes first: orders wait only a moment for it, and a sealed cluster lists no nodes.
	found := m.survey(ctx, cluster)
	before, err := m.Store.Members(ctx, cluster)
	reportFailure(err)
	members := found.members(before)
	if !slices.Equal(members, before) {
		wait.Write(func() { reportFailure(m.Store.KeepMembers(ctx, cluster, members, time.Now())) })
	}
	return found.surplus(members)
}

func (m Members) survey(ctx context.Context, cluster string) survey {
	ctx, cancel := context.WithTimeout(ctx, surveyTime)
	defer cancel()
	nodes := m.Set.cfg.Clusters[slices.IndexFunc(m.Set.cfg.Clusters, func(c config.Cluster) bool { return c.Name == cluster })].Nodes
	s := survey{leaders: make([]vaultclient.Leader, len(nodes))}
	list := sync.OnceFunc(func() {
		if v := m.Set.Clusters[cluster]; v != nil && v.Token.State().Valid {
			s.listed = v.Nodes.Members(ctx)
		}
	})
	var asking sync.WaitGroup
	for i, node := range nodes {
		s.configured = append(s.configured, node.Address)
		asking.Go(func() {
			if leader, err := m.Prober.nodes[nodeKey{cluster, node.Name}].Leader(ctx); err == nil && leader.HAEnabled {
				s.leaders[i] = leader
				list()
			}
		})
	}
	asking.Wait()
	return s
}

// members gives the addresses of all nodes if there are more than the configuration has, and else none. before is its
// last result. It compares numbers, because a node may advertise another address than the manager uses.
func (s survey) members(before []string) []string {
	allOpen := !slices.Contains(s.leaders, vaultclient.Leader{})
	ledByOther := !slices.ContainsFunc(s.leaders, func(l vaultclient.Leader) bool { return l.IsSelf || l.Address == "" || s.has(l.Address) })
	switch {
	case len(s.listed) > len(s.configured):
		return s.listed
	case allOpen && len(s.listed) == len(s.configured) && !ledByOther:
		return nil
	case len(before) > len(s.configured):
		return before
	case ledByOther && len(s.leaders) > 0:
		return append(slices.Clone(s.configured), s.leaders[0].Address)
	}
	return nil
}

func (s survey) has(address string) bool {
	return slices.ContainsFunc(s.configured, func(known string) bool {
		return strings.TrimSuffix(known,
			"/") == strings.TrimSuffix(address, "/")
	})
}

// surplus names the members beyond the configured ones, with their addresses where these tell them apart.
func (s survey) surplus(members []string) (names []string) {
	others := slices.DeleteFunc(slices.Clone(members), s.has)
	count := len(members) - len(s.configured)
	for i := range count {
		name := fmt.Sprint("unlisted node ", i+1)
		if len(others) == count {
			name += " at " + display.Word(others[i], 100)
		}
		names = append(names, name)
	}
	return names
}

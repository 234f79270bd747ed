package vaults

import (
	"context"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/vault/conn"
)

const (
	// sealerRenews is three runs of the timer that renews the token of vault-seal. One that was not seen for so long was replaced.
	sealerRenews = 72 * time.Hour
	// sealerSeenEvery is how often it is stored that the same token was seen again.
	sealerSeenEvery = time.Hour
	// maxMisused bounds the tokens of a cluster that were taken for vault-seal's and are not.
	maxMisused = 64
)

// reportedAccessor is the field of a report. Its text cannot have one: vault-seal writes no "=" there.
var reportedAccessor = regexp.MustCompile(` accessor=([\w.-]{1,64}) ms=\d+$`)

// NoteSealer records which tokens are vault-seal's, by a line from a declared source. An agent reports its own. One of 0.1.0
// does not: its token is the one with vault-seal's policy that looks itself up from a node's address, until it does anything
// that vault-seal does not.
func (s *Set) NoteSealer(a *alert.Alert, from config.Origin) {
	v, ok := s.Clusters[from.Cluster]
	if !ok || from.Trust != config.Declared {
		return
	}
	s.sealers.Lock()
	defer s.sealers.Unlock()
	before := s.own.Memory.Sealers(from.Cluster)
	tokens := before
	switch {
	case a.Report != nil:
		if field := reportedAccessor.FindStringSubmatch(a.Report.Message); field != nil && v.hasAgent(a.Agent.ID) {
			tokens = withReported(tokens, conn.SealerToken{Accessor: field[1], Agent: a.Agent.ID, Seen: a.Timestamp})
		}
	case a.Record == nil || a.Record.Cut:
		return
	case !slices.Contains(sealerPaths, a.Record.Path) && !a.Record.Login(): // whose record has the token that it made
		tokens = withMisused(tokens, a.Record.Auth.Accessor)
	case a.InGroup(alert.GroupSealer) && a.Record.Outcome() == alert.Done && a.Record.Auth.Accessor != "" && v.fromNode(a):
		tokens = withSeen(tokens, conn.SealerToken{Accessor: a.Record.Auth.Accessor, Seen: a.Timestamp}, v.silentAgents(tokens))
	}
	if !slices.Equal(tokens, before) {
		s.own.Memory.SetSealers(from.Cluster, tokens)
	}
}

// NoteService records the token that the service of a node has reported. An empty accessor changes nothing.
func (s *Set) NoteService(cluster, node, accessor string) {
	s.sealers.Lock()
	defer s.sealers.Unlock()
	tokens := s.own.Memory.Sealers(cluster)
	if accessor != "" && !slices.ContainsFunc(tokens, func(t conn.SealerToken) bool { return t.Node == node && t.Accessor == accessor }) {
		s.own.Memory.SetSealers(cluster, withReported(tokens, conn.SealerToken{Accessor: accessor, Node: node, Seen: time.Now()}))
	}
}

// sealerPaths are all that vault-seal asks with its token.
var sealerPaths = []string{"auth/token/lookup-self", "auth/token/renew-self", "sys/capabilities-self", "sys/seal"}

// withReported replaces the token of an agent or a service, unless the report is older than the last one. Like the functions below, it
// leaves the given list as it is.
func withReported(tokens []conn.SealerToken, reported conn.SealerToken) []conn.SealerToken {
	at := slices.IndexFunc(tokens, func(t conn.SealerToken) bool { return t.Agent == reported.Agent && t.Node == reported.Node })
	switch {
	case at < 0:
		return append(slices.Clip(tokens), reported)
	case reported.Seen.Before(tokens[at].Seen) && !tokens[at].Seen.After(time.Now()): // or the clock was set back
		return tokens
	}
	return slices.Replace(slices.Clone(tokens), at, at+1, reported)
}

// withSeen adds a token that the audit log shows. The newest of those stay, as many as there is room for.
func withSeen(tokens []conn.SealerToken, seen conn.SealerToken, room int) []conn.SealerToken {
	if room == 0 || slices.ContainsFunc(tokens, func(t conn.SealerToken) bool {
		return t.Accessor == seen.Accessor && (!inferred(t) || seen.Seen.Sub(t.Seen) < sealerSeenEvery)
	}) {
		return tokens
	}
	tokens = slices.DeleteFunc(slices.Clone(tokens), func(t conn.SealerToken) bool {
		return inferred(t) && (t.Accessor == seen.Accessor || seen.Seen.Sub(t.Seen) > sealerRenews)
	})
	return keepNewest(append(tokens, seen), room, inferred)
}

// withMisused takes back a token that the audit log has shown.
func withMisused(tokens []conn.SealerToken, accessor string) []conn.SealerToken {
	at := slices.IndexFunc(tokens, func(t conn.SealerToken) bool { return inferred(t) && t.Accessor == accessor })
	if at < 0 {
		return tokens
	}
	misused := tokens[at]
	misused.Misused = true
	tokens = slices.Concat(tokens[:at], tokens[at+1:], []conn.SealerToken{misused})
	return keepNewest(tokens, maxMisused, func(t conn.SealerToken) bool { return t.Misused })
}

func inferred(t conn.SealerToken) bool { return t.Agent == "" && t.Node == "" && !t.Misused }

// keepNewest deletes the tokens of a kind but for the last ones, in place.
func keepNewest(tokens []conn.SealerToken, most int, ofKind func(conn.SealerToken) bool) []conn.SealerToken {
	for at := len(tokens) - 1; at >= 0; at-- {
		if !ofKind(tokens[at]) {
			continue
		}
		if most--; most < 0 {
			tokens = slices.Delete(tokens, at, at+1)
		}
	}
	return tokens
}

// sealerAccessors are the recorded accessors that count under the present configuration.
func (v *Cluster) sealerAccessors(tokens []conn.SealerToken) (accessors []string) {
	for _, t := range keepNewest(slices.Clone(tokens), v.silentAgents(tokens), inferred) {
		served := slices.ContainsFunc(v.cfg.Nodes, func(n config.Node) bool { return n.Name == t.Node && n.Direct != "" })
		if !inferred(t) && !v.hasAgent(t.Agent) && !served {
			continue
		}
		accessors = append(accessors, t.Accessor)
		if v.index != nil && alert.Hashed(t.Accessor) {
			accessors = append(accessors, v.index.Known(t.Accessor))
		}
	}
	return accessors
}

func (v *Cluster) hasAgent(agent wazuh.AgentID) bool {
	return agent != "" && slices.ContainsFunc(v.cfg.Nodes, func(n config.Node) bool { return n.Agent == agent })
}

// silentAgents counts the agents of nodes that have reported no token.
func (v *Cluster) silentAgents(tokens []conn.SealerToken) int {
	silent := make(map[wazuh.AgentID]bool)
	for _, node := range v.cfg.Nodes {
		if !slices.ContainsFunc(tokens, func(t conn.SealerToken) bool { return t.Node == node.Name }) {
			silent[node.Agent] = true
		}
	}
	delete(silent, "")
	for _, t := range tokens {
		delete(silent, t.Agent)
	}
	return len(silent)
}

// fromNode reports whether Vault has seen a request come from one of the nodes' hosts.
func (v *Cluster) fromNode(a *alert.Alert) bool {
	from, err := netip.ParseAddr(a.Record.RemoteAddress)
	if err != nil {
		return false
	}
	nodes := v.addresses.Load()
	return from.IsLoopback() || v.hasAgent(a.Agent.ID) && a.Agent.IP == a.Record.RemoteAddress ||
		nodes != nil && slices.Contains(*nodes, from.Unmap())
}

// resolveNodes learns the addresses of the nodes. One whose name is not found cannot be asked either, which is a fault.
func (v *Cluster) resolveNodes(ctx context.Context) {
	var addresses []netip.Addr
	for _, node := range v.cfg.Nodes {
		if address, err := url.Parse(node.Address); err == nil {
			found, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", address.Hostname())
			for _, one := range found {
				addresses = append(addresses, one.Unmap())
			}
		}
	}
	v.addresses.Store(&addresses)
}

package conn

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Status is what a cluster has answered so far, and the state of our token there.
type Status struct {
	Name  string
	Nodes int
	Token State
	Stats vaultcluster.Stats
}

// Asked reports whether Vault was asked anything since the start, and answered or did not.
func (c Status) Asked() bool {
	for _, calls := range c.Stats.Calls {
		if calls > 0 {
			return true
		}
	}
	return false
}

// Away reports whether none of the nodes told anything when it was last asked. Nothing is known of our token then.
func (c Status) Away() bool { return len(c.Stats.Silent) > 0 && len(c.Stats.Silent) >= c.Nodes }

// Report adds the faults of the nodes and of the token.
func (c Status) Report(r *catalog.Report) {
	because := strings.Join(c.Stats.SilentBecause(), ", ")
	switch silent := len(c.Stats.Silent); {
	case c.Away():
		r.Add(catalog.VaultUnreachable, c.Name, "Vault cluster %s does not answer (%s)", c.Name, because)
	case silent > 0:
		r.Add(catalog.VaultNodeAway, c.Name, "Vault cluster %s: %d of %s without an answer (%s)",
			c.Name, silent, display.Count(c.Nodes, "node"), because)
	}
	if c.Away() && slices.Contains(c.Stats.Silent, vaultclient.ServerError) {
		r.Add(catalog.VaultFailing, c.Name, "Vault cluster %s answers requests with an internal error", c.Name)
	}
	switch {
	case c.Token.Problem == "", c.Away():
	case !c.Token.Valid:
		r.Add(catalog.TokenInvalid, c.Name, "cluster %s: %s", c.Name, c.Token.Problem)
	default:
		r.Add(catalog.TokenProblem, c.Name, "cluster %s: %s", c.Name, c.Token.Problem)
	}
	if c.Token.Unfit != "" {
		r.Add(catalog.TokenUnfit, c.Name, "cluster %s: %s", c.Name, c.Token.Unfit)
	}
	if left := c.Token.Expires.Sub(r.Now); c.Token.Valid && !c.Token.Expires.IsZero() && left < c.Token.expiresSoon() {
		r.Add(catalog.TokenExpiring, c.Name, "cluster %s: the daemon's own Vault token expires in %s", c.Name, max(left, 0).Round(time.Second))
	}
}

// expiresSoon is how much time a token that is being renewed never comes down to: it is renewed at a third of its
// period. One that cannot be renewed is to be replaced by a person, who sleeps at weekends.
func (s State) expiresSoon() time.Duration {
	switch {
	case !s.Renewable:
		return 72 * time.Hour
	case s.Period > 0:
		return s.Period / 2
	}
	return 10 * time.Minute
}

package managers

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

const (
	// A failed check is repeated sooner. The Wazuh API blocks an address after 50 failed logins within five minutes.
	recheckAfter = 20 * time.Second
	// unreadyWaits is how long a manager that failed its check leaves a free lease to one that passed.
	unreadyWaits = 3 * time.Second
	maxObstacles = 5
)

// proveReadiness checks that this manager could lead, until ctx ends: at once, after a reload, and every wazuh.api.check_every.
func (m *Member) proveReadiness(ctx context.Context) {
	for ctx.Err() == nil {
		next := m.config().Wazuh.API.CheckEvery
		if !m.checkReadiness(ctx).Ready {
			next = min(next, recheckAfter)
		}
		select {
		case <-time.After(next):
		case <-m.recheck:
		case <-ctx.Done():
		}
	}
}

func (m *Member) checkReadiness(ctx context.Context) service.Takeover {
	var obstacles []string
	limited, cancel := context.WithTimeout(ctx, syncTime)
	defer cancel()
	if err := m.db.CouldLead(limited); err != nil {
		obstacles = append(obstacles, display.Line(err.Error(), 500))
	}
	for _, found := range probe.Takeover(ctx, m.config()) {
		obstacles = append(obstacles, display.Line(found.Text, 500))
	}
	result := service.Takeover{Ready: len(obstacles) == 0, Checked: time.Now(), Obstacles: obstacles[:min(len(obstacles), maxObstacles)]}
	if ctx.Err() == nil {
		m.readiness.Store(&result)
	}
	return result
}

// hasReadierThan reports whether a manager has failed its check, and another one that is alive has passed.
func (r *roster) hasReadierThan(id string) bool {
	if own := r.cards[id].Takeover; own == nil || own.Ready || r.cards[id].Armed {
		return false
	}
	for _, m := range r.Managers {
		if other := r.cards[m.ID].Takeover; other != nil && other.Ready && !m.Silent() && m.ID != r.Holder {
			return true
		}
	}
	return false
}

// takeoverOf adds to a follower's own result what only a comparison with the leader shows.
func takeoverOf(c card, differsFromLeader []string) *service.Takeover {
	if c.Takeover == nil {
		return nil
	}
	result := *c.Takeover
	for _, secret := range []string{"order key", "Vault tokens"} {
		if slices.Contains(differsFromLeader, secret) {
			result.Ready = false
			result.Obstacles = append(slices.Clone(result.Obstacles), "it does not have the leader's "+secret)
		}
	}
	return &result
}

// reportReadiness adds the followers that have failed their own check.
func (r *roster) reportReadiness(to *catalog.Report, leader string) {
	for _, m := range r.Managers {
		result := r.cards[m.ID].Takeover
		if m.ID == leader || m.Silent() || result == nil || len(result.Obstacles) == 0 {
			continue
		}
		name := r.nameOf(m.ID)
		to.Add(catalog.ManagerUnready, name, "manager %s could not take over: %s", name, display.Line(result.Obstacles[0], 500))
	}
}

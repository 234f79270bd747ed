package daemon

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/wazuhapi"
)

// How soon is looked again after something was wrong. A refused login counts against this machine's address, which the
// API blocks after 50 within five minutes.
const (
	unreadyFor = time.Minute
	apiAwayFor = 10 * time.Second // it may only be starting
)

// readiness is whether the agents of Vault's nodes could be told to seal.
type readiness struct {
	noLogin string // why the Wazuh API refuses our login
	noAPI   string // why it does not answer
	checked bool
	unready []health.Unready
}

// again is how long the next look can wait. Several managers do not look at the same time for long.
func (r readiness) again(every time.Duration) time.Duration {
	switch {
	case r.noAPI != "":
		return apiAwayFor
	case r.noLogin != "", len(r.unready) > 0:
		return min(every, unreadyFor)
	}
	return every*9/10 + rand.N(every/5)
}

// watchReadiness looks until ctx ends whether a seal could be carried out. Otherwise nobody would learn that a password
// was changed, or an agent stopped, before Vault has to be sealed.
func (inst *instance) watchReadiness(ctx context.Context) {
	if state := sealState(inst.cfg); inst.api == nil || state != "armed" && state != "approve" {
		inst.monitor.setReadiness(readiness{checked: true})
		return
	}
	lookout := activeresponse.NewLookout(inst.api, time.Now)
	for {
		found := inst.checkReadiness(ctx, lookout, inst.cfg.Clusters)
		if ctx.Err() != nil {
			return
		}
		inst.monitor.setReadiness(found)
		if !wait.For(ctx, found.again(inst.cfg.Wazuh.API.CheckEvery)) {
			return
		}
	}
}

// checkReadiness looks whether some clusters could be sealed.
func (inst *instance) checkReadiness(ctx context.Context, lookout *activeresponse.Lookout, clusters []config.Cluster) (found readiness) {
	err := inst.api.TryLogin(ctx)
	if err == nil {
		found.unready, err = probe.Agents(ctx, lookout, clusters)
	}
	if refused := new(wazuhapi.Error); errors.As(err, &refused) && refused.RefusesLogin() {
		return readiness{noLogin: err.Error()}
	} else if err != nil {
		return readiness{noAPI: err.Error()}
	}
	found.checked = true
	return found
}

package daemon

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/vaultcluster"
)

const (
	// readyWithin is how long a person waits right after a start, until Vault has accepted the responder's token.
	readyWithin = 8 * time.Second
	readyAgain  = 50 * time.Millisecond
	// sameStory is how old an incident may be that a person's order belongs to.
	sameStory = 24 * time.Hour
)

// revocation is what a person's order comes down to.
type revocation struct {
	*instance
	order   response.Command
	trigger response.Trigger
	found   revoke.Found
}

// findRevocable finds out whose access somebody means, and whether it can be taken away now.
func (d *Daemon) findRevocable(ctx context.Context, asked api.Revoking) (r revocation, err error) {
	r.instance = d.monitor.current()
	if r.instance == nil {
		return r, api.ErrStarting
	}
	cluster, err := r.cfg.ClusterToAsk(asked.Cluster)
	if asked.Why = display.Line(asked.Why, maxWhy); err == nil && strings.TrimSpace(asked.Why) == "" {
		err = errors.New("say why")
	}
	if err != nil {
		return r, fmt.Errorf("%w: %w", api.ErrHeld, err)
	}
	if r.found, err = r.find(ctx, cluster.Name, asked.Whom); err != nil {
		return r, notFound(err)
	}
	if asked.ForS > 0 && r.found.Action == escalation.Revoke {
		return r, fmt.Errorf("%w: --for is for entities: a revoked token never comes back", api.ErrHeld)
	}
	r.order = response.Command{Why: asked.Why, Cluster: cluster.Name, Action: r.found.Action}
	preview, err := r.responder.Preview(ctx, r.order)
	if err == nil && preview.Held != "" {
		err = errors.New(preview.Held)
	}
	if err != nil {
		return r, fmt.Errorf("%w: %w", api.ErrHeld, err)
	}
	who := r.found.Who
	r.trigger = response.Trigger{Subject: who.Subject(), Name: who.Name(), Whom: r.found.Whom(), Decision: escalation.Decision{For: asked.ForS}}
	last, err := r.store.LastIncident(ctx, cluster.Name, r.trigger.Subject)
	if err == nil && last != nil && time.Since(last.Last) < sameStory {
		r.trigger.Incident = last.ID
	}
	return r, err
}

// find looks up whose access a person means.
func (inst *instance) find(ctx context.Context, cluster, key string) (found revoke.Found, err error) {
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	if v, ok := inst.resolvers.clusters[cluster]; ok {
		if key, err = v.keyOf(ctx, inst.cfg, cluster, key); err != nil {
			return found, err
		}
	}
	for {
		found, err = inst.lockouts.Find(ctx, cluster, key)
		if !errors.Is(err, revoke.ErrNotYet) || !wait.For(ctx, readyAgain) {
			return found, err
		}
	}
}

// notFound says to a client why nobody's access can be taken away.
func notFound(err error) error {
	if errors.Is(err, vaultcluster.ErrGone) || errors.Is(err, vaultcluster.ErrUnknown) {
		return fmt.Errorf("%w: %w", api.ErrUnknown, err)
	}
	return fmt.Errorf("%w: %w", api.ErrHeld, err)
}

// Revocable implements api.Service.
func (d *Daemon) Revocable(ctx context.Context, asked api.Revoking) (said api.Said, err error) {
	r, err := d.findRevocable(ctx, asked)
	if err != nil {
		return said, err
	}
	said.Text = "custom-vault would " + r.trigger.Act(r.order.Action, r.order.Cluster)
	if r.found.Made > 0 {
		said.Text += ", and what is known to have been made with it: " + display.Count(r.found.Made, "token or lease")
	}
	said.Text += ". Nothing stands against it, and nothing was done"
	return said, nil
}

// Revoke implements api.Service.
func (d *Daemon) Revoke(ctx context.Context, who unixhttp.Peer, asked api.Revoking) (s response.Standing, err error) {
	r, err := d.findRevocable(ctx, asked)
	if err != nil {
		return s, err
	}
	r.order.By = access.PersonOf(who).Name(nameOf)
	now := time.Now()
	intent, err := response.NewCommanded(r.order, r.trigger, now)
	if err == nil {
		err = r.store.Commit(ctx, store.Commit{At: now, Intents: []response.Intent{intent}})
	}
	if err != nil {
		return s, err
	}
	r.responder.Wake()
	return response.StandingOfIntent(intent, false, ""), nil
}

// Undo implements api.Service.
func (d *Daemon) Undo(ctx context.Context, who unixhttp.Peer, of string) (said api.Said, err error) {
	inst := d.monitor.current()
	if inst == nil {
		return said, api.ErrStarting
	}
	by := access.PersonOf(who).Name(nameOf)
	texts, err := inst.lockouts.Undo(ctx, of, by)
	for cluster, v := range inst.resolvers.clusters {
		if err != nil || len(texts) > 0 {
			break
		}
		if entity, unknown := v.keyOf(ctx, inst.cfg, cluster, of); unknown == nil { // it may be a name
			texts, err = inst.lockouts.Undo(ctx, entity, by)
		}
	}
	switch {
	case err != nil:
		return said, fmt.Errorf("%w: %w", api.ErrHeld, err)
	case len(texts) == 0:
		return said, fmt.Errorf("%w: custom-vault keeps nobody disabled because of %s. Whoever has lost a token logs in again, and only the holders of the keys unseal Vault", api.ErrUnknown, display.Word(of, maxWhy))
	}
	return api.Said{Text: strings.Join(texts, "\n")}, nil
}

package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/vaultcluster"
)

// Revoking is whose access to Vault somebody wants to take away.
type Revoking struct {
	Whom    string `json:"whom" doc:"An accessor to revoke, or an entity to disable."`
	Cluster string `json:"cluster,omitempty" doc:"Required if there are several."`
	Why     string `json:"why" doc:"The reason, for the ledger."`
	ForS    int64  `json:"for_s,omitempty" doc:"Seconds for which the entity is disabled; 0: until it is undone."`
}

// Undoing is whose access is to be given back: all who lost it because of an incident or a plan, or an entity.
type Undoing struct {
	Of string `json:"of"`
}

const (
	findTimeout = 8 * time.Second // right after a start, Vault may not have accepted the responder's token yet
	findRetry   = 50 * time.Millisecond
	incidentAge = 24 * time.Hour // how old an incident may be that an order belongs to
)

// revocation is what a Revoking comes down to.
type revocation struct {
	order   response.Command
	trigger response.Trigger
	made    int // tokens and leases that end with it
}

// Prospect is what a revocation would do.
type Prospect struct {
	Said
	Action   escalation.Action `json:"action"`
	Act      string            `json:"act"` // in words
	Cluster  string            `json:"cluster"`
	Subject  string            `json:"subject"`
	Incident string            `json:"incident,omitempty"`
	Made     int               `json:"made"` // tokens and leases that are known to have been made with it
}

// Revocable says what Revoke would do, or with its error why it would do nothing.
func (s *Service) Revocable(ctx context.Context, who access.Principal, asked Revoking) (said Prospect, err error) {
	r, err := s.planRevocation(ctx, who, asked)
	if err != nil {
		return said, err
	}
	said = Prospect{
		Action: r.order.Action, Act: r.trigger.Act(r.order.Action, r.order.Cluster), Cluster: r.order.Cluster, Subject: r.trigger.Subject,
		Incident: r.trigger.Incident, Made: r.made,
	}
	said.Text = "custom-vault would " + said.Act
	switch made := display.Count(r.made, "token or lease"); {
	case r.made > 0 && r.order.Action == escalation.Revoke:
		said.Text += ", and what is known to have been made with it: " + made
	case r.made > 0 && asked.ForS == 0:
		said.Text += ", and revoke the orphans that it has made in the last hour. It is known to have made " + made
	}
	said.Text += ". Nothing stands against it, and nothing was done"
	return said, nil
}

// Revoke begins to revoke a token or to disable an entity, and returns at once.
func (s *Service) Revoke(ctx context.Context, who access.Principal, asked Revoking) (response.Standing, error) {
	r, err := s.planRevocation(ctx, who, asked)
	if err != nil {
		return response.Standing{}, err
	}
	return s.begin(ctx, who, r.order, r.trigger)
}

// planRevocation finds out whose access is meant, and whether it can be taken away now.
func (s *Service) planRevocation(ctx context.Context, who access.Principal, asked Revoking) (r revocation, err error) {
	if err := who.Check(access.Revoke); err != nil {
		return r, err
	}
	if strings.TrimSpace(asked.Whom) == "" {
		return r, fmt.Errorf("%w: name the accessor, entity or login name to revoke", ErrInvalid)
	}
	cluster, err := s.deps.Config.ClusterToAsk(asked.Cluster)
	if err != nil {
		return r, held(err)
	}
	why, ok := reason(asked.Why)
	if !ok {
		return r, held(errNoReason)
	}
	ctx = s.hurry(ctx)
	found, err := s.find(ctx, cluster.Name, asked.Whom)
	switch {
	case errors.Is(err, vaultcluster.ErrUnknown):
		return r, unknownInVault{err}
	case errors.Is(err, vaultcluster.ErrGone):
		return r, fmt.Errorf("%w: %w", ErrUnknown, err)
	case err != nil:
		return r, held(err)
	case asked.ForS > 0 && found.Action == escalation.Revoke:
		return r, held(errors.New("--for applies to entities: a revocation is permanent"))
	}
	r.order, r.made = response.Command{Why: why, Cluster: cluster.Name, Action: found.Action}, found.Made
	preview, err := s.deps.Responder.Preview(ctx, r.order)
	if err == nil && preview.Held != "" {
		err = errors.New(preview.Held)
	}
	if err != nil {
		return r, held(err)
	}
	r.trigger = response.Trigger{
		Subject: found.Who.Subject(), Name: found.Who.Name(), Whom: found.Whom(), Decision: escalation.Decision{For: asked.ForS},
	}
	last, err := s.deps.Store.LastIncident(ctx, cluster.Name, r.trigger.Subject)
	if err == nil && last != nil && time.Since(last.Last) < incidentAge {
		r.trigger.Incident = last.ID
	}
	return r, nil // without the store it belongs to no incident
}

func (s *Service) find(ctx context.Context, cluster, typed string) (revoke.Found, error) {
	ctx, cancel := context.WithTimeout(ctx, findTimeout)
	defer cancel()
	key, err := s.deps.Vault.Resolve(ctx, cluster, typed)
	if err != nil {
		return revoke.Found{}, err
	}
	for {
		found, err := s.deps.Revoker.Find(ctx, cluster, key)
		if !errors.Is(err, revoke.ErrNotYet) || !wait.For(ctx, findRetry) {
			return found, err
		}
	}
}

// Undo enables entities again that custom-vault has disabled.
func (s *Service) Undo(ctx context.Context, who access.Principal, u Undoing) (Said, error) {
	if err := who.Check(access.Revoke); err != nil {
		return Said{}, err
	}
	done, err := s.undo(ctx, u.Of, who.Name)
	for _, cluster := range s.deps.Config.Clusters {
		if err != nil || len(done) > 0 {
			break
		}
		if entity, unknown := s.deps.Vault.Resolve(ctx, cluster.Name, u.Of); unknown == nil { // it may be a name
			done, err = s.undo(ctx, entity, who.Name)
		}
	}
	switch {
	case err != nil:
		return Said{}, held(err)
	case len(done) == 0:
		return Said{}, fmt.Errorf("%w: no entity is disabled because of %s. The owner of a revoked token logs in again, and only "+
			"the key holders can unseal Vault", ErrUnknown, display.Word(u.Of, maxWhy))
	}
	return Said{strings.Join(done, "\n")}, nil
}

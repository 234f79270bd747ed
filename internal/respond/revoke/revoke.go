package revoke

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Revoke is the act that ends a token, with all that was made with it. Vault ends its children and its leases by
// itself. Orphans live on, so each token that is known to have been made with it is looked for.
type Revoke struct{ *Desk }

const (
	maxOffspring = 200 // with more tokens than this, a revocation follows no further generation
	maxName      = 60  // bytes of a stranger's name
	// patience is how long something may outlive the token that nothing can be done about before it is named as left.
	// Vault ends leases one by one, and tries again for days where a database does not answer. The next revocation must
	// not wait for that.
	patience = 10 * time.Second
)

// Step implements response.Act.
func (r Revoke) Step(ctx context.Context, task response.Task) (response.Progress, error) {
	c, err := r.cluster(task.Cluster)
	switch {
	case errors.Is(err, ErrNotYet):
		return task.Before, err
	case err != nil:
		return stopped(task.Before, err.Error()), nil
	}
	whom, why := task.Trigger.Whom, ""
	if whom.Accessor == "" && whom.AccessorHash == "" {
		return stopped(task.Before, "no token is named"), nil
	}
	who, err := c.Who(ctx, cmp.Or(whom.Accessor, whom.AccessorHash))
	accessor := cmp.Or(whom.Accessor, who.Accessor)
	switch {
	case accessor == "" && errors.Is(err, vaultcluster.ErrUnknown):
		return stopped(task.Before, "the token is known only by a hash of its accessor, and no index has it (clusters[].hash_index): disable the entity instead"), nil
	case errors.Is(err, vaultcluster.ErrNamespace):
		return stopped(task.Before, vaultcluster.ErrNamespace.Error()), nil
	case accessor == "" || err != nil && !errors.Is(err, vaultcluster.ErrGone):
		return task.Before, fmt.Errorf("find out whose the token is: %w", err)
	case err == nil:
		why = c.Spares(who)
	}
	step := &revoking{Desk: r.Desk, cluster: c, task: task, accessors: []string{accessor}, now: response.Progress{Things: slices.Clone(task.Before.Things)}}
	if why == "" {
		why, err = step.findOffspring(ctx, whom.AccessorHash)
	}
	if err != nil {
		return task.Before, err
	}
	if why != "" {
		return stopped(task.Before, why), nil
	}
	return step.take(ctx, who.Name()), nil
}

// stopped is progress that ends, unless nothing speaks against going on.
func stopped(before response.Progress, why string) response.Progress {
	before.Final, before.Why = why != "", why
	return before
}

// revoking is one step.
type revoking struct {
	*Desk
	cluster   Cluster
	task      response.Task
	accessors []string // of the token, and of those that were made with it
	leases    []string
	tooMany   bool // there are more, see maxOffspring
	now       response.Progress
}

// take ends the token, then what lives on of it.
func (r *revoking) take(ctx context.Context, name string) response.Progress {
	why := r.revoke(ctx, r.accessors[0], name)
	for _, child := range r.accessors[1:] {
		if why == "" {
			why = r.revokeOrphan(ctx, child)
		}
	}
	for _, lease := range r.leases {
		r.checkLease(ctx, lease)
	}
	if r.tooMany {
		r.leave("further tokens", "the token has too many descendants to follow them all, and orphans among them live on: disable the entity")
	}
	first := r.now.Things[0]
	r.Took(observe.Revocation{
		Cluster: r.task.Cluster, Subject: r.task.Trigger.Subject, Accessors: r.accessors, From: r.task.Trigger.From, At: r.Now(), Failed: first.Proved.IsZero(),
	})
	underWay := slices.ContainsFunc(r.now.Things, func(t response.Thing) bool { return t.Tried && t.Proved.IsZero() })
	if why == "" && !underWay && !first.Proved.IsZero() && r.Now().Sub(first.Proved) >= patience {
		why = "the token is dead, and something that was made with it may live on"
	}
	return stopped(r.now, why)
}

// How things are named.
const (
	aToken = "token "
	aLease = "lease "
)

// findOffspring finds what was made with the token, and with what was made with that. Whoever revokes the token that
// made one of ours would end that, too, unless it is an orphan: then why says so.
func (r *revoking) findOffspring(ctx context.Context, hash string) (why string, err error) {
	next := []string{r.accessors[0]}
	if hash != "" {
		next = append(next, hash)
	}
	for len(next) > 0 {
		made, err := r.Store.OffspringOf(ctx, r.task.Cluster, next...)
		if err != nil {
			return "", err
		}
		if r.tooMany = len(made) > 0 && len(r.accessors) > maxOffspring; r.tooMany {
			break
		}
		next = nil
		for _, child := range made {
			switch {
			case child.Lease:
				r.leases = append(r.leases, child.Child)
			case !slices.Contains(r.accessors, child.Child):
				r.accessors, next = append(r.accessors, child.Child), append(next, child.Child)
			}
		}
	}
	for _, accessor := range r.accessors[1:] {
		if !r.cluster.Ours(accessor) {
			continue
		}
		switch ours, err := r.cluster.Who(ctx, accessor); {
		case errors.Is(err, vaultcluster.ErrGone), err == nil && ours.Token.Orphan:
		case err != nil && !errors.Is(err, vaultcluster.ErrUnknown):
			return "", fmt.Errorf("find out whether custom-vault's own token is an orphan: %w", err)
		default:
			return "it has made one of custom-vault's own tokens, which would end with it: make that one an orphan", nil
		}
	}
	return "", nil
}

// revoke ends a token, unless Vault does not know it, and looks whether it is gone. why says that nothing more can be
// done.
func (r *revoking) revoke(ctx context.Context, accessor, name string) (why string) {
	thing := r.thing(aToken + accessor)
	if !thing.Proved.IsZero() {
		return ""
	}
	if thing.Detail == "" && name != "" && name != accessor {
		thing.Detail = "of " + display.Word(name, maxName)
	}
	if r.gone(ctx, thing, accessor) {
		thing.Detail = cmp.Or(thing.Detail, "Vault does not know it any more")
		return ""
	}
	thing.Tried = true
	failure := r.cluster.Responder.Submit(ctx, "", vaultcluster.RevokeAccessor, map[string]any{"accessor": accessor})
	if final(failure) {
		thing.Tried = false
		return refused(failure)
	}
	r.gone(ctx, thing, accessor) // whatever was answered; if it is not, the next step tries again
	return ""
}

// gone looks whether Vault still knows a token.
func (r *revoking) gone(ctx context.Context, thing *response.Thing, accessor string) bool {
	_, failure := r.cluster.Lookups.Write(ctx, vaultcluster.LookupAccessor, map[string]any{"accessor": accessor})
	if failure != vaultclient.Gone {
		return false
	}
	thing.Proved = r.Now()
	return true
}

// final says whether Vault would refuse the same request again.
func final(failure vaultclient.Failure) bool {
	return slices.Contains([]vaultclient.Failure{vaultclient.NotPermitted, vaultclient.OwnTokenInvalid, vaultclient.OwnTokenTooLong, vaultclient.Rejected}, failure)
}

// refused says why Vault does not take our request, and what to do.
func refused(failure vaultclient.Failure) string {
	return fmt.Sprintf("Vault refuses the request with the responder's token (%s): compare its policy with wazuh-respond.hcl", failure)
}

// revokeOrphan revokes a token that was made with the one that is gone, if it lives on. The audit log has said that it
// was: whoever forges a line there must not choose whose token ends, so it has to be one that another token has made,
// or one around a wrapped answer.
func (r *revoking) revokeOrphan(ctx context.Context, accessor string) (why string) {
	who, err := r.cluster.Who(ctx, accessor)
	if alert.Hashed(accessor) && who.Accessor == "" {
		if !errors.Is(err, vaultcluster.ErrGone) {
			r.leave(aToken+accessor, "it was made with this one, and may live on if it is an orphan: only a hash of its accessor is known")
		}
		return ""
	}
	accessor = cmp.Or(who.Accessor, accessor)
	switch {
	case errors.Is(err, vaultcluster.ErrGone):
		if r.known(aToken + accessor) {
			r.thing(aToken + accessor).Proved = r.Now()
		}
		return ""
	case err != nil:
		r.leave(aToken+accessor, "it was made with this one, and Vault does not say whether it lives on")
		return ""
	case !madeByToken(who):
		return ""
	}
	if spared := r.cluster.Spares(who); spared != "" {
		r.Report(left{r.task.Plan, accessor, spared})
		return ""
	}
	return r.revoke(ctx, accessor, "")
}

// madeByToken says whether a token was made with another one, and by no login.
func madeByToken(who identity.Identity) bool {
	return strings.HasPrefix(who.Token.Path, "auth/token/create") || slices.Contains(who.Policies.All, "response-wrapping")
}

// checkLease looks whether a lease has ended with its token.
func (r *revoking) checkLease(ctx context.Context, lease string) {
	gone, _ := r.LeaseGone(ctx, r.task.Cluster, lease)
	switch {
	case gone && r.known(aLease+lease):
		r.thing(aLease + lease).Proved = r.Now()
	case !gone:
		r.leave(aLease+lease, "Vault has not ended it yet, or does not say so")
	}
}

// LeaseGone asks Vault whether a lease has ended.
func (d *Desk) LeaseGone(ctx context.Context, cluster, lease string) (bool, error) {
	c, err := d.cluster(cluster)
	if err != nil {
		return false, err
	}
	_, failure := c.Responder.Write(ctx, vaultcluster.LookupLease, map[string]any{"lease_id": lease})
	if failure != vaultclient.None && failure != vaultclient.Rejected {
		return false, vaultcluster.ErrorOf(failure)
	}
	return failure == vaultclient.Rejected, nil // Vault says: invalid lease
}

// thing finds something that is acted on, or adds it.
func (r *revoking) thing(name string) *response.Thing {
	i := slices.IndexFunc(r.now.Things, func(t response.Thing) bool { return t.Name == name })
	if i < 0 {
		i = len(r.now.Things)
		r.now.Things = append(r.now.Things, response.Thing{Name: name})
	}
	return &r.now.Things[i]
}

func (r *revoking) known(name string) bool {
	return slices.ContainsFunc(r.now.Things, func(t response.Thing) bool { return t.Name == name })
}

// leave names something that is left.
func (r *revoking) leave(name, detail string) {
	if thing := r.thing(name); thing.Proved.IsZero() {
		thing.Detail = detail
	}
}

package revoke

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Disable is the act that disables an entity: Vault then refuses all its tokens, and its logins.
type Disable struct{ *Desk }

// Step implements response.Act. What is about to be disabled is written down first, so that it is enabled again
// whatever happens in between.
func (d Disable) Step(ctx context.Context, task response.Task) (response.Progress, error) {
	whom := task.Trigger.Whom
	c, err := d.cluster(task.Cluster)
	switch {
	case errors.Is(err, ErrNotYet):
		return task.Before, err
	case err != nil:
		return stopped(task.Before, err.Error()), nil
	case whom.Entity == "":
		return stopped(task.Before, "the token has no entity that could be disabled: revoke the token"), nil
	}
	step := &disabling{Disable: d, cluster: c, task: task, thing: response.Thing{Name: "entity " + whom.Entity}}
	if len(task.Before.Things) > 0 {
		step.thing = task.Before.Things[0]
	}
	if step.now, err = step.read(ctx, whom.Namespace); errors.Is(err, errNamespace) {
		return stopped(step.progress(), err.Error()), nil
	}
	if err != nil || !step.thing.Proved.IsZero() {
		return step.progress(), err
	}
	if err := step.load(ctx); err != nil {
		return task.Before, err
	}
	if !step.kept.Ended.IsZero() {
		return stopped(step.progress(), "somebody has undone it, or Vault has refused it"), nil
	}
	if step.now.disabled && !step.ours {
		step.prove("it was disabled already, so custom-vault does not enable it again")
		return step.progress(), nil
	}
	if !step.now.disabled {
		if why, err := step.disable(ctx); err != nil || why != "" {
			return stopped(step.progress(), why), err
		}
	}
	err = step.confirm(ctx)
	return step.progress(), err
}

// disabling is one step.
type disabling struct {
	Disable
	cluster Cluster
	task    response.Task
	thing   response.Thing
	now     entity
	kept    Disabled
	known   bool // kept is in the store
	ours    bool // where the entity is disabled, custom-vault did it
}

func (d *disabling) progress() response.Progress {
	return response.Progress{Things: []response.Thing{d.thing}}
}

func (d *disabling) prove(detail string) {
	d.thing.Proved = d.Now()
	if detail != "" {
		d.thing.Detail = detail
	}
}

var errNamespace = errors.New("the entity is in a namespace that clusters[].namespaces does not name")

// read asks Vault how the entity is. One that is gone cannot do anything.
func (d *disabling) read(ctx context.Context, namespace string) (entity, error) {
	now, failure := d.cluster.find(ctx, namespace, d.task.Trigger.Whom.Entity)
	if failure == vaultclient.NotFound {
		if namespace != "" && !slices.Contains(d.cluster.Namespaces, namespace) {
			return now, errNamespace
		}
		d.prove("Vault has no such entity any more")
		return now, nil
	}
	if failure != vaultclient.None {
		return now, fmt.Errorf("read entity %s: %w", d.task.Trigger.Whom.Entity, vaultcluster.ErrorOf(failure))
	}
	return now, nil
}

// load finds what is kept of the entity for this plan, or makes it.
func (d *disabling) load(ctx context.Context) error {
	all, err := d.Store.Disabled(ctx, d.task.Plan)
	if err != nil {
		return err
	}
	trigger := d.task.Trigger
	d.kept = Disabled{Plan: d.task.Plan, Cluster: d.task.Cluster, Entity: trigger.Whom.Entity, Namespace: d.now.namespace, Incident: trigger.Incident}
	if lasts := time.Duration(trigger.Decision.For) * time.Second; lasts > 0 {
		d.kept.Until = d.Now().Add(lasts)
	}
	for _, other := range all {
		if other.Plan == d.task.Plan {
			d.kept, d.known, d.ours = other, true, true
			return nil
		}
		if other.about(d.kept) && other.Changed != "" && other.Ended.IsZero() { // an earlier response has disabled it, and the time of this one counts, too
			d.kept.Name, d.kept.Changed, d.ours = other.Name, other.Changed, true
		}
	}
	return nil
}

func (d Disabled) about(other Disabled) bool {
	return d.Cluster == other.Cluster && d.Entity == other.Entity
}

// disable asks Vault to do it, unless it is somebody whom custom-vault must not touch. why says that nothing more can
// be done.
func (d *disabling) disable(ctx context.Context) (why string, err error) {
	who, err := d.cluster.Who(ctx, d.kept.Entity)
	if err != nil {
		return "", fmt.Errorf("look at entity %s: %w", d.kept.Entity, err)
	}
	if why := d.cluster.Spares(who); why != "" {
		return why, nil
	}
	if d.kept.Name = who.Name(); d.kept.Name != "" {
		d.thing.Detail = "of " + display.Word(d.kept.Name, maxName)
	}
	if err := d.Store.KeepDisabled(ctx, d.kept); err != nil {
		return "", err
	}
	d.known, d.thing.Tried = true, true
	failure := d.cluster.setDisabled(ctx, d.kept.Namespace, d.kept.Entity, true)
	if !final(failure) {
		return "", nil // whatever was answered, the next look tells
	}
	d.thing.Tried, d.kept.Ended, d.kept.How = false, d.Now(), endNever
	return refused(failure), d.Store.KeepDisabled(ctx, d.kept)
}

// confirm looks whether Vault has done it, and notes when, so that it is known later whether somebody has changed the
// entity since.
func (d *disabling) confirm(ctx context.Context) error {
	now, err := d.read(ctx, d.kept.Namespace)
	if err != nil || !now.disabled {
		return err
	}
	if d.kept.Changed == "" || !d.known {
		if d.kept.Changed == "" {
			d.kept.Changed = now.changed
		}
		if err := d.Store.KeepDisabled(ctx, d.kept); err != nil {
			return err
		}
	}
	if token := d.task.Trigger.Whom.Accessor; token == "" || d.cluster.refuses(ctx, token) {
		d.prove("")
	}
	return nil
}

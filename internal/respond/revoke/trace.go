package revoke

import (
	"context"
	"errors"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultcluster"
)

// Trace finds the compromised part of the stored credential graph.
func (d *Driver) Trace(ctx context.Context, s lineage.Suspicion) (lineage.Part, error) {
	s.Networks = d.Networks
	return lineage.Trace(ctx, d.Store, s)
}

func (d *Driver) trace(ctx context.Context, task response.Trace) response.Traced {
	traced := response.Traced{Ref: task.Ref}
	var err error
	if task.Incident != "" {
		traced.Dismissed, err = d.Store.Dismissed(ctx, task.Incident)
	}
	if err == nil {
		traced.Part, err = d.Trace(ctx, task.Suspicion)
	}
	if err == nil && d.Losses != nil {
		err = d.addGaps(ctx, &traced.Part, task.Suspicion)
	}
	if c, known := d.Clusters[task.Cluster]; known && err == nil {
		traced.Protected = c.protectedIn(traced.Part)
	}
	traced.Problem = problemOf(err)
	return traced
}

func (d *Driver) addGaps(ctx context.Context, part *lineage.Part, s lineage.Suspicion) error {
	losses, err := d.Losses(ctx, s.AttackBegan())
	var gaps []lineage.Gap
	for _, l := range losses {
		if l.Cluster == s.Cluster {
			gaps = append(gaps, lineage.Gap{From: l.From, Until: l.Until})
		}
	}
	part.AddGaps(s, gaps)
	return err
}

// protectedIn names the tokens that are spared by their accessor. Those of another entity than their maker's are looked up in
// Vault before the maker is revoked.
func (c Cluster) protectedIn(part lineage.Part) (protected []string) {
	for _, m := range part.Members {
		if m.Kind != lineage.Token || !m.Falls {
			continue
		}
		token := identity.Identity{Accessor: m.Child}
		if alert.Hashed(m.Child) {
			token = identity.Identity{AccessorHash: m.Child}
		}
		if c.Spares(token) != "" {
			protected = append(protected, m.Child)
		}
	}
	return protected
}

// checkLog says whether the record of a marker has come back, and sends another marker if the core asks for one.
func (d *Driver) checkLog(ctx context.Context, task response.CheckLog) response.LogChecked {
	checked := response.LogChecked{Ref: task.Ref, Round: task.Round}
	for _, marker := range task.Markers {
		checked.CaughtUp = checked.CaughtUp || d.Logged(marker)
	}
	if checked.CaughtUp || !task.Send {
		return checked
	}
	c, known := d.Clusters[task.Cluster]
	if !known {
		checked.Problem = noWay
		return checked
	}
	answer, failure := c.Lookups.Call(ctx, vaultcluster.Read, vaultcluster.LookupSelf, nil)
	checked.Marker, checked.Problem = answer.RequestID, problemOf(vaultcluster.ErrorOf(failure))
	return checked
}

func problemOf(err error) (p response.Problem) {
	if err != nil {
		p.Text, p.Sealed = err.Error(), errors.Is(err, vaultcluster.ErrSealed)
		p.Denied = errors.Is(err, vaultcluster.ErrNotPermitted)
	}
	return p
}

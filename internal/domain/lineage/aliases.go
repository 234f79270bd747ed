package lineage

import (
	"context"
	"slices"
)

// possibleAliases finds the secret ids that may be a compromised one in another spelling. AppRole ignores blanks around a secret id,
// and the audit log hashes it with them. Such a one is of the same role, was never seen to be made, and came first from the suspect's
// address. So does the older secret id of a bystander there, so they are only in doubt.
func (t *tracer) possibleAliases(ctx context.Context) ([]Member, error) {
	roles := t.rolesOfCompromisedSecretIDs()
	if len(roles) == 0 || t.Address == "" {
		return nil, nil
	}
	admitted, err := t.source.EdgesFrom(ctx, Query{Cluster: t.Cluster, Parents: roles, Since: t.AttackBegan(), Limit: MaxMembers})
	if err != nil {
		return nil, err
	}
	var ids []string
	for _, e := range admitted {
		if _, isMember := t.index[e.Child]; !isMember && e.Kind == SecretID && e.Address == t.Address {
			ids = append(ids, e.Child)
		}
	}
	if err := t.load(ctx, ids); err != nil {
		return nil, err
	}
	var aliases []Member
	for _, id := range ids {
		if made, _ := t.makerOf(id); kindOf(made.Parent) == Role {
			aliases = append(aliases, t.memberAt(id, Doubtful))
		}
	}
	return aliases, nil
}

func (t *tracer) rolesOfCompromisedSecretIDs() []string {
	var roles []string
	for _, m := range t.part.Members {
		if m.Kind == SecretID && m.Standing.Compromised() && m.Path != "" {
			roles = append(roles, Role.id(m.Namespace+m.Path))
		}
	}
	slices.Sort(roles)
	return slices.Compact(roles)
}

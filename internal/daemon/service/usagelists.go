package service

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/usage"
)

const (
	usagePageSize = 50
	// MaxIdentityRows is how many rows of each kind an IdentityUsage has.
	MaxIdentityRows = 500
)

// UsageSearch asks for one page of secrets or identities.
type UsageSearch struct {
	Cluster string `json:"cluster" doc:"Name of the cluster; the first one by default."`
	Prefix  string `json:"prefix" doc:"Beginning of a secret's path, or of an identity's name."`
	After   string `json:"after" doc:"The value of next in the previous page."`
}

// UsageScope says what an answer is about and based on.
type UsageScope struct {
	V        int            `json:"v"`
	Cluster  string         `json:"cluster"`
	Clusters []string       `json:"clusters"` // that can be asked for
	Coverage usage.Coverage `json:"coverage"`
}

// scopeOf checks the texts of a request, and chooses its cluster.
func (s *Service) scopeOf(ctx context.Context, cluster string, texts ...string) (scope UsageScope, err error) {
	scope = UsageScope{V: usage.Version, Clusters: s.clusterNames()}
	if len(scope.Clusters) > 0 {
		cluster = cmp.Or(cluster, scope.Clusters[0])
	}
	scope.Cluster, err = s.usageCluster(cluster)
	if err := errors.Join(err, checkTexts(texts...)); err != nil {
		return scope, err
	}
	coverage, err := s.deps.Usage.UsageCoverage(ctx, scope.Cluster)
	scope.Coverage = s.retained(coverage)
	return scope, err
}

// SecretList is a page of secrets, by path.
type SecretList struct {
	UsageScope
	Secrets []usage.Summary `json:"secrets"`
	Next    string          `json:"next,omitempty"`
}

// Secrets lists the secrets that the usage index knows.
func (s *Service) Secrets(ctx context.Context, who access.Principal, q UsageSearch) (list SecretList, err error) {
	if err := who.Check(access.Secrets); err != nil {
		return list, err
	}
	if list.UsageScope, err = s.scopeOf(ctx, q.Cluster, q.Prefix, q.After); err != nil {
		return list, err
	}
	paths := usage.WithPrefix(strings.TrimLeft(q.Prefix, "/")).After(q.After)
	found, err := s.deps.Usage.UsageSummaries(ctx, list.Cluster, usage.KindSecret, paths, usagePageSize+1)
	if len(found) > usagePageSize {
		found = found[:usagePageSize]
		list.Next = found[usagePageSize-1].Path
	}
	list.Secrets = append([]usage.Summary{}, found...)
	return list, err
}

// IdentityList is a page of identities, by name.
type IdentityList struct {
	UsageScope
	Identities []usage.Identity `json:"identities"`
	Next       string           `json:"next,omitempty"`
}

// Identities lists the identities that the usage index knows.
func (s *Service) Identities(ctx context.Context, who access.Principal, q UsageSearch) (list IdentityList, err error) {
	if err := who.Check(access.Secrets); err != nil {
		return list, err
	}
	if list.UsageScope, err = s.scopeOf(ctx, q.Cluster, q.Prefix, q.After); err != nil {
		return list, err
	}
	var after usage.Actor
	after.Subject, after.Name, _ = strings.Cut(q.After, " ") // a subject has no blank
	found, err := s.deps.Usage.UsageIdentitiesNamed(ctx, list.Cluster, q.Prefix, after, usagePageSize+1)
	if len(found) > usagePageSize {
		found = found[:usagePageSize]
		last := found[usagePageSize-1]
		list.Next = last.Subject + " " + last.Name
	}
	list.Identities = append([]usage.Identity{}, found...)
	return list, err
}

// IdentityUsage is what one identity has used.
type IdentityUsage struct {
	UsageScope
	Subject  string          `json:"subject"`
	Identity *usage.Identity `json:"identity,omitempty"` // nil: the index has no request of it
	Secrets  []usage.Row     `json:"secrets"`
	Roles    []usage.Row     `json:"roles"`
	Policies []usage.Row     `json:"policies"`
	// Incomplete says that one of the lists is cut at MaxIdentityRows.
	Incomplete bool `json:"incomplete,omitempty"`
}

// IdentityUsage lists the secrets, roles and policies that an identity has used.
func (s *Service) IdentityUsage(ctx context.Context, who access.Principal, of Whom) (u IdentityUsage, err error) {
	if err := who.Check(access.Secrets); err != nil {
		return u, err
	}
	if u.UsageScope, err = s.scopeOf(ctx, of.Cluster, of.Subject); err != nil {
		return u, err
	}
	u.Subject = of.Subject
	found, err := s.deps.Usage.UsageIdentities(ctx, u.Cluster, usage.Exactly(of.Subject), 1)
	if err != nil {
		return u, err
	}
	if len(found) > 0 {
		u.Identity = &found[0]
	}
	lists := map[usage.Kind]*[]usage.Row{usage.KindSecret: &u.Secrets, usage.KindRole: &u.Roles, usage.KindPolicy: &u.Policies}
	for kind, list := range lists {
		rows, err := s.deps.Usage.UsageOf(ctx, u.Cluster, of.Subject, kind, MaxIdentityRows+1)
		if err != nil {
			return u, err
		}
		u.Incomplete = u.Incomplete || len(rows) > MaxIdentityRows
		*list = append([]usage.Row{}, rows[:min(len(rows), MaxIdentityRows)]...)
	}
	return u, nil
}

package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/platform/display"
)

// UsageIndex is the stored usage index.
type UsageIndex interface {
	usage.Source
	UsageOf(ctx context.Context, cluster, subject string, kind usage.Kind, limit int) ([]usage.Row, error)
	UsageIdentitiesNamed(ctx context.Context, cluster, prefix string, after usage.Actor, limit int) ([]usage.Identity, error)
	UsageCounted(ctx context.Context, cluster string) (usage.Spans, error)
}

// Catalog asks Vault what exists. It reads no secret.
type Catalog interface {
	// PolicyTexts returns nil if Vault cannot be asked.
	PolicyTexts(cluster string) usage.PolicyTexts
	// Inventory returns nil if Vault cannot be asked, or the daemon may not list.
	Inventory(ctx context.Context, cluster, folder string) *usage.Inventory
}

// usageCluster returns the cluster that a request means. The name may be empty if there is only one.
func (s *Service) usageCluster(name string) (string, error) {
	names := s.clusterNames()
	for _, known := range names {
		if known == name || (name == "" && len(names) == 1) {
			return known, nil
		}
	}
	return "", fmt.Errorf("%w: name a configured cluster: %s", ErrUnknown, strings.Join(names, ", "))
}

func (s *Service) clusterNames() []string {
	names := []string{}
	for _, cluster := range s.deps.Config.Clusters {
		names = append(names, cluster.Name)
	}
	return names
}

// retained limits a coverage to the time for which rows are kept.
func (s *Service) retained(c usage.Coverage) usage.Coverage {
	return c.NotBefore(time.Now().Add(-s.deps.Config.Store.UsageKeep))
}

// checkTexts rejects what no row can hold, and PostgreSQL would not take.
func checkTexts(texts ...string) error {
	for _, text := range texts {
		if display.Clip(text, usage.MaxPath) != text {
			return held(fmt.Errorf("a path or a name must be valid text of at most %d bytes", usage.MaxPath))
		}
	}
	return nil
}

// SecretQuery names a secret or a folder.
type SecretQuery struct {
	Cluster string `json:"cluster" doc:"Name of the cluster; needed if there are several."`
	Path    string `json:"path" doc:"A secret or a folder, as for vault kv get."`
}

// Secret reports who has used a secret or a folder, and who could. It asks Vault for the texts of policies.
func (s *Service) Secret(ctx context.Context, who access.Principal, q SecretQuery) (usage.SecretReport, error) {
	if err := who.Check(access.Secrets); err != nil {
		return usage.SecretReport{}, err
	}
	if strings.Trim(q.Path, "/") == "" {
		return usage.SecretReport{}, held(errors.New("name a secret or a folder"))
	}
	cluster, err := s.usageCluster(q.Cluster)
	if err := errors.Join(err, checkTexts(q.Path)); err != nil {
		return usage.SecretReport{}, err
	}
	report, err := usage.Secret(ctx, s.deps.Usage, cluster, q.Path, s.deps.Catalog.PolicyTexts(cluster))
	report.Coverage = s.retained(report.Coverage)
	return report, err
}

// UnusedQuery says what counts as unused.
type UnusedQuery struct {
	Cluster string `json:"cluster" doc:"Name of the cluster; needed if there are several."`
	For     string `json:"for" doc:"Period without a use, such as 30d or 12h; 90d by default."`
	Folder  string `json:"folder" doc:"List only the secrets below this path."`
}

// Unused reports what was not used. It asks Vault what exists, if the daemon may list.
func (s *Service) Unused(ctx context.Context, who access.Principal, q UnusedQuery) (usage.UnusedReport, error) {
	if err := who.Check(access.Secrets); err != nil {
		return usage.UnusedReport{}, err
	}
	period, err := usage.ParsePeriod(q.For)
	if err != nil {
		return usage.UnusedReport{}, held(err)
	}
	cluster, err := s.usageCluster(q.Cluster)
	if err := errors.Join(err, checkTexts(q.Folder)); err != nil {
		return usage.UnusedReport{}, err
	}
	query := usage.UnusedQuery{Cluster: cluster, Period: period, Folder: usage.Folder(q.Folder)}
	query.Inventory = s.deps.Catalog.Inventory(ctx, cluster, query.Folder)
	report, err := usage.FindUnused(ctx, s.deps.Usage, query)
	report.Coverage = s.retained(report.Coverage)
	return report, err
}

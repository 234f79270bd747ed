package probe

import (
	"context"
	"errors"

	"custom-vault/internal/daemon/carriers"
	"custom-vault/internal/domain/catalog"
)

// carrierProbes look at the ways to seal without Wazuh, if there are any.
func (i *Installation) carrierProbes() []probe {
	for _, cluster := range i.Config.Clusters {
		if cluster.HasDirect() || cluster.Kubernetes.StatefulSet != "" {
			return []probe{{"the ways to seal without Wazuh", i.carriers}}
		}
	}
	return nil
}

func (i *Installation) carriers(ctx context.Context) ([]catalog.Finding, error) {
	set, unseen := carriers.New(i.Config)
	all := set.Check(ctx, i.Config.Clusters) // also without some authority
	set.Close()
	for _, c := range all {
		unseen = errors.Join(unseen, c.Unseen)
	}
	return carriers.Faults(all), unseen
}

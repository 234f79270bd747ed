package sealwatch

import (
	"time"

	"custom-vault/internal/domain/catalog"
)

// ReportSealed adds that a cluster is sealed, unless a plan of ours did it.
func ReportSealed(r *catalog.Report, cluster string) {
	if !r.Has(catalog.SealedByUs, cluster) {
		r.Add(catalog.VaultUnreachable, cluster, "Vault cluster %s is sealed, and custom-vault did not seal it", cluster)
	}
}

// ReportClock adds a node whose clock differs from ours by more than a minute. ahead is negative if it runs behind.
func ReportClock(r *catalog.Report, cluster, node string, ahead time.Duration) {
	switch by := ahead.Abs().Round(time.Second); {
	case by <= time.Minute:
	case ahead > 0:
		r.Add(catalog.VaultClock, cluster, "the clock of node %s of cluster %s runs %s ahead of this machine's", node, cluster, by)
	default:
		r.Add(catalog.VaultClock, cluster, "the clock of node %s of cluster %s runs %s behind this machine's", node, cluster, by)
	}
}

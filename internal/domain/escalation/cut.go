package escalation

import (
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/observe"
)

// NoteCut remembers the alert's record, of which a part is missing. No frequency rule counts it, and yet it may have
// been one of the requests that a later alert claims.
func NoteCut(windows *observe.Windows, cluster string, a *alert.Alert) {
	var noted []string
	for _, claim := range claims {
		if common := claim.common(cluster, a); common != "" && !slices.Contains(noted, common) {
			noted = append(noted, common)
			windows.NoteCut(common, a.Timestamp)
		}
	}
}

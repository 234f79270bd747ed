package view

import (
	"fmt"
	"time"

	"custom-vault/internal/daemon/service"
)

// maxGapsShown is how many of the newest gaps status prints. Its JSON has all.
const maxGapsShown = 5

// auditStreamLines say whether audit records are missing, and where that is not measured.
func auditStreamLines(s service.AuditStream, now time.Time) (lines []string) {
	for _, gap := range s.Gaps[max(0, len(s.Gaps)-maxGapsShown):] {
		lines = append(lines, fmt.Sprintf("cluster %s: %s", gap.Cluster, gap))
	}
	for _, a := range s.Agents {
		name := "cluster " + a.Cluster
		if a.Agent != "" {
			name += ", agent " + string(a.Agent)
		}
		result := "no records missing"
		for _, gap := range s.Gaps {
			if gap.Cluster == a.Cluster && gap.Agent == a.Agent {
				result = "no other records missing"
			}
		}
		switch {
		case !a.Measured:
			result = "not measured: " + a.Reason
		case a.Reason != "":
			result = a.Reason
		case a.Verified.IsZero():
			result = "the first comparison of lines sent and received is pending"
		default:
			result += fmt.Sprintf(", verified until %s ago", max(now.Sub(a.Verified), 0).Round(time.Second))
		}
		lines = append(lines, name+": "+result)
	}
	return lines
}

package view

import (
	"fmt"
	"io"
	"net/netip"
	"strings"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/platform/display"
)

// Proposal is a block for the configuration, with the evidence for each entry as a comment.
type Proposal baseline.Proposal

// WriteYAML quotes all that the log has named.
func (p Proposal) WriteYAML(w io.Writer) error {
	var out strings.Builder
	out.WriteString("# Proposed from routine activity in the log. Review each entry: the first week is training data, so an " +
		"attacker active then looks normal.\n")
	if len(p.Networks) == 0 {
		out.WriteString("# Nothing is proposed: no private network was usual. It takes a log of several days.\n")
		_, err := io.WriteString(w, out.String())
		return err
	}
	out.WriteString("declared:\n  # Everything else then counts as outside, where the rules with fixed thresholds apply: add the addresses of your CI.\n  networks:\n")
	for _, n := range p.Networks {
		fmt.Fprintf(&out, "    # %s and %s, on up to %s\n    - {name: %s, cidrs: [%q]}\n", display.Count(n.People, "user"),
			display.Count(n.Machines, "machine"), display.Count(n.Days, "day"), networkName(n.Prefix), n.Prefix)
	}
	if len(p.Jobs) > 0 {
		out.WriteString("  # Requests that match a job raise no alerts, at any volume.\n  jobs:\n")
	}
	for i, job := range p.Jobs {
		var networks, paths []string
		for _, prefix := range job.Networks {
			networks = append(networks, networkName(prefix))
		}
		for _, mount := range job.Mounts {
			paths = append(paths, fmt.Sprintf("%+q", mount+"*"))
		}
		fmt.Fprintf(&out, "    # %+q read up to %s at a time, and was active on %s\n", job.Name, display.Count(job.Most, "secret"),
			display.Count(job.Days, "day"))
		fmt.Fprintf(&out, "    - {name: job-%d, entity: %+q, networks: [%s], paths: [%s], read_only: %t}\n",
			i+1, job.Entity, strings.Join(networks, ", "), strings.Join(paths, ", "), job.ReadOnly)
	}
	_, err := io.WriteString(w, out.String())
	return err
}

func networkName(prefix netip.Prefix) string {
	return "net-" + strings.Trim(strings.NewReplacer(".", "-", ":", "-").Replace(strings.TrimSuffix(prefix.Addr().String(), ".0.0")), "-")
}

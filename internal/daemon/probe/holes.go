package probe

import (
	"slices"
	"strings"

	"custom-vault/internal/platform/versions"
)

// hole is a known hole of HashiCorp's Vault. The ranges are those of the CVE records
// (https://www.cve.org/CVERecord?id=…), which HashiCorp itself writes.
type hole struct {
	cve        string
	since      string
	mended     string   // by this release, and by all later ones
	enterprise []string // by these releases of the enterprise edition, each for its own series
	what       string
}

// holes are those that have to do with what custom-vault guards, the gravest first.
func holes() []hole {
	return []hole{
		{"CVE-2026-105816", "0.0.1", "2.1.2", []string{"1.19.23", "1.20.17", "1.21.12"}, "stored entries of the plugin catalog can run other programs on the node"},
		{"CVE-2025-6000", "0.8.0", "1.20.1", []string{"1.16.23", "1.18.12", "1.19.7"}, "a client that may write to sys/audit can " +
			"run programs on the node"},
		{"CVE-2026-3605", "0.10.0", "2.0.0", []string{"1.19.16", "1.20.10", "1.21.5"}, "unclean paths pass policies, so that secrets can be deleted"},
		{"CVE-2026-5006", "0.11.0", "2.0.4", []string{"1.19.20", "1.20.14", "1.21.9"}, "a slash in an identity's name opens other paths of templated policies"},
		{"CVE-2026-5807", "0.0.0", "2.0.0", nil, "unauthenticated clients can start or cancel rekey and generate-root"},
		{"CVE-2026-92735", "1.2.0", "2.2.2", []string{"1.19.25", "1.21.14"}, "a new node can be made to give away credentials of its environment"},
	}
}

// holesOf are the known holes of a version, such as 1.21.4 or 1.21.4+ent.
func holesOf(version string) []hole {
	number, edition, _ := strings.Cut(version, "+")
	return slices.DeleteFunc(holes(), func(h hole) bool {
		if versions.Before(number, h.since) || !versions.Before(number, h.mended) {
			return true
		}
		return strings.HasPrefix(edition, "ent") && slices.ContainsFunc(h.enterprise, func(mended string) bool {
			return versions.Series(mended) == versions.Series(number) && !versions.Before(number, mended)
		})
	})
}

func cves(known []hole) string {
	var names []string
	for _, h := range known {
		names = append(names, h.cve)
	}
	return strings.Join(names, ", ")
}

// managerBugs are faults of releases of Wazuh that concern custom-vault, and the release that mends each.
func managerBugs() []hole {
	return []hole{
		{"wazuh/wazuh#37764", "4.0.0", "4.14.8", nil, "alerts stop for ever when the queue of active responses is full"},
		{"wazuh/wazuh#38410", "4.0.0", "4.14.9", nil, "an agent's execd ends when very many commands come"},
	}
}

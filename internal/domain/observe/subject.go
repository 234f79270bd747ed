package observe

import (
	"strings"

	"custom-vault/internal/domain/alert"
)

// Beginnings of the names of subjects that Vault does not know.
const (
	address = "address:"
	behind  = "behind:" // any of a load balancer's clients
)

// Nobody names who did something without a valid token: where it came from is all that is known of him.
func Nobody(record *alert.Record) string {
	switch {
	case record.From() != "":
		return address + record.From()
	case record.Client.Balancer != "":
		return behind + record.Client.Balancer
	}
	return ""
}

func isNobody(subject string) bool {
	return strings.HasPrefix(subject, address) || strings.HasPrefix(subject, behind)
}

package casefile

import (
	"context"
	"fmt"
	"strings"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

// Certificate is the signed text that a cluster was closed.
type Certificate struct {
	Text string `json:"certificate"`
}

// ReadCertificate reads that of an incident's last seal, or that of a plan.
func ReadCertificate(ctx context.Context, from Store, id string) (c Certificate, err error) {
	plans := []string{id}
	if !strings.HasPrefix(id, "plan-") {
		n, err := Find(ctx, from, id)
		if err != nil {
			return c, err
		}
		entries, err := entriesOf(ctx, from, n.ID)
		if err != nil {
			return c, err
		}
		plans = closedBy(entries)
	}
	for i := len(plans) - 1; i >= 0 && c.Text == "" && err == nil; i-- {
		c.Text, err = from.Certificate(ctx, plans[i])
	}
	if err == nil && c.Text == "" {
		err = fmt.Errorf("%w that has closed a cluster: %s", ErrNone, display.Word(id, maxText))
	}
	return c, err
}

// closedBy are the plans that have sealed each node of a cluster.
func closedBy(entries []ledger.Entry) (plans []string) {
	for _, e := range entries {
		if e.Kind == ledger.Proved && (e.Action == "seal" || e.Action == "follow") && e.Act != "" {
			plans = append(plans, e.Act)
		}
	}
	return plans
}

package compat

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
)

// learner is the identity whose baseline a recorded store holds.
const learner = "billing"

// routineRead is a record of learner. Its arguments are the number of the request, that of the secret, and the time.
const routineRead = `{"auth":{"accessor":"AccessorOfBilling0000001","display_name":"approle",` +
	`"entity_id":"b1111111-0000-4000-8000-000000000000",` +
	`"metadata":{"role_name":"billing"},"policies":["billing"],"token_type":"service"},"request":{"id":"%08d-0000-4000-8000-000000000000",` +
	`"mount_point":"secret/","mount_type":"kv","operation":"read","path":"secret/data/billing/%d","remote_address":"10.20.0.7"},` +
	`"time":%q,"type":"response"}` + "\n"

// learnBaseline gives the daemon ten days of hourly reads.
func learnBaseline(t *testing.T, s installation) {
	t.Helper()
	const hours = 10 * 24
	var log strings.Builder
	for hour := range hours {
		at := time.Now().Add(time.Duration(hour-hours) * time.Hour)
		fmt.Fprintf(&log, routineRead, hour, hour%3, at.UTC().Format(time.RFC3339))
	}
	testbed.Write(t, s.Path("old-audit.log"), 0o600, log.String())
	s.must(t, "scan", "--learn", s.Path("old-audit.log"))
}

func (s installation) baseline(t *testing.T) string {
	t.Helper()
	return s.must(t, "baseline", "show", learner, "--json")
}

func (s installation) ledger(t *testing.T) []gjson.Result {
	t.Helper()
	return gjson.Parse(listOf(s.must(t, "ledger", "show", "--json"))).Array()
}

// interruptResponses leaves an entity disabled and a seal under way, kills the daemon, and returns the two plans.
func interruptResponses(t *testing.T, s installation) []string {
	t.Helper()
	must(t, s.Vault.Unseal(t.Context()))
	account, err := s.Vault.Root().AddPerson(t.Context(), "dave", "reader")
	must(t, err)
	auth, err := account.Login(t.Context())
	must(t, err)
	var disable string
	testbed.Until(t, "the daemon to notice the unseal", func() bool {
		out, err := s.Run(t.Context(), "revoke", auth.EntityID, "--for", "87600h", "--reason", "test", "--json")
		must(t, err)
		disable = gjson.Get(out.Stdout, "plan").String()
		return out.Code == 0
	})

	known := len(s.ledger(t))
	s.Manager.API().Down()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go s.Run(ctx, "seal", "--yes", "--reason", "interrupted")
	var seal string
	testbed.Until(t, "the order to seal", func() bool {
		for _, entry := range s.ledger(t)[known:] {
			if entry.Get("kind").String() == "sent" && entry.Get("action").String() == "seal" {
				seal = entry.Get("act").String()
			}
		}
		return seal != ""
	})
	must(t, s.Daemon.Kill())
	return []string{disable, seal}
}

// wantOpenWorkTakenUp checks a running daemon against what a release has left open. This Vault has never had the disabled entity, and
// the time of the seal is over: both responses have to end, and Vault has to stay open.
func wantOpenWorkTakenUp(t *testing.T, s installation, recorded string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(recorded, "open")); os.IsNotExist(err) {
		return // 0.1.0 was recorded without
	}
	wantValues(t, nil, "baseline.json", gjson.Parse(read(t, recorded, "open", "baseline.json")), gjson.Parse(s.baseline(t)))
	known := len(gjson.Parse(read(t, recorded, "stored", "ledger.json")).Array())
	for plan := range strings.FieldsSeq(read(t, recorded, "open", "plans.txt")) {
		testbed.Until(t, "the end of "+plan, func() bool {
			return slices.ContainsFunc(s.ledger(t)[known:], func(entry gjson.Result) bool {
				return entry.Get("act").String() == plan && entry.Get("ends").Bool()
			})
		})
	}
	status, err := s.Vault.SealStatus(t.Context())
	must(t, err)
	if status.Sealed {
		t.Error("an order from before the upgrade has sealed Vault")
	}
}

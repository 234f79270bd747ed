package observe

import (
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

func TestAForwardedRequestCountsOnce(t *testing.T) {
	t.Parallel()
	w := New(10)
	var seen Observations
	for _, r := range []alert.Record{
		{Type: "request", RequestID: "standby"},
		{Type: "response", RequestID: "standby", Error: "cannot write to readonly storage", Forwarded: true},
		{Type: "request", RequestID: "active"},
		{Type: "response", RequestID: "active"},
	} {
		r.Operation, r.Path, r.Time, r.HasAuth = "delete", "secret/data/x", start, true
		seen = add(w, "entity:bob", &r, Accepted(start, time.Hour))
	}
	if seen.Last1m.Requests != 1 || seen.Last1m.Deletes != 1 {
		t.Errorf("%+v", seen.Last1m)
	}
}

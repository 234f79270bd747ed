package screen

import (
	"slices"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/conn"
)

func TestAStandbysCopyIsNoIntruderAndHidesNone(t *testing.T) {
	t.Parallel()
	ours := func(id, kind string) *alert.Alert { return request("our-accessor", "", id, kind) }
	standby := func(id string) []*alert.Alert {
		response := ours(id, "response")
		response.Record.Error, response.Record.Forwarded = "cannot write to readonly storage", true
		return []*alert.Alert{ours(id, "request"), response}
	}
	active := func(id string) []*alert.Alert { return []*alert.Alert{ours(id, "request"), ours(id, "response")} }
	for name, c := range map[string]struct {
		answer  string // id in the answer to our one request
		records []*alert.Alert
		want    []string
	}{
		"ours":                    {"b", slices.Concat(standby("a"), active("b")), nil},
		"ours, answered with 204": {"", slices.Concat(active("earlier"), standby("a"), active("b")), nil},
		"and a thief's":           {"b", slices.Concat(standby("a"), active("b"), standby("c"), active("d")), []string{"c", "d"}},
		"only the thief's copy":   {"b", slices.Concat(active("b"), standby("c"), active("d")), []string{"d"}},
	} {
		log := new(pages)
		log.sent("1", now, c.answer)
		log.fresh = append(log.fresh, conn.LogEntry{Number: "0", ID: "earlier"})
		if got := judged(New(self, log), now, c.records...); !slices.Equal(got, c.want) {
			t.Errorf("%s: intruders %v, want %v", name, got, c.want)
		}
	}
}

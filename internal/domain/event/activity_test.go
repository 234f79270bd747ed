package event

import (
	"fmt"
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/test/golden"
)

// requestsLike are requests such as "read secret/data/a", and with a "!" in front, one that failed.
func requestsLike(texts []string) []Call {
	var all []Call
	for _, text := range texts {
		text, fails := strings.CutPrefix(text, "!")
		operation, path, _ := strings.Cut(text, " ")
		mount, _, _ := strings.Cut(path, "/")
		kind := map[string]string{"secret": "kv", "sys": "system", "transit": "transit"}[mount]
		record := &alert.Record{
			Type: "response", Operation: operation, Path: path, MountType: kind, MountPoint: mount + "/",
			Response: alert.Response{Failed: fails},
		}
		all = append(all, CallOf(&alert.Alert{Kind: alert.KindAudit, Record: record}))
	}
	return all
}

func TestTheWorstThatHappenedComesFirst(t *testing.T) {
	t.Parallel()
	g := golden.New(t)
	for _, c := range []struct {
		asked   []string
		amounts string // of each activity, with a "!" if it was only tried
		repairs int
	}{
		{[]string{"read secret/data/a", "read secret/data/a", "read secret/data/b"}, "2", 0},
		{[]string{"update secret/data/a", "update secret/metadata/a", "update secret/data/b"}, "2", 1},
		{[]string{"read secret/data/a", "delete secret/metadata/b", "update secret/destroy/b", "delete secret/metadata/c"}, "2 1", 1},
		{[]string{"read secret/data/a", "read secret/data/b", "read sys/storage/raft/snapshot"}, "1 2", 1},
		{[]string{"read secret/data/a", "!read sys/storage/raft/snapshot"}, "1 !1", 0},
		{[]string{"update sys/plugins/catalog/secret/x"}, "1", 1},
		{[]string{"update sys/plugins/catalog/secret/x;reboot"}, "1", 1},
		{[]string{"update sys/audit/a", "update sys/audit/b"}, "2", 1},
		{[]string{"update sys/generate-root/attempt", "delete sys/generate-root/attempt", "!update sys/generate-root/update"}, "!2", 0},
		{[]string{"update sys/generate-root/attempt", "update sys/generate-root/update"}, "1", 1},
		{[]string{"!update sys/audit/a", "update sys/audit/a"}, "1", 1},
		{[]string{"read secret/data/a", "!read secret/data/b"}, "1 !1", 0},
		{[]string{"update transit/decrypt/k", "update transit/decrypt/k", "update transit/decrypt/k"}, "3", 0},
		{[]string{"list secret/metadata/a/", "list secret/metadata/b/", "!list secret/metadata/c/"}, "2", 0},
		{[]string{"read auth/token/lookup-self"}, "", 0},
	} {
		activities, _ := Activities(requestsLike(c.asked))
		repairs := Remedies(activities)
		var amounts, lines []string
		for i := range activities {
			amount := fmt.Sprint(activities[i].amount)
			if !activities[i].Happened() {
				amount = "!" + amount
			}
			amounts = append(amounts, amount)
			lines = append(lines, activities[i].Listed())
		}
		g.Add(strings.Join(c.asked, ", "), append(lines, textOf(repairs))...)
		if got := strings.Join(amounts, " "); got != c.amounts || len(repairs) != c.repairs || strings.Contains(textOf(repairs), "reboot") {
			t.Errorf("%q: amounts %q, want %q; repairs %q", c.asked, got, c.amounts, repairs)
		}
	}
}

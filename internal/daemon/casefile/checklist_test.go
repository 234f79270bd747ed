package casefile

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestWhatAnIncidentLeavesToReplace(t *testing.T) {
	t.Parallel()
	alerts := asked("192.0.2.7", "read database/creds/app", "update pki/issue/web", "update auth/token/create-orphan", "read secret/data/a", "read secret/data//a",
		"!read secret/data/refused", "list secret/metadata/", "update secret/data/planted", "read sys/storage/raft/snapshot", "read transit/export/encryption-key/k")
	alerts[0].in.Alert.Record.Response.LeaseID = "database/creds/app/1"
	alerts[1].in.Alert.Record.Serial = "3a:0f"
	alerts[2].in.Alert.Record.Response.AuthAccessor = "orphan"
	var got []string
	for _, item := range itemsOf(alerts) {
		got = append(got, item.Kind+" "+item.Name)
	}
	if diff := cmp.Diff([]string{
		"token orphan", "keys unseal keys", "lease database/creds/app/1", "certificate pki/ 3a:0f", "secret secret/data/a", "secret secret/data/planted",
		"other sys/storage/raft/snapshot", "other transit/export/encryption-key/k",
	}, got); diff != "" {
		t.Error(diff)
	}
}

func TestWhichRequestTicksAnItemOff(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind            string
		after           time.Duration
		bySuspect, done bool
	}{{ItemSecret, time.Second, false, true}, {ItemSecret, -time.Second, false, false}, {ItemSecret, time.Second, true, false}, {ItemCertificate, time.Second, true, true}} {
		item := Item{Kind: c.kind, taken: now}
		if item.tickByLog(now.Add(c.after), c.bySuspect); item.Done != c.done {
			t.Errorf("%+v: %+v", c, item)
		}
	}
}

func TestAnItemThatIsTakenAgainOpensAgain(t *testing.T) {
	t.Parallel()
	alerts := asked("192.0.2.7", "read secret/data/a", "read secret/data/a")
	alerts[0].in.Now, alerts[1].in.Now = now, now.Add(time.Hour)
	list := Checklist{Items: itemsOf(alerts[:1])}
	word, err := list.Tick([]string{list.Items[0].ID}, "alice", "replaced", now.Add(time.Minute))
	again := itemsOf(alerts)[0]
	if again.tickByWord(word); err != nil || !list.Items[0].Done || again.Done {
		t.Errorf("%+v, then %+v: %v", list.Items[0], again, err)
	}
}

package storetest

import (
	"fmt"
	"testing"

	"custom-vault/internal/domain/observe"
	"custom-vault/internal/respond/response"
)

func testTheFateOfAnIntentFollowsItsPlan(t *testing.T, open Open) {
	s := open(t)
	for i, c := range []struct {
		intent, plan string
		effect       int64
		want         observe.Fate
	}{
		{"waiting", "", 0, observe.Open}, {"dropped", "", 0, observe.Void}, {"planned", response.PlanRunning, 1, observe.Open},
		{"planned", response.PlanClosed, 1, observe.Met}, {"planned", response.PlanPartly, 1, observe.Partly},
		{"planned", response.PlanPartly, 0, observe.Void}, {"planned", response.PlanFailed, 0, observe.Void},
		{"planned", response.PlanClosed, 0, observe.Void}, // the token was dead already
		{"planned", response.PlanFound, 0, observe.Void}, {"planned", response.PlanCancelled, 0, observe.Void},
	} {
		id := fmt.Sprint("int-", i)
		_, err := s.SQL.ExecContext(t.Context(), `INSERT INTO intents (id, cluster, action, severity, created, state, reason, detail)
  VALUES ($1,'prod','revoke',1,1,$2,'','{}')`, id, c.intent)
		if err == nil && c.plan != "" {
			_, err = s.SQL.ExecContext(t.Context(), `INSERT INTO plans
  (id, intent, cluster, action, state, started, deadline, ended, detail, effect)
  VALUES ($1,$1,'prod','revoke',$2,1,1,1,'{}',$3)`, id, c.plan, c.effect)
		}
		if err != nil {
			t.Fatal(err)
		}
		if fates, err := s.Fates(t.Context(), []string{"unknown", id}); err != nil || fates[id] != c.want {
			t.Errorf("%+v: %v, %v", c, fates, err)
		}
	}
}

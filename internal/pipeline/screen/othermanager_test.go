package screen

import (
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

// A response that a guard holds back has the id of a plan, and is never stored as one.
func TestOurOwnHeldResponseIsNoOrderOfAnotherManager(t *testing.T) {
	t.Parallel()
	for state, foreign := range map[string]bool{"held": false, "dispatched": true} {
		a, err := alert.Parse([]byte(`{"timestamp":"2026-12-26T13:18:20.384+0000","rule":{"level":8,"id":"100646","groups":["vault_response"]},` +
			`"agent":{"id":"001"},"id":"1.2","data":{"integration":"custom-vault","custom_vault":{"event":"response","event_id":"e",` +
			`"response":{"plan":"plan-f63ecfe62762455d","state":"` + state + `"}}},"location":"custom-vault"}`))
		if err != nil {
			t.Fatal(err)
		}
		plan, err := new(OtherManager).Find([]*alert.Alert{a}, func(string, time.Time) (bool, error) { return false, nil })
		if err != nil || (plan != nil) != foreign {
			t.Errorf("%s: %+v, %v", state, plan, err)
		}
	}
}

package responder_test

import (
	"database/sql"
	"testing"
	"time"

	"custom-vault/test/golden"
)

// edit changes the store's tables as anybody can who may write its file.
func (w *world) edit(t *testing.T, statement string) {
	t.Helper()
	db, err := sql.Open("sqlite", w.path)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	result, err := db.ExecContext(t.Context(), statement)
	if err != nil {
		t.Fatal(err)
	}
	if n, err := result.RowsAffected(); n == 0 || err != nil {
		t.Fatalf("%s: %d rows, %v", statement, n, err)
	}
}

// An intent is acted on as it was written, or not at all.
func TestAnIntentThatWasChangedIsNotCarriedOut(t *testing.T) {
	t.Parallel()
	for name, statement := range map[string]string{
		"another cluster":  `UPDATE intents SET cluster='staging'`,
		"another ground":   `UPDATE intents SET detail=replace(detail, 'bob', 'eve')`,
		"younger":          `UPDATE intents SET created=created+1`,
		"of another":       `UPDATE intents SET id='int-other'`,
		"without its hash": `UPDATE intents SET sum=''`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
				w.add("staging", "other", 2, obeys())
				w.want(t, "int-1", decision())
				w.edit(t, statement)
				w.respond(t)
				all := w.eventState(t)
				if len(w.sent()) != 0 || len(all) != 1 || all[0].state != "held" {
					t.Fatalf("orders %q, told %+v", w.sent(), all)
				}
				golden.Check(t, "", all[0].detail)
			})
		})
	}
}

// A plan that was interrupted goes on as it was, or ends, and then claims nothing that its row says.
func TestAPlanThatWasChangedIsNotGoneOnWith(t *testing.T) {
	t.Parallel()
	for name, statement := range map[string]string{
		"another cluster":  `UPDATE plans SET cluster='staging'`,
		"longer":           `UPDATE plans SET deadline=deadline+3600000`,
		"done, it says":    `UPDATE plans SET detail=replace(detail, 'unknown', 'sealed')`,
		"without its hash": `UPDATE plans SET sum=''`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
				w.add("staging", "other", 2, obeys())
				w.want(t, "int-1", decision())
				w.crash(t)
				w.edit(t, statement)
				time.Sleep(time.Second)
				w.respond(t)
				last := w.last(t)
				if len(w.sent()) != 0 || last.state != "partly" {
					t.Errorf("orders %q, told %+v", w.sent(), last)
				}
				golden.Check(t, "", last.detail, last.sentence)
			})
		})
	}
}

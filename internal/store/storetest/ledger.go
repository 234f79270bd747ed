package storetest

import (
	"strings"
	"testing"

	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

// entriesOf tells the kinds of the entries that the store's ledger has about an incident.
func entriesOf(t *testing.T, s DB, incident string) string {
	t.Helper()
	rows, err := s.Reader().LedgerOf(t.Context(), incident)
	if err != nil {
		t.Fatal(err)
	}
	var kinds []string
	for _, row := range rows {
		kinds = append(kinds, row.Kind)
	}
	return strings.Join(kinds, " ")
}

// Whoever keeps an intent or a plan writes it into the ledger, in the same transaction.
func testWhatIsDoneIsInTheLedger(t *testing.T, open Open) {
	s := open(t)
	commit := CommitOf("a")
	commit.Intents[0].Detail = `{"incident":"inc-a","plan":"plan-a"}`
	for range 2 { // the line may be read again after a crash
		if err := s.Commit(t.Context(), commit); err != nil {
			t.Fatal(err)
		}
	}
	if got := entriesOf(t, s, "inc-a"); got != "decided" {
		t.Errorf("the ledger has %q", got)
	}
	for range 2 {
		save(t, s.Store, response.Change{At: now, Entries: []ledger.Entry{{Kind: ledger.Dropped, ID: "dropped", Incident: "inc-a", At: now}}})
	}
	if got := entriesOf(t, s, "inc-a"); got != "decided dropped" {
		t.Errorf("the ledger has %q", got)
	}
}

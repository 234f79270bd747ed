package pipeline

import (
	"testing"

	"custom-vault/internal/domain/escalation"
)

// The first of two signals was found before a restart. They justify together what neither does alone, all the same.
func TestWhatRulesHaveFoundOutlivesARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	rules, err := escalation.Compile("test", []escalation.Rule{
		{Name: "first", When: `operation == "read"`, Family: "D", Severity: 9, Action: escalation.Watch},
		{Name: "second", When: `operation == "delete"`, Family: "E", Severity: 9, Action: escalation.Watch},
		{Name: "both", When: `len(families) == 2 and len(session.signals) >= 2`, Action: escalation.Notify},
	})
	if err != nil {
		t.Fatal(err)
	}
	w.deps.Rules = rules
	if d := w.handle(t, lineOf("1", "100611", 3, "bob")).Decided[0]; d.Decision.Action != escalation.Watch {
		t.Fatalf("%+v", d.Decision)
	}
	memories, err := w.store.Memories(t.Context(), MemoryOfFindings, recordedAt.AddDate(0, 0, -1))
	if err != nil || len(memories) != 2 { // of the subject, and of its session
		t.Fatalf("%d memories, %v", len(memories), err)
	}
	w.restart(t)
	if unread := w.RestoreFindings(append(memories, memories[0])); unread != 0 {
		t.Errorf("%d cannot be read", unread)
	}
	if d := w.handle(t, lineOf("2", "100618", 3, "bob")).Decided[0]; d.Decision.Action != escalation.Notify || d.Decision.Rule != "both" {
		t.Errorf("%+v", d.Decision)
	}
}

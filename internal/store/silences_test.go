package store

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
)

func TestSilencesAreBoundedAndEndByThemselves(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	add := func(id string, at time.Time) error {
		return s.AddSilence(t.Context(), escalation.Silence{ID: id, Begin: at, Until: at.Add(time.Hour)}, ledger.Entry{Kind: ledger.Silenced, At: at, Text: id})
	}
	count := func(at time.Time) int {
		all, err := s.Silences(t.Context(), at)
		if err != nil {
			t.Fatal(err)
		}
		return len(all)
	}
	for i := range escalation.MaxSilences {
		if err := add(fmt.Sprint(i), now); err != nil {
			t.Fatal(err)
		}
	}
	if err := add("more", now); !errors.Is(err, ErrSilences) {
		t.Errorf("one too many: %v", err)
	}
	end := func(id string) error {
		return s.EndSilence(t.Context(), id, ledger.Entry{Kind: ledger.Silenced, At: now, Text: "ended"})
	}
	if err := end("7"); err != nil || count(now) != escalation.MaxSilences-1 {
		t.Errorf("%d are left: %v", count(now), err)
	}
	if err := end("7"); !errors.Is(err, ErrNoSilence) {
		t.Errorf("ended twice: %v", err)
	}
	later := now.Add(time.Hour)
	if n := count(later); n != 0 {
		t.Errorf("%d go on when they are over", n)
	}
	if err := add("later", later); err != nil || count(now) != 1 {
		t.Errorf("%d are kept: %v", count(now), err)
	}
}

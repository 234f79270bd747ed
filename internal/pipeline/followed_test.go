package pipeline

import (
	"testing"

	"custom-vault/internal/domain/alert"
)

func TestASealWithoutAPlanIsNotCountedToOurs(t *testing.T) {
	for plan, want := range map[string]bool{"": false, "plan-1": true} {
		if _, ours := sealing(&alert.Alert{Report: &alert.Report{Level: alert.ReportSuccess, Plan: plan}}); ours != want {
			t.Errorf("plan %q: may be ours: %t", plan, ours)
		}
	}
}

package view

import (
	"strings"
	"testing"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/response"
)

// Exit codes are what scripts go by.
func TestTheExitCodeOfAnOrder(t *testing.T) {
	t.Parallel()
	for state, want := range map[string]int{
		response.PlanClosed: exit.Done, response.PlanFound: exit.Done, response.PlanPartly: exit.Unproved, response.PlanFailed: exit.Failed,
		response.PlanCancelled: exit.Held, response.StandingHeld: exit.Held,
	} {
		if got := (Ordered{response.Standing{State: state}}).ExitCode(); got != want {
			t.Errorf("%s: exit code %d, want %d", state, got, want)
		}
	}
}

func TestADryRunShowsWhatIsMissing(t *testing.T) {
	t.Parallel()
	for met, want := range map[bool]int{true: exit.Done, false: exit.Unproved} {
		checked := Checked{Conditions: []service.Condition{{About: "vault-1", Met: true}, {About: "vault-2", Met: met}}}
		var text strings.Builder
		must(t, checked.Write(&text, now))
		if checked.ExitCode() != want || strings.Contains(text.String(), "NOT READY    vault-2") == met {
			t.Errorf("exit code %d:\n%s", checked.ExitCode(), &text)
		}
	}
}

func TestAnApprovalWarnsOfUnreadAlerts(t *testing.T) {
	t.Parallel()
	for _, unread := range []bool{true, false} {
		var text strings.Builder
		must(t, Approvals{{Unread: unread}}.Write(&text, now))
		if strings.Contains(text.String(), "caution") != unread {
			t.Errorf("unread %t:\n%s", unread, &text)
		}
	}
}

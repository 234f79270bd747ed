package groups

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/wazuh"
)

func TestMembershipFollowsTheAPIAndOutlastsItsFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls int
		var down error
		members := map[wazuh.AgentID][]string{"007": {"default", "vault"}, "008": {"default"}, "009": {"vault"}}
		c := newCache(func(_ context.Context, id wazuh.AgentID) ([]string, error) { calls++; return members[id], down })
		expect := func(when string, agent wazuh.AgentID, member bool, asked int) {
			t.Helper()
			got := c.InGroup(agent, "vault")
			synctest.Wait()
			if got != member || calls != asked {
				t.Fatalf("%s: member %v after %d calls, want %v after %d", when, got, calls, member, asked)
			}
		}
		expect("the first line of a new pod", "007", true, 1)
		expect("its second line", "007", true, 1)
		expect("another machine", "008", false, 2)

		down = errors.New("refused")
		time.Sleep(time.Hour)
		expect("a known agent while the API is down", "007", true, 3)
		expect("a new one meanwhile", "009", false, 3)

		down, members["007"] = nil, nil
		time.Sleep(maxAge)
		expect("the new one when the API is back", "009", true, 4)
		expect("the line that starts a refresh", "007", true, 5)
		expect("an agent that has left the group", "007", false, 5)
	})
}

func TestAnUnknownAgentIsAskedAboutSoonAfterAFailureAndRarelyDuringAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls, failures := 0, 1
		c := newCache(func(context.Context, wazuh.AgentID) ([]string, error) {
			calls++
			if calls <= failures {
				return nil, errors.New("invalid token")
			}
			return []string{"vault"}, nil
		})
		c.InGroup("001", "vault")
		time.Sleep(time.Second)
		if !c.InGroup("001", "vault") {
			t.Error("a second after one failure, the agent's lines still do not count")
		}

		calls, failures = 0, 1000
		for range 300 {
			c.InGroup("002", "vault")
			time.Sleep(time.Second)
		}
		if calls > 15 { // the API blocks an address after 50 failed logins in five minutes
			t.Errorf("%d calls in five minutes", calls)
		}
	})
}

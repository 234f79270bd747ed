package activeresponse

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/wazuhapi"
	"custom-vault/test/golden"
)

// row is an agent as the manager lists it.
type row struct {
	ID, Status, Version string
	Group               []string
	LastKeepAlive       time.Time
}

// managed is a manager with some agents.
type managed struct {
	policies string
	agents   []row
	config   map[string]string // by agent: its answer about active responses; "hangs": none in time
	refused  bool              // the user may not look at any agent
	asked    []string
}

func (m *managed) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.asked = append(m.asked, r.URL.Path)
	w.Header().Set("Content-Type", "application/json")
	problem := func(status, code int) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"title":"t","detail":"d","error":%d}`, code)
	}
	id := strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, "/agents/"), "/config/com/active-response")
	switch {
	case strings.HasSuffix(r.URL.Path, "/authenticate"):
		fmt.Fprint(w, `{"data":{"token":"t"},"error":0}`)
	case strings.HasSuffix(r.URL.Path, "/policies"):
		fmt.Fprintf(w, `{"data":{%s"rbac_mode":"white"},"error":0}`, m.policies)
	case r.URL.Path == "/agents" && m.refused:
		problem(http.StatusForbidden, 4000)
	case r.URL.Path == "/agents":
		var listed []map[string]any
		for _, a := range m.agents {
			listed = append(listed, map[string]any{"id": a.ID, "status": a.Status, "version": a.Version, "group": a.Group, "node_name": "manager-" + a.ID, "lastKeepAlive": a.LastKeepAlive.Format(time.RFC3339)})
		}
		text, _ := json.Marshal(listed)
		fmt.Fprintf(w, `{"data":{"affected_items":%s,"failed_items":[{"error":{"code":1701,"message":"m"},"id":["009"]}]},"error":0}`, text)
	case m.config[id] == "hangs":
		problem(http.StatusInternalServerError, 3021)
	case m.config[id] == "no execd":
		problem(http.StatusBadRequest, 1116)
	default:
		fmt.Fprintf(w, `{"data":{"active-response":{"disabled":%q}},"error":0}`, m.config[id])
	}
}

func lookoutOf(t *testing.T, m *managed, now func() time.Time) *Lookout {
	t.Helper()
	server := httptest.NewTLSServer(m)
	t.Cleanup(server.Close)
	client, err := wazuhapi.New(wazuhapi.Config{
		Addresses: []string{server.URL}, CAPEM: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), User: "u",
		Password: func() ([]byte, error) { return []byte("p"), nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return NewLookout(client, now)
}

const may = `"active-response:command":{"agent:group:vault":"allow"},`

func TestAnAgentThatWouldNotObeyIsFoundBeforeItIsNeeded(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
	in := []string{"vault"}
	m := &managed{
		policies: may, config: map[string]string{"001": "no", "005": "yes", "006": "no execd"},
		agents: []row{
			{"001", "active", "Wazuh v4.14.4", in, now.Add(-9 * time.Second)},
			{"002", "active", "Wazuh v4.14.4", []string{"web"}, now},
			{"003", "disconnected", "Wazuh v4.14.4", in, now.Add(-time.Hour)},
			{"004", "active", "Wazuh v4.1.5", in, now},
			{"005", "active", "Wazuh v4.14.4", in, now},
			{"006", "active", "Wazuh v4.14.4", in, now},
			{"007", "active", "Wazuh v4.14.4", in, now.Add(-10 * time.Minute)},
			{"008", "never_connected", "", in, time.Time{}},
		},
	}
	unready, err := lookoutOf(t, m, func() time.Time { return now }).Check(t.Context(), []wazuh.AgentID{"001", "002", "003", "004", "005", "006", "007", "008", "009"})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, u := range unready {
		got = append(got, fmt.Sprintf("%s %s", u.Agent, u.Obstacle))
		golden.Check(t, string(u.Agent), u.Why)
	}
	want := []string{"002 not-permitted", "003 away", "004 too-old", "005 disabled", "006 away", "007 away", "008 away", "009 away"}
	if !slices.Equal(got, want) {
		t.Errorf("got %s", strings.Join(got, "\n    "))
	}
}

func TestAnAgentAtAnotherManagerIsFound(t *testing.T) {
	t.Parallel()
	in := []string{"vault"}
	lookout := lookoutOf(t, &managed{
		policies: may, config: map[string]string{"001": "no", "002": "no"},
		agents: []row{{"001", "active", "Wazuh v4.14.4", in, time.Now()}, {"002", "active", "Wazuh v4.14.4", in, time.Now()}},
	}, time.Now)
	lookout.Nodes = []string{"manager-001"}
	unready, err := lookout.Check(t.Context(), []wazuh.AgentID{"001", "002"})
	if err != nil || len(unready) != 1 || unready[0].Agent != "002" || unready[0].Obstacle != Elsewhere {
		t.Errorf("%+v, %v", unready, err)
	}
}

// Without agent:read nothing is known of an agent, but for the right to command it.
func TestAUserWhoSeesNoAgentIsToldApart(t *testing.T) {
	t.Parallel()
	for policies, want := range map[string]Obstacle{may: Unseen, `"active-response:command":{"agent:id:002":"allow"},`: NotPermitted} {
		unready, err := lookoutOf(t, &managed{policies: policies, refused: true}, time.Now).Check(t.Context(), []wazuh.AgentID{"001"})
		if err != nil || len(unready) != 1 || unready[0].Obstacle != want {
			t.Errorf("%s: %+v, %v", policies, unready, err)
		}
	}
}

// While the manager waits for such an agent, it passes no order on to anybody.
func TestAnAgentThatHangsIsLeftAloneForAWhile(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)
	m := &managed{policies: may, config: map[string]string{"001": "hangs"}}
	lookout := lookoutOf(t, m, func() time.Time { return now })
	look := func(after time.Duration, asked int) {
		t.Helper()
		now = now.Add(after)
		m.agents, m.asked = []row{{"001", "active", "Wazuh v4.14.4", []string{"vault"}, now}}, nil
		unready, err := lookout.Check(t.Context(), []wazuh.AgentID{"001"})
		if err != nil || len(unready) != 1 || unready[0].Obstacle != Away {
			t.Errorf("%+v, %v", unready, err)
		}
		if n := strings.Count(strings.Join(m.asked, " "), "/config/"); n != asked {
			t.Errorf("the agent was asked %d times, want %d", n, asked)
		}
	}
	look(0, 1)
	look(5*time.Minute, 0)
	look(time.Hour, 1)
}

func TestAManagerThatDoesNotTellIsAnError(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if unready, err := lookoutOf(t, &managed{policies: may}, time.Now).Check(ctx, []wazuh.AgentID{"001"}); !errors.Is(err, context.Canceled) {
		t.Errorf("%+v, %v", unready, err)
	}
}

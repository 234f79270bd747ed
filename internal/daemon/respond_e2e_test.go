package daemon_test

import (
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/store/sqlite"
	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

// responded reads events until one tells that a response has come to a state.
func (m *machine) responded(state string) gjson.Result {
	m.t.Helper()
	return m.event("response", func(e gjson.Result) bool { return e.Get("response.state").String() == state })
}

// event reads events until one of a kind is wanted.
func (m *machine) event(kind string, wanted func(gjson.Result) bool) gjson.Result {
	m.t.Helper()
	b := make([]byte, 1<<16)
	must(m.t, m.queue.SetReadDeadline(time.Now().Add(patience)))
	for {
		n, err := m.queue.Read(b)
		if err != nil {
			m.t.Fatalf("the event of kind %s did not come: %v", kind, err)
		}
		_, body, _ := strings.Cut(string(b[:n]), "{")
		if e := gjson.Get("{"+body, "custom_vault"); e.Get("event").String() == kind && wanted(e) {
			return e
		}
	}
}

// The agent is away, so it is told again every two seconds. SIGHUP takes the arming away in the middle of that.
func TestAReloadToObserveStopsAPlanThatIsUnderWay(t *testing.T) {
	t.Parallel()
	client := newWazuhAPI(t, func(string) string { return agentNotActive })
	m := newMachine(t)
	m.arm(client, "armed", client.Server)
	m.start()
	m.alerts(alertLine("1.1", 12))
	client.await(t, 2)
	m.arm(client, "observe", client.Server)
	m.reload <- syscall.SIGHUP
	m.hears("READY=1")
	orders := client.count()
	e := m.responded("failed")
	golden.Check(t, "the detail", golden.MaskTimes(e.Get("response.detail").String()))
	if got := client.count(); got != orders {
		t.Errorf("%d orders, %d of them before the reload", got, orders)
	}
	m.until("no plan runs", func(s service.Status) bool { return s.Responses.Running == 0 })
	if err := m.end(); err != nil {
		t.Error(err)
	}
}

// Cluster c1 cannot be asked, and its agent's orders hang in the API. Cluster c2 is sealed meanwhile.
func TestAClusterThatHangsDelaysNoOther(t *testing.T) {
	t.Parallel()
	var nodes []*vaultfake.Server
	for range 2 {
		node, err := vaultfake.Start(vaultfake.Good, "t", "own")
		must(t, err)
		t.Cleanup(node.Close)
		nodes = append(nodes, node)
	}
	nodes[0].Always("sys/seal-status", nodes[0].Hang())
	client := newWazuhAPI(t, func(agent string) string {
		if agent == "001" {
			return ""
		}
		nodes[1].Seal(true)
		return orderSent
	})
	m := newMachine(t)
	m.arm(client, "armed", nodes...)
	m.start()
	m.alerts(alertLine("1.1", 12))
	client.await(t, 1)
	m.alerts(strings.ReplaceAll(alertLine("1.2", 12), `"id":"001"`, `"id":"002"`))
	if e := m.responded("sealed"); e.Get("cluster").String() != "c2" {
		t.Errorf("told %s", e)
	}
	m.until("the other plan runs on", func(s service.Status) bool { return s.Responses.Running == 1 })
	if err := m.end(); err != nil {
		t.Error(err)
	}
}

// The daemon seals, a person unseals, and an alert about the same reads comes late. Then the daemon is restarted, and
// one more comes. Neither seals again, and that the seal was undone is kept.
func TestASealThatWasUndoneIsNotRepeatedForOldReads(t *testing.T) {
	t.Parallel()
	node, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(node.Close)
	client := newWazuhAPI(t, func(string) string { node.Seal(true); return orderSent })
	m := newMachine(t)
	m.arm(client, "armed", node)
	m.start()
	late := []string{alertLine("1.2", 12), alertLine("1.3", 12)}
	m.alerts(alertLine("1.1", 12))
	m.responded("sealed")
	node.Seal(false)
	m.until("the node is known to serve again, and that is kept", func(s service.Status) bool {
		return strings.Contains(m.said.String(), "closed=false") && !strings.Contains(codesOf(s.Faults), string(catalog.SealedByUs))
	})
	for i, line := range late {
		m.alerts(line)
		if e := m.decided("1." + strconv.Itoa(i+2)); !strings.Contains(e.Get("decision").Raw, "moved-on") {
			t.Errorf("told %s", e)
		}
		if err := m.end(); err != nil {
			t.Error(err)
		}
		if i == 0 {
			m.start()
		}
	}
	if got := client.count(); got != 1 {
		t.Errorf("%d orders", got)
	}
	s, err := sqlite.Open(t.Context(), m.path("state"))
	must(t, err)
	t.Cleanup(func() { s.Close() })
	if plans, err := s.LastPlans(t.Context(), escalation.Seal); err != nil || len(plans) != 1 || plans[0].Reopened.IsZero() {
		t.Errorf("plans %+v, %v", plans, err)
	}
}

// decided reads events until one tells what was decided about an alert.
func (m *machine) decided(alert string) gjson.Result {
	m.t.Helper()
	return m.event("enriched", func(e gjson.Result) bool { return e.Get("alert_id").String() == alert })
}

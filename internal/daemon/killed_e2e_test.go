package daemon_test

import (
	"database/sql"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/test/vaultfake"
)

// The daemon is killed at a random moment, from the alert to the end of the plan, and started again. There is one plan,
// and it closes the cluster: never a second one, never none.
func TestWhereverTheDaemonIsKilledThereIsOnePlanAndItCloses(t *testing.T) {
	t.Parallel()
	for range *kills {
		after := rand.N(250 * time.Millisecond)
		t.Run(after.String(), func(t *testing.T) {
			node, err := vaultfake.Start(vaultfake.Good, "t", "own")
			must(t, err)
			t.Cleanup(node.Close)
			client := newWazuhAPI(t, func(string) string {
				time.AfterFunc(50*time.Millisecond, func() { node.Seal(true) })
				return orderSent
			})
			m := newMachine(t)
			m.arm(client, "armed", node)
			daemon := m.startProcess()
			m.alerts(alertLine("1.1", 12))
			time.Sleep(after)
			must(t, daemon.Process.Kill())
			_ = daemon.Wait()
			daemon = m.startProcess()
			m.until("the cluster is known to be sealed by us", func(s service.Status) bool { // the event may come late, since it may have left
				return s.Responses.Running+s.Responses.Waiting == 0 && strings.Contains(codesOf(s.Faults), string(catalog.SealedByUs))
			})
			must(t, daemon.Process.Signal(syscall.SIGTERM))
			must(t, daemon.Wait())
			db, err := sql.Open("sqlite", filepath.Join(m.path("state"), "state.db"))
			must(t, err)
			defer db.Close()
			var plans, closed int
			must(t, db.QueryRowContext(t.Context(), `SELECT COUNT(*), SUM(CASE WHEN state='closed' THEN 1 ELSE 0 END) FROM plans`).Scan(&plans, &closed))
			if orders := client.count(); plans != 1 || closed != 1 || orders < 1 || orders > 2 {
				t.Errorf("%d plans, %d of them closed, %d orders", plans, closed, orders)
			}
		})
	}
}

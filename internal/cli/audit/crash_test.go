package audit

import (
	"bufio"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/sealwatch"
)

var kills = flag.Int("kills", 10, "how often the process is killed that seals clusters")

// sealerIn names the folder in which this program seals clusters until it is killed, in place of running tests.
const sealerIn = "AUDIT_TEST_SEALER_IN"

func TestMain(m *testing.M) {
	if dir := os.Getenv(sealerIn); dir != "" {
		fmt.Fprintln(os.Stderr, sealClusters(dir)) // it returns only where it fails
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// vault is a cluster of one node that obeys every order. What was ordered is also in a file, as an outside witness.
type vault struct {
	witness *os.File
	sealed  atomic.Bool
}

func (v *vault) Carry(_ context.Context, order response.Order) (response.Receipt, error) {
	_, err := fmt.Fprintln(v.witness, order.Content().Plan)
	v.sealed.Store(true)
	return response.Receipt{Delivery: response.Sent}, err
}

func (v *vault) Probe(context.Context, string, string) (sealwatch.NodeStatus, error) {
	return sealwatch.NodeStatus{Sealed: v.sealed.Load()}, nil
}

func (v *vault) Leads(context.Context, string, string) (bool, error) { return true, nil }

func (v *vault) Words(string) map[string]sealwatch.Word { return nil }

// sealClusters decides to seal the cluster, has it done, and unseals it, again and again.
func sealClusters(dir string) error {
	ctx := context.Background()
	s, err := sqlite.Open(ctx, filepath.Join(dir, "state"))
	if err != nil {
		return err
	}
	witness, err := os.OpenFile(filepath.Join(dir, "orders"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	v, ended := &vault{witness: witness}, make(chan string, 10)
	r := responder.New(responder.Config{
		Store: s, Carrier: v, Prober: v,
		Site: response.Site{
			Targets: []response.Target{{Name: "prod", Nodes: []response.TargetNode{{Name: "vault-1", Agent: "001"}}}},
			Budgets: map[escalation.Action]escalation.Budget{escalation.Seal: {Hour: 1 << 30, Day: 1 << 30}},
		},
		Guards: func(context.Context, string, *alert.Alert) (escalation.State, error) {
			return escalation.State{Cluster: "prod", Armed: map[escalation.Action]struct{}{escalation.Seal: {}}, SealBudget: 1 << 30, StaleAfter: time.Hour}, nil
		},
		Report: func(what any) {
			switch what := what.(type) {
			case response.Held:
				ended <- what.Reason
			case response.Ended:
				ended <- ""
			}
		},
	})
	left, err := s.Backlog(ctx)
	if err != nil {
		return err
	}
	go func() { _ = r.Run(ctx) }()
	for range left.Waiting + left.Running { // what the process before has left is done first
		<-ended
	}
	for {
		v.sealed.Store(false)
		fmt.Println("goes on")
		plan := response.NewPlanID()
		intent, err := response.NewIntent(sha256.Sum256([]byte(plan)), "prod", response.Trigger{
			Decision: escalation.Decision{Action: escalation.Seal, Wanted: escalation.Seal, Rule: "theft"}, Plan: plan, Incident: "inc-1",
			Evidence: response.Evidence{Agent: "001", Kind: alert.KindAudit, Alerted: time.Now(), Recorded: time.Now()},
		}, time.Now())
		if err != nil {
			return err
		}
		if err := s.Commit(ctx, store.Commit{At: time.Now(), Intents: []response.Intent{intent}}); err != nil {
			return err
		}
		r.Wake()
		if held := <-ended; held != "" {
			return errors.New(held)
		}
	}
}

// Wherever a process is killed that seals clusters, the ledger is sound. It has every order that left, and names
// exactly the acts of which nobody knows how they ended.
func TestAKilledProcessLeavesASoundLedgerThatNamesWhatIsInDoubt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "state"), 0o700); err != nil {
		t.Fatal(err)
	}
	inDoubt, ended := 0, 0
	for round := range *kills {
		steps := rand.IntN(4) // 0: while it starts
		if round == 0 {
			steps = 1
		}
		killSealer(t, dir, steps)
		kept, err := sqlite.OpenReader(filepath.Join(dir, "state"))
		if err != nil {
			t.Fatal(err)
		}
		report, err := Verify(t.Context(), kept, nil, nil, sqlite.InUse(filepath.Join(dir, "state")))
		if err != nil || !report.Sound() {
			t.Fatalf("%+v, %v", report.Problems, err)
		}
		known := make(map[string]bool) // plans, and whether they ended
		if err := kept.Ledger(t.Context(), 0, func(row ledger.Row) bool {
			e, err := row.Decode()
			known[e.Act] = e.Ends
			return err == nil
		}); err != nil {
			t.Fatal(err)
		}
		if err := kept.Close(); err != nil {
			t.Fatal(err)
		}
		doubtful := make([]string, 0, len(report.Open))
		for _, act := range report.Open {
			if !act.Doubt {
				t.Errorf("%s is not in doubt", act.ID)
			}
			doubtful = append(doubtful, act.ID)
		}
		slices.Sort(doubtful)
		if diff := cmp.Diff(unfinished(t, dir), doubtful); diff != "" {
			t.Errorf("acts in doubt (-those that did not end +the ledger's):\n%s", diff)
		}
		for _, plan := range orders(t, dir) {
			if _, ok := known[plan]; !ok {
				t.Errorf("an order of %s left, and the ledger does not have it", plan)
			}
		}
		inDoubt += len(doubtful)
		ended = len(slices.Collect(maps.Keys(known))) - len(doubtful)
	}
	t.Logf("killed %d times: %d acts ended, %d were in doubt", *kills, ended, inDoubt)
	if ended == 0 {
		t.Error("no act ever ended")
	}
}

// killSealer starts a process that seals, lets it go so many steps, and kills it at some point of the next one.
func killSealer(t *testing.T, dir string, steps int) {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	sealer := exec.Command(program)
	sealer.Env = append(os.Environ(), sealerIn+"="+dir)
	var said strings.Builder
	sealer.Stderr = &said
	out, err := sealer.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := sealer.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(out)
	for ; steps > 0 && lines.Scan(); steps-- {
	}
	time.Sleep(time.Duration(rand.Int64N(int64(20 * time.Millisecond)))) // the point is a random one
	_ = sealer.Process.Kill()
	for lines.Scan() { // until it is gone
	}
	if _ = sealer.Wait(); said.Len() > 0 {
		t.Fatal(said.String())
	}
}

// orders are the plans of which orders have left.
func orders(t *testing.T, dir string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "orders"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	return strings.Fields(string(text))
}

// unfinished are the plans that run and the decisions that wait, by the store's other tables.
func unfinished(t *testing.T, dir string) []string {
	t.Helper()
	db, err := sql.Open("sqlite", filepath.Join(dir, "state", "state.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	rows, err := db.QueryContext(t.Context(), `SELECT id FROM plans WHERE state='running'
  UNION SELECT json_extract(detail, '$.plan') FROM intents WHERE state='waiting' ORDER BY 1`)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	all := []string{}
	for rows.Next() {
		var one string
		if err := rows.Scan(&one); err != nil {
			t.Fatal(err)
		}
		all = append(all, one)
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return all
}

package service_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

type world struct {
	*service.Service
	store *memoryStore
}

// newWorld has an open incident inc-1, and a seal that waits for two people.
func newWorld(t *testing.T) (w *world, approvalID string) {
	t.Helper()
	now, target := time.Now(), response.Target{Name: "prod", Nodes: []response.TargetNode{{Name: "vault-1", Agent: "001"}}}
	terms := approval.Terms{Needed: 2, Within: time.Hour}
	asked := approval.New(target, response.Trigger{
		Decision: escalation.Decision{Action: escalation.Notify, Wanted: escalation.Seal, Asks: escalation.Seal, Rule: "r"},
		AlertID:  "1.2", Subject: "entity:e", Name: "mallory", Evidence: response.Evidence{Alerted: now},
	}, terms, now)
	w = &world{store: &memoryStore{
		incidents: []incident.Incident{{ID: "inc-1", Cluster: "prod", Subject: "entity:e", Name: "mallory", Opened: now, Last: now,
			Alerts: 1}},
		approvals: map[string]approval.Approval{asked.ID: asked},
	}}
	cfg := config.Config{Clusters: []config.Cluster{{Name: "prod"}}}
	cfg.Decide.HaltFile, cfg.Store.Dir = filepath.Join(t.TempDir(), "halt"), t.TempDir()
	w.Service = service.New(service.Deps{
		Config: cfg, Store: w.store, Silences: w.store, Records: w.store,
		Approvals: approval.NewDesk(approval.Config{
			Store: w.store, Targets: []response.Target{target}, Terms: func(escalation.Action) approval.Terms { return terms },
			ClusterState: func(context.Context, string) (escalation.State, error) { return escalation.State{}, nil },
		}),
		Responder: readyCluster{store: w.store}, Readiness: readyCluster{}, Vault: readyCluster{}, HaltLock: new(sync.Mutex),
		Learner: pipeline.NewMemory(), OnOrder: func() {}, Committed: func() {},
		Report: func(what any) { t.Errorf("reported: %+v", what) },
	})
	return w, asked.ID
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The service has no parts here, so a method that gets past its check panics. A new method fails until it has a row.
func TestEveryMethodChecksItsRightFirst(t *testing.T) {
	t.Parallel()
	needs := map[string]access.Right{}
	for right, methods := range map[access.Right]string{
		access.Look: "Status Approvals Answer Silences Ordered Destinations Baseline ProtectedNames",
		access.Halt: "Halt", access.Resume: "Resume",
		access.Silence: "Silence EndSilence RemoveDecoy ResetBaseline Learn Counted",
		access.Close: "CloseIncident CloseIncidents Acknowledge Assign " +
			"AddComment Rotate", access.Seal: "Release Preview Conditions Order",
		access.Revoke: "Revoke Revocable Undo", access.Drill: "SendSample",
		access.Read: "Incidents Incident Alerts Month Certificate Ledger Explain WriteTest " +
			"Queue Headers Restrictions SealImpact LedgerPage AccessList " +
			"Browse Case Checklist Profile Trust Overview InviteSelf RecordSignature",
		access.Secrets: "Secret Unused Secrets Identities IdentityUsage Leak Decoys CreateDecoy TestDecoy",
		access.Invite:  "Invite IssueToken Credentials RemoveCredentials", access.Accept: "NewRules AcceptRules", access.Pin: "Pin",
	} {
		for method := range strings.FieldsSeq(methods) {
			needs[method] = right
		}
	}
	for method, call := range reflect.ValueOf(service.New(service.Deps{})).Methods() {
		right := needs[method.Name]
		others := where(append(access.Rights(), access.Read), func(r access.Right) bool { return r != right && right != access.Look })
		args := []reflect.Value{reflect.ValueOf(t.Context()), reflect.ValueOf(consoleUser("ann", others...))}
		for i := len(args); i < call.Type().NumIn(); i++ {
			arg := reflect.Zero(call.Type().In(i))
			if arg.Type() == reflect.TypeFor[response.Command]() {
				arg = reflect.ValueOf(response.Command{Action: escalation.Seal})
			}
			args = append(args, arg)
		}
		results := call.Call(args)
		err, _ := results[len(results)-1].Interface().(error)
		if refused, ok := errors.AsType[*access.Refused](err); !ok || refused.Right != right {
			t.Errorf("%s without the right %q: %v", method.Name, right, err)
		}
	}
}

func TestAConsoleUserActsOnASecondStore(t *testing.T) {
	t.Parallel()
	w, _ := newWorld(t)
	ctx, ann := t.Context(), consoleUser("ann", append(access.Rights(), access.Read)...)
	halted, err := w.Halt(ctx, ann, service.Reason{Why: "maintenance"})
	must(t, err)
	again, err := w.Halt(ctx, ann, service.Reason{})
	must(t, err)
	resumed, err := w.Resume(ctx, ann, service.Reason{})
	must(t, err)
	if !halted.Changed || again.Changed || !resumed.Changed {
		t.Errorf("halt %+v, again %+v, resume %+v", halted, again, resumed)
	}
	silence, err := w.Silence(ctx, ann, escalation.Silence{Subject: "bob", Why: "a migration", Until: time.Now().Add(time.Hour)})
	must(t, err)
	_, err = w.EndSilence(ctx, ann, silence.ID)
	must(t, err)
	_, err = w.CloseIncident(ctx, ann, service.Closing{ID: "last", Verdict: incident.Benign, Why: "a test"})
	must(t, err)

	var entries []string
	must(t, w.Ledger(ctx, ann, "", 0, func(row ledger.Row) bool {
		e, err := row.Decode()
		must(t, err)
		entries = append(entries, string(e.Kind)+" "+e.By)
		return true
	}))
	var want []string
	for _, kind := range []ledger.Kind{ledger.Halted, ledger.Resumed, ledger.Silenced, ledger.Silenced, ledger.Closed} {
		want = append(want, string(kind)+" ann")
	}
	if !slices.Equal(entries, want) || len(w.store.events) != 3 {
		t.Errorf("the ledger has %q, and there are %d events", entries, len(w.store.events))
	}
	list, err := w.Incidents(ctx, ann, casefile.Wanted{})
	must(t, err)
	shown, err := w.Incident(ctx, ann, "inc-1")
	must(t, err)
	if len(list.Incidents) != 1 || list.Incidents[0].Verdict != string(incident.Benign) || shown.Verdict == nil ||
		shown.Verdict.By != "ann" {
		t.Errorf("listed %+v, shown %+v", list, shown.Verdict)
	}
}

func TestAnOrderBearsThePrincipalsNameWhateverTheRequestSays(t *testing.T) {
	t.Parallel()
	w, _ := newWorld(t)
	ann := consoleUser("ann", access.Seal)
	if _, err := w.Order(t.Context(), ann, response.Command{Action: escalation.Seal, Why: " "}); !errors.Is(err, service.ErrHeld) {
		t.Errorf("without a reason: %v", err)
	}
	begun, err := w.Order(t.Context(), ann, response.Command{Action: escalation.Seal, Why: "a theft", By: "eve"})
	must(t, err)
	if stored := fmt.Sprint(w.store.intents); len(w.store.intents) != 1 || !strings.Contains(stored, `"ann"`) || strings.Contains(stored, `"eve"`) {
		t.Errorf("stored %s", stored)
	}
	if now, err := w.Ordered(t.Context(), ann, begun.Plan); err != nil || now.Cluster != "prod" {
		t.Errorf("%+v, %v", now, err)
	}
	if _, err := w.Ordered(t.Context(), ann, "plan-0"); !errors.Is(err, service.ErrUnknown) {
		t.Errorf("an unknown plan: %v", err)
	}
}

func TestTheTwoPersonRuleHoldsForConsoleUsers(t *testing.T) {
	t.Parallel()
	w, id := newWorld(t)
	approve := access.Approving(escalation.Seal)
	sudo := access.Table{}.Principal(access.UnixUser{Login: 1000}, func(uint32) string { return "ann" })
	for _, step := range []struct {
		name  string
		who   access.Principal
		want  error
		state approval.State
	}{
		{"the first yes", consoleUser("ann", approve), nil, approval.Waiting},
		{"the same account", consoleUser("ann", approve), approval.ErrAnswered, approval.Waiting},
		{"a Unix user, who may be the same person", sudo, approval.ErrNameless, approval.Waiting},
		{"another account", consoleUser("ben", approve), nil, approval.Approved},
	} {
		_, err := w.Answer(t.Context(), step.who, service.Answer{ID: id, Yes: true})
		if state := w.store.approvals[id].State; !errors.Is(err, step.want) || state != step.state {
			t.Fatalf("%s: %s, %v", step.name, state, err)
		}
	}
	if by := w.store.entries[1].By; len(w.store.intents) != 1 || by != "ben (account sso:ben)" {
		t.Errorf("%d intents; the ledger names %q", len(w.store.intents), by)
	}
}

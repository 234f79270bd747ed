package health

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/wazuh/follow"
)

var now = time.Date(2026, 11, 24, 3, 0, 0, 0, time.UTC)

// well is a daemon that has nothing to complain about.
func well() Standing {
	return Standing{
		At: now, Started: now.Add(-time.Hour), StoreMost: 1 << 30, Store: store.Backlog{Bytes: 1 << 20},
		Sources: []Source{{Name: "alerts"}, {Name: "journal"}}, Arrivals: Arrivals{Both: 100},
		Clusters: []Cluster{{
			Name: "prod", Nodes: 3, Own: conn.State{Valid: true, Renewable: true, Period: 24 * time.Hour, Expires: now.Add(16 * time.Hour)},
		}},
		Responding: Responding{Seal: "armed"},
		Workers:    []Worker{{Name: "line", Last: now.Add(-10 * time.Second), Within: time.Minute}},
	}
}

// silent are nodes that told nothing when they were last asked.
func silent(nodes int) []vaultclient.Failure {
	return slices.Repeat([]vaultclient.Failure{vaultclient.Timeout}, nodes)
}

// named protects bob, with what the cluster has answered.
func named(answer Resolution) func(*Standing) {
	return func(f *Standing) {
		f.Names = AssessNames([]declared.Name{{Who: "bob", Protected: true}}, map[string]Resolution{"prod": answer})
	}
}

func codes(f Standing) string {
	var all []string
	for _, found := range Assess(f) {
		all = append(all, string(found.Code))
	}
	return strings.Join(all, " ")
}

func TestEachFaultIsSeenInItsFacts(t *testing.T) {
	t.Parallel()
	if got := codes(well()); got != "" {
		t.Fatalf("all is well, but: %s", got)
	}
	seen := make(map[catalog.Code]bool)
	for name, c := range map[string]struct {
		change func(*Standing)
		want   catalog.Code
	}{
		"commit fails":            {func(f *Standing) { f.StoreFailing = "disk full" }, catalog.StoreFailing},
		"database over its bound": {func(f *Standing) { f.Store.Bytes, f.Retention = 2<<30, Retention{Done: true, Over: true} }, catalog.StoreTooBig},
		"line hangs":              {func(f *Standing) { f.Workers[0].Last = now.Add(-2 * time.Minute) }, catalog.WorkerStuck},
		"reload refused":          {func(f *Standing) { f.Refused = "line 3" }, catalog.ConfigRefused},
		"port taken":              {func(f *Standing) { f.Closed = []Endpoint{{"metrics", "address already in use"}} }, catalog.NotListening},
		"alerts.json unreadable":  {func(f *Standing) { f.Sources[0].Trouble = "permission denied" }, catalog.SourceUnreadable},
		"a flood":                 {func(f *Standing) { f.Sources[0].Unread = 1 << 30 }, catalog.SourceBehind},
		"no hook":                 {func(f *Standing) { f.Arrivals = Arrivals{AlertsOnly: 50} }, catalog.HookSilent},
		"another format":          {func(f *Standing) { f.Unread = map[string]int{"prod": 3} }, catalog.NotUnderstood},
		"no alerts.json":          {func(f *Standing) { f.Arrivals = Arrivals{JournalOnly: 50} }, catalog.AlertsSilent},
		"somebody's file": {func(f *Standing) {
			f.Stray = Stray{Files: []follow.Stray{{Name: "x", Why: "it is not named for an hour"}}, All: 1}
		}, catalog.JournalForeign},
		"ids taken":      {func(f *Standing) { f.Clashes = []string{"rule 100621 is also in misp.xml"} }, catalog.RuleIDsTaken},
		"store put back": {func(f *Standing) { f.LastEvents = []store.LastEvent{{Kind: "store", At: now.Add(-time.Hour)}} }, catalog.StoreReplaced},
		"own accessor":   {func(f *Standing) { f.Clusters[0].OwnUnknown = true }, catalog.OwnUnknown},
		"a gap":          {func(f *Standing) { f.LastEvents = []store.LastEvent{{Kind: "gap", At: now.Add(-time.Hour)}} }, catalog.AlertsLost},
		"revoked":        {func(f *Standing) { f.Clusters[0].Own = conn.State{Problem: "revoked"} }, catalog.TokenInvalid},
		"not renewed":    {func(f *Standing) { f.Clusters[0].Own.Expires = now.Add(11 * time.Hour) }, catalog.TokenExpiring},
		"not renewable": {func(f *Standing) {
			f.Clusters[0].Own.Renewable, f.Clusters[0].Own.Expires = false, now.Add(71*time.Hour)
		}, catalog.TokenExpiring},
		"role with few uses": {func(f *Standing) { f.Clusters[0].Own.Unfit = "set token_num_uses=0" }, catalog.TokenUnfit},
		"renewal fails":      {func(f *Standing) { f.Clusters[0].Own.Problem = "not permitted" }, catalog.TokenProblem},
		"all nodes away":     {func(f *Standing) { f.Clusters[0].Stats.Silent = silent(3) }, catalog.VaultUnreachable},
		"away, and we have no token for it": {func(f *Standing) {
			f.Unasked = []Cluster{{Name: "test", Nodes: 1}}
			f.Unasked[0].Stats.Silent = silent(1)
		}, catalog.VaultUnreachable},
		"one node away": {func(f *Standing) { f.Clusters[0].Stats.Silent = silent(1) }, catalog.VaultNodeAway},
		"away, and nothing is known of our token": {func(f *Standing) {
			f.Clusters[0].Stats.Silent, f.Clusters[0].Own = silent(3), conn.State{Problem: "our own token is not to be had: timeout"}
		}, catalog.VaultUnreachable},
		"somebody else": {func(f *Standing) {
			f.LastEvents = []store.LastEvent{{Kind: "intruder", Cluster: "prod", At: now.Add(-time.Hour)}}
		}, catalog.Intruder},
		"analysisd stopped": {func(f *Standing) { f.Away = analysisd.RefusalDown }, catalog.AnalysisdAway},
		"pace too low": {func(f *Standing) {
			f.Store.Events = waiting(event.Analysisd, store.Events{OldestPending: now.Add(-6 * time.Minute)})
		}, catalog.EventsWaiting},
		"rules not loaded": {func(f *Standing) {
			f.Store.Events = waiting(event.Analysisd, store.Events{NewestFault: now.Add(-time.Hour)})
		}, catalog.EventsUnseen},
		"a pager that is slow": {func(f *Standing) {
			f.Receivers, f.Store.Events = []Receiver{{Name: "pager"}}, waiting("pager", store.Events{OldestPending: now.Add(-6 * time.Minute)})
		}, catalog.NotifyAway},
		"a pager that takes nothing": {func(f *Standing) {
			f.Receivers = []Receiver{{Name: "pager", Why: "status 500", Since: now.Add(-time.Minute)}}
		}, catalog.NotifyAway},
		"a pager that took nothing": {func(f *Standing) {
			f.Receivers, f.Store.Events = []Receiver{{Name: "pager"}}, waiting("pager", store.Events{NewestFault: now.Add(-time.Hour)})
		}, catalog.NotifyLost},
		"people are asked": {func(f *Standing) { f.Store.Asked, f.Store.OldestAsked = 1, now.Add(-time.Minute) }, catalog.ApprovalWaiting},
		"responder fails":  {func(f *Standing) { f.Store.Waiting, f.Store.OldestWaiting = 1, now.Add(-2*time.Minute) }, catalog.IntentsWaiting},
		"sealing":          {func(f *Standing) { f.Store.Running, f.Store.OldestRunning = 1, now }, catalog.PlanRunning},
		"partly sealed": {func(f *Standing) {
			f.Responding.Last = []response.Outcome{{Cluster: "prod", Ended: now.Add(-time.Hour)}}
		}, catalog.ResponseIncomplete},
		"after an upgrade":       {func(f *Standing) { f.NoSources = []string{"prod"} }, catalog.NoSources},
		"the other one is armed": {func(f *Standing) { f.Responding.ArmedNode, f.Responding.Node = "wazuh-1", "wazuh-2" }, catalog.NotArmedNode},
		"the other one is armed, and needs the API": {func(f *Standing) {
			f.Responding = Responding{Seal: "armed", ArmedNode: "wazuh-1", Node: "wazuh-2", NoLogin: "credentials-refused", NoAPI: "unreachable"}
		}, catalog.NotArmedNode},
		"two are armed": {func(f *Standing) {
			f.LastEvents = []store.LastEvent{{Kind: "other-manager", Cluster: "prod", At: now.Add(-time.Hour)}}
		}, catalog.OtherManager},
		"logger -t vault": {func(f *Standing) {
			f.LastEvents = []store.LastEvent{{Kind: "foreign-source", Cluster: "prod", At: now.Add(-time.Hour)}}
		}, catalog.ForeignSource},
		"sealed by others, and nothing else is said of it": {func(f *Standing) {
			f.Sealed, f.Clusters[0].Own.Problem = []string{"prod"}, "sealed"
		}, catalog.VaultUnreachable},
		"sealed by us, and nothing else is said of it": {func(f *Standing) {
			f.Responding.Last = []response.Outcome{{Cluster: "prod", Closed: true, Ended: now.Add(-48 * time.Hour)}}
			f.Clusters[0].Stats.Silent, f.Clusters[0].Own.Problem, f.Sealed = silent(3), "sealed", []string{"prod"}
		}, catalog.SealedByUs},
		"a clock ahead":  {func(f *Standing) { f.Clocks = []Clock{{"prod", "vault-1", 3 * time.Minute}} }, catalog.VaultClock},
		"a clock behind": {func(f *Standing) { f.Clocks = []Clock{{"prod", "vault-1", -time.Hour}} }, catalog.VaultClock},
		"records of the future": {func(f *Standing) {
			f.Dated = []Dating{{"prod", "002", 3 * time.Minute, now.Add(-time.Minute)}}
		}, catalog.RecordsAhead},
		"no key for orders":      {func(f *Standing) { f.Responding.OrderKey = fs.ErrNotExist }, catalog.OrdersUnsigned},
		"a key that others read": {func(f *Standing) { f.Responding.OrderKey = errors.New("it has mode 0644") }, catalog.OrderKeyUnusable},
		"a sealer without a token": {func(f *Standing) {
			f.Sealers = []Sealer{{Cluster: "prod", Agent: "001", Heard: true, Expiring: "the token is dead"}, {Cluster: "prod", Agent: "002"}}
		}, catalog.SealerExpiring},
		"an audit log that nobody gets": {func(f *Standing) {
			f.Clusters[0].Canary = &canary.Trip{Request: canary.Leg{Tried: true, Lost: now.Add(-time.Minute)}}
		}, catalog.SilentLog},
		"events that nobody gets": {func(f *Standing) { f.Clusters[0].Canary = &canary.Trip{Event: canary.Leg{Tried: true, Lost: now}} }, catalog.EventsSilent},
		"bait without an alarm":   {func(f *Standing) { f.Clusters[0].Canary = &canary.Trip{HoneyLost: []string{"secret/bait"}} }, catalog.HoneySilent},
		"a timer that never ran": {func(f *Standing) {
			f.Started, f.Sealers = now.Add(-100*time.Hour), []Sealer{{Cluster: "prod", Agent: "001"}, {Cluster: "prod", Agent: "002", Heard: true, At: now}}
		}, catalog.SealerNotRenewed},
		"an execd that was restarted alone": {func(f *Standing) {
			f.Responding.Seal, f.Responding.Drills = "observe", []response.Outcome{{Cluster: "prod", Ended: now, Mute: []string{"vault-1"}}}
		}, catalog.AgentMute + " " + catalog.DrillFailed},
		"a thief may stay": {func(f *Standing) { f.Clusters[0].Responder = "there is no file" }, catalog.ResponderToken},
		"locked out":       {func(f *Standing) { f.Responding.Overdue = "Vault is sealed" }, catalog.EntityOverdue},
		"armed in haste":   {func(f *Standing) { f.Responding.Untried = "/var/lib/custom-vault/replay.json" }, catalog.RulesUntried},
		"kill switch":      {func(f *Standing) { f.Responding.Halted = true }, catalog.Halted},
		"a password that was changed": {func(f *Standing) {
			f.Responding.Seal, f.Responding.NoLogin = "armed", "credentials-refused"
		}, catalog.APILoginRefused},
		"an API that does not run": {func(f *Standing) {
			f.Responding.Seal, f.Responding.NoAPI = "armed", "unreachable"
		}, catalog.APIUnreachable},
		"a role without the right":   {unready(activeresponse.NotPermitted), catalog.APINotPermitted},
		"an agent that is stopped":   {unready(activeresponse.Away), catalog.AgentAway},
		"an agent of 2021":           {unready(activeresponse.TooOld), catalog.AgentTooOld},
		"an agent that runs nothing": {unready(activeresponse.Disabled), catalog.AgentDisabled},
		"a role that sees nothing":   {unready(activeresponse.Unseen), catalog.AgentUnseen},
		"a drill that went wrong": {func(f *Standing) {
			f.Responding.Seal, f.Responding.Drills = "approve", []response.Outcome{{Cluster: "a", Closed: true}, {Cluster: "b", Remaining: "vault-2: unknown"}}
		}, catalog.DrillFailed},
		"a name of nobody":                    {named(Resolution{Directory: identity.Directory{"bob": nil}}), catalog.DeclaredUnknown},
		"a name that nobody can look up":      {named(Resolution{NoToken: true}), catalog.DeclaredUnknown},
		"a name of two":                       {named(Resolution{Directory: identity.Directory{"bob": {{Form: "ldap/bob"}, {Form: "userpass/bob"}}}}), catalog.DeclaredAmbiguous},
		"a policy without the right to names": {named(Resolution{NotPermitted: true}), catalog.DeclaredUnchecked},
		"an agent that dropped lines":         {func(f *Standing) { f.Losses = []loss.Loss{{Agent: "001", Full: true}} }, catalog.RecordsLost},
		"records without time":                {func(f *Standing) { f.Undated = []Dating{{Agent: "001", At: now}} }, catalog.RecordsUndated},
		"a drill that nobody made":            {func(f *Standing) { f.Responding.Seal, f.Responding.Undrilled = "armed", []string{"prod"} }, catalog.DrillMissing},
		"kill switch hidden":                  {func(f *Standing) { f.Responding.Halted, f.Responding.HaltUnknown = true, "permission denied" }, catalog.HaltUnknown},
	} {
		facts := well()
		c.change(&facts)
		if got := codes(facts); got != string(c.want) {
			t.Errorf("%s: %q, want %s", name, got, c.want)
		}
		first, _, _ := strings.Cut(string(c.want), " ")
		seen[catalog.Code(first)] = true
	}
	for _, kind := range running() {
		if !seen[kind.Code] {
			t.Errorf("%s is in the table, and no case shows it", kind.Code)
		}
	}
}

// unready arms the seal, and puts an obstacle before one node.
func unready(obstacle activeresponse.Obstacle) func(*Standing) {
	return func(f *Standing) {
		f.Responding.Seal = "armed"
		f.Responding.Unready = []Unready{{"prod", "vault-1", activeresponse.Unready{Agent: "001", Obstacle: obstacle, Why: "is so"}}}
	}
}

func TestWhatIsNotYetAFault(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*Standing){
		"few alerts, none by the hook": func(f *Standing) { f.Arrivals = Arrivals{AlertsOnly: 9} },
		"a line too long for the hook": func(f *Standing) { f.Arrivals = Arrivals{Both: 1, AlertsOnly: 50} },
		"a gap of yesterday":           func(f *Standing) { f.LastEvents = []store.LastEvent{{Kind: "gap", At: now.Add(-25 * time.Hour)}} },
		"a login that is under way":    func(f *Standing) { f.Clusters[0].Own = conn.State{} },
		"a file that is being rotated": func(f *Standing) { f.Sources[0].Trouble, f.Sources[0].Since = "no such file", now.Add(-time.Second) },
		"a socket full for a moment":   func(f *Standing) { f.Away, f.AwaySince = analysisd.RefusalFull, now.Add(-time.Second) },
		"a response that begins":       func(f *Standing) { f.Store.Waiting, f.Store.OldestWaiting = 1, now.Add(-time.Second) },
		"unsealed since a plan": func(f *Standing) {
			f.Responding.Last = []response.Outcome{{Cluster: "prod", Closed: true, Ended: now, Reopened: now}}
		},
		"forgetting has not begun":  func(f *Standing) { f.Store.Bytes = 2 << 30 },
		"a token that never ends":   func(f *Standing) { f.Clusters[0].Own = conn.State{Valid: true} },
		"this one is armed":         func(f *Standing) { f.Responding.ArmedNode, f.Responding.Node = "wazuh-1", "wazuh-1" },
		"no login, and none needed": func(f *Standing) { f.Responding.Seal, f.Responding.NoLogin = "observe", "credentials-refused" },
		"no API, and none needed":   func(f *Standing) { f.Responding.Seal, f.Responding.NoAPI = "observe", "unreachable" },
		"an agent that nobody needs": func(f *Standing) {
			unready(activeresponse.Away)(f)
			f.Responding.Seal = "observe"
		},
		"nothing has come yet": func(f *Standing) { f.Responding.ArmedNode = "wazuh-1" },
		"clocks that agree": func(f *Standing) {
			f.Clocks, f.Dated = []Clock{{"prod", "vault-1", -time.Minute}}, []Dating{{"prod", "001", time.Hour, now.Add(-time.Hour)}}
		},
		"no cluster to ask": func(f *Standing) { f.Clusters = nil },
	} {
		facts := well()
		change(&facts)
		if got := codes(facts); got != "" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func sure(catalog.Code, string) bool { return false }

func TestAFaultKeepsItsTimeUntilItIsOver(t *testing.T) {
	t.Parallel()
	board := NewBoard()
	halted := []catalog.Finding{{Code: catalog.Halted, Text: "first"}}
	got := board.Update(now, halted, sure)
	want := []Fault{{
		Code: catalog.Halted, Severity: catalog.Warning, Text: "first", Since: now, Why: "nothing is sealed",
		Do: "run enrich resume when you want responses again", Run: "enrich resume", Read: "/usr/share/doc/custom-vault/faults.md#halted",
	}}
	if diff := cmp.Diff(Changes{Faults: want, Raised: want, Differ: true}, got); diff != "" {
		t.Fatal(diff)
	}
	halted[0].Text = "second"
	if got = board.Update(now.Add(time.Hour), halted, sure); len(got.Raised)+len(got.Cleared) > 0 {
		t.Errorf("told again: %+v", got)
	}
	if faults := board.Faults(); len(faults) != 1 || faults[0].Text != "second" || !faults[0].Since.Equal(now) {
		t.Errorf("%+v", faults)
	}
	if got = board.Update(now.Add(2*time.Hour), nil, sure); len(got.Faults)+len(got.Raised) > 0 || len(got.Cleared) != 1 || got.Cleared[0].Code != catalog.Halted {
		t.Errorf("it is over: %+v", got)
	}
	if faults := board.Faults(); len(faults) > 0 {
		t.Errorf("left: %v", faults)
	}
}

// What passes by itself is wrong at this moment, and whoever asks hears of it. Nobody is woken for it.
func TestWhatPassesByItselfIsToldToThoseWhoAskOnly(t *testing.T) {
	t.Parallel()
	board := NewBoard()
	away := []catalog.Finding{{Code: catalog.VaultUnreachable, Of: "prod"}}
	for _, after := range []time.Duration{0, 9 * time.Second} {
		got := board.Update(now.Add(after), away, sure)
		if len(got.Faults) != 1 || len(got.Raised)+len(board.Faults()) > 0 {
			t.Errorf("after %s: %+v", after, got)
		}
	}
	if got := board.Update(now.Add(9500*time.Millisecond), nil, sure); len(got.Cleared) > 0 {
		t.Error("what was never told is told to be over")
	}
	board.Update(now.Add(11*time.Second), away, sure)
	if got := board.Update(now.Add(21*time.Second), away, sure); len(got.Raised) != 1 {
		t.Error("what stays is not told")
	}
}

// A restart forgets nothing that is not over, however young it is. It is told as if there had been no restart.
func TestAYoungFaultOutlivesARestart(t *testing.T) {
	t.Parallel()
	before, after := NewBoard(), NewBoard()
	away := []catalog.Finding{{Code: catalog.VaultUnreachable, Of: "prod", Text: "away"}}
	if got := before.Update(now, away, sure); !got.Differ || len(got.Raised) > 0 {
		t.Fatalf("%+v", got)
	}
	after.Restore(before.Save())
	unsure := func(catalog.Code, string) bool { return true } // Vault was not asked yet
	if got := after.Update(now.Add(2*time.Second), nil, unsure); len(got.Faults) != 1 || !got.Faults[0].Since.Equal(now) || got.Differ {
		t.Errorf("after the restart: %+v", got)
	}
	if got := after.Update(now.Add(10*time.Second), away, sure); len(got.Raised) != 1 || !got.Differ {
		t.Errorf("it stays: %+v", got)
	}
}

func TestWhatWasWrongBeforeARestartIsWrongUntilTheFactsSayOtherwise(t *testing.T) {
	t.Parallel()
	before := []Saved{
		{Fault{Code: catalog.VaultUnreachable, Of: "prod", Text: "away", Since: now.Add(-time.Hour)}, true},
		{Fault{Code: catalog.HookSilent, Text: "silent", Since: now.Add(-time.Hour)}, true},
		{Fault{Code: catalog.WorkerStuck, Of: "line", Text: "stuck", Since: now.Add(-time.Hour)}, true},
		{Fault{Code: "of an older release"}, true},
	}
	board := NewBoard()
	board.Restore(before)
	facts := well()
	facts.Arrivals, facts.Clusters[0].Own = Arrivals{}, conn.State{} // nothing has come, and nobody was asked
	look := func(wantFaults, wantCleared string) {
		t.Helper()
		got := board.Update(facts.At, Assess(facts), facts.Unsure)
		names := func(faults []Fault) (all string) {
			for _, f := range faults {
				all += string(f.Code) + " "
			}
			return all
		}
		if names(got.Faults) != wantFaults || names(got.Cleared) != wantCleared || len(got.Raised) > 0 {
			t.Errorf("%+v", got)
		}
		if len(got.Faults) > 0 && !got.Faults[0].Since.Equal(now.Add(-time.Hour)) {
			t.Errorf("since %s", got.Faults[0].Since)
		}
	}
	look("vault-unreachable hook-silent ", "worker-stuck ")
	facts.Clusters[0].Stats.Calls = map[string]int64{"auth/token/lookup-self": 1}
	look("hook-silent ", "vault-unreachable ")
	facts.Arrivals = Arrivals{Both: 1}
	look("", "hook-silent ")
}

func TestFaultsAreListedByGravity(t *testing.T) {
	t.Parallel()
	board := NewBoard()
	board.Update(now, []catalog.Finding{{Code: catalog.PlanRunning}, {Code: catalog.WorkerStuck, Of: "publisher"}, {Code: catalog.WorkerStuck, Of: "line"}}, sure)
	var got []string
	for _, f := range board.Faults() {
		got = append(got, string(f.Code)+" "+f.Of)
	}
	if diff := cmp.Diff([]string{"worker-stuck line", "worker-stuck publisher", "plan-running "}, got); diff != "" {
		t.Error(diff)
	}
	if Healthy(board.Faults()) || !Healthy([]Fault{{Severity: catalog.Info}}) {
		t.Error("only errors and warnings make unhealthy")
	}
}

func waiting(to event.Destination, events store.Events) map[event.Destination]store.Events {
	return map[event.Destination]store.Events{to: events}
}

func running() []catalog.Fault {
	return slices.DeleteFunc(catalog.Faults(), func(f catalog.Fault) bool { return f.Probed })
}

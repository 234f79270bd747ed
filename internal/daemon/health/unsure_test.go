package health

import (
	"slices"
	"testing"
	"time"

	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/store"
)

// everything is the name of each cluster, source, destination and sealer here.
const everything = "agent 001"

// justStarted is a daemon that has checked nothing yet.
func justStarted() Standing {
	return Standing{
		At: now, Started: now, Loaded: now, Store: store.Backlog{Bytes: 1, Events: waiting(everything, store.Events{Pending: 1})},
		Sources: []Source{{Name: everything}}, Receivers: []Receiver{{Name: everything}}, Sealers: []Sealer{{Agent: "001"}},
		Clusters: []Cluster{{Name: everything, OwnUnknown: true, ResponderUntried: true, NamesUnasked: true, Canary: new(canary.Trip)}},
		Clocks:   []Clock{{Cluster: everything}}, Unheard: []string{everything}, Responding: Responding{Seal: "armed"},
	}
}

// checked is the same daemon after its first checks. No alert has come, and no event has left.
func checked() Standing {
	f := justStarted()
	f.Store, f.Unheard, f.Clusters = store.Backlog{}, nil, []Cluster{{Name: everything}}
	f.Clusters[0].Stats.Calls = map[string]int64{"auth/token/lookup-self": 1}
	f.Sources[0].Read, f.Analysisd.Connected, f.Responding.Looked, f.Responding.OverdueKnown = true, true, true, true
	return f
}

func TestEachFaultOutlivesARestartOrIsKnownAtOnce(t *testing.T) {
	t.Parallel()
	atOnce := []catalog.Code{
		// from the store
		catalog.ResponseIncomplete, catalog.SealedByUs, catalog.ApprovalWaiting, catalog.IntentsWaiting, catalog.OtherManager, catalog.NotArmedNode, catalog.PlanRunning, catalog.Intruder, catalog.EventsUnseen,
		catalog.NotifyLost, catalog.AlertsLost, catalog.EventsWaiting, catalog.ForeignSource, catalog.StoreReplaced, catalog.AgentMute, catalog.DrillFailed, catalog.DrillMissing, catalog.RecordsLost,
		// from files
		catalog.HaltUnknown, catalog.Halted, catalog.RulesUntried, catalog.RuleIDsTaken, catalog.NoSources, catalog.JournalForeign, catalog.SourceBehind, catalog.OrderKeyUnusable, catalog.OrdersUnsigned,
		// from the start itself
		catalog.StoreFailing, catalog.WorkerStuck, catalog.ConfigRefused, catalog.NotListening,
	}
	for _, kind := range append(running(), catalog.Fault{Code: catalog.VaultFailing}) {
		if justStarted().Unsure(kind.Code, everything) == slices.Contains(atOnce, kind.Code) {
			t.Errorf("%s: either Unsure keeps it after a restart, or this test lists it as known at once", kind.Code)
		}
		if checked().awaitsCheck(kind.Code, everything) {
			t.Errorf("%s does not end on a quiet system", kind.Code)
		}
	}
	for _, kind := range catalog.Faults() {
		if !(Standing{Starting: true}).Unsure(kind.Code, "") {
			t.Errorf("%s ends before the daemon has looked at anything", kind.Code)
		}
	}
}

func TestTroubleThatIsTooYoungForAFaultKeepsOne(t *testing.T) {
	t.Parallel()
	f := checked()
	f.Sources[0].Trouble, f.Sources[0].Since = "permission denied", now
	f.Receivers[0].Why, f.Receivers[0].Since = "timeout", now
	f.Away, f.AwaySince, f.Unheard = "full", now, []string{everything}
	for _, code := range []catalog.Code{catalog.SourceUnreadable, catalog.NotifyAway, catalog.AnalysisdAway, catalog.VaultNodeAway, catalog.VaultUnreachable} {
		if !f.Unsure(code, everything) {
			t.Errorf("%s ends", code)
		}
	}
}

func TestStatusWaitsOnlyForChecksThatEndSoon(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*Standing)
		kept   catalog.Code
		want   bool
	}{
		"the API has not answered": {func(f *Standing) { f.Responding.Looked = false }, "", true},
		"for too long":             {func(f *Standing) { f.Responding.Looked, f.At = false, now.Add(time.Minute) }, "", false},
		"it has refused":           {func(f *Standing) { f.Responding.Looked, f.Responding.NoLogin = false, "401" }, "", false},
		"nothing is armed":         {func(f *Standing) { f.Responding = Responding{Seal: "observe"} }, "", false},
		"a source may be mended":   {func(f *Standing) { f.Sources[0].Read = false }, catalog.SourceUnreadable, true},
		"it is not":                {func(f *Standing) { f.Sources[0].Trouble = "permission denied" }, catalog.SourceUnreadable, false},
		"only alerts can tell":     {func(*Standing) {}, catalog.HookSilent, false},
	} {
		f := checked()
		if c.change(&f); f.Checking([]Fault{{Code: c.kept, Of: everything}}) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
	}
}

package health

import (
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
)

func TestWhichFaultsAreEvents(t *testing.T) {
	t.Parallel()
	old := now.Add(-time.Hour)
	faults := FaultsOf(now, []catalog.Finding{
		{Code: catalog.SilentLog, Of: "prod", Text: "nothing comes"},
		{Code: catalog.IntegratordDown, Since: old, Text: "it has ended\n> 1 | password: HIDDEN"},
		{Code: catalog.HookSilent, Since: old}, // follows from it
		{Code: catalog.ArchivesOn, Since: old}, // a note
		{Code: catalog.Halted, Since: old},     // has an event of its own
		{Code: catalog.VaultClock},             // may pass
	})
	at := func(now time.Time) []event.Event {
		return events(&catalog.Report{Now: now, Started: old}, config.Config{Clusters: []config.Cluster{{Name: "prod", TokenFile: "/t"}}}, faults)
	}
	events := at(now)
	if len(events) != 2 || events[0].WazuhLevel() != 12 || events[0].Cluster != "prod" || events[1].Fault.Code != string(catalog.IntegratordDown) {
		t.Fatalf("%+v", events)
	}
	for i, e := range events {
		f := faults[slices.IndexFunc(faults, func(f Fault) bool { return string(f.Code) == e.Fault.Code })]
		if !strings.Contains(e.Sentence, strings.Split(f.Text, "\n")[0]) || strings.Contains(e.Sentence, "HIDDEN") || e.Why != f.Why || e.Do != f.Do || e.Fault.Run != f.Run || at(now.Add(time.Minute))[i].ID != e.ID {
			t.Errorf("the event %+v does not say what the fault says: %+v", e, f)
		}
	}
}

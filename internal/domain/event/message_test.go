package event

import (
	"testing"

	"github.com/tidwall/gjson"
)

// What is about one alert is known by its alert; all else is to be found again by what it tells.
func TestAMessageSaysWhatItTellsUnlessItIsAboutOneAlert(t *testing.T) {
	t.Parallel()
	for kind, want := range map[Kind]Kind{KindEnriched: "", KindGap: KindGap, KindResponse: KindResponse} {
		m, err := MessageFor(Analysisd, Event{Kind: kind, ID: "e-1", Cluster: "prod", Sentence: "s"})
		if err != nil || m.Kind != want || m.EventID != "e-1" || m.Cluster != "prod" || m.Destination != Analysisd {
			t.Errorf("%s: %+v, %v", kind, m, err)
		}
		if id := gjson.GetBytes(m.Body, "custom_vault.event_id").String(); id != "e-1" {
			t.Errorf("%s: the body is of event %q", kind, id)
		}
	}
}

package outbox

import (
	"testing"
	"time"

	"custom-vault/internal/domain/event"
)

func TestWhichEventsARouteTakes(t *testing.T) {
	t.Parallel()
	seal := event.Event{Kind: event.KindEnriched, ID: "e", Level: 15, Cluster: "prod", Incident: "inc-1", Decision: &event.Decision{Action: "seal"}}
	closed := event.Event{Kind: event.KindClosed, ID: "e", Cluster: "prod", Incident: "inc-1"}
	for name, c := range map[string]struct {
		route Route
		event event.Event
		told  bool
		want  bool
	}{
		"all":                        {Route{}, seal, false, true},
		"of its level":               {Route{Level: 15}, seal, false, true},
		"below its level":            {Route{Level: 12}, event.Event{Kind: event.KindGap}, false, false},
		"the verdict":                {Route{Level: 12}, closed, true, true},
		"the verdict on its action":  {Route{Actions: []string{"seal"}}, closed, true, true},
		"a verdict on another thing": {Route{Level: 12}, closed, false, false},
		"an alert of the incident":   {Route{Level: 12}, event.Event{Kind: event.KindEnriched, Level: 5, Incident: "inc-1"}, true, false},
		"its kind":                   {Route{Kinds: []event.Kind{event.KindEnriched}}, seal, false, true},
		"another kind":               {Route{Kinds: []event.Kind{event.KindGap}}, seal, false, false},
		"another cluster":            {Route{Clusters: []string{"staging"}}, seal, false, false},
		"about no cluster":           {Route{Clusters: []string{"staging"}}, event.Event{Kind: event.KindGap}, false, true},
		"its action":                 {Route{Actions: []string{"seal"}}, seal, false, true},
		"of another destination":     {Route{To: "chat"}, event.Undeliverable("pager", time.Now()), false, true},
		"of itself":                  {Route{To: "pager"}, event.Undeliverable("pager", time.Now()), false, false},
		"another action":             {Route{Actions: []string{"notify"}}, seal, false, false},
	} {
		m, err := For(Analysisd, c.event)
		if err != nil || c.route.Takes(m, c.told) != c.want {
			t.Errorf("%s: want %t (%v)", name, c.want, err)
		}
	}
}

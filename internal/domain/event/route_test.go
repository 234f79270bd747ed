package event

import (
	"testing"
	"time"
)

func TestWhichEventsARouteTakes(t *testing.T) {
	t.Parallel()
	seal := Event{Kind: KindEnriched, ID: "e", Level: 15, Cluster: "prod", Incident: "inc-1", Decision: &Decision{Action: "seal"}}
	closed := Event{Kind: KindClosed, ID: "e", Cluster: "prod", Incident: "inc-1"}
	for name, c := range map[string]struct {
		route Route
		event Event
		told  bool
		want  bool
	}{
		"all":                        {Route{}, seal, false, true},
		"of its level":               {Route{Level: 15}, seal, false, true},
		"below its level":            {Route{Level: 12}, Event{Kind: KindGap}, false, false},
		"the verdict":                {Route{Level: 12}, closed, true, true},
		"the verdict on its action":  {Route{Actions: []string{"seal"}}, closed, true, true},
		"a verdict on another thing": {Route{Level: 12}, closed, false, false},
		"an alert of the incident":   {Route{Level: 12}, Event{Kind: KindEnriched, Level: 5, Incident: "inc-1"}, true, false},
		"its kind":                   {Route{Kinds: []Kind{KindEnriched}}, seal, false, true},
		"another kind":               {Route{Kinds: []Kind{KindGap}}, seal, false, false},
		"another cluster":            {Route{Clusters: []string{"staging"}}, seal, false, false},
		"about no cluster":           {Route{Clusters: []string{"staging"}}, Event{Kind: KindGap}, false, true},
		"its action":                 {Route{Actions: []string{"seal"}}, seal, false, true},
		"of another destination":     {Route{To: "chat"}, Undeliverable("pager", time.Now()), false, true},
		"of itself":                  {Route{To: "pager"}, Undeliverable("pager", time.Now()), false, false},
		"another action":             {Route{Actions: []string{"notify"}}, seal, false, false},
	} {
		m, err := MessageFor(Analysisd, c.event)
		if err != nil || c.route.Takes(m, c.told) != c.want {
			t.Errorf("%s: want %t (%v)", name, c.want, err)
		}
	}
}

package company

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestScoreCountsAsTheMeasuresSay(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, time.March, 2, 0, 0, 0, 0, time.UTC)
	at := func(hours time.Duration) time.Time { return start.Add(hours * time.Hour) }
	truth := Truth{From: start, Days: 17, Events: []*Event{{
		Kind: Attack, Min: revoke, From: at(200), Until: at(202), Accessors: []string{"t"}, Entities: []string{"ann"}, Addresses: []string{"far"},
	}}}
	requests := map[string]request{
		"attack":       {time: at(201), accessor: "t", entity: "ann", address: "far"},
		"attack-login": {time: at(200), address: "far"},
		"victim":       {time: at(201), accessor: "t", entity: "ann", address: "desk"},
		"victim-later": {time: at(227), accessor: "t", entity: "ann", address: "far"},
		"other":        {time: at(201), accessor: "u", entity: "bo", address: "far"},
		"other-again":  {time: at(202), accessor: "v", entity: "bo", address: "desk"},
		"early":        {time: at(167), accessor: "u", entity: "bo", address: "desk"},
	}
	for name, c := range map[string]struct {
		decisions []decision
		want      Score
		holds     bool
	}{
		"silence":            {},
		"told":               {[]decision{{"attack-login", notify}}, Score{Told: 1}, false},
		"stopped":            {[]decision{{"attack", "disable"}}, Score{Told: 1, Stopped: 1}, true},
		"sealed":             {[]decision{{"attack", "seal"}}, Score{Told: 1, Stopped: 1, WrongActs: 1}, false},
		"the victim":         {[]decision{{"victim", revoke}}, Score{}, false},
		"the victim, later":  {[]decision{{"victim-later", revoke}}, Score{WrongActs: 1}, false},
		"once a day":         {[]decision{{"other", notify}, {"other-again", notify}}, Score{DailyAlarms: 0.1}, false},
		"in the first week":  {[]decision{{"early", notify}, {"attack", revoke}}, Score{Told: 1, Stopped: 1, EarlyAlarms: 1}, true},
		"an act on somebody": {[]decision{{"early", revoke}, {"attack", revoke}}, Score{Told: 1, Stopped: 1, WrongActs: 1}, false},
	} {
		got := score(truth, c.decisions, requests)
		got.Details, c.want.Attacks, c.want.ToStop = nil, 1, 1
		if !reflect.DeepEqual(got, c.want) || got.Holds() != c.holds {
			t.Errorf("%s: %s, holds: %t; want %s", name, got, got.Holds(), c.want)
		}
	}
}

func FuzzReadDecisions(f *testing.F) {
	f.Add(`{"request_id":"a","action":"watch"}` + "\n\n" + `{"request_id":"b","action":"seal"}`)
	f.Add(`{"request_id":"a","action":"shrug"}`)
	f.Fuzz(func(t *testing.T, text string) {
		loud, _ := readDecisions(strings.NewReader(text))
		for _, d := range loud {
			if rung(d.Action) < rung(notify) {
				t.Errorf("%+v would be scored", d)
			}
		}
	})
}

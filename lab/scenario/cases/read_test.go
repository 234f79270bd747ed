package cases

import (
	"strings"
	"testing"
	"time"
)

func TestMistakesAreToldWithTheirPlace(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ text, want string }{
		"unknown key":         {"{\n  \"seald\": true\n}", "[2:3] unknown field \"seald\"|did you mean \"sealed\"?"},
		"indented by tabs":    {"{\n\t\"seald\": true\n}", "[2:2] unknown field"},
		"unknown phrase":      {`{"never": [{"says": "{phrase:none}"}]}`, `[1:21]|"none"`},
		"doubled key":         {"{\n  \"sealed\": true,\n  \"sealed\": false\n}", "[3:3]"},
		"wrong type":          {"{\n  \"sealed\": \"yes\"\n}", "[2:13]"},
		"unknown key inside":  {"{\n  \"never\": [\n    {\"evnt\": \"intruder\"}\n  ]\n}", "[3:6] unknown field \"evnt\"|did you mean \"event\"?"},
		"unknown step":        {"{\"steps\": [{\"fed\": \"in.log\"}]}", "no step is called fed; did you mean \"feed\"?"},
		"key of another step": {"{\"steps\": [{\"feed\": \"in.log\", \"exit\": 0}]}", "unknown field \"exit\""},
		"two steps in one":    {"{\"steps\": [{\"feed\": \"in.log\", \"run\": \"enrich status\"}]}", "feed and run are steps of their own"},
		"no level":            {"{\"never\": [{\"level\": \"high\"}]}", "a level is a number from 0 to 16"},
		"no duration":         {"{\"steps\": [{\"feed\": \"in.log\", \"age\": \"11\"}]}", "\"11\" is no duration"},
		"unknown person":      {"{\"people\": {\"carla\": {}}, \"steps\": [{\"request\": \"GET secret\", \"as\": \"carl\"}]}", "acts as \"carl\"|did you mean \"carla\"?"},
		"no JSON":             {"{\"sealed\": ", "["},
	} {
		_, err := Read(threeReads(t, c.text))
		if err == nil {
			t.Errorf("%s: it was taken", name)
			continue
		}
		for want := range strings.SplitSeq(c.want, "|") {
			if !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), expectFile) {
				t.Errorf("%s: %v, want %s", name, err, want)
			}
		}
	}
}

func TestWhatCanNeverBeIsNoExpectation(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`{"never": [{"event": "intruders"}]}`:           `did you mean "intruder"?`,
		`{"never": [{"held_by": "no_actor"}]}`:          `did you mean "no-actor"?`,
		`{"never": [{"state": "dispatch"}]}`:            `did you mean "dispatched"?`,
		`{"never": [{"action": "sealed"}]}`:             `did you mean "seal"?`,
		`{"never": [{"rule": 100699}]}`:                 "no rule that is installed has the id 100699",
		`{"never": [{"rule": 100617, "event": "gap"}]}`: "",
	} {
		c, err := Read(threeReads(t, text))
		if err != nil {
			t.Fatal(err)
		}
		if err := c.checkWords("../../.."); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

func TestAFolderWithLinesOnlyIsEnough(t *testing.T) {
	t.Parallel()
	c, err := Read(threeReads(t, `{"sealed": false}`))
	if err != nil || len(c.Steps) != 1 {
		t.Errorf("%d steps, %v", len(c.Steps), err)
	}
}

func TestTimesAreMovedAsTheyAreWritten(t *testing.T) {
	t.Parallel()
	const by = 24*time.Hour + time.Minute
	for line, want := range map[string]string{
		`{"token_issue_time":"2026-11-30T23:00:00Z","time":"2026-11-30T23:20:00.900000001Z"}`: `{"token_issue_time":"2026-12-01T23:01:00Z","time":"2026-12-01T23:21:00.900000001Z"}`,
		`{"timestamp":"2026-11-30T23:36:48.581+0000"}`:                                        `{"timestamp":"2026-12-01T23:37:48.581+0000"}`,
		`Nov  5 09:59:30 vault-1 vault[8]: 2026-11-05T09:59:30.624-0400 [ERROR] core: x`:      `Nov  6 10:00:30 vault-1 vault[8]: 2026-11-06T10:00:30.624-0400 [ERROR] core: x`,
		`Nov 30 16:59:00 vault-1 vault[3]: 2026/11/30 16:59:00.595580 [ERROR] core: x`:        `Dec  1 17:00:00 vault-1 vault[3]: 2026/12/01 17:00:00.595580 [ERROR] core: x`,
		`2026-11-30 23:20:00 vault-1 vault[812]: version 2026-11-30, 10:20:30 and 1.2.3`:      `2026-12-01 23:21:00 vault-1 vault[812]: version 2026-11-30, 10:20:30 and 1.2.3`,
		`1 2026-11-30T23:20:00.669794+00:00 vault-1 vault 812 - - x`:                          `1 2026-12-01T23:21:00.669794+00:00 vault-1 vault 812 - - x`,
	} {
		if got := moved(line, by, 2026); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		if at, ok := timeOf(line, 2026); !ok || at.Year() != 2026 {
			t.Errorf("%s was written at %s, %t", line, at, ok)
		}
	}
}

func TestTheNewestLineIsAsOldAsItHasToBe(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	lines := []fed{{text: "Dec 30 10:00:00 h vault: a"}, {text: "Dec 30 10:04:00 h vault: b"}, {text: "no time"}}
	(&feed{Age: Age{old: time.Minute}}).move(lines, now)
	if lines[0].text != "Jan  2 02:59:05 h vault: a" || lines[1].text != "Jan  2 03:03:05 h vault: b" {
		t.Errorf("%v", lines)
	}
}

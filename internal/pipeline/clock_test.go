package pipeline

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/test/golden"
)

// by are records that a clock has dated which runs ahead.
func (r reads) by(ahead time.Duration) reads {
	moved := make(reads, len(r))
	for i, record := range r {
		at := gjson.Get(record, "time")
		moved[i] = strings.Replace(record, at.String(), at.Time().Add(ahead).Format(time.RFC3339Nano), 1)
	}
	return moved
}

// Vault's clock may be wrong by hours: its nodes say what it shows. Records that this does not explain are held back,
// and that is told.
func TestABurstIsJudgedByTheClockThatDatedIt(t *testing.T) {
	t.Parallel()
	burst := apart(10, time.Second)
	for name, c := range map[string]struct {
		records reads
		nodes   time.Duration // by how much the nodes say that they are ahead
		held    string        // the guard
		tells   string        // by how much the records are from the future
	}{
		"three minutes ahead":                       {burst.by(3 * time.Minute), 3 * time.Minute, "", ""},
		"two hours behind":                          {burst.by(-2 * time.Hour), -2 * time.Hour, "", ""},
		"a minute ahead, and nobody knows":          {burst.by(time.Minute), 0, "", ""},
		"three minutes ahead, and nobody knows":     {burst.by(3 * time.Minute), 0, "clock-skew", "2m55s"},
		"replayed after hours":                      {burst.by(-3 * time.Hour), 3 * time.Minute, "stale", ""},
		"late, and the clock ahead":                 {apart(10, 25*time.Second).by(3 * time.Minute), 3 * time.Minute, "refuted", ""},
		"of before the clock was set right at last": {burst.by(3 * time.Minute), -time.Hour, "clock-skew", "1h2m55s"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.deps.Seals = &told{ahead: c.nodes}
			var ahead []string
			w.deps.OnDated = func(d Dated) { ahead = append(ahead, d.Ahead.Round(time.Second).String()) }
			decided := w.handle(t, c.records.arrive(10)...).Decided
			last := decided[len(decided)-1]
			if held := slices.ContainsFunc(last.Decision.Held, func(h escalation.Held) bool { return h.Guard == c.held }); held != (c.held != "") || held == last.Decision.Carried() ||
				(c.held == "refuted") != (last.Decision.Action < escalation.Notify) {
				t.Errorf("%+v", last.Decision)
			}
			if last := append([]string{""}, ahead...)[len(ahead)]; last != c.tells {
				t.Errorf("told %v, want %s", ahead, c.tells)
			}
			body := w.outbox(t)[event.IDOf(event.KindEnriched, last.Alert.Key.String())]
			if c.tells != "" {
				golden.Check(t, "", gjson.Get(body, "custom_vault.sentence").String())
			}
			if skewed := strings.Contains(gjson.Get(body, "custom_vault.decision").Raw, "clock-skew"); skewed != (c.tells != "") {
				t.Errorf("%s", body)
			}
			if written := gjson.Get(c.records[9], "time").Time(); !gjson.Get(body, "custom_vault.request.time").Time().Equal(written) {
				t.Errorf("Vault wrote %s: %s", written, body)
			}
		})
	}
}

// The manager's clock is set back by an hour while the daemon runs.
func TestAClockThatIsSetBackHoldsNothingBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.cfg.Decide.StaleAfter = 15 * time.Minute
	var j *job
	for _, line := range apart(10, time.Second).arrive(10) {
		j = w.jobSince(recordedAt.Add(time.Hour), line) // nothing was left to read then
		if err := w.process(t.Context(), j); err != nil {
			t.Fatal(err)
		}
	}
	if d := j.result.Decided[0].Decision; d.Action != escalation.Seal {
		t.Errorf("%+v", d)
	}
}

package pipeline

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline/pending"
)

// reads are audit records of one token's reads, by the time that Vault gives them.
type reads []string

// apart are n reads, the last of them a few seconds ago.
func apart(n int, gap time.Duration) reads {
	var all reads
	for i := range n {
		at := recordedAt.Add(-5*time.Second - time.Duration(n-1-i)*gap)
		all = append(all, dated(recordOf(at.Format(time.TimeOnly), "bob", "request"), at.Format(time.RFC3339Nano)))
	}
	return all
}

// twice is what two audit devices of one kind make of them.
func (r reads) twice() reads {
	var all reads
	for _, record := range r {
		all = append(all, record, record)
	}
	return all
}

// arrive is what analysisd makes of records that arrive in this order within a second: each tenth fires rule 100617,
// and its alert shows the nine before it, the newest first.
func (r reads) arrive(times int) []string {
	var lines []string
	for i, record := range r {
		rule, counted := `"level":3,"id":"100611"`, ""
		if (i+1)%times == 0 {
			rule = fmt.Sprintf(`"level":14,"id":"100617","frequency":%d`, times)
			earlier := slices.Clone(r[i+1-times : i])
			slices.Reverse(earlier)
			counted = `"previous_output":` + quoted(strings.Join(earlier[:min(len(earlier), 11)], "\n")) + `,`
		}
		lines = append(lines, fmt.Sprintf(`{"timestamp":"2026-11-24T14:39:40.%03d+0000","rule":{%s,"groups":["vault"]},"agent":{"id":"001","name":"vault-1"},`+
			`"manager":{"name":"m"},"id":"1.%d",%s"full_log":%s,"decoder":{"name":"vault-audit"},"location":"/var/log/vault_audit.log"}`, i, rule, i, counted, quoted(record)))
	}
	return lines
}

// flooded is what is left of the record of somebody without a token who sends 70 kB in a header.
func flooded(i int) string {
	return fmt.Sprintf(`{"timestamp":"2026-11-24T14:39:40.000+0000","rule":{"level":10,"id":"100711","groups":["vault"]},"agent":{"id":"001","name":"vault-1"},`+
		`"manager":{"name":"m"},"id":"2.%d","full_log":"{\"request\":{\"headers\":{\"user-agent\":[\"xxxxxxxx","decoder":{"name":"vault-audit"},"location":"/var/log/vault_audit.log"}`, i)
}

// cut is what the agent has left of a long record of the token whose reads are counted.
func cut(int) string {
	record := recordOf("r-1", "bob", "request")
	return strings.Replace(flooded(0), `{\"request\":{\"headers\":{\"user-agent\":[\"xxxxxxxx`, strings.Trim(quoted(record[:strings.Index(record, `"request"`)]), `"`), 1)
}

func among(lines []string, others func(int) string) []string {
	var all []string
	for i, line := range lines {
		all = append(all, others(2*i), line, others(2*i+1))
	}
	return all
}

// elsewhere are the lines as they are when somebody has written them into another file of the same agent.
func elsewhere(lines []string) []string {
	var all []string
	for _, line := range lines {
		all = append(all, from(line, "001", "/srv/app/log.json"))
	}
	return all
}

// What a frequency rule claims is counted again: its records may have come late, twice or out of order, and the daemon
// may have been started a moment ago.
func TestAClaimIsCountedAgain(t *testing.T) {
	t.Parallel()
	burst, twenty := apart(10, time.Second).arrive(10), apart(20, time.Second).arrive(20)
	doubled := apart(10, time.Second).twice()
	for _, c := range []struct {
		name    string
		lines   []string
		verdict escalation.Verdict // of the first alert of rule 100617
		counted int
		seals   int
	}{
		{"ten reads within ten seconds", burst, escalation.Proved, 10, 1},
		{"ten reads, and the daemon has just been started", burst[9:], escalation.Proved, 10, 1},
		{"the frequency alert is written before the others", slices.Concat(burst[9:], burst[:9]), escalation.Proved, 10, 1},
		{"ten reads within a minute", apart(10, 6*time.Second).arrive(10), escalation.Proved, 10, 1},
		{"ten reads within four minutes", apart(10, 25*time.Second).arrive(10), escalation.Refuted, 3, 0},
		{"ten reads within four minutes, and the daemon has just been started", apart(10, 25*time.Second).arrive(10)[9:], escalation.Refuted, 3, 0},
		{"thirty reads within twelve minutes", apart(30, 25*time.Second).arrive(10), escalation.Refuted, 3, 0},
		{"five reads that two devices have logged", apart(5, time.Second).twice().arrive(10), escalation.Refuted, 5, 0},
		{"two reads that were replayed five times", slices.Repeat(apart(2, time.Second), 5).arrive(10), escalation.Refuted, 2, 0},
		{"ten reads that two devices have logged", doubled.arrive(10), escalation.Refuted, 5, 1},
		{"ten reads that two devices have logged, and the rule fires once", append(doubled.arrive(10)[:19], doubled.arrive(100)[19]), escalation.Refuted, 5, 1},
		{"a burst that ends what came late", slices.Concat(apart(20, 25*time.Second)[:10], apart(10, time.Second)).arrive(10), escalation.Refuted, 3, 1},
		{"somebody floods Vault meanwhile", among(burst, flooded), escalation.Proved, 10, 1},
		{"somebody floods Vault, and the reads were late", among(apart(10, 25*time.Second).arrive(10), flooded), escalation.Refuted, 3, 0},
		{"nine reads, one of them logged twice", append(apart(9, time.Second), apart(9, time.Second)[0]).arrive(10), escalation.Refuted, 9, 0},
		{"nine reads, one of them logged twice, and a tenth record was cut", append([]string{cut(0)}, append(apart(9, time.Second), apart(9, time.Second)[0]).arrive(10)...), escalation.Incomplete, 9, 0},
		{"ten reads within four minutes, and one more record was cut", append([]string{cut(0)}, apart(10, 25*time.Second).arrive(10)...), escalation.Refuted, 3, 0},
		{"nine of ten reads are forged", slices.Concat(elsewhere(burst[:9]), burst[9:]), escalation.Refuted, 1, 0},
		{"somebody forges the same reads", slices.Concat(burst[:9], elsewhere(burst[:9]), burst[9:]), escalation.Proved, 10, 1},
		{"somebody forges the same reads before", slices.Concat(elsewhere(burst[:9]), burst[9:], burst[:9]), escalation.Refuted, 1, 1},
		{"a rule that an operator has set to twenty", twenty, escalation.Proved, 20, 1},
		{"the same, and the daemon has just been started", twenty[19:], escalation.Incomplete, 12, 0},
		{"the same, and the first records come later", slices.Concat(twenty[19:], twenty[:19]), escalation.Incomplete, 12, 1},
		{"twenty reads within eight minutes, and the daemon has just been started", apart(20, 25*time.Second).arrive(20)[19:], escalation.Refuted, 3, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.deps.Tuned = func(string) bool { return strings.Contains(strings.Join(c.lines, ""), `"frequency":20`) } // as the manager's files say
			var first *Decided
			for _, line := range c.lines {
				for _, d := range w.handle(t, line).Decided {
					if first == nil && d.Alert.Rule.ID == "100617" {
						first = &d
					}
				}
			}
			evidence := first.Input.Evidence
			if evidence.Verdict() != c.verdict || evidence.Counted != c.counted {
				t.Errorf("%s, want %s and %d", evidence, c.verdict, c.counted)
			}
			held := slices.ContainsFunc(first.Decision.Held, func(h escalation.Held) bool { return h.Guard == string(c.verdict) })
			want := map[escalation.Verdict]escalation.Action{
				escalation.Proved: escalation.Seal, escalation.Incomplete: escalation.Notify, escalation.Refuted: escalation.Watch,
			}[c.verdict]
			if held != (c.verdict != escalation.Proved) || first.Decision.Action != want {
				t.Errorf("%+v", first.Decision)
			}
			if intents := w.intents(t); len(intents) != c.seals {
				t.Errorf("%d seals are asked for, want %d", len(intents), c.seals)
			}
		})
	}
}

// Where what is missing comes at last, the alert is decided again, and that is told.
func TestAnAlertIsDecidedAgainWhenItsClaimIsProved(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(cfg *config.Config) { cfg.Publish.What = "notable" })
	lines := apart(20, time.Second).arrive(20)
	first := w.handle(t, lines[19]).Decided[0]
	if n := len(w.handle(t, lines[:7]...).Decided); n != 7 {
		t.Fatalf("%d decisions about 7 lines: 19 of 20 requests are no proof", n)
	}
	again := w.handle(t, lines[7:12]...).Decided
	if len(again) != 6 || again[1].Alert.Key != first.Alert.Key || again[1].Decision.Action != escalation.Seal {
		t.Fatalf("%d decisions", len(again))
	}
	body := w.outbox(t)[event.IDOf(event.KindEnriched, first.Alert.Key.String(), "proved")]
	for path, want := range map[string]string{
		"late": "true", "decision.action": "seal", "claim.verdict": "proved", "claim.counted": "20", "incident": first.incidentID(),
	} {
		if got := gjson.Get(body, "custom_vault."+path).String(); got != want {
			t.Errorf("%s = %q, want %q", path, got, want)
		}
	}
	kept, err := w.store.LastIncident(t.Context(), "prod", first.Seen.Subject)
	if err != nil || kept.ID != first.incidentID() || kept.Alerts != len(lines[:12])+1 {
		t.Errorf("%+v, %v", kept, err)
	}
	if len(w.pending.List(pending.Proof)) != 0 {
		t.Errorf("%d alerts still wait", len(w.pending.List(pending.Proof)))
	}
}

package store

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/ledger"
)

// AskFate is what became of a response that rules asked for. The numbers are stored, and an incident keeps the highest.
type AskFate int

// The fates.
const (
	AskHeld    AskFate = 1 // a guard would have held it back also if it were armed
	AskUnarmed AskFate = 2 // it would have been carried out if it were armed
	AskCarried AskFate = 3 // armed, or approved
)

// tallyLife is how long asks and tallies are kept.
const tallyLife = 60 * 24 * time.Hour

const (
	tally = `INSERT INTO tallies (day, action, rule, fate, verdict, n) SELECT day, action, rule, fate, verdict, $2 FROM asks WHERE incident=$1
  ON CONFLICT (day, action, rule, fate, verdict) DO UPDATE SET n=tallies.n+excluded.n`
	upsertAsk = `INSERT INTO asks (incident, action, day, rule, fate, verdict)
  VALUES ($1,$2,$3,$4,$5, COALESCE((SELECT verdict FROM incidents WHERE id=$1), ''))
  ON CONFLICT (incident, action) DO UPDATE SET rule=excluded.rule, fate=excluded.fate WHERE excluded.fate>asks.fate`
)

// derive brings the tables up to date that follow from the ledger.
func (w *transaction) derive(e *ledger.Entry) error {
	rule, byRule := strings.CutPrefix(e.By, "rule ")
	act, _ := escalation.ParseAction(e.Action)
	switch {
	case e.Incident == "":
	case e.Kind == ledger.Closed:
		return cmp.Or(w.exec(tally, e.Incident, -1),
			w.exec(`UPDATE incidents SET verdict=$2 WHERE id=$1`, e.Incident, e.Outcome),
			w.exec(`UPDATE asks SET verdict=$2 WHERE incident=$1`, e.Incident, e.Outcome), w.exec(tally, e.Incident, 1))
	case (e.Kind == ledger.Decided || e.Kind == ledger.Asked) && byRule && escalation.Carries(act):
		return cmp.Or(w.exec(tally, e.Incident, -1),
			w.exec(upsertAsk, e.Incident, e.Action, dayOf(e.At), rule, int(askFate(e))), w.exec(tally, e.Incident, 1))
	}
	return nil
}

func dayOf(at time.Time) int64 { return millis(at.Truncate(24 * time.Hour)) }

func askFate(e *ledger.Entry) AskFate {
	switch {
	case e.Kind == ledger.Decided && e.Outcome == "":
		return AskCarried
	case slices.ContainsFunc(e.Held, func(guard string) bool { return !escalation.EndsWithArming(guard) }):
		return AskHeld
	}
	return AskUnarmed
}

// tallied is the version from which on there are asks and tallies.
const tallied = 20

// deriveAll fills them from the ledger of an earlier release. An entry that cannot be read is left out.
func (w *transaction) deriveAll() error {
	for from := int64(0); ; {
		rows, err := w.rows(selectEntries+`WHERE seq>=$1 AND incident<>'' AND `+numbered+` ORDER BY seq LIMIT $2`, from, entriesAtOnce)
		all, err := scanned(rows, err, entryFields)
		if err != nil || len(all) == 0 {
			return err
		}
		for _, row := range all {
			if e, damaged := row.Decode(); damaged == nil {
				err = cmp.Or(err, w.derive(&e))
			}
			from = row.Seq + 1
		}
		if err != nil {
			return err
		}
	}
}

// Tally is in how many incidents of one day a rule asked for a response, with one fate and one verdict.
type Tally struct {
	Day     time.Time
	Action  escalation.Action
	Rule    string
	Fate    AskFate
	Verdict incident.Verdict
	N       int
}

// Tallies gives those from a day on.
func (s *Store) Tallies(ctx context.Context, since time.Time) ([]Tally, error) {
	return list(ctx, s, "what rules asked for", func(t *Tally) []any {
		return []any{(*unixMillis)(&t.Day), (*action)(&t.Action), &t.Rule, (*int)(&t.Fate), (*string)(&t.Verdict), &t.N}
	}, `SELECT day, action, rule, fate, verdict, n FROM tallies WHERE day>=$1 AND n>0`, dayOf(since))
}

// Tallied gives the last incidents that count in the tallies of an action, a fate and a verdict, from a day on.
func (s *Store) Tallied(ctx context.Context, like Tally, limit int) ([]Judged, error) {
	return list(ctx, s, "incidents", judgedFields, selectJudged+`asks AS a CROSS JOIN incidents AS n
  WHERE a.action=$1 AND a.fate=$2 AND a.verdict=$3 AND a.day>=$4 AND n.id=a.incident ORDER BY a.day DESC LIMIT $5`,
		like.Action.String(), int(like.Fate), string(like.Verdict), dayOf(like.Day), limit)
}

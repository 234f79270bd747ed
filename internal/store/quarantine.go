package store

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

// ErrUnstorable says that the database rejects the content of a row, and would do so at every attempt.
var ErrUnstorable = errors.New("the database rejects the content of a row")

// memoryOfQuarantine is the kind of the memories that name rejected rows.
const memoryOfQuarantine = "quarantine"

// commitPart is one row of a commit.
type commitPart struct {
	name string
	rows Commit
}

// split takes the rows that hold text of alerts out of a commit. rest has the others, such as the cursors.
func split(c Commit) (parts []commitPart, rest Commit) {
	add := func(name string, rows Commit) {
		rows.At = c.At
		parts = append(parts, commitPart{name, rows})
	}
	for i, row := range c.Incidents { // before the alerts, whose places refer to them
		add("incident "+row.ID, Commit{Incidents: c.Incidents[i : i+1]})
	}
	for i, row := range c.Alerts {
		add("alert "+row.AlertID, Commit{Alerts: c.Alerts[i : i+1]})
	}
	for i, row := range c.Routine {
		add("routine alert "+row.Key.String(), Commit{Routine: c.Routine[i : i+1]})
	}
	for i, row := range c.Late {
		add("the later decision on alert "+row.Key.String(), Commit{Late: c.Late[i : i+1]})
	}
	for i, row := range c.LeadUps {
		add("the earlier requests of "+row.Subject, Commit{LeadUps: c.LeadUps[i : i+1]})
	}
	for i, row := range c.Events {
		add("event "+row.EventID, Commit{Events: c.Events[i : i+1]})
	}
	for i, row := range c.Intents {
		add("response "+row.ID, Commit{Intents: c.Intents[i : i+1]})
	}
	for i := range c.Entries {
		add("a ledger entry", Commit{Entries: c.Entries[i : i+1]})
	}
	for i, row := range c.Approvals {
		add("approval "+row.ID, Commit{Approvals: c.Approvals[i : i+1]})
	}
	for i := range c.Suspects {
		add("a suspicious request", Commit{Suspects: c.Suspects[i : i+1]})
	}
	for i := range c.Waits {
		add("an alert that waits for Vault", Commit{Waits: c.Waits[i : i+1]})
	}
	for i, row := range c.Memories {
		add("the "+row.Kind+" of "+row.Subject, Commit{Memories: c.Memories[i : i+1]})
	}
	for i := range c.Edges {
		add("a credential", Commit{Edges: c.Edges[i : i+1]})
	}
	for i := range c.Uses {
		add("the use of a credential", Commit{Uses: c.Uses[i : i+1]})
	}
	for i := range c.Fingerprints.Secrets {
		add("the fingerprints of a secret", Commit{Fingerprints: Fingerprints{Secrets: c.Fingerprints.Secrets[i : i+1]}})
	}
	for i := range c.Fingerprints.Tokens {
		add("the fingerprint of a token", Commit{Fingerprints: Fingerprints{Tokens: c.Fingerprints.Tokens[i : i+1]}})
	}
	c.Fingerprints = Fingerprints{Rekeyings: c.Fingerprints.Rekeyings}
	c.Incidents, c.Alerts, c.Routine, c.Late, c.LeadUps, c.Events, c.Intents = nil, nil, nil, nil, nil, nil, nil
	c.Entries, c.Approvals, c.Suspects, c.Waits, c.Memories, c.Edges, c.Uses = nil, nil, nil, nil, nil, nil, nil
	return parts, c
}

// commitAround stores a commit without the rows that the database rejects, and notes those. An alert's events and responses are rows
// of their own, so a name that cannot be stored does not evade them.
func (w *transaction) commitAround(c Commit) error {
	parts, rest := split(c)
	for i, part := range parts {
		if err := w.exec(`SAVEPOINT part`); err != nil {
			return err
		}
		err := w.commit(part.rows)
		end := `RELEASE SAVEPOINT part`
		if errors.Is(w.s.engine.Explain(err), ErrUnstorable) {
			w.failed, end = nil, `ROLLBACK TO SAVEPOINT part; `+end
			rest.Memories = append(rest.Memories, Memory{
				Kind: memoryOfQuarantine, Subject: fmt.Sprint(millis(c.At), "/", i), Last: c.At,
				Detail: strconv.QuoteToASCII(display.Line(part.name, 120) + ": " + display.Line(err.Error(), 400)),
			})
		} else if err != nil {
			return err
		}
		if err := w.exec(end); err != nil {
			return err
		}
	}
	return w.commit(rest)
}

func (s *Store) reportQuarantine(ctx context.Context, r *catalog.Report) error {
	rejected, err := s.Memories(ctx, memoryOfQuarantine, r.Now.Add(-catalog.Recently))
	if len(rejected) > 0 {
		r.Add(catalog.AlertQuarantined, "", "the database has rejected %s; the last: %s", display.Count(len(rejected), "row"),
			rejected[len(rejected)-1].Detail).Since = rejected[0].Last
	}
	return err
}

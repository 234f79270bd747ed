package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// Limits of triage.
const (
	MaxAssignee     = 128  // bytes
	MaxComment      = 1000 // bytes
	MaxClosedAtOnce = 100  // incidents
	// maxTriageEntries bounds an incident's acknowledgements, assignments and comments, each kind by itself. The ledger
	// is never pruned, and the queue reads all entries of each incident that it lists.
	maxTriageEntries = 200
)

// Assignment names who works on an incident.
type Assignment struct {
	ID       string `json:"-"` // of the incident
	Assignee string `json:"assignee" doc:"Any name of up to 128 bytes. An empty one removes the assignee."`
}

// Comment is an operator's note on an incident.
type Comment struct {
	ID   string `json:"-"` // of the incident
	Text string `json:"text" doc:"Up to 1,000 bytes. It is stored as one line."`
}

// BulkClosing is one verdict for several incidents.
type BulkClosing struct {
	IDs     []string         `json:"ids" doc:"1 to 100 incidents."`
	Verdict incident.Verdict `json:"verdict"`
	Why     string           `json:"why" doc:"The reason, for the ledger."`
	Once    bool             `json:"once,omitempty" doc:"The baseline does not learn from a benign verdict."`
}

// BulkClosed lists the incidents that were closed.
type BulkClosed struct {
	Said
	IDs []string `json:"ids"`
}

// Acknowledge records that an operator is working on an incident, and notifies the pager.
func (s *Service) Acknowledge(ctx context.Context, who access.Principal, id string) (Said, error) {
	if err := who.Check(access.Close); err != nil {
		return Said{}, err
	}
	n, entry, err := s.newTriageEntry(ctx, who, id, ledger.Acknowledged)
	if err != nil {
		return Said{}, err
	}
	entry.Text = who.Name + " acknowledged the incident"
	return Said{"incident " + n.ID + " is acknowledged"}, s.announce(ctx, entry, event.Acknowledged(n, who.Name, entry.At))
}

// Assign sets or removes the assignee of an incident.
func (s *Service) Assign(ctx context.Context, who access.Principal, a Assignment) (Said, error) {
	if err := who.Check(access.Close); err != nil {
		return Said{}, err
	}
	assignee, err := boundedLine("an assignee's name", a.Assignee, MaxAssignee)
	if err != nil {
		return Said{}, err
	}
	n, entry, err := s.newTriageEntry(ctx, who, a.ID, ledger.Assigned)
	if err != nil {
		return Said{}, err
	}
	entry.Assignee = assignee
	entry.Text = who.Name + " assigned the incident to " + assignee
	said := Said{"incident " + n.ID + " is assigned to " + assignee}
	if assignee == "" {
		entry.Text = who.Name + " removed the assignee"
		said.Text = "incident " + n.ID + " is unassigned"
	}
	return said, s.commit(ctx, store.Commit{At: entry.At, Entries: []ledger.Entry{entry}})
}

// AddComment adds a note to an incident, open or closed.
func (s *Service) AddComment(ctx context.Context, who access.Principal, c Comment) (Said, error) {
	if err := who.Check(access.Close); err != nil {
		return Said{}, err
	}
	text, err := boundedLine("a comment", c.Text, MaxComment)
	if err != nil {
		return Said{}, err
	}
	if text == "" {
		return Said{}, held(errors.New("the comment is empty"))
	}
	n, entry, err := s.newTriageEntry(ctx, who, c.ID, ledger.Commented)
	if err != nil {
		return Said{}, err
	}
	entry.Comment = text
	entry.Text = who.Name + " commented: " + text
	return Said{"comment added to incident " + n.ID}, s.commit(ctx, store.Commit{At: entry.At, Entries: []ledger.Entry{entry}})
}

// CloseIncidents gives several incidents one verdict. If an id is unknown, it closes none.
func (s *Service) CloseIncidents(ctx context.Context, who access.Principal, c BulkClosing) (BulkClosed, error) {
	if err := who.Check(access.Close); err != nil {
		return BulkClosed{}, err
	}
	incidents, err := s.resolveIncidents(ctx, c.IDs)
	if err != nil {
		return BulkClosed{}, err
	}
	var ids []string
	for _, n := range incidents {
		_, err := s.CloseIncident(ctx, who, Closing{ID: n.ID, Verdict: c.Verdict, Why: c.Why, Once: c.Once})
		if err != nil {
			return BulkClosed{}, fmt.Errorf("%w (%d of %d incidents were closed)", err, len(ids), len(incidents))
		}
		ids = append(ids, n.ID)
	}
	said := Said{fmt.Sprintf("closed %s as %s", display.Count(len(ids), "incident"), c.Verdict.Means())}
	return BulkClosed{said, ids}, nil
}

// resolveIncidents finds each incident, once.
func (s *Service) resolveIncidents(ctx context.Context, typed []string) (found []incident.Incident, err error) {
	if len(typed) == 0 || len(typed) > MaxClosedAtOnce {
		return nil, held(fmt.Errorf("select 1 to %d incidents", MaxClosedAtOnce))
	}
	for _, id := range typed {
		n, err := s.findIncident(ctx, id)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(found, func(earlier incident.Incident) bool { return earlier.ID == n.ID }) {
			found = append(found, n)
		}
	}
	return found, nil
}

func (s *Service) findIncident(ctx context.Context, id string) (incident.Incident, error) {
	if id == "" { // it is the beginning of every id
		return incident.Incident{}, fmt.Errorf("%w: the id is empty", ErrUnknown)
	}
	return casefile.Find(ctx, s.records, display.Visible(id))
}

// newTriageEntry finds an incident, and begins a ledger entry about it.
func (s *Service) newTriageEntry(
	ctx context.Context, who access.Principal, id string, kind ledger.Kind,
) (incident.Incident, ledger.Entry, error) {
	n, err := s.findIncident(ctx, id)
	if err != nil {
		return n, ledger.Entry{}, err
	}
	rows, err := s.records.LedgerOf(ctx, n.ID)
	sameKind := slices.DeleteFunc(rows, func(row ledger.Row) bool { return row.Kind != string(kind) })
	if len(sameKind) >= maxTriageEntries {
		err = held(fmt.Errorf("incident %s has reached the limit of %d entries of kind %s", n.ID, maxTriageEntries, kind))
	}
	return n, ledger.Entry{Kind: kind, At: time.Now(), By: who.Name, Cluster: n.Cluster, Incident: n.ID, Subject: n.Subject}, err
}

// boundedLine makes one printable line of typed text. It rejects a longer text, since cutting it would lose words silently.
func boundedLine(what, typed string, limit int) (string, error) {
	line := display.Visible(strings.Join(strings.Fields(typed), " "))
	if len(line) > limit {
		return "", held(fmt.Errorf("%s has at most %d bytes", what, limit))
	}
	return line, nil
}

package store

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
)

const insertApproval = `INSERT INTO approvals (id, cluster, action, subject, state, asked, deadline, ended, detail)
  VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9) ON CONFLICT DO NOTHING`

// approvals keeps new ones, unless their alert was handled before.
func (w *transaction) approvals(approvals []approval.Approval) error {
	for i := range approvals {
		a := &approvals[i]
		if w.handled(a.Proposal.AlertKey) {
			continue
		}
		if err := w.ask(*a); err != nil {
			return err
		}
	}
	return nil
}

// handled reports whether somebody has handled an alert before this commit.
func (w *transaction) handled(key string) bool {
	var one alert.Key
	text, err := hex.DecodeString(key)
	return err == nil && copy(one[:], text) == len(one) && w.before[one]
}

func (w *transaction) ask(a approval.Approval) error {
	detail, err := a.Detail()
	if err != nil {
		return err
	}
	p := a.Proposal
	if err := w.exec(insertApproval, a.ID, p.Cluster, p.Action.String(), p.Subject, string(a.State), millis(a.Asked), millis(a.Deadline), millis(a.Ended), detail); err != nil {
		return fmt.Errorf("keep approval %s: %w", a.ID, err)
	}
	return w.record(a.Entry(a.Asked))
}

// WaitingApprovals returns those that wait for an answer, the oldest first.
func (s *Store) WaitingApprovals(ctx context.Context) ([]approval.Approval, error) {
	return s.approvals(ctx, `SELECT detail FROM approvals WHERE state='waiting' ORDER BY asked, id`)
}

// approvals returns those whose details a query selects.
func (s *Store) approvals(ctx context.Context, query string, args ...any) ([]approval.Approval, error) {
	details, err := list(ctx, s, "approvals", func(detail *string) []any { return []any{detail} }, query, args...)
	if err != nil {
		return nil, err
	}
	all := make([]approval.Approval, len(details))
	for i, detail := range details {
		if all[i], err = approval.Parse(detail); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// ChangeApproval lets change decide about an approval, and keeps what it says, in one transaction.
func (s *Store) ChangeApproval(ctx context.Context, id string, change func(approval.Approval) (approval.Change, error)) error {
	return s.write(ctx, func(w *transaction) error {
		before, err := w.approval(id)
		if err != nil {
			return err
		}
		after, err := change(before)
		if err != nil || after.Approval == nil {
			return err
		}
		return w.change(after)
	})
}

// approval reads one. The error is approval.ErrUnknown if there is none.
func (w *transaction) approval(id string) (approval.Approval, error) {
	rows, err := w.rows(`SELECT detail FROM approvals WHERE id=$1`, id)
	details, err := scanned(rows, err, func(detail *string) []any { return []any{detail} })
	switch {
	case err != nil:
		return approval.Approval{}, fmt.Errorf("read approval %s: %w", id, err)
	case len(details) == 0:
		return approval.Approval{}, approval.ErrUnknown
	}
	return approval.Parse(details[0])
}

// askAgain keeps a new question for each approval that its response has outgrown. One that is there stays as it is.
func (w *transaction) askAgain(outgrown []response.Outgrown) error {
	for _, o := range outgrown {
		before, err := w.approval(o.Approval)
		if errors.Is(err, approval.ErrUnknown) { // the store was restored; the plan's event says that nothing was done
			continue
		}
		if err != nil {
			return err
		}
		again := before.AskedAgain(o)
		message, err := again.Event(before.ID)
		if err != nil {
			return err
		}
		if err := cmp.Or(w.ask(again), w.events([]event.Message{message}, o.At)); err != nil {
			return err
		}
	}
	return nil
}

func (w *transaction) change(c approval.Change) error {
	if err := w.save(*c.Approval, c.At); err != nil {
		return err
	}
	if c.Instead != nil {
		if err := w.ask(*c.Instead); err != nil {
			return err
		}
	}
	if c.Intent != nil {
		if err := w.settle(*c.Approval); err != nil {
			return err
		}
		if err := w.intents([]response.Intent{*c.Intent}); err != nil {
			return err
		}
	}
	return w.events(c.Events, c.At)
}

func (w *transaction) save(a approval.Approval, at time.Time) error {
	detail, err := a.Detail()
	if err != nil {
		return err
	}
	saved, err := w.changed(`UPDATE approvals SET state=$2, ended=$3, detail=$4 WHERE id=$1 AND state='waiting'`, a.ID, string(a.State), millis(a.Ended), detail)
	switch {
	case err != nil:
		return fmt.Errorf("keep approval %s: %w", a.ID, err)
	case saved != 1:
		return fmt.Errorf("keep approval %s: it does not wait any more", a.ID)
	}
	return w.record(a.Entry(at))
}

// settle ends the other approvals that a yes answers, too.
func (w *transaction) settle(approved approval.Approval) error {
	rows, err := w.rows(`SELECT detail FROM approvals WHERE state='waiting' AND cluster=$1 AND action=$2`,
		approved.Proposal.Cluster, approved.Proposal.Action.String())
	details, err := scanned(rows, err, func(detail *string) []any { return []any{detail} })
	if err != nil {
		return fmt.Errorf("read approvals of %s: %w", approved.Proposal.Cluster, err)
	}
	for _, detail := range details {
		other, err := approval.Parse(detail)
		if err != nil {
			return err
		}
		if !approved.Settles(other) {
			continue
		}
		other.State, other.Ended = approval.Settled, approved.Ended
		if err := w.save(other, approved.Ended); err != nil {
			return err
		}
	}
	return nil
}

// Questions gives what people were asked about a cluster: what waits, and what was denied since a time.
func (s *Store) Questions(ctx context.Context, cluster string, since time.Time) ([]escalation.Question, error) {
	asked, err := s.approvals(ctx, `SELECT detail FROM approvals
  WHERE cluster=$1 AND (state='waiting' OR state='denied' AND ended>=$2) ORDER BY asked`, cluster, millis(since))
	var questions []escalation.Question
	for _, a := range asked {
		questions = append(questions, a.Question())
	}
	return questions, err
}

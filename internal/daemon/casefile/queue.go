package casefile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/store"
)

const (
	queuePageSize = 100
	// MaxCounted is where a count stops, so that its cost does not grow with the store.
	MaxCounted = 1000
)

// QueueQuery selects a page of the queue. The zero value is the first page of all of it.
type QueueQuery struct {
	Since    string `json:"since,omitempty" doc:"Only incidents with activity since then: 24h, 7d, 2026-11-24 or an RFC 3339 time."`
	Severity string `json:"severity,omitempty" doc:"Only incidents of this severity." enum:"medium,high,critical"`
	After    string `json:"after,omitempty" doc:"The field next of the previous page."`
}

// Queue is a page of the incidents that are not closed, or await an approval. Its JSON form is a contract: fields are only ever added.
type Queue struct {
	Incidents []incidentview.Header `json:"incidents" doc:"Sorted by need, then severity, then last activity."`
	Counts    QueueCounts           `json:"counts"`
	Next      string                `json:"next,omitempty" doc:"Absent on the last page."`
}

// QueueCounts count the whole time range, each up to MaxCounted.
type QueueCounts struct {
	Critical     int `json:"critical"`
	High         int `json:"high"`
	Medium       int `json:"medium"`
	Observations int `json:"observations" doc:"They are outside the queue."`
}

const queueCursor = "%d.%d.%d.%s" // urgency, severity, last activity, id

func (q QueueQuery) filter(now time.Time) (f store.QueueFilter, err error) {
	f.Limit = queuePageSize + 1
	if f.Since, err = terminal.ParseSince(q.Since, now); err != nil {
		return f, fmt.Errorf("%w: %w", ErrSearch, err)
	}
	f.Severities = []incident.Severity{incident.Critical, incident.High, incident.Medium, incident.Low}
	if q.Severity != "" {
		f.Severities = make([]incident.Severity, 1)
		if err := f.Severities[0].UnmarshalText([]byte(q.Severity)); err != nil {
			return f, fmt.Errorf("%w: %w", ErrSearch, err)
		}
	}
	if q.After != "" {
		var after store.QueuePosition
		var last int64
		if _, err := fmt.Sscanf(display.Visible(q.After), queueCursor, &after.Urgency, &after.Severity, &last, &after.ID); err != nil {
			return f, fmt.Errorf("%w: after must be the field next of a page", ErrSearch)
		}
		after.Last = time.UnixMilli(last)
		f.After = &after
	}
	return f, nil
}

// Queue reads one page of the queue. awaiting are the ids of the incidents with a pending approval.
func (b *Browser) Queue(ctx context.Context, query QueueQuery, awaiting []string, now time.Time) (Queue, error) {
	f, err := query.filter(now)
	if err != nil {
		return Queue{}, err
	}
	queued, err := b.index.Queue(ctx, f)
	if err != nil {
		return Queue{}, err
	}
	q := Queue{Incidents: []incidentview.Header{}}
	if len(queued) > queuePageSize {
		queued = queued[:queuePageSize]
		end := queued[queuePageSize-1].Position()
		q.Next = fmt.Sprintf(queueCursor, end.Urgency, end.Severity, end.Last.UnixMilli(), end.ID)
	}
	for _, n := range queued {
		header, err := ReadHeader(ctx, b.from, n.Incident, now)
		if err != nil {
			return Queue{}, err
		}
		q.Incidents = append(q.Incidents, header)
	}
	if q.Counts, err = b.countQueue(ctx, f.Since); err != nil {
		return Queue{}, err
	}
	closed, err := b.readClosed(ctx, awaiting, f.Since, now)
	for _, header := range closed {
		q.Counts.add(header.Severity)
		if f.After == nil && slices.Contains(f.Severities, header.Severity) {
			q.Incidents = append(q.Incidents, header)
		}
	}
	slices.SortStableFunc(q.Incidents, compareInQueue)
	return q, err
}

// readClosed reads those of some incidents that are closed, and so missing from the queue's index.
func (b *Browser) readClosed(ctx context.Context, ids []string, since, now time.Time) ([]incidentview.Header, error) {
	var closed []incidentview.Header
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		n, err := Find(ctx, b.from, id)
		if errors.Is(err, ErrNone) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if !n.IsClosed() || n.Last.Before(since) {
			continue
		}
		header, err := ReadHeader(ctx, b.from, n, now)
		if err != nil {
			return nil, err
		}
		closed = append(closed, header)
	}
	return closed, nil
}

func (c *QueueCounts) add(severity incident.Severity) {
	counts := map[incident.Severity]*int{incident.Critical: &c.Critical, incident.High: &c.High, incident.Medium: &c.Medium}
	if count := counts[severity]; count != nil {
		*count = min(*count+1, MaxCounted)
	}
}

func compareInQueue(a, b incidentview.Header) int {
	return cmp.Or(cmp.Compare(b.Need.Urgency(), a.Need.Urgency()), cmp.Compare(b.Severity, a.Severity), b.Last.Compare(a.Last))
}

func (b *Browser) countQueue(ctx context.Context, since time.Time) (c QueueCounts, err error) {
	for severity, count := range map[incident.Severity]*int{incident.Critical: &c.Critical, incident.High: &c.High,
		incident.Medium: &c.Medium} {
		if *count, err = b.index.CountQueued(ctx, severity, since, MaxCounted); err != nil {
			return c, err
		}
	}
	c.Observations, err = b.index.CountObservations(ctx, since, MaxCounted)
	return c, err
}

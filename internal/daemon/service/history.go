package service

import (
	"context"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/respond/ledger"
)

// Records is the read side of a store.
type Records interface {
	casefile.Store
	replay.Decisions
}

// History is the part of the service that only reads. It needs no running daemon, so commands use it on a store or on a
// copy of one. Every method needs the right access.Read.
type History struct{ records Records }

// NewHistory returns the history in a store.
func NewHistory(records Records) History { return History{records} }

// Incidents lists incidents, the newest first.
func (h History) Incidents(ctx context.Context, who access.Principal, wanted casefile.Wanted) (casefile.Listing, error) {
	if err := who.Check(access.Read); err != nil {
		return casefile.Listing{}, err
	}
	return casefile.List(ctx, h.records, wanted)
}

// Incident returns an incident by its id, the beginning of it, or "last". The id of an alert gives the incident as that
// alert tells it.
func (h History) Incident(ctx context.Context, who access.Principal, id string) (*casefile.Incident, error) {
	if err := who.Check(access.Read); err != nil {
		return nil, err
	}
	return casefile.Read(ctx, h.records, id, time.Now())
}

// Alerts returns all that is stored of each alert of an incident.
func (h History) Alerts(ctx context.Context, who access.Principal, id string) ([]casefile.StoredAlert, error) {
	if err := who.Check(access.Read); err != nil {
		return nil, err
	}
	return casefile.ReadAlerts(ctx, h.records, id)
}

// Month reports on the incidents that began in the month that begins then.
func (h History) Month(ctx context.Context, who access.Principal, begin time.Time) (*casefile.Month, error) {
	if err := who.Check(access.Read); err != nil {
		return nil, err
	}
	return casefile.ReadMonth(ctx, h.records, begin)
}

// Certificate returns the signed proof of an incident's last seal, or of a plan.
func (h History) Certificate(ctx context.Context, who access.Principal, id string) (casefile.Certificate, error) {
	if err := who.Check(access.Read); err != nil {
		return casefile.Certificate{}, err
	}
	return casefile.ReadCertificate(ctx, h.records, id)
}

// Ledger yields the ledger's rows from a sequence number on, until yield returns false. With an incident it yields only
// the rows about that one.
func (h History) Ledger(ctx context.Context, who access.Principal, incident string, from int64, yield func(ledger.Row) bool) error {
	if err := who.Check(access.Read); err != nil {
		return err
	}
	if incident == "" {
		return h.records.Ledger(ctx, from, yield)
	}
	rows, err := h.records.LedgerOf(ctx, incident)
	for _, row := range rows {
		if row.Seq >= from && !yield(row) {
			break
		}
	}
	return err
}

// Explain says why the daemon decided as it did about an alert, and notes where cfg has changed since.
func (h History) Explain(ctx context.Context, who access.Principal, cfg config.Config, id string) (replay.StoredAlert, error) {
	if err := who.Check(access.Read); err != nil {
		return replay.StoredAlert{}, err
	}
	return replay.ExplainStored(ctx, h.records, cfg, id)
}

// WriteTest makes a test of rules of an incident, and writes its files.
func (h History) WriteTest(ctx context.Context, who access.Principal, id string, t casefile.Test) (*casefile.WrittenTest, error) {
	if err := who.Check(access.Read); err != nil {
		return nil, err
	}
	return casefile.WriteTest(ctx, h.records, id, t)
}

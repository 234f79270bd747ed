package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/respond/response"
)

// certificates is the kind of memory that holds what is certified, by the id of the plan.
const certificates = "certificate"

// Uncertified returns the plans that have closed their cluster since a time, and have no certificate of it.
func (s *Store) Uncertified(ctx context.Context, since time.Time) ([]response.Plan, error) {
	return list(ctx, s, "plans without a certificate", planFields, `SELECT `+planColumns+`
  FROM plans AS p WHERE action IN ('seal','follow') AND state IN ('closed','found') AND ended>=$1
  AND NOT EXISTS (SELECT 1 FROM memories WHERE kind=$2 AND cluster=p.cluster AND subject=p.id) ORDER BY ended`, millis(since), certificates)
}

// KeepCertificate keeps the signed certificate of a plan.
func (s *Store) KeepCertificate(ctx context.Context, plan response.Plan, text string, at time.Time) error {
	return s.write(ctx, func(w *transaction) error {
		return w.memories([]Memory{{Kind: certificates, Cluster: plan.Cluster, Subject: plan.ID, Last: at, Detail: text}})
	})
}

// Certificate gives the signed certificate of a plan; it is empty where there is none.
func (r *Reader) Certificate(ctx context.Context, plan string) (text string, err error) {
	err = r.db.QueryRowContext(ctx, `SELECT detail FROM memories WHERE kind=$1 AND subject=$2`, certificates, plan).Scan(&text)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return "", fmt.Errorf("read the certificate of plan %s: %w", plan, err)
	}
	return text, nil
}

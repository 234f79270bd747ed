package store

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/fingerprint"
)

// Fingerprints is what a commit adds to the fingerprints of secrets and tokens.
type Fingerprints struct {
	Secrets   []fingerprint.Sighting
	Tokens    []fingerprint.Token
	Rekeyings []fingerprint.Rekeying
}

const historyVersion = 1

// storedHistory is the column detail of a secret's history.
type storedHistory struct {
	V int `json:"v"`
	fingerprint.History
}

// decodeHistory returns an empty history for a row that this release cannot read. The next record fills it again.
func decodeHistory(secret, detail string) fingerprint.History {
	var stored storedHistory
	if err := json.Unmarshal([]byte(detail), &stored); err != nil || stored.V != historyVersion {
		return fingerprint.History{Secret: secret}
	}
	stored.Secret = secret
	return stored.History
}

const (
	upsertHistory = `INSERT INTO secret_histories (cluster, secret, device, last, detail) VALUES ($1,$2,$3,$4,$5)
  ON CONFLICT (cluster, secret, device) DO UPDATE SET detail=excluded.detail,
  last=CASE WHEN excluded.last>secret_histories.last THEN excluded.last ELSE secret_histories.last END`
	upsertSecretFingerprint = `INSERT INTO secret_fingerprints (fingerprint, cluster, secret, last) VALUES ($1,$2,$3,$4)
  ON CONFLICT (fingerprint, cluster, secret) DO UPDATE SET last=excluded.last`
	deleteSecretFingerprint = `DELETE FROM secret_fingerprints WHERE fingerprint=$1 AND cluster=$2 AND secret=$3`
	upsertTokenFingerprint  = `INSERT INTO token_fingerprints (fingerprint, cluster, credential, subject, name, last)
  VALUES ($1,$2,$3,$4,$5,$6)
  ON CONFLICT (fingerprint, cluster) DO UPDATE SET subject=excluded.subject, name=excluded.name, last=excluded.last`
	insertRekeying = `INSERT INTO rekeyings (cluster, at) VALUES ($1,$2) ON CONFLICT DO NOTHING`
)

func (w *transaction) fingerprints(f Fingerprints) error {
	for i := range f.Secrets {
		if err := w.addSighting(&f.Secrets[i]); err != nil {
			return fmt.Errorf("store the fingerprints of a secret: %w", err)
		}
	}
	for _, t := range f.Tokens {
		if err := w.exec(upsertTokenFingerprint, int64(t.Print), t.Cluster, t.Credential, t.Subject, t.Name, millis(t.Seen)); err != nil {
			return fmt.Errorf("store the fingerprint of a token: %w", err)
		}
	}
	for _, r := range f.Rekeyings {
		if err := w.exec(insertRekeying, r.Cluster, millis(r.At)); err != nil {
			return fmt.Errorf("store that an audit device was enabled: %w", err)
		}
	}
	return nil
}

// addSighting updates the history of a secret, and the index by fingerprint.
func (w *transaction) addSighting(s *fingerprint.Sighting) error {
	if w.failed != nil {
		return w.failed
	}
	var detail string
	const selectHistory = `SELECT detail FROM secret_histories WHERE cluster=$1 AND secret=$2 AND device=$3`
	err := w.row(selectHistory, s.Cluster, s.Secret, int64(s.Device)).Scan(&detail)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return err
	}
	history := decodeHistory(s.Secret, detail)
	before := history.Searchable()
	history.Add(s)
	if len(history.Versions) == 0 {
		return nil
	}
	text, err := json.Marshal(storedHistory{historyVersion, history})
	if err != nil {
		return err
	}
	if err := w.exec(upsertHistory, s.Cluster, s.Secret, int64(s.Device), millis(s.At), string(text)); err != nil {
		return err
	}
	return w.reindex(s, before, history.Searchable())
}

func (w *transaction) reindex(s *fingerprint.Sighting, before, after map[fingerprint.Fingerprint]time.Time) error {
	for value, seen := range after {
		if seen.Equal(before[value]) {
			continue
		}
		if err := w.exec(upsertSecretFingerprint, int64(value), s.Cluster, s.Secret, millis(seen)); err != nil {
			return err
		}
	}
	for value := range before {
		if _, isKept := after[value]; isKept {
			continue
		}
		if err := w.exec(deleteSecretFingerprint, int64(value), s.Cluster, s.Secret); err != nil {
			return err
		}
	}
	return nil
}

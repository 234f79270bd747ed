package casefile

import (
	"context"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/domain/usage"
)

// SecretStore is what the rotation of an incident's secrets is verified by.
type SecretStore interface {
	HasFingerprints(ctx context.Context) (bool, error)
	Histories(ctx context.Context, cluster string, secrets []string) (map[string][]fingerprint.History, error)
	Holders(ctx context.Context, cluster string, prints []fingerprint.Fingerprint) ([]string, error)
	Rekeyings(ctx context.Context, cluster string) ([]time.Time, error)
	ReadersOfEach(ctx context.Context, cluster string, secrets []string) (map[string][]usage.Row, error)
}

// readSecrets reads what has become of the secrets that the incident has exposed. It follows the reading of the alerts.
func (m *material) readSecrets(ctx context.Context, from SecretStore) error {
	facts := m.facts(time.Time{})
	exposed := incidentview.ExposedSecrets(&facts)
	if len(exposed) == 0 {
		return nil
	}
	hasFingerprints, err := from.HasFingerprints(ctx)
	if err != nil || !hasFingerprints {
		return err
	}
	cluster := m.row.Cluster
	if m.secrets.Histories, err = readHistories(ctx, from, cluster, exposed); err != nil {
		return err
	}
	if m.secrets.Readers, err = from.ReadersOfEach(ctx, cluster, exposed); err != nil {
		return err
	}
	m.secrets.Rekeyings, err = from.Rekeyings(ctx, cluster)
	return err
}

// readHistories reads those of some secrets, and of the secrets that share a credential with them.
func readHistories(ctx context.Context, from SecretStore, cluster string, secrets []string) (map[string][]fingerprint.History, error) {
	histories, err := from.Histories(ctx, cluster, secrets)
	if err != nil {
		return nil, err
	}
	var credentials []fingerprint.Fingerprint
	for _, history := range slices.Concat(slices.Collect(maps.Values(histories))...) {
		for _, version := range history.Versions {
			credentials = append(credentials, version.Credentials()...)
		}
	}
	slices.Sort(credentials)
	holders, err := from.Holders(ctx, cluster, slices.Compact(credentials))
	if err != nil {
		return nil, err
	}
	others := slices.DeleteFunc(holders, func(secret string) bool { return histories[secret] != nil })
	ofOthers, err := from.Histories(ctx, cluster, others)
	maps.Copy(histories, ofOthers)
	return histories, err
}

// tickByRotation overrides tickByLog where fingerprints show what a write has done. r may be nil.
func (i *Item) tickByRotation(r *incidentview.Rotation) {
	i.Rotation = r
	switch {
	case r == nil:
	case r.IsFalse(), r.Outcome == fingerprint.Unverified:
		i.Done = false
		i.Proof = r.Text
	case r.IsDone() && r.At.After(i.taken):
		i.Done = true
		i.Proof = r.Text
	}
}

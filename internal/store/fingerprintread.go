package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/usage"
)

// fingerprintSchema is the step that has made the tables of fingerprints.
const fingerprintSchema = 25

// HasFingerprints reports whether the store has their tables. A copy from an earlier release does not.
func (r *Reader) HasFingerprints(ctx context.Context) (bool, error) {
	var version int
	if err := r.db.QueryRowContext(ctx, `SELECT version FROM schema_version`).Scan(&version); err != nil {
		return false, fmt.Errorf("read the version of the store: %w", err)
	}
	return version >= fingerprintSchema, nil
}

func readFingerprints[T any](ctx context.Context, r *Reader, fields func(*T) []any, query string, args ...any) ([]T, error) {
	rows, err := r.db.QueryContext(ctx, query, args...)
	all, err := scanned(rows, err, fields)
	if err != nil {
		return nil, fmt.Errorf("read the fingerprints: %w", err)
	}
	return all, nil
}

// MaxHolders bounds the result of Holders.
const MaxHolders = 1000

// Holders returns the secrets that may have one of some fingerprints, by name. Their histories say whether they do.
func (r *Reader) Holders(ctx context.Context, cluster string, prints []fingerprint.Fingerprint) (secrets []string, err error) {
	for chunk := range slices.Chunk(prints, keysAtOnce) {
		args := []any{cluster, MaxHolders}
		for _, value := range chunk {
			args = append(args, int64(value))
		}
		query := `SELECT secret FROM secret_fingerprints WHERE cluster=$1 AND fingerprint IN (` + placesFrom(3, len(chunk)) + `) LIMIT $2`
		found, err := readFingerprints(ctx, r, func(secret *string) []any { return []any{secret} }, query, args...)
		if err != nil {
			return nil, err
		}
		secrets = append(secrets, found...)
	}
	slices.Sort(secrets)
	secrets = slices.Compact(secrets)
	return secrets[:min(len(secrets), MaxHolders)], nil
}

// Histories returns what each audit device has shown of some secrets, by the name of the secret.
func (r *Reader) Histories(ctx context.Context, cluster string, secrets []string) (map[string][]fingerprint.History, error) {
	type row struct{ secret, detail string }
	rows, err := inChunks(secrets, []any{cluster}, func(places string, args []any) ([]row, error) {
		return readFingerprints(ctx, r, func(h *row) []any { return []any{&h.secret, &h.detail} },
			`SELECT secret, detail FROM secret_histories WHERE cluster=$1 AND secret IN (`+places+`) ORDER BY secret, device`, args...)
	})
	histories := make(map[string][]fingerprint.History)
	for _, h := range rows {
		histories[h.secret] = append(histories[h.secret], decodeHistory(h.secret, h.detail))
	}
	return histories, err
}

// Rekeyings returns when audit devices of a cluster were enabled, the oldest first.
func (r *Reader) Rekeyings(ctx context.Context, cluster string) ([]time.Time, error) {
	return readFingerprints(ctx, r, func(at *time.Time) []any { return []any{(*unixMillis)(at)} },
		`SELECT at FROM rekeyings WHERE cluster=$1 ORDER BY at`, cluster)
}

// TokensWith returns the tokens that have one of a few fingerprints.
func (r *Reader) TokensWith(ctx context.Context, cluster string, prints []fingerprint.Fingerprint) ([]fingerprint.Token, error) {
	args := []any{cluster}
	for _, value := range prints {
		args = append(args, int64(value))
	}
	fields := func(t *fingerprint.Token) []any {
		return []any{&t.Cluster, &t.Credential, &t.Subject, &t.Name, (*unixMillis)(&t.Seen)}
	}
	return readFingerprints(ctx, r, fields, `SELECT cluster, credential, subject, name, last FROM token_fingerprints
  WHERE cluster=$1 AND fingerprint IN (`+placesFrom(2, len(prints))+`) ORDER BY credential`, args...)
}

// maxReaderRows bounds one query of ReadersOfEach.
const maxReaderRows = 20_000

// ReadersOfEach is Readers for many secrets, by the name of the secret.
func (r *Reader) ReadersOfEach(ctx context.Context, cluster string, secrets []string) (map[string][]usage.Row, error) {
	args := []any{cluster, string(usage.KindSecret), string(usage.OpRead), maxReaderRows}
	rows, err := inChunks(secrets, args, func(places string, args []any) ([]usage.Row, error) {
		return readUsage(ctx, r, usageFields,
			selectUsage+`u.kind=$2 AND u.op=$3 AND u.path IN (`+places+`) ORDER BY u.last+0 DESC, u.subject LIMIT $4`, args...)
	})
	readers := make(map[string][]usage.Row)
	for _, row := range rows {
		readers[row.Path] = append(readers[row.Path], row)
	}
	return readers, err
}

// maxBulkReaders bounds the result of BulkReaders.
const maxBulkReaders = 50

// BulkReaders returns the bulk readers that have read a secret below a prefix, the widest first.
func (r *Reader) BulkReaders(ctx context.Context, cluster, prefix string) ([]usage.Identity, error) {
	fields := func(n *usage.Identity) []any {
		return []any{&n.Subject, &n.Name, &n.Job, &n.Secrets, (*unixMillis)(&n.Last)}
	}
	const query = `SELECT subject, name, job, secrets, last FROM usage_identities AS i WHERE cluster=$1 AND (job=1 OR secrets>=$2)
  AND EXISTS (SELECT 1 FROM usage AS u WHERE u.cluster=i.cluster AND u.subject=i.subject AND u.kind=$3 AND u.op=$4
    AND substr(u.path, 1, length($5))=$5)
  ORDER BY secrets DESC, subject LIMIT $6`
	return readUsage(ctx, r, fields, query, cluster, usage.BulkSecrets, string(usage.KindSecret), string(usage.OpRead), prefix, maxBulkReaders)
}

package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
)

// storedDetail is the column detail of an edge.
type storedDetail struct {
	V int `json:"v"`
	lineage.Detail
}

const edgeColumns = `cluster, parent, child, lease, at, entity, address, expires, kind, detail`

// A password or a role can be written again with the same token, and then the first time counts.
const insertEdge = `INSERT INTO offspring (` + edgeColumns + `) VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9,$10) ON CONFLICT DO NOTHING`

const upsertUse = `INSERT INTO uses (cluster, credential, address, first, last) VALUES ($1,$2,$3,$4,$4)
  ON CONFLICT (cluster, credential, address) DO UPDATE SET
  first=CASE WHEN excluded.first<uses.first THEN excluded.first ELSE uses.first END,
  last=CASE WHEN excluded.last>uses.last THEN excluded.last ELSE uses.last END`

// lineage adds to the credential graph.
func (w *transaction) lineage(edges []lineage.Edge, uses []lineage.Use) error {
	for _, e := range edges {
		detail, err := json.Marshal(storedDetail{lineage.DetailVersion, e.Detail})
		if err == nil {
			err = w.exec(insertEdge, e.Cluster, e.Parent, e.Child, bit(e.Kind == lineage.Lease), millis(e.At), e.ParentEntity, e.Address,
				millis(e.Expires), string(e.Kind), string(detail))
		}
		if err != nil {
			return fmt.Errorf("store what was made with a credential: %w", err)
		}
	}
	for _, use := range uses {
		if err := w.exec(upsertUse, use.Cluster, use.Credential, use.Address, millis(use.At)); err != nil {
			return fmt.Errorf("store where a credential was used: %w", err)
		}
	}
	return nil
}

// edgeRow is an edge as its columns have it.
type edgeRow struct {
	lineage.Edge
	lease  bool
	detail string
}

func (r *edgeRow) fields() []any {
	return []any{
		&r.Cluster, &r.Parent, &r.Child, &r.lease, (*unixMillis)(&r.At), &r.ParentEntity, &r.Address, (*unixMillis)(&r.Expires),
		(*string)(&r.Kind), &r.detail,
	}
}

// edge completes the row. Up to schema 21 rows had neither kind nor detail.
func (r *edgeRow) edge() (lineage.Edge, error) {
	e := r.Edge
	switch {
	case e.Kind != "":
		var stored storedDetail
		err := json.Unmarshal([]byte(r.detail), &stored)
		e.Detail = stored.Detail
		return e, err
	case r.lease:
		e.Kind, e.Bond = lineage.Lease, lineage.BondChild
	case !e.Expires.IsZero():
		e.Kind, e.Request = lineage.Batch, e.Child
	default:
		e.Kind = lineage.Token
	}
	return e, nil
}

func (s *Store) edges(ctx context.Context, which string, args ...any) ([]lineage.Edge, error) {
	const what = "the credential graph"
	rows, err := list(ctx, s, what, (*edgeRow).fields, `SELECT `+edgeColumns+` FROM offspring WHERE `+which, args...)
	if err != nil {
		return nil, err
	}
	edges := make([]lineage.Edge, len(rows))
	for i := range rows {
		if edges[i], err = rows[i].edge(); err != nil {
			return nil, s.unread(what, err)
		}
	}
	return edges, nil
}

// inChunks reads rows for a list of keys. read gets the placeholders of a chunk, which follow those of args.
func inChunks[T any](keys []string, args []any, read func(places string, args []any) ([]T, error)) ([]T, error) {
	var all []T
	for chunk := range batches(keys, keysAtOnce) {
		withKeys := slices.Clone(args)
		for _, key := range chunk {
			withKeys = append(withKeys, key)
		}
		some, err := read(placesFrom(len(args)+1, len(chunk)), withKeys)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

// EdgesFrom implements lineage.Source.
func (s *Store) EdgesFrom(ctx context.Context, q lineage.Query) ([]lineage.Edge, error) {
	const newest = ` AND cluster=$1 AND +at>=$2 ORDER BY +at DESC LIMIT $3` // the plus keeps SQLite off the index of times
	args := []any{q.Cluster, millis(q.Since), q.Limit}
	edges, err := inChunks(q.Parents, args, func(places string, args []any) ([]lineage.Edge, error) {
		return s.edges(ctx, `parent IN (`+places+`)`+newest, args...)
	})
	if err != nil || q.Entity == "" {
		return lineage.Newest(edges, q.Limit), err
	}
	ofEntity, err := s.edges(ctx, `entity=$4 AND entity<>''`+newest, append(args, q.Entity)...)
	return lineage.Newest(append(edges, ofEntity...), q.Limit), err
}

// EdgesTo implements lineage.Source.
func (s *Store) EdgesTo(ctx context.Context, cluster string, children []string) ([]lineage.Edge, error) {
	edges, err := inChunks(children, []any{cluster}, func(places string, args []any) ([]lineage.Edge, error) {
		return s.edges(ctx, `cluster=$1 AND child IN (`+places+`)`, args...)
	})
	return lineage.Newest(edges, len(edges)), err
}

// TokensSince gives the newest edges to tokens of a cluster since a time, the oldest first.
func (s *Store) TokensSince(ctx context.Context, cluster string, since time.Time, limit int) ([]lineage.Edge, error) {
	edges, err := s.edges(ctx, `at>=$2 AND cluster||''=$1 AND kind='token' ORDER BY at DESC LIMIT $3`, cluster, millis(since), limit)
	return lineage.Newest(edges, limit), err
}

// maxUses bounds the uses that one query reads. The oldest say most about an owner.
const maxUses = 50_000

// UsesOf implements lineage.Source.
func (s *Store) UsesOf(ctx context.Context, cluster string, credentials []string) ([]lineage.Use, error) {
	fields := func(u *lineage.Use) []any { return []any{&u.Cluster, &u.Credential, &u.Address, (*unixMillis)(&u.At)} }
	uses, err := inChunks(credentials, []any{cluster, maxUses}, func(places string, args []any) ([]lineage.Use, error) {
		return list(ctx, s, "where credentials were used", fields, `SELECT cluster, credential, address, first FROM uses
  WHERE cluster=$1 AND credential IN (`+places+`) ORDER BY first, address LIMIT $2`, args...)
	})
	slices.SortStableFunc(uses, func(a, b lineage.Use) int { return a.At.Compare(b.At) })
	return uses, err
}

// Dismissed reports whether a person has closed an incident as no attack.
func (s *Store) Dismissed(ctx context.Context, id string) (bool, error) {
	var verdict incident.Verdict
	_, err := s.find(ctx, "the verdict on "+id, []any{(*string)(&verdict)}, `SELECT verdict FROM incidents WHERE id=$1`, id)
	return verdict == incident.FalseAlarm || verdict == incident.Benign, err
}

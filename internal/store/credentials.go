package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
)

// MaxCredentials bounds the passkeys, invitations and tokens together.
const MaxCredentials = 2000

// Errors of credentials.
var (
	ErrNoCredential = errors.New("there is no such passkey, invitation or token: enrich console list shows them")
	ErrCredentials  = fmt.Errorf("the credential is there already, or there are %d of them: enrich console list", MaxCredentials)
)

// ChangeCredentials removes some and adds others, in one transaction with its entry. If one to remove is not there, nothing is
// changed and the error is ErrNoCredential: so an invitation is used once.
func (s *Store) ChangeCredentials(
	ctx context.Context, remove []string, add []access.Credential, entry ledger.Entry, events ...event.Message,
) error {
	return s.write(ctx, func(w *transaction) error {
		if err := w.exec(`DELETE FROM credentials WHERE expires<>0 AND expires<=$1`, millis(entry.At)); err != nil {
			return fmt.Errorf("forget expired credentials: %w", err)
		}
		for _, id := range remove {
			switch removed, err := w.changed(`DELETE FROM credentials WHERE id=$1`, id); {
			case err != nil:
				return fmt.Errorf("remove a credential: %w", err)
			case removed == 0:
				return ErrNoCredential
			}
		}
		for _, c := range add {
			if err := w.credential(c); err != nil {
				return err
			}
		}
		if err := w.events(events, entry.At); err != nil {
			return err
		}
		return w.record(entry)
	})
}

const removedAccounts = "removed-account"

// EndAccess notes that the sessions and votes of some accounts have ended. The note is pruned after all of them have expired.
func (s *Store) EndAccess(ctx context.Context, accounts []string, at time.Time) error {
	var notes []Memory
	for _, key := range accounts {
		notes = append(notes, Memory{
			Kind: removedAccounts, Subject: access.CanonicalKey(key), Last: at.Add(24 * time.Hour), Detail: at.Format(time.RFC3339Nano),
		})
	}
	return s.write(ctx, func(w *transaction) error { return w.memories(notes) })
}

// Removals returns what EndAccess has noted.
func (s *Store) Removals(ctx context.Context) (access.Removals, error) {
	notes, err := s.Memories(ctx, removedAccounts, time.Time{})
	if err != nil {
		return nil, err
	}
	removals := make(access.Removals, len(notes))
	for _, note := range notes {
		if removals[note.Subject], err = time.Parse(time.RFC3339Nano, note.Detail); err != nil {
			return nil, fmt.Errorf("read the removed accounts: %w", err)
		}
	}
	return removals, nil
}

func (w *transaction) credential(c access.Credential) error {
	detail, err := json.Marshal(c)
	var added int64
	if err == nil {
		added, err = w.changed(`INSERT INTO credentials (id, kind, account, expires, detail) SELECT $1, $2, $3, $4, $5
  WHERE (SELECT count(*) FROM credentials)<$6 ON CONFLICT DO NOTHING`,
			c.ID, string(c.Kind), c.Account.Key(), millis(c.Expires), string(detail), MaxCredentials)
	}
	switch {
	case err != nil:
		return fmt.Errorf("keep a %s: %w", c.Kind, err)
	case added == 0:
		return ErrCredentials
	}
	return nil
}

// UpdateCredential keeps what has changed by the use of a passkey. One that was removed stays so.
func (s *Store) UpdateCredential(ctx context.Context, c access.Credential) error {
	detail, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return s.write(ctx, func(w *transaction) error {
		return w.exec(`UPDATE credentials SET detail=$2 WHERE id=$1`, c.ID, string(detail))
	})
}

// Credential finds one that has not expired. The error is ErrNoCredential if there is none.
func (s *Store) Credential(ctx context.Context, id string, now time.Time) (access.Credential, error) {
	found, err := s.credentials(ctx, `AND id=$2`, millis(now), id)
	if err == nil && len(found) == 0 {
		err = ErrNoCredential
	}
	if err != nil {
		return access.Credential{}, err
	}
	return found[0], nil
}

// Credentials lists those of an account that have not expired; of the empty account, all.
func (s *Store) Credentials(ctx context.Context, account string, now time.Time) ([]access.Credential, error) {
	return s.credentials(ctx, `AND (account=$2 OR $2='') ORDER BY account, kind, id`, millis(now), account)
}

func (s *Store) credentials(ctx context.Context, which string, args ...any) ([]access.Credential, error) {
	details, err := list(ctx, s, "credentials", func(detail *string) []any { return []any{detail} },
		`SELECT detail FROM credentials WHERE (expires=0 OR expires>$1) `+which, args...)
	all := make([]access.Credential, len(details))
	for i, detail := range details {
		if err := json.Unmarshal([]byte(detail), &all[i]); err != nil || all[i].V != access.CredentialVersion {
			return nil, errors.Join(errors.New("read credentials: one is damaged, or of a newer release"), err)
		}
	}
	return all, err
}

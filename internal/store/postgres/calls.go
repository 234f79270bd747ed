package postgres

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"custom-vault/internal/platform/wait"
)

// Times of a call to the leading manager.
const (
	takenWithin = 2 * time.Second
	answerPoll  = 20 * time.Millisecond
)

// ErrNotTaken says that no manager has taken a call, and that none will.
var ErrNotTaken = errors.New("no manager leads")

// Call sends a request to the leading manager, and waits for its answer until ctx ends. It is carried out at most once.
func (s *Shared) Call(ctx context.Context, request []byte) (answer []byte, err error) {
	id, taken, expired := rand.Text(), false, false
	soon, cancel := context.WithTimeout(ctx, takenWithin)
	defer cancel()
	const what = "ask the leading manager"
	// If this fails, the call may be there all the same. It then expires before a database that was away is back.
	_, err = s.exec(soon, what, `WITH old AS (DELETE FROM calls WHERE expires<clock_timestamp()-INTERVAL '1 minute')
INSERT INTO calls VALUES ($1, $2, clock_timestamp()+CAST($3 AS INTERVAL), false, NULL)`, id, request, interval(takenWithin))
	if err != nil {
		return nil, errors.Join(ErrNotTaken, err)
	}
	for answer == nil && err == nil && wait.For(ctx, answerPoll) {
		err = s.db.QueryRowContext(ctx, `SELECT taken, expires<clock_timestamp(), answer FROM calls WHERE id=$1`, id).Scan(&taken, &expired, &answer)
		if err == nil && expired && !taken {
			if withdrawn, _ := s.exec(ctx, what, `DELETE FROM calls WHERE id=$1 AND NOT taken`, id); withdrawn > 0 {
				return nil, ErrNotTaken
			}
		}
	}
	if answer == nil {
		return nil, s.failed(what, errors.Join(err, ctx.Err()))
	}
	_, _ = s.exec(ctx, what, `DELETE FROM calls WHERE id=$1`, id) // or a later call does
	return answer, nil
}

// Call is a request of another manager.
type Call struct {
	ID      string
	Request []byte
}

// TakeCalls takes some of those that wait, if the lease still has this fencing number.
func (s *Shared) TakeCalls(ctx context.Context, fence int64, most int) ([]Call, error) {
	return list(ctx, s, "read the commands of other managers", func(c *Call) []any { return []any{&c.ID, &c.Request} },
		`UPDATE calls SET taken=true WHERE NOT taken AND id IN
  (SELECT id FROM calls WHERE NOT taken AND expires>clock_timestamp() AND (SELECT fence FROM lease)=$1 ORDER BY expires LIMIT $2)
  RETURNING id, request`, fence, most)
}

// Answer ends a call.
func (s *Shared) Answer(ctx context.Context, id string, answer []byte) error {
	_, err := s.exec(ctx, "answer another manager", `UPDATE calls SET answer=$2, request='' WHERE id=$1`, id, answer)
	return err
}

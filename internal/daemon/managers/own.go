package managers

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"sync"
	"time"

	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
)

// A leader has to know all managers' tokens and requests, or it would take them for an intruder's.

// requestsAtOnce bounds one read, and what waits for the screen is at most maxUnread.
const (
	requestsAtOnce = 5000
	maxUnread      = 200_000
)

// othersRequests are those that the other managers have shared.
type othersRequests struct {
	after int64 // only readRequests uses it

	mu     sync.Mutex
	unread []conn.LogEntry
}

func (t *Term) readRequests(ctx context.Context) error {
	for o := &t.requests; ; {
		rows, err := t.db.Requests(ctx, o.after, requestsAtOnce)
		o.mu.Lock()
		for _, row := range rows {
			if entry, ok := conn.ParseRelayed(row.Line); ok {
				o.unread = append(o.unread, entry)
			}
			o.after = row.Seq
		}
		o.unread = o.unread[max(0, len(o.unread)-maxUnread):]
		o.mu.Unlock()
		if len(rows) < requestsAtOnce {
			return err
		}
	}
}

// unsharedFor is how long after a takeover a record may be of a request that the leader before could not share any more.
const unsharedFor = 10 * time.Second

// Requests adds those of the other managers to this one's log.
func (t *Term) Requests(own screen.RequestLog) screen.RequestLog { return allRequests{own, t} }

type allRequests struct {
	screen.RequestLog
	term *Term
}

func (a allRequests) Read(now time.Time) ([]conn.LogEntry, time.Time) {
	entries, since := a.RequestLog.Read(now)
	if complete := a.term.began.Add(unsharedFor); a.term.succeeds && since.Before(complete) {
		since = complete
	}
	o := &a.term.requests
	o.mu.Lock()
	defer o.mu.Unlock()
	entries, o.unread = append(o.unread, entries...), nil
	return entries, since
}

// memoryOfTokens is the kind under which the store has the file of conn.Memory.
const memoryOfTokens = "own-tokens"

// sharedTokens is that file as it was last stored.
type sharedTokens struct {
	text string
	at   time.Time
}

func (t *Term) restoreTokens(ctx context.Context) error {
	stored, err := t.store.Memories(ctx, memoryOfTokens, time.Time{})
	if len(stored) == 0 || !t.succeeds { // this manager's own file is no older
		return err
	}
	return smallfile.Replace(conn.MemoryFile(t.config().Store.Dir), []byte(stored[0].Detail))
}

// storeTokens stores the file when it has changed, and once an hour, or it would be pruned.
func (t *Term) storeTokens(ctx context.Context) error {
	text, err := os.ReadFile(conn.MemoryFile(t.config().Store.Dir))
	if errors.Is(err, fs.ErrNotExist) || err == nil && string(text) == t.tokens.text && time.Since(t.tokens.at) < time.Hour {
		return nil
	}
	now := time.Now()
	if err == nil {
		err = t.store.Commit(ctx, store.Commit{At: now, Memories: []store.Memory{{Kind: memoryOfTokens, Last: now, Detail: string(text)}}})
	}
	if err == nil {
		t.tokens = sharedTokens{string(text), now}
	}
	return err
}

package daemon

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/recorder"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/wazuh/source"
)

// checkStore finds out whether the store is new, was lost, or was put back from a copy, and writes down where it
// begins.
func (s *sharedState) checkStore(ctx context.Context, cfg config.Config, since time.Duration, log logrus.FieldLogger) error {
	h, err := s.store.History(ctx)
	if err != nil {
		return err
	}
	mark, there, err := sqlite.ReadMark(s.journal)
	if err != nil {
		log.WithError(err).Warn("serve: store.json cannot be read, so a store that was put back from a copy may not be noticed")
	}
	finding := sqlite.Judge(sqlite.Mark{Store: h.Store, Writes: h.Writes}, h.Used, mark, there)
	justMoved := cfg.Wazuh.Is5() && source.IsFromWazuh4(source.Cursor(h.Place)) // the mark was in Wazuh 4's home
	if (s.shared || justMoved) && finding == sqlite.Unsure {                    // a manager that has just joined has no mark either
		finding = sqlite.Known
	}
	if finding == sqlite.Lost && since > 0 {
		mark.Place = "" // the operator says where to begin
	}
	now := time.Now()
	b := beginningOf(finding, h, mark, now)
	if s.shared && b.ResetCursors { // the cursor of the inbox has gone back with the inbox
		b.ResetCursors, b.MaybePublished = false, true
	}
	if finding == sqlite.First && since > 0 {
		b.Forgotten = now // there may be events of an earlier installation
	}
	if b.Store == "" {
		b.Store = nameStore(s.journal, log)
	}
	if text := findingText(finding); text != "" {
		log.Error("serve: " + text)
		if b.Events, err = storeEvent(text, b); err != nil {
			return err
		}
		if err := conn.MarkIncomplete(cfg.Store.Dir); err != nil {
			return err
		}
	}
	s.history.begin(b.History)
	if b.ResetCursors {
		s.storeReplaced = now
	}
	if b.History != h {
		if err := s.store.Begin(ctx, b); err != nil {
			return err
		}
	}
	s.recorder, err = recorder.Open(ctx, s.store, s.dir, findingText(finding), s.memory.Losses, s.reporter(log))
	return err
}

// beginningOf says where the store begins. What is older than a first start or a loss, nobody knows to be dealt with.
func beginningOf(finding sqlite.Finding, h store.History, mark sqlite.Mark, now time.Time) store.Beginning {
	b := store.Beginning{At: now, History: h}
	if finding != sqlite.Known || h.Began.After(now) { // or the clock was wrong
		b.Began = now
	}
	if finding != sqlite.Known && finding != sqlite.First {
		b.Forgotten = now
	}
	b.MaybePublished = finding == sqlite.Unsure
	if finding == sqlite.Lost || finding == sqlite.Copied {
		b.ResetCursors, b.Store, b.Writes = true, mark.Store, max(h.Writes, mark.Writes)+1
		if source.IsCursor(source.Alerts, mark.Place) {
			b.Place = mark.Place
		}
	}
	return b
}

// nameStore gives a store its name, and writes the store mark first: a store that has a name and no mark is suspicious.
func nameStore(journal string, log logrus.FieldLogger) string {
	var id [8]byte
	rand.Read(id[:]) // never fails (crypto/rand, since Go 1.24)
	name := hex.EncodeToString(id[:])
	if err := sqlite.WriteMark(journal, sqlite.Mark{Store: name}); err != nil {
		log.WithError(err).Error("serve: store.json cannot be written, so a store that is lost or put back from a copy will not be noticed")
		return ""
	}
	return name
}

// findingText says what the store mark shows; empty where all is as it should be.
func findingText(finding sqlite.Finding) string {
	switch finding {
	case sqlite.Lost:
		return "The daemon's store was deleted or moved away: it is empty, and there was one."
	case sqlite.Copied:
		return "The daemon's store was replaced with an old copy."
	case sqlite.Unsure:
		return "The daemon's store may be an old copy: the file " + sqlite.MarkFile + " beside the hook's journal, which would tell, is missing or a copy itself."
	case sqlite.Known, sqlite.First:
	}
	return ""
}

func storeEvent(text string, b store.Beginning) ([]event.Message, error) {
	message, err := event.MessageFor(event.Analysisd, event.StoreBegins(text, b.Store, b.Writes, b.Began))
	return []event.Message{message}, err
}

// markEvery is how often the store mark is brought up to date, as long as something is written.
const markEvery = time.Second

// ErrRestoring ends Run when a backup waits to become the store. The next daemon that New makes has it.
var ErrRestoring = errors.New("a backup is being restored")

// runStoreMark keeps the store mark up to date until ctx ends, or a backup waits.
func (inst *instance) runStoreMark(ctx context.Context) error {
	ticker := time.NewTicker(markEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		if sqlite.Staged(inst.dir) {
			return ErrRestoring
		}
		if err := inst.writeStoreMark(ctx); err != nil && ctx.Err() == nil && !inst.markFailed {
			inst.markFailed = true
			inst.log.WithError(err).Error("serve: store.json cannot be written, so a store that is lost or put back from a copy will not be noticed")
		}
	}
}

// writeStoreMark brings the store mark up to date, if anything was written since.
func (s *sharedState) writeStoreMark(ctx context.Context) error {
	h, err := s.store.History(ctx)
	if err != nil || h.Store == "" || h.Writes == s.markedWrites {
		return nil //nolint:nilerr // the monitor reports a store that cannot be read
	}
	if err := sqlite.WriteMark(s.journal, sqlite.Mark{Store: h.Store, Writes: h.Writes, Place: h.Place}); err != nil {
		return err
	}
	s.markedWrites, s.markFailed = h.Writes, false
	return nil
}

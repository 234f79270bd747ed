package managers

import (
	"context"
	"time"

	"custom-vault/internal/daemon/inbox"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/wazuh/source"
)

const reopenAfter = 500 * time.Millisecond

// collect runs the collector until ctx ends. tried is called when the files are open, or could not be opened.
func (m *Member) collect(ctx context.Context, tried func()) {
	for late := false; ; late = true {
		run, stop := context.WithCancel(ctx)
		go func() {
			select {
			case <-m.reopen:
				stop()
			case <-run.Done():
			}
		}()
		files, err := m.files(run, late)
		if err == nil {
			err = m.collector.Run(run, files, func() { m.troubles.collect.Store(nil); tried() })
		}
		if run.Err() == nil && m.troubles.collect.Swap(&err) == nil {
			m.log.WithError(err).Error("managers: alerts cannot be handed over; they wait in Wazuh's files")
		}
		stop()
		if tried(); !wait.For(ctx, reopenAfter) {
			return
		}
	}
}

// files joins, and says where to begin if the database has no cursor: where the store mark has it, which a moved or a lost store has
// left. late says that an attempt has failed since the start.
func (m *Member) files(ctx context.Context, late bool) (inbox.Files, error) {
	cfg := m.config()
	files := inbox.Files{
		Alerts: cfg.Wazuh.AlertsFile(), Journal: cfg.Wazuh.JournalDir(), NoHook: !cfg.Wazuh.HasHook(), Engine: cfg.Wazuh.Is5(),
	}
	if err := m.db.Join(ctx, m.name); err != nil {
		return files, err
	}
	name, _, err := m.db.History(ctx)
	mark, _, _ := sqlite.ReadMark(files.Journal) // the leader reports one that cannot be read
	switch {
	case m.options.Since > 0:
		files.First.Since = m.started.Add(-m.options.Since)
	case source.IsCursor(source.Alerts, mark.Place):
		files.First.Cursor = source.Cursor(mark.Place)
	case late:
		files.First.Since = m.started
	}
	if mark.Store != "" && mark.Store != name {
		files.First.Reset = time.Now()
	}
	return files, err
}

// writeMark keeps the store mark on every manager, so that whichever leads next notices a database that has gone back. It waits until
// a leader has looked at its own mark.
func (m *Member) writeMark(ctx context.Context, last *sqlite.Mark) error {
	r, place := m.roster.Load(), m.collector.Cursor(source.Alerts)
	if !r.Leads || place == "" || r.Holder == m.db.ID && m.term.Load() == nil {
		return nil
	}
	name, writes, err := m.db.History(ctx)
	mark := sqlite.Mark{Store: name, Writes: writes, Place: string(place)}
	if wentBack := name != last.Store || writes < last.Writes; err != nil || name == "" || mark == *last || wentBack && !m.leaseIsOn(ctx) {
		return nil //nolint:nilerr // a database that is away is a fault
	}
	*last = mark
	cfg := m.config()
	return sqlite.WriteMark(cfg.Wazuh.JournalDir(), mark)
}

// leaseIsOn reports whether the lease was taken on the database as it is now, and its holder has had its look.
func (m *Member) leaseIsOn(ctx context.Context) bool {
	r, err := m.db.Roster(ctx)
	if t := m.term.Load(); t != nil {
		return err == nil && r.Leads && r.Holder == m.db.ID && t.store.Check() == nil
	}
	return err == nil && r.Leads && r.Holder != m.db.ID
}

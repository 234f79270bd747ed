package managers

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/store/postgres"
)

// The daemon looks at files alone to see whether it is halted, also when the database is away. Each member keeps them in line with
// table halts: its own two files go there, and all other rows come back as config.SharedHaltFile.

// Sync reads the roster, and makes a halt of this manager count on all, and theirs here.
func (m *Member) Sync(ctx context.Context) error {
	m.syncing.Lock()
	defer m.syncing.Unlock()
	return m.sync(ctx)
}

func (m *Member) sync(ctx context.Context) error {
	cfg := m.config()
	why, commanded := readHalt(cfg.DaemonHaltFile())
	if commanded {
		if err := m.db.Halt(ctx, postgres.Halt{Why: why}); err != nil {
			return err
		}
	}
	stored, err := m.db.Roster(ctx)
	if err != nil {
		return err
	}
	if err := errors.Join(shareHaltFile(ctx, m.db, cfg, stored), m.keepCommanded(ctx, cfg, &stored)); err != nil {
		return err
	}
	r := readRoster(stored, m.roster.Load())
	if at := slices.IndexFunc(r.Halts, func(h postgres.Halt) bool { return h.Manager != m.db.ID }); at < 0 {
		_, err = halt.End(cfg.SharedHaltFile())
	} else {
		_, err = halt.Begin(cfg.SharedHaltFile(), r.explain(r.Halts[at]), time.Now())
	}
	if err == nil && commanded {
		_, err = halt.End(cfg.DaemonHaltFile())
	}
	m.roster.Store(r)
	return err
}

// keepCommanded puts a halt by command back that a restore or a failover has lost. A file notes the last resume that the database had
// with that halt: only a later one ends it.
func (m *Member) keepCommanded(ctx context.Context, cfg config.Config, r *postgres.Roster) error {
	path := cfg.SharedHaltFile() + ".after"
	noted, known := readHalt(path)
	after, _ := strconv.ParseInt(noted, 10, 64) // a damaged file lets any resume count
	why, mirrored := readHalt(cfg.SharedHaltFile())
	switch stored := slices.ContainsFunc(r.Halts, func(h postgres.Halt) bool { return h.Manager == "" }); {
	case stored && (!known || after < r.Resumed):
		return smallfile.Replace(path, strconv.AppendInt(nil, r.Resumed, 10))
	case stored, !known:
		return nil
	case mirrored && r.Resumed <= after:
		r.Halts = append(r.Halts, postgres.Halt{Why: why})
		return m.db.Halt(ctx, postgres.Halt{Why: why})
	}
	return os.Remove(path)
}

// haltAlone is enrich halt on a follower that finds no leader. The next one records it.
func (m *Member) haltAlone(ctx context.Context, r api.Relayed) (api.Reply, error) {
	var reason service.Reason
	if err := errors.Join(r.Who.Check(access.Halt), json.Unmarshal(r.Body, &reason)); err != nil {
		return api.Reply{}, err
	}
	cfg := m.config()
	began, err := halt.Begin(cfg.DaemonHaltFile(), r.Who.Name+": "+reason.Why, time.Now())
	if err != nil && !began {
		return api.Reply{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	body, err := json.Marshal(service.Halting{Changed: began, Unshared: m.troubles.sync.Load() != nil || m.Sync(ctx) != nil})
	return api.Reply{Status: http.StatusOK, Body: body}, err
}

// shareHaltFile has the manager's row say whether the file is there that people make.
func shareHaltFile(ctx context.Context, db *postgres.Shared, cfg config.Config, r postgres.Roster) error {
	why, there := readHalt(cfg.Decide.HaltFile)
	switch stored := slices.ContainsFunc(r.Halts, func(h postgres.Halt) bool { return h.Manager == db.ID }); {
	case there && !stored:
		return db.Halt(ctx, postgres.Halt{Manager: db.ID, Why: why})
	case stored && !there:
		return db.Unhalt(ctx)
	}
	return nil
}

// readHalt does not count a file of which it cannot tell. That holds back this manager alone, and is its fault.
func readHalt(path string) (why string, there bool) {
	if there, _ = halt.On(path); there {
		text, _ := smallfile.Read(path, smallfile.Want{What: "halt file", Most: 4096}) // that there is one is enough
		why = strings.TrimSpace(string(text))
	}
	return why, there
}

func (r *roster) explain(h postgres.Halt) string {
	if h.Manager == "" {
		return h.Why
	}
	return "manager " + r.nameOf(h.Manager) + " has a halt file: " + h.Why
}

// Resume ends the halt on all managers, and names those on which a halt file is left.
func (m *Member) Resume(ctx context.Context) (ended bool, left []string, err error) {
	m.syncing.Lock()
	defer m.syncing.Unlock()
	err = m.sync(ctx)
	if err == nil {
		ended, err = m.db.Resume(ctx)
	}
	if err != nil {
		return false, nil, err
	}
	err = m.sync(ctx)
	r := m.roster.Load()
	for _, h := range r.Halts {
		left = append(left, r.nameOf(h.Manager))
	}
	return ended, left, err
}

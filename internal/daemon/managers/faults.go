package managers

import (
	"context"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/wait"
)

// localState is how this manager's own files stood lately.
type localState struct {
	unread int64
	faults []health.Fault
}

// lookAround keeps localState up to date until ctx ends. The leader inspects its manager by itself.
func (m *Member) lookAround(ctx context.Context) {
	for next := time.Duration(0); wait.For(ctx, next); next = health.RefreshEvery {
		r := &catalog.Report{Now: time.Now(), Started: m.started, Loaded: m.started}
		unread := m.reportFiles(r)
		if m.term.Load() == nil {
			m.inspection.Refresh(ctx, m.config(), time.Minute)
			m.inspection.Report(r)
		}
		m.local.Store(&localState{unread, health.FaultsOf(r.Now, r.Found)})
	}
}

func (m *Member) reportFiles(r *catalog.Report) (unread int64) {
	cfg := m.config()
	watch.ReportJournal(r, cfg.Wazuh.JournalDir())
	return m.collector.Report(r)
}

func (m *Member) armed() bool { return m.config().Decide.ArmedNode == m.name }

// yields reports whether this manager leaves the lease to the armed one.
func (m *Member) yields(r *roster) bool {
	decide := m.config().Decide
	return decide.ArmedNode != "" && !m.armed() && r.hasArmed(decide.StaleAfter)
}

// failure is an attempt to lead that has failed.
type failure struct {
	why string
	at  time.Time
}

// unable says why this manager could not lead within the last minute. While another one leads it does not try again.
func (m *Member) unable() string {
	if last := m.failure.Load(); last != nil && time.Since(last.at) < time.Minute {
		return last.why
	}
	return ""
}

const maxCardFaults = 10

func (m *Member) card() card {
	local := m.local.Load()
	c := card{
		V: cardVersion, Node: m.cluster.Node, Role: m.cluster.Role, Version: m.options.Version, Sums: m.settings.Load().sums, Armed: m.armed(),
		Unable: m.unable(), Clock: time.Now(), Unread: local.unread, Takeover: m.readiness.Load(),
	}
	for _, f := range append(m.faults.Faults(), local.faults...) {
		over := f.Code == catalog.StoreFailing && m.troubles.collect.Load() == nil // or no heartbeat would arrive
		if f.Severity != catalog.Info && f.Code != catalog.NoLeader && !over && len(c.Faults) < maxCardFaults {
			c.Faults = append(c.Faults, cardFault{string(f.Code), f.Text})
		}
	}
	return c
}

// watch has the member's own monitor tell this manager's Wazuh what no leader can: that there is none, or no database.
func (m *Member) watch(cfg config.Config) {
	m.faults.Use(health.Scope{
		Place: health.Place{Config: cfg, File: m.options.ConfigPath}, Report: m.reportOwn,
		Inspect: func(context.Context, time.Duration) {},
		Publish: func(ctx context.Context, e event.Event) error { return health.SendDirect(ctx, cfg.Wazuh, e) },
	})
}

func (m *Member) reportOwn(_ context.Context, r *catalog.Report) {
	if m.term.Load() != nil {
		return
	}
	if err := m.storeError(); err != nil {
		r.Add(catalog.StoreFailing, "", "manager %s cannot use the store: %s", m.name, err)
	} else if !m.roster.Load().Leads {
		text := "none of the managers leads"
		if why := m.unable(); why != "" {
			text += "; this one cannot: " + why
		}
		r.Add(catalog.NoLeader, "", "%s", text)
	}
}

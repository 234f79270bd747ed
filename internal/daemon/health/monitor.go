// Package health collects the faults that the daemon's components report: since when each is there, which follows from
// which, and what goes to the log, the store and Wazuh. It judges no component; their entries are in package catalog.
// The text of a fault must never hold a token, an accessor or unquoted words of an attacker.
package health

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
)

// Scope is what the monitor works with under one configuration.
type Scope struct {
	Place Place
	// Report asks the components for their faults. It must not wait for slow probes: a daemon that ends calls it too.
	Report func(context.Context, *catalog.Report)
	// Inspect runs the slow probes again, unless their result is younger than maxAge.
	Inspect func(ctx context.Context, maxAge time.Duration)
	// Publish puts an event about a fault into the outbox.
	Publish func(context.Context, event.Event) error
}

// Store keeps the faults over a restart.
type Store interface {
	Faults(context.Context) ([]store.Fault, error)
	KeepFaults(context.Context, []store.Fault) error
}

const (
	// RefreshEvery is how often the board is brought up to date.
	RefreshEvery = 5 * time.Second
	// AnswerWithin is until when after a start or a reload Current waits for the first checks.
	AnswerWithin = 5 * time.Second

	checkingPoll     = 100 * time.Millisecond
	inspectEvery     = time.Minute
	writeEvery       = time.Minute // an idle daemon finds out so that its store cannot be written
	inspectForPeople = time.Second // they may just have changed a file
	lastRefresh      = time.Second // people and systemd wait for the daemon to end
)

// Monitor collects the faults that components report, logs what changes, stores them, and publishes those that last. It
// is safe for concurrent use.
type Monitor struct {
	Started time.Time

	board      *Board
	store      Store
	log        logrus.FieldLogger
	sendDirect func(context.Context, config.Wazuh, event.Event) error

	mu      sync.Mutex
	scope   *Scope // nil before the first configuration runs
	loaded  time.Time
	raised  map[place]string // the texts of Set
	unsaved bool             // the store lacks the last change of the board
	saveErr error            // why, unless it was for lack of time
}

// NewMonitor takes up the faults from before a restart.
func NewMonitor(ctx context.Context, kept Store, log logrus.FieldLogger) *Monitor {
	m := &Monitor{Started: time.Now(), board: NewBoard(), store: kept, log: log, sendDirect: SendDirect, raised: make(map[place]string)}
	faults, err := kept.Faults(ctx)
	if err != nil {
		log.WithError(err).Warn("health: the faults from before the restart cannot be read")
	}
	for _, f := range faults {
		m.board.Restore([]Saved{{Fault{Code: catalog.Code(f.Code), Of: f.Of, Text: f.Text, Since: f.Since}, f.Shown}})
	}
	return m
}

// Use says which configuration runs from now on.
func (m *Monitor) Use(scope Scope) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.scope, m.loaded = &scope, time.Now()
}

// Set raises a fault with the text "what: err" until it is called with a nil error. It serves a caller that knows at
// once when a fault begins and ends.
func (m *Monitor) Set(code catalog.Code, of, what string, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if delete(m.raised, place{code, of}); err != nil {
		m.raised[place{code, of}] = what + ": " + err.Error()
	}
}

// Faults lists what was logged and is not over, the gravest first.
func (m *Monitor) Faults() []Fault { return m.board.Faults() }

// Current asks the components now. Right after a start or a reload it waits for checks that are about to change the
// answer.
func (m *Monitor) Current(ctx context.Context) []Fault {
	m.inspect(ctx, inspectForPeople)
	for asked := time.Now(); ; {
		r, faults := m.refresh(ctx)
		checking := r.Awaited || slices.ContainsFunc(faults, func(f Fault) bool {
			_, soon := r.Keeps(f.Code, f.Of)
			return soon && !r.Has(f.Code, f.Of)
		})
		if !checking || r.Now.Sub(r.Loaded) >= AnswerWithin || r.Now.Sub(asked) >= AnswerWithin || !wait.For(ctx, checkingPoll) {
			return faults
		}
	}
}

// Run keeps the board up to date until ctx ends.
func (m *Monitor) Run(ctx context.Context) {
	var published []string // ids of events; after a restart the store drops the repeats
	var alarm storeAlarm
	written := time.Now()
	wait.Every(ctx, RefreshEvery, func(now time.Time) {
		if now.Sub(written) >= writeEvery {
			written = now
			m.save(ctx, true)
		}
		scope := m.inspect(ctx, inspectEvery)
		r, faults := m.refresh(ctx)
		if scope == nil {
			return
		}
		send := func(e event.Event) error { return m.sendDirect(ctx, scope.Place.Config.Wazuh, e) }
		if err := alarm.update(r.Now, faults, send); err != nil {
			m.log.WithError(err).Error("fault event: analysisd does not take it; the daemon tries again")
		}
		var ids []string
		for _, e := range events(r, scope.Place.Config, faults) {
			if !slices.Contains(published, e.ID) {
				if err := scope.Publish(ctx, e); err != nil {
					m.log.WithError(err).Error("fault event: it could not be stored; the daemon tries again")
					continue
				}
			}
			ids = append(ids, e.ID)
		}
		published = ids
	})
}

// Flush asks once more before the daemon ends, so that the next one knows of faults that have just come.
func (m *Monitor) Flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastRefresh)
	defer cancel()
	m.refresh(ctx)
}

func (m *Monitor) inspect(ctx context.Context, maxAge time.Duration) *Scope {
	m.mu.Lock()
	scope := m.scope
	m.mu.Unlock()
	if scope != nil {
		scope.Inspect(ctx, maxAge)
	}
	return scope
}

// refresh collects the faults of one moment, and logs and stores what has changed.
func (m *Monitor) refresh(ctx context.Context) (*catalog.Report, []Fault) {
	ctx, cancel := context.WithTimeout(ctx, RefreshEvery)
	defer cancel()
	m.mu.Lock()
	r, scope := &catalog.Report{Now: time.Now(), Started: m.Started, Loaded: m.loaded}, m.scope
	for at, text := range m.raised {
		r.Add(at.code, at.of, "%s", text)
	}
	if m.saveErr != nil && !r.Has(catalog.StoreFailing, "") {
		r.Add(catalog.StoreFailing, "", "the store cannot be written: %s", m.saveErr)
	}
	m.mu.Unlock()
	if scope == nil {
		r.Undecided(catalog.Any)
	} else {
		scope.Report(ctx, r)
		scope.Place.Fill(r.Found)
	}
	changes := m.board.Update(r.Now, r.Found, func(code catalog.Code, of string) bool { kept, _ := r.Keeps(code, of); return kept })
	levels := map[catalog.Severity]logrus.Level{catalog.Error: logrus.ErrorLevel, catalog.Warning: logrus.WarnLevel}
	for _, f := range changes.Raised {
		m.log.WithFields(logrus.Fields{"fault": f.Code, "do": f.Do, "run": f.Run}).Log(cmp.Or(levels[f.Severity], logrus.InfoLevel),
			"health: "+f.Text)
	}
	for _, f := range changes.Cleared {
		m.log.WithField("fault", f.Code).Info("health: over: " + f.Text)
	}
	m.save(ctx, changes.Differ)
	return r, changes.Faults
}

func (m *Monitor) save(ctx context.Context, changed bool) {
	m.mu.Lock()
	due := m.unsaved || changed
	m.mu.Unlock()
	if !due {
		return
	}
	var faults []store.Fault
	for _, f := range m.board.Save() {
		faults = append(faults, store.Fault{Code: string(f.Code), Of: f.Of, Text: f.Text, Since: f.Since, Shown: f.Shown})
	}
	inTime := ctx.Err() == nil
	err := m.store.KeepFaults(ctx, faults)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.unsaved = err != nil; inTime && !errors.Is(err, context.Canceled) {
		m.saveErr = err
	}
}

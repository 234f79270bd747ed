package daemon

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/arming"
	"custom-vault/internal/daemon/console"
	"custom-vault/internal/daemon/decoys"
	"custom-vault/internal/daemon/leak"
	"custom-vault/internal/daemon/managers"
	"custom-vault/internal/daemon/recorder"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/wazuh/source"
)

// sharedState is what one instance hands on to the next: a daemon that reads its configuration anew forgets nothing.
type sharedState struct {
	version       string // of the program
	started       time.Time
	store         *store.Store   // nil in a dry run
	term          *managers.Term // nil unless it leads several managers
	screen        *screen.Screen
	own           conn.Own
	memory        *pipeline.Memory
	progress      readProgress
	files         source.Files
	seams         Seams
	currentVaults atomic.Pointer[vaults.Set] // they know how our own token shows now
	monitor       *monitor                   // nil in a dry run
	history       history
	revocations   revoke.Recent
	markers       revoke.Markers
	goals         responder.Memory
	recorder      *recorder.Recorder // nil in a dry run
	hosts         watch.Hosts
	restarts      vaults.Restarts
	accepted      *arming.Record   // nil in a dry run
	decoys        *decoys.Registry // nil in a dry run
	consoleMemory console.Memory
	rules         watch.InstalledRules

	fingerprintKey *fingerprint.Key // nil: it cannot be read, or this is a dry run
	leakLimit      leak.Limit

	dir           string    // that of the store
	spool         string    // the responder's
	shared        bool      // the store is in PostgreSQL, and package managers keeps the store mark
	journal       string    // the folder with the store mark
	markedWrites  int64     // writes of the store that the store mark knows of
	markFailed    bool      // it cannot be written
	storeReplaced time.Time // when the store was found to be lost or an old copy; zero: not by this process
}

// openSharedState opens the store, and takes up what the process before has left.
func openSharedState(ctx context.Context, cfg config.Config, o Options, log logrus.FieldLogger) (_ *sharedState, err error) {
	s := &sharedState{
		started: time.Now(), memory: pipeline.NewMemory(), term: o.term, spool: filepath.Join(cfg.Wazuh.JournalDir(), "unstored.json"),
		journal: cmp.Or(o.scratch, cfg.Wazuh.JournalDir()),
	}
	if cfg.Store.URL != "" {
		s.spool = managers.NewSpool(cfg.Store.Dir)
	}
	if o.scratch != "" {
		cfg.Store.Dir, cfg.Store.URL = o.scratch, ""
	}
	if s.dir, s.shared = cfg.Store.Dir, cfg.Store.URL != ""; s.term != nil {
		s.store, err = s.term.OpenStore(ctx)
		s.spool = s.term.Spool
	} else {
		s.store, err = engines.Open(ctx, cfg.Store)
	}
	if err != nil {
		return nil, err
	}
	if s.own.Memory, err = conn.LoadMemory(cfg.Store.Dir, false, s.reporter(log)); err == nil {
		err = s.checkStore(ctx, cfg, o.Since, log)
	}
	if err == nil {
		err = s.restoreRequests(ctx, cfg, log)
	}
	if err == nil {
		err = s.restoreWindows(ctx, log)
	}
	if err == nil {
		s.decoys, err = decoys.Load(ctx, s.store, s.hashingVault, s.reporter(log))
	}
	if err != nil {
		_ = s.store.Close() // the error that matters is the other one
		return nil, err
	}
	s.loadFingerprintKey(log)
	return s, nil
}

// newDryRunState is for a command that only looks. It writes nothing but what it asks of Vault, so that the daemon does
// not take that for an intruder's.
func newDryRunState(cfg config.Config, log logrus.FieldLogger) (_ *sharedState, err error) {
	s := &sharedState{memory: pipeline.NewMemory()}
	if s.own, err = conn.OwnOfCommand(cfg.Store.Dir, s.reporter(log)); err != nil {
		return nil, err
	}
	s.screen = screen.New(s.self, screen.NopRequestLog{})
	return s, nil
}

// self is how our own tokens for a cluster show now.
func (s *sharedState) self(cluster string) screen.Self {
	if asking := s.currentVaults.Load(); asking != nil {
		return asking.Self(cluster)
	}
	return screen.Self{}
}

// restoreRequests takes up what is known about requests with our token.
func (s *sharedState) restoreRequests(ctx context.Context, cfg config.Config, log logrus.FieldLogger) error {
	now := time.Now()
	requests, err := conn.OpenRequestLog(cfg.Store.Dir, now, s.reporter(log))
	if err != nil {
		return err
	}
	var all screen.RequestLog = requests
	if s.term != nil {
		all = s.term.Requests(requests)
	}
	s.screen, s.own.Requests = screen.New(s.self, all), requests.RequestWriter
	return s.restoreSuspects(ctx, cfg, now, log)
}

// restoreSuspects lets suspects wait on, and alerts that may be decided again.
func (s *sharedState) restoreSuspects(ctx context.Context, cfg config.Config, now time.Time, log logrus.FieldLogger) error {
	kept, err := s.store.Suspects(ctx)
	if err != nil {
		return err
	}
	waiting := make([]screen.PendingSuspect, 0, len(kept))
	for _, k := range kept {
		a := new(alert.Alert)
		if err := json.Unmarshal([]byte(k.Alert), a); err != nil || a.Record == nil {
			log.WithError(err).WithField("alert", k.Key.String()).Error("screen: a suspicious request in the store cannot be read; no " +
				"event will report it")
			continue
		}
		origin := cfg.OriginOf(a.Agent, a.Location, config.SourceAudit)
		waiting = append(waiting, screen.PendingSuspect{Alert: a, Cluster: origin.Cluster, Until: k.Until})
	}
	s.screen.Restore(waiting, now)
	waits, err := s.store.Waits(ctx)
	if err != nil {
		return err
	}
	s.memory.Restore(waits)
	wraps, err := s.store.Wraps(ctx)
	if err != nil {
		return err
	}
	s.memory.RestoreWraps(wraps)
	if err := s.restoreLosses(ctx, now); err != nil {
		return err
	}
	baselines, err := s.store.Memories(ctx, pipeline.MemoryOfBaselines, now.Add(-baseline.Memory))
	if err != nil {
		return err
	}
	if err := s.memory.RestoreBaselines(baselines); err != nil {
		log.WithError(err).Error("rules: some baselines cannot be read; the daemon learns them again")
	}
	unread, err := s.memory.RestoreCounts(func(kind string, since time.Time) ([]store.Memory, error) { return s.store.Memories(ctx, kind, since) })
	if err != nil {
		return err
	}
	if unread != nil {
		log.WithError(unread).Error("keep: some counts of repeats or of notifications cannot be read; they begin again")
	}
	meters, err := s.store.Memories(ctx, pipeline.MemoryOfCoverage, time.UnixMilli(1))
	if err != nil {
		return err
	}
	if unread := s.memory.RestoreCoverage(meters); unread != nil {
		log.WithError(unread).Warn("keep: the coverage of a cluster cannot be read; it is measured again")
	}
	digests, err := s.store.Memories(ctx, pipeline.MemoryOfDigests, time.UnixMilli(1))
	if err != nil {
		return err
	}
	if unread := s.memory.RestoreDigests(digests); unread != nil {
		log.WithError(unread).Error("keep: the daily digest cannot be read; it begins again")
	}
	ends, err := s.store.Memories(ctx, pipeline.MemoryOfSessionEnds, now.Add(-observe.Memory))
	if err != nil {
		return err
	}
	s.memory.RestoreSessionEnds(ends)
	resumesAt := cmp.Or(s.seams.ResumesAt, now)
	findings, err := s.store.Memories(ctx, pipeline.MemoryOfFindings, resumesAt.Add(-observe.Memory))
	if unread := s.memory.RestoreFindings(findings); unread > 0 {
		log.WithField("subjects", unread).Error("rules: earlier signals about some actors cannot be read; the rules decide without them")
	}
	return err
}

// pipelineStore is where the pipeline keeps what it finds.
func (s *sharedState) pipelineStore() pipeline.Store {
	if s.store == nil {
		return pipeline.Discard{}
	}
	if s.seams.Store != nil {
		return s.seams.Store(s.store)
	}
	return s.store
}

func (s *sharedState) close() error {
	if s.store == nil {
		return s.own.Requests.Close()
	}
	if s.shared {
		return errors.Join(s.own.Requests.Close(), s.store.Close())
	}
	ctx, cancel := context.WithTimeout(context.Background(), markEvery)
	defer cancel()
	_ = s.writeStoreMark(ctx) // the mark is a second behind at most
	return errors.Join(s.saveMemory(wholeMemory, s.memory.Copy()), s.own.Requests.Close(), s.store.Close())
}

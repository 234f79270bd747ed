package daemon

import (
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/notify/findings"
	"custom-vault/internal/notify/publish"
)

const (
	findingsPerBulk = 100
	// findingAttempts is how often a finding is sent that the indexer rejects while it takes others: for about 2.5 hours.
	findingAttempts = 10
)

// publishToWazuh makes the publisher of the events for Wazuh. Both versions read the same part of the outbox, so events that wait
// during an upgrade are delivered after it.
func (inst *instance) publishToWazuh() (err error) {
	manager := inst.cfg.Wazuh
	cfg := publish.Config{To: event.Analysisd, PerSecond: float64(inst.cfg.Publish.Pace), Report: inst.report}
	outbox := inst.store.Outbox(cfg.To)
	if !manager.Is5() {
		socket := analysisd.New(manager.QueueSocket(), analysisd.DialectOf(manager.Version), 0)
		inst.closers = append(inst.closers, socket.Close)
		cfg.SeenWithin = inst.cfg.Publish.SeenWithin
		cfg.ReadUntil = inst.progress.alertsReadUntil
		inst.publishers[cfg.To], err = publish.New(cfg, outbox, socket)
		return err
	}

	inst.indexer = &watch.Indexer{Config: manager}
	if manager.HasIndexer() {
		inst.indexer.Client, err = manager.Indexer.Client()
		if err != nil {
			return &ConfigError{err}
		}
	}
	inst.closers = append(inst.closers, inst.indexer.Close)
	cfg.Batch = findingsPerBulk
	cfg.Burst = findingsPerBulk
	cfg.MaxSends = findingAttempts
	inst.publishers[cfg.To], err = publish.NewAcknowledged(cfg, outbox, findings.Destination{Indexer: inst.indexer})
	return err
}

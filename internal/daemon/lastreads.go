package daemon

import (
	"sync"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/respond/ledger"
)

// lastReads holds the newest read of a secret at each cluster, for certificates of closure.
type lastReads struct {
	mu        sync.Mutex
	byCluster map[string]ledger.CertifiedRead
}

func (l *lastReads) note(d *pipeline.Decided) {
	if d.Alert.Record == nil || d.Trust != config.Declared || !event.GivesSecret(d.Alert.Record) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byCluster == nil {
		l.byCluster = make(map[string]ledger.CertifiedRead)
	}
	if at := escalation.EvidenceTime(d.Alert); at.After(l.byCluster[d.Cluster].At) {
		l.byCluster[d.Cluster] = ledger.CertifiedRead{At: at.UTC(), Alert: d.Alert.Key.String()}
	}
}

func (l *lastReads) of(cluster string) ledger.CertifiedRead {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.byCluster[cluster]
}

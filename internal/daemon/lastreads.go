package daemon

import (
	"sync"

	"custom-vault/internal/closure"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
)

// lastReads holds the newest read of a secret at each cluster, for certificates of closure.
type lastReads struct {
	mu        sync.Mutex
	byCluster map[string]closure.Read
}

func (l *lastReads) note(d *pipeline.Decided) {
	if d.Alert.Record == nil || d.Trust != config.Declared || !casefile.GivesSecret(d.Alert.Record) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byCluster == nil {
		l.byCluster = make(map[string]closure.Read)
	}
	if at := escalation.EvidenceTime(d.Alert); at.After(l.byCluster[d.Cluster].At) {
		l.byCluster[d.Cluster] = closure.Read{At: at.UTC(), Alert: d.Alert.Key.String()}
	}
}

func (l *lastReads) of(cluster string) closure.Read {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.byCluster[cluster]
}

package watch

import (
	"context"
	"encoding/json"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/store"
)

// A silent audit log has this level within so long a time after a signal that is as grave: row A7.
const (
	blindedLevel  = 14
	blindedWithin = time.Hour
)

// WeighSilence raises the event about a silent audit log if somebody has just removed an audit device of the cluster,
// or has taken its keys. If the store cannot say, the event leaves as it is.
func WeighSilence(ctx context.Context, kept *store.Store, e event.Event, now time.Time) event.Event {
	if e.Kind != event.KindSilentLog || e.Fault.Code != string(catalog.SilentLog) {
		return e
	}
	memories, _ := kept.Memories(ctx, pipeline.MemoryOfFindings, now.Add(-blindedWithin))
	for _, memory := range memories {
		var kept observe.Kept
		if memory.Cluster != e.Cluster || json.Unmarshal([]byte(memory.Detail), &kept) != nil {
			continue
		}
		for _, s := range kept.Signals {
			if (s.Row == "A1" || s.Family == "B") && s.Done && s.Severity >= blindedLevel && now.Sub(s.At) < blindedWithin {
				e.Level, e.Sentence = blindedLevel, "This follows a sign of an attack (row "+s.Row+"). "+e.Sentence
				e.Wording = event.Wording{} // messages show the whole sentence
				return e
			}
		}
	}
	return e
}

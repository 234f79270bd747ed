package replay

import (
	"context"
	"fmt"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/recorded"
)

// explainRoutine decides once more about an alert of which the store has no decision, by Wazuh's own files.
func explainRoutine(ctx context.Context, cfg config.Config, id string) (kept StoredAlert, err error) {
	found, err := recorded.Find(ctx, cfg.Wazuh.AlertsFile(), id)
	if err != nil {
		return kept, fmt.Errorf("%s is not in the store, which keeps no routine alerts, and Wazuh's files cannot be read: %w", id, err)
	}
	if len(found.Lines) == 0 {
		return kept, fmt.Errorf("%s: %w in the store, and none with that id in Wazuh's files", id, ErrNoAlert)
	}
	note := fmt.Sprintf("the store has no decision about this alert, as with all routine ones. It is decided again here with today's "+
		"rules and without baselines, from %s and the %s before it", found.File, display.Count(len(found.Lines)-1, "alert"))
	cfg.Changed = time.Time{} // when it was changed says nothing about a time before
	t, err := NewTrial(cfg, nil)
	if err != nil {
		return kept, err
	}
	done, _ := t.AskStore(ctx) // else the records tell who acted
	defer done()
	why, err := t.Explain(ctx, &found, id)
	if err != nil {
		return kept, err
	}
	if why == nil {
		return kept, fmt.Errorf("%s: %w about Vault in %s", id, ErrNoAlert, found.File)
	}
	why.Notes = append([]string{note}, why.Notes...)
	a := why.Decided.Alert
	return StoredAlert{ExplainedAlert: ExplainReplayed(why), Why: why, Row: store.Alert{Key: a.Key, AlertID: a.ID, At: a.Timestamp}}, nil
}

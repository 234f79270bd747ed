package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
)

// ErrNoAlert says that there is no alert of that name.
var ErrNoAlert = errors.New("there is no such alert")

// IsAlertID tells the id of an alert, or its key, from the name of a file.
func IsAlertID(text string) bool {
	return strings.Trim(text, "0123456789.") == "" || len(text) == 2*len(alert.Key{}) && strings.Trim(text, "0123456789abcdef") == ""
}

// Decisions is what ExplainStored reads of a store.
type Decisions interface {
	Find(ctx context.Context, id string) (a store.Alert, found bool, err error)
	RuleSet(ctx context.Context, hash string) (text string, found bool, err error)
}

// StoredAlert is what the daemon's store has kept of an alert.
type StoredAlert struct {
	ExplainedAlert
	Row store.Alert  `json:"-"`
	Why *Explanation `json:"-"` // nil: the decision is of an earlier release, which did not keep what it went by
}

// ExplainStored reads what the store has kept of an alert, by its id or its key: who acted, what was counted, and the
// rules and the configuration of then. The daemon may run. A routine alert is decided again from Wazuh's files.
func ExplainStored(ctx context.Context, reader Decisions, cfg config.Config, id string) (kept StoredAlert, err error) {
	row, ok, err := reader.Find(ctx, id)
	if err != nil {
		return kept, err
	}
	if !ok || row.Outcome == store.OutcomeRoutine {
		return explainRoutine(ctx, cfg, cmp.Or(row.AlertID, id))
	}
	kept = StoredAlert{ExplainedAlert: ExplainedAlert{AlertID: row.AlertID, Key: row.Key.String(), Cluster: row.Cluster}, Row: row}
	if row.Decision != "" {
		err = errors.Join(json.Unmarshal([]byte(row.Decision), &kept.Decision), json.Unmarshal([]byte(row.Identity), &kept.Identity))
	}
	if err == nil && len(row.Grounds) > 0 {
		err = kept.explain(ctx, reader, cfg)
	}
	if err != nil {
		return kept, fmt.Errorf("read the alert from the store: %w", err)
	}
	return kept, nil
}

// explain lets the rules of then look once more at what they saw.
func (k *StoredAlert) explain(ctx context.Context, reader Decisions, cfg config.Config) error {
	went, err := grounds.Read(k.Row.Grounds, k.Row.Key, k.Identity)
	if err != nil {
		return err
	}
	text, ok, err := reader.RuleSet(ctx, went.Rules)
	if err != nil {
		return err
	}
	if !ok {
		k.Notes = append(k.Notes, "the store no longer has the rules of that time, so this does not show why they matched or not")
		return nil
	}
	then, err := escalation.Read(text)
	if err != nil {
		return fmt.Errorf("read the rules of that time: %w", err)
	}
	if today, err := rules.Load(rules.ReadFile, cfg.Decide.Rules...); err != nil || today.Hash() != went.Rules {
		k.Notes = append(k.Notes, "the rules have changed since then: this shows the rules of that time")
	}
	if cfg.Changed.After(went.Now) {
		k.Notes = append(k.Notes, "the configuration has changed since then, at "+cfg.Changed.Format(time.RFC3339)+": this shows the configuration of that time")
	}
	k.Why = Why(then, went.Input)
	d := &k.Why.Decided
	d.Alert, d.Identity, d.Seen, d.Input, d.Decision = went.Alert, k.Identity, went.Seen, went.Input, k.Decision
	d.Cluster, d.Trust = k.Cluster, config.Declared
	if went.State.ForeignSource {
		d.Trust = config.Elsewhere
	}
	notes := k.Notes
	k.ExplainedAlert = ExplainReplayed(k.Why)
	k.Notes = notes
	return nil
}

package replay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
	"custom-vault/internal/store/sqlite"
)

// ErrNoAlert says that there is no alert of that name.
var ErrNoAlert = errors.New("there is no such alert")

// IsAlertID tells the id of an alert, or its key, from the name of a file.
func IsAlertID(text string) bool {
	return strings.Trim(text, "0123456789.") == "" || len(text) == 2*len(alert.Key{}) && strings.Trim(text, "0123456789abcdef") == ""
}

// StoredAlert is what the daemon's store has kept of an alert.
type StoredAlert struct {
	ExplainedAlert
	row store.Alert
	why *Explanation // nil: the decision is of an earlier release, which did not keep what it went by
}

// ExplainStored reads what the store has kept of an alert, by its id or its key: who acted, what was counted, and the rules
// and the configuration of then. The daemon may run.
func ExplainStored(ctx context.Context, cfg config.Config, id string) (kept StoredAlert, err error) {
	reader, err := sqlite.OpenReader(cfg.Store.Dir)
	if err != nil {
		return kept, err
	}
	defer func() { _ = reader.Close() }() // it was only read
	row, ok, err := reader.Find(ctx, id)
	if err != nil {
		return kept, err
	}
	if !ok {
		return kept, fmt.Errorf("%s: %w in the store", id, ErrNoAlert)
	}
	kept = StoredAlert{ExplainedAlert: ExplainedAlert{AlertID: row.AlertID, Key: row.Key.String(), Cluster: row.Cluster}, row: row}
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
func (k *StoredAlert) explain(ctx context.Context, reader *store.Reader, cfg config.Config) error {
	went, err := grounds.Read(k.row.Grounds, k.row.Key, k.Identity)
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
	k.why = Why(then, went.Input)
	d := &k.why.Decided
	d.Alert, d.Identity, d.Seen, d.Input, d.Decision = went.Alert, k.Identity, went.Seen, went.Input, k.Decision
	d.Cluster, d.Trust = k.Cluster, config.Declared
	if went.State.ForeignSource {
		d.Trust = config.Elsewhere
	}
	notes := k.Notes
	k.ExplainedAlert = ExplainReplayed(k.why)
	k.Notes = notes
	return nil
}

// Write tells a person what became of the alert.
func (k StoredAlert) Write(w io.Writer) error {
	out, row := display.Sheet{}, k.row
	switch {
	case k.why != nil:
		out = steps(k.why.Decided)
	case row.Decision == "":
		out.Say("alert", fmt.Sprintf("%s of %s, rule %s, level %d", row.AlertID, row.At.Format(time.RFC3339), row.RuleID, row.Level))
		out.Say("decision", "none: it is about custom-vault itself")
	default:
		out.Say("alert", fmt.Sprintf("%s of %s, rule %s, level %d", row.AlertID, row.At.Format(time.RFC3339), row.RuleID, row.Level))
		out.Say("agent", row.Agent+", cluster "+row.Cluster)
		out = append(out, k.Identity.Describe()...)
		out.Say("rules", "matched: "+strings.Join(k.Decision.Matched, ", "))
		sayDecision(out.Say, k.Decision)
	}
	for _, note := range k.Notes {
		out.Say("note", note)
	}
	if err := out.Write(w); err != nil || k.why == nil {
		return err
	}
	return k.why.WriteRules(w)
}

// WriteWhyNot tells a person what the decision says of an action that was not taken.
func (k StoredAlert) WriteWhyNot(w io.Writer, action escalation.Action) error {
	var out display.Sheet
	if k.why != nil {
		for _, note := range k.Notes {
			out.Say("note", note)
		}
		return errors.Join(k.why.WriteWhyNot(w, action), out.Write(w))
	}
	say, d := out.Say, k.Decision
	held := d.Held
	for _, rung := range d.Between {
		if rung.Action == action {
			held = rung.Held
		}
	}
	switch {
	case d.Action == action:
		say(action.String(), "is what was decided")
	case d.Wanted < action || d.Wanted > action && len(held) == len(d.Held):
		say(action.String(), "no rule asked for it; these matched: "+strings.Join(d.Matched, ", "))
	default:
		for _, h := range held {
			say("held by", h.Guard+": "+h.Reason)
		}
	}
	return out.Write(w)
}

package pipeline

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
)

// maxHeld is how many acts that were not taken the ledger gets within an hour: it is kept for years, and an attacker
// must not fill the disk with it.
const maxHeld = 1000

// held are the acts that were not taken and that the ledger has of this hour.
type held struct {
	hour time.Time
	ids  map[string]struct{}
}

// add says whether the ledger is to get an act, and whether it is the last one of the hour.
func (h *held) add(id string, now time.Time) (fresh, last bool) {
	if hour := now.Truncate(time.Hour); h.ids == nil || !hour.Equal(h.hour) {
		h.hour, h.ids = hour, make(map[string]struct{})
	}
	if _, known := h.ids[id]; known || len(h.ids) == maxHeld {
		return false, false
	}
	h.ids[id] = struct{}{}
	return true, len(h.ids) == maxHeld
}

// recordHeld has the ledger say that rules asked for an act which does not follow: once for each incident, act, rule
// and reason a day. What follows comes into the ledger with its intent, and anybody can write what comes from elsewhere
// than Vault.
func (p *Pipeline) recordHeld(j *job, d *Decided, now time.Time) {
	if d.Decision.Wanted <= escalation.Notify || d.Decision.Carried() || d.Foreign() {
		return
	}
	guards := make([]string, len(d.Decision.Held))
	for i, h := range d.Decision.Held {
		guards[i] = h.Guard
	}
	about := []string{d.Cluster, d.incidentID(), d.Decision.Wanted.String(), d.Decision.Action.String(), d.Decision.Rule, strings.Join(guards, " "), now.UTC().Format(time.DateOnly)}
	sum := sha256.Sum256([]byte(strings.Join(about, "\x00")))
	id := "held " + hex.EncodeToString(sum[:16])
	fresh, last := p.held.add(id, now)
	if !fresh {
		return
	}
	e := ledger.Entry{
		Kind: ledger.Decided, At: now, ID: id, By: "rule " + d.Decision.Rule, Action: d.Decision.Wanted.String(), Outcome: "held", Held: guards,
		Cluster: d.Cluster, Incident: d.incidentID(), Subject: d.Seen.Subject, AlertID: d.Alert.ID, Alert: d.Alert.Key.String(), Happened: escalation.EvidenceTime(d.Alert),
		Text: fmt.Sprintf("A rule asked to %s, and guards held it back: %s", d.Decision.Wanted, cmp.Or(event.Deed(d.Input), d.Identity.Name())),
	}
	if len(guards) == 0 {
		e.Outcome, e.Text = "told", fmt.Sprintf("An operator was asked to %s: %s. %s", d.Decision.Wanted,
			cmp.Or(event.Deed(d.Input), d.Identity.Name()), d.Decision.Undone)
	}
	j.commit.Entries = append(j.commit.Entries, e)
	if last {
		j.commit.Entries = append(j.commit.Entries, ledger.Entry{
			Kind: ledger.Decided, At: now, Outcome: "held", Text: fmt.Sprintf("Guards held back %d actions within this hour. The ledger gets no further ones before the next hour", maxHeld),
		})
	}
}

package casefile

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

// Checklist is what people must revoke or replace after an incident. Its JSON form is a contract: fields are only ever
// added.
type Checklist struct {
	Incident string   `json:"incident,omitempty"`
	Cluster  string   `json:"cluster"`
	Released string   `json:"released,omitempty"` // what enrich release has done
	Items    []Item   `json:"items"`
	Notes    []string `json:"notes,omitempty"` // why the list may not be complete
}

// Gone asks Vault whether a token or a lease has ended.
type Gone func(cluster string, item Item) (bool, error)

// ReadChecklist lists what the actor of an incident has taken, from the hour before it began, and ticks off what is
// done.
func ReadChecklist(ctx context.Context, from Store, id string, gone Gone) (c Checklist, err error) {
	m, notes, err := read(ctx, from, id, maxAlerts)
	if err != nil {
		return c, err
	}
	if len(m.alerts) == 0 && len(notes) == 0 {
		notes = []string{"the store has no alert of this incident any more"}
	}
	c, err = checklistOf(ctx, from, m, gone)
	c.Notes = append(notes, c.Notes...)
	return c, err
}

func checklistOf(ctx context.Context, from Store, m material, gone Gone) (Checklist, error) {
	c := Checklist{Incident: m.row.ID, Cluster: m.row.Cluster, Items: itemsOf(m.suspectAlerts())}
	suspects := map[string]bool{m.row.Subject: true}
	rotations := incidentview.Rotations(new(m.facts(time.Time{})))
	for i := range c.Items { // tokens come first
		item := &c.Items[i]
		switch item.Kind {
		case ItemToken, ItemLease:
			suspects["accessor:"+item.Name] = true
			item.tickByVault(gone(c.Cluster, *item))
		case ItemSecret, ItemCertificate:
			by, at, err := from.Replaced(ctx, c.Cluster, item.Name)
			if err != nil {
				return c, err
			}
			item.tickByLog(at, suspects[by])
			item.tickByRotation(rotations[item.secret])
		}
		for _, e := range m.entries {
			item.tickByWord(e)
		}
	}
	err := c.noteOthers(ctx, from, m)
	return c, err
}

// suspectAlerts leaves out the owner's own requests, as the view does.
func (m *material) suspectAlerts() (alerts []seen) {
	facts := m.facts(time.Time{})
	own := m.ofActor()
	for i, isSuspect := range incidentview.Suspects(&facts) {
		if isSuspect {
			alerts = append(alerts, own[i])
		}
	}
	return alerts
}

// noteOthers names the incidents of tokens that were made here. A token without an entity is an actor of its own.
func (c *Checklist) noteOthers(ctx context.Context, from Store, m material) error {
	var subjects []string
	for _, item := range c.Items {
		if subject := "accessor:" + item.Name; item.Kind == ItemToken && subject != m.row.Subject {
			subjects = append(subjects, subject)
		}
	}
	others, err := from.IncidentsOf(ctx, c.Cluster, subjects...)
	for _, other := range others {
		c.Notes = append(c.Notes, "one of these tokens has an incident of its own: enrich incident rotate "+other.ID)
	}
	return err
}

func (i *Item) tickByVault(gone bool, err error) {
	switch {
	case err != nil:
		i.Proof = "not known: " + display.Line(err.Error(), maxItem)
	case gone:
		i.Done, i.Proof = true, "Vault says that it is gone"
	default:
		i.alive, i.Proof = true, "Vault says that it is alive"
	}
}

// tickByLog goes by the last request that replaced the item. The attacker knows a secret that he has written himself.
func (i *Item) tickByLog(at time.Time, bySuspect bool) {
	switch {
	case !at.After(i.taken):
	case i.Kind == ItemCertificate:
		i.Done, i.Proof = true, "revoked at "+at.UTC().Format(time.RFC3339)
	case !bySuspect:
		i.Done, i.Proof = true, "a newer version since "+at.UTC().Format(time.RFC3339)
	}
}

// tickByWord goes by what a person has said, unless the actor has taken the item again since.
func (i *Item) tickByWord(e ledger.Entry) {
	if e.Kind == ledger.Rotated && e.Sums[i.ID] == i.sum && !i.Done && !i.alive && e.At.After(i.noticed) {
		i.Done, i.Proof = true, "says "+e.By+", at "+e.At.UTC().Format(time.RFC3339)
	}
}

// Tick ticks items off by a person's word, and returns the entry that the ledger has to keep.
func (c *Checklist) Tick(ids []string, by, why string, now time.Time) (ledger.Entry, error) {
	e := ledger.Entry{Kind: ledger.Rotated, At: now, By: by, Cluster: c.Cluster, Incident: c.Incident, Sums: make(map[string]string)}
	var done []string
	for _, id := range ids {
		at := slices.IndexFunc(c.Items, func(i Item) bool { return i.ID == id })
		if at < 0 {
			return e, fmt.Errorf("incident %s has no item %s", c.Incident, display.Word(id, maxText))
		}
		item := &c.Items[at]
		if item.alive {
			return e, fmt.Errorf("item %s is not done: %s", id, item.Proof)
		}
		e.Sums[id], done = item.sum, append(done, item.Do)
		item.tickByWord(e)
	}
	e.Text = fmt.Sprintf("%s has ticked off %s (%s): %s", by, display.Count(len(e.Sums), "item"), why, strings.Join(done, "; "))
	return e, nil
}

package casefile

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/store"
)

// How is how an incident is shown.
type How struct {
	Raw bool // as it is kept
	All bool // nothing is left out

	HTML string // file for a page; empty: as text
}

// Shown is an incident as a person or a program gets it.
type Shown interface {
	Write(w io.Writer, now time.Time) error
}

// Show reads an incident, or an alert with what is known of its incident.
func Show(ctx context.Context, from *store.Reader, id string, how How, now time.Time) (Shown, error) {
	if how.Raw {
		return readRaw(ctx, from, id)
	}
	read := Read
	if id != newest && !strings.HasPrefix(id, prefix) {
		read = ReadAlert
	}
	n, err := read(ctx, from, id, now)
	if err != nil {
		return nil, err
	}
	n.all, n.file = how.All, how.HTML
	return n, nil
}

// raw is each alert of an incident with all that is kept of it.
type raw []rawAlert

type rawAlert struct {
	ID       string               `json:"alert_id"`
	Key      string               `json:"key"`
	Incident string               `json:"incident,omitempty"`
	Alert    alert.Alert          `json:"alert"`
	Identity identity.Identity    `json:"identity"`
	Decision escalation.Decision  `json:"decision"`
	Seen     observe.Observations `json:"seen"`
	Place    declared.Place       `json:"place"`
	Declared declared.Known       `json:"declared"`
	State    escalation.State     `json:"state"`
}

func readRaw(ctx context.Context, from *store.Reader, id string) (Shown, error) {
	m, _, err := read(ctx, from, id, maxBefore)
	all := make(raw, len(m.alerts))
	for i := range m.alerts {
		s := &m.alerts[i]
		about := *s.in.Alert
		about.Key = alert.Key{} // stands beside it, as people know it
		all[i] = rawAlert{s.AlertID, s.Key.String(), s.Incident, about, s.in.Identity, s.decision, s.in.Seen, s.in.Place, s.in.Declared, s.in.State}
	}
	return all, err
}

// Write writes a line of JSON for each.
func (r raw) Write(w io.Writer, _ time.Time) error {
	for i := range r {
		text, err := json.Marshal(r[i])
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(w, "%s\n", display.VisibleJSON(text)); err != nil {
			return err
		}
	}
	return nil
}

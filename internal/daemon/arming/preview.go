package arming

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/store/grounds"
)

// Bounds of a preview.
const (
	previewSpan   = 7 * 24 * time.Hour
	previewAlerts = 10_000
	previewActors = 20
)

// Preview is what the unaccepted rules would have done about the alerts that the store keeps in full.
type Preview struct {
	Since  time.Time `json:"since"`
	Alerts int       `json:"alerts"`
	Rules  []NewRule `json:"rules"`
}

// NewRule is an unaccepted rule.
type NewRule struct {
	Name    string            `json:"name"`
	Action  escalation.Action `json:"action"`
	Matches int               `json:"matches"`
	Actors  []Match           `json:"actors"` // the last match of each, the newest first
}

// Match is an alert that a rule matches.
type Match struct {
	At      time.Time `json:"at"`
	AlertID string    `json:"alert_id"`
	Name    string    `json:"name"`
	Subject string    `json:"subject"`
}

// Preview decides recent alerts again with today's rules. It changes nothing.
func (r *Rules) Preview(ctx context.Context) (Preview, error) {
	p := Preview{Since: time.Now().Add(-previewSpan), Rules: []NewRule{}}
	for _, rule := range r.pending() {
		p.Rules = append(p.Rules, NewRule{Name: rule.Name, Action: rule.Action, Actors: []Match{}})
	}
	if len(p.Rules) == 0 {
		return p, nil
	}
	rows, err := r.record.store.Reader().RecentDecisions(ctx, p.Since, previewAlerts)
	if err != nil {
		return p, err
	}
	if len(rows) == previewAlerts {
		p.Since = rows[len(rows)-1].At
	}
	for _, row := range rows {
		var who identity.Identity
		_ = json.Unmarshal([]byte(row.Identity), &who) // brief grounds have the identity themselves
		went, err := grounds.Read(row.Grounds, row.Key, who)
		if err != nil {
			continue // it is not counted in Alerts
		}
		p.Alerts++
		matched := escalation.Decide(r.Set.RuleSet, went.Input).Matched
		for i := range p.Rules {
			if slices.Contains(matched, p.Rules[i].Name) {
				p.Rules[i].add(Match{At: row.At, AlertID: row.AlertID, Name: went.Identity.Name(), Subject: row.Subject})
			}
		}
	}
	return p, nil
}

func (n *NewRule) add(m Match) {
	n.Matches++
	listed := slices.ContainsFunc(n.Actors, func(other Match) bool { return other.Subject == m.Subject })
	if !listed && len(n.Actors) < previewActors {
		n.Actors = append(n.Actors, m)
	}
}

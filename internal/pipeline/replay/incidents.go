package replay

import (
	"context"
	"maps"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/store"
)

type subjectKey struct{ cluster, subject string }

// Bounds on the incidents that alerts can join.
const (
	maxIncidents  = 200_000
	keepIncidents = 24 * time.Hour // after their last alert
)

// Commit keeps the last incident of each subject, and nothing else.
func (p *past) Commit(_ context.Context, c store.Commit) error {
	if len(c.Incidents) > 0 && c.At.Sub(p.swept).Abs() > incident.Idle {
		maps.DeleteFunc(p.incidents, func(_ subjectKey, n incident.Incident) bool { return c.At.Sub(n.Last) > keepIncidents })
		p.swept = c.At
	}
	for _, n := range c.Incidents {
		key := subjectKey{n.Cluster, n.Subject}
		if n.Type == incident.PasswordGuessed && p.incidents[key].ID != n.ID { // it may have been that of an address
			maps.DeleteFunc(p.incidents, func(_ subjectKey, old incident.Incident) bool { return old.ID == n.ID })
		}
		if _, known := p.incidents[key]; known || len(p.incidents) < maxIncidents {
			p.incidents[key] = n
		}
	}
	return nil
}

// LastIncidents implements pipeline.Store.
func (p *past) LastIncidents(_ context.Context, cluster string, subjects []string) (map[string]*incident.Incident, error) {
	var last map[string]*incident.Incident
	for _, subject := range subjects {
		if n, ok := p.incidents[subjectKey{cluster, subject}]; ok {
			if last == nil {
				last = make(map[string]*incident.Incident)
			}
			last[subject] = new(n)
		}
	}
	return last, nil
}

// GraveIncident implements pipeline.Store.
func (p *past) GraveIncident(_ context.Context, cluster string, since time.Time) (*incident.Incident, error) {
	var grave *incident.Incident
	for _, n := range p.incidents {
		if n.Cluster != cluster || n.Highest < escalation.Notify || n.Last.Before(since) {
			continue
		}
		if grave == nil || n.Last.After(grave.Last) || n.Last.Equal(grave.Last) && n.ID < grave.ID {
			grave = new(n)
		}
	}
	return grave, nil
}

package scan

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/pipeline"
)

// Watched is activity that rules have found unusual, and that would not have paged.
type Watched struct {
	ID       string    `json:"id" doc:"Id of the incident."`
	Actor    string    `json:"actor" doc:"Name of the actor."`
	Subject  string    `json:"subject" doc:"Who acted: the entity, or else the accessor, or else the address."`
	From     time.Time `json:"from" doc:"Time of the first decision to watch it."`
	Requests int       `json:"requests" doc:"Number of the actor's successful requests from then until it paused for ten minutes."`
	Rule     string    `json:"rule" doc:"The rule of the last decision to watch it."`
	Reasons  []string  `json:"reasons" doc:"Why that rule asked for it."`
	Address  string    `json:"address,omitempty" doc:"Where that request came from."`
}

const (
	maxWatched   = 100              // in a report
	watchedPause = 10 * time.Minute // ends the count of requests
)

// activity is a Watched that is still counted.
type activity struct {
	Watched
	last time.Time
}

// watchlist gathers what is only watched.
type watchlist struct {
	byIncident map[string]*activity
	bySubject  map[string]*activity // while its requests are counted
}

func newWatchlist() *watchlist {
	return &watchlist{byIncident: make(map[string]*activity), bySubject: make(map[string]*activity)}
}

func (l *watchlist) add(d *pipeline.Decided) {
	if d.IsOnlyWatched() && d.Incident != nil {
		l.watch(d)
	}
	w := l.bySubject[d.Seen.Subject]
	if w == nil || d.Alert.Record == nil {
		return
	}
	if d.Alert.Timestamp.Sub(w.last) > watchedPause {
		delete(l.bySubject, d.Seen.Subject)
		return
	}
	w.last = d.Alert.Timestamp
	if d.Alert.Record.Outcome() == alert.Done {
		w.Requests++
	}
}

func (l *watchlist) watch(d *pipeline.Decided) {
	decision := decisionOf(d)
	w := l.byIncident[decision.Incident]
	if w == nil {
		if len(l.byIncident) >= maxIncidents {
			l.keepLargest(maxIncidents / 2)
		}
		w = &activity{Watched: Watched{ID: decision.Incident, Actor: decision.Actor, Subject: d.Seen.Subject, From: decision.Time}}
		l.byIncident[w.ID] = w
	}
	w.Rule = decision.Rule
	w.Reasons = decision.Reasons
	w.last = d.Alert.Timestamp
	if d.Alert.Record != nil {
		w.Address = d.Alert.Record.From()
	}
	l.bySubject[d.Seen.Subject] = w
}

// keepLargest forgets all but the largest, and returns those.
func (l *watchlist) keepLargest(most int) []Watched {
	all := make([]Watched, 0, len(l.byIncident))
	for _, w := range l.byIncident {
		all = append(all, w.Watched)
	}
	slices.SortFunc(all, func(a, b Watched) int {
		return cmp.Or(b.Requests-a.Requests, a.From.Compare(b.From), strings.Compare(a.ID, b.ID))
	})
	most = min(most, len(all))
	for _, w := range all[most:] {
		if l.bySubject[w.Subject] == l.byIncident[w.ID] {
			delete(l.bySubject, w.Subject)
		}
		delete(l.byIncident, w.ID)
	}
	return all[:most]
}

// report returns the largest of those that are not among the incidents, and how many there are.
func (l *watchlist) report(incidents map[string]*Incident) ([]Watched, int) {
	for id := range incidents {
		delete(l.byIncident, id)
	}
	total := len(l.byIncident)
	return l.keepLargest(maxWatched), total
}

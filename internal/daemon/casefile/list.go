package casefile

import (
	"context"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/respond/ledger"
)

// Wanted says which incidents are listed. The zero value lists all.
type Wanted struct {
	Since time.Time
	Least escalation.Action // that rules asked for
	Open  bool              // only those that nobody has closed
	Words []string          // all of which one of its alerts must have, or the incident itself
}

// Which is what people type of it.
type Which struct {
	Since, Least string
	Open         bool
}

// Wanted understands what was typed.
func (w Which) Wanted(now time.Time) (wanted Wanted, err error) {
	wanted.Open = w.Open
	if wanted.Since, err = terminal.ParseSince(w.Since, now); err == nil {
		err = wanted.Least.UnmarshalText([]byte(w.Least))
	}
	return wanted, err
}

// Listing is incidents, the newest first.
type Listing struct {
	Incidents []Listed `json:"incidents"`
	Lesser    int      `json:"lesser"` // that are left out, since rules asked for less
}

// Listed is what a list says of an incident.
type Listed struct {
	ID      string            `json:"id"`
	Cluster string            `json:"cluster"`
	Name    string            `json:"name"`
	Subject string            `json:"subject"`
	Asked   escalation.Action `json:"asked"`
	Rule    string            `json:"rule"`
	Alerts  int               `json:"alerts"`
	Begin   time.Time         `json:"begin"`
	End     time.Time         `json:"end"`
	Verdict string            `json:"verdict,omitempty"` // empty: nobody has closed it
	Found   string            `json:"found,omitempty"`   // where the words were
	incidentview.Header
}

func listedOf(n incident.Incident, header incidentview.Header, verdict string) Listed {
	return Listed{
		ID: n.ID, Cluster: n.Cluster, Name: n.Name, Subject: n.Subject, Asked: n.Highest, Rule: n.Rule, Alerts: n.Alerts,
		Begin: n.Opened.UTC(), End: n.Last.UTC(), Verdict: verdict, Header: header,
	}
}

// List reads the incidents that are wanted.
func List(ctx context.Context, from Store, wanted Wanted) (l Listing, err error) {
	now := time.Now()
	l.Incidents = []Listed{}
	rows, err := from.Incidents(ctx, wanted.Since)
	if err != nil {
		return l, err
	}
	closed, err := from.Entries(ctx, ledger.Closed)
	if err != nil {
		return l, err
	}
	verdict := make(map[string]string)
	for _, e := range closed {
		verdict[e.Incident] = e.Outcome
	}
	for _, n := range rows {
		isReopened := !n.Closed.IsZero() && !n.IsClosed()
		if wanted.Open && verdict[n.ID] != "" && !isReopened {
			continue
		}
		if n.Highest < wanted.Least {
			l.Lesser++
			continue
		}
		found, has, err := wanted.find(ctx, from, n)
		if err != nil {
			return l, err
		}
		if !has {
			continue
		}
		header, err := ReadHeader(ctx, from, n, now)
		if err != nil {
			return l, err
		}
		listed := listedOf(n, header, verdict[n.ID])
		listed.Found = found
		l.Incidents = append(l.Incidents, listed)
	}
	return l, nil
}

// find looks for the words in the incident itself, and then in each of its alerts.
func (w Wanted) find(ctx context.Context, from Store, n incident.Incident) (where string, has bool, err error) {
	if len(w.Words) == 0 {
		return "", true, nil
	}
	if where, has = hasWords(w.Words, []string{n.ID, n.Name, n.Subject, n.Cluster, n.Rule}); has {
		return where, true, nil
	}
	rows, err := from.AlertsOf(ctx, n.ID, maxAlerts)
	if err != nil {
		return "", false, err
	}
	for _, row := range rows {
		s, err := decode(row)
		if err != nil {
			return "", false, err
		}
		if where, has = hasWords(w.Words, s.searchable()); has {
			return where, true, nil
		}
	}
	return "", false, nil
}

// searchable is what people look for in an alert.
func (s *seen) searchable() []string {
	who := s.in.Identity
	texts := []string{s.AlertID, s.Key.String(), s.RuleID, s.Agent, s.Subject, who.Name(), who.Accessor, who.AccessorHash, who.Token.DisplayName}
	if who.Entity != nil {
		texts = append(texts, who.Entity.ID)
		for _, alias := range who.Entity.Aliases {
			texts = append(texts, alias.Name)
		}
	}
	for handle := range who.Handles() {
		texts = append(texts, handle.String())
	}
	texts = append(append(texts, who.Policies.All...), s.decision.Matched...)
	if s.in.Alert == nil || s.in.Alert.Record == nil {
		return texts
	}
	r := s.in.Alert.Record
	return append(texts, r.Path, r.RequestID, r.RemoteAddress, r.From(), r.UserAgent, r.Namespace, r.Response.AuthAccessor, r.Response.WrappedAccessor)
}

// hasWords says whether each word stands in one of the texts, and shows the texts.
func hasWords(words, texts []string) (where string, all bool) {
	var found []string
	for _, word := range words {
		at := ""
		for _, text := range texts {
			if strings.Contains(strings.ToLower(text), strings.ToLower(word)) || strings.EqualFold(text, string(identity.ParseRef(word))) {
				at = text
				break
			}
		}
		if at == "" {
			return "", false
		}
		found = append(found, at)
	}
	return display.Words(found, maxText), true
}

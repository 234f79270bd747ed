package casefile

import (
	"context"
	"errors"
	"slices"
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// Dossier is an incident with all that a person needs beside it to judge it. Its JSON form is a contract: fields are only ever added.
type Dossier struct {
	*Incident
	State       State               `json:"state"`
	Signs       []Sign              `json:"signs"`   // the gravest first
	Misused     bool                `json:"misused"` // the login was probably used by somebody who should not have it
	Responses   []response.Standing `json:"responses"`
	Comparison  *Comparison         `json:"comparison,omitempty"` // nil: nothing is learned of the actor
	Checklist   Checklist           `json:"checklist"`            // of the kept requests; Vault was not asked
	Earlier     []Earlier           `json:"earlier"`
	Certificate string              `json:"certificate,omitempty"`
	Declaration string              `json:"declaration,omitempty"` // YAML that would make this normal; empty: none would
}

// Sign is why a rule asked for something.
type Sign struct {
	Text  string            `json:"text"`
	Asked escalation.Action `json:"asked"`
}

// signsOf derives the field signs from the evidence.
func signsOf(v *incidentview.View, asked escalation.Action) []Sign {
	signs := []Sign{}
	for i, e := range v.Evidence {
		sign := Sign{Text: e.Text, Asked: min(asked, escalation.Notify)}
		if i == 0 {
			sign.Asked = asked
		} else if e.Severity == incident.Low {
			sign.Asked = escalation.Watch
		}
		signs = append(signs, sign)
	}
	return signs
}

// Earlier is another incident of the same actor or address.
type Earlier struct {
	Row
	How string `json:"how"`
}

// Usual finds the baseline of an identity.
type Usual func(cluster, subject string) (baseline.View, bool)

const (
	fewEarlier = 5
	fewPlaces  = 3
)

// Dossier reads an incident by its id, the beginning of it, or last. It asks nobody but the store.
func (b *Browser) Dossier(ctx context.Context, id string, usual Usual, now time.Time) (d Dossier, err error) {
	m, notes, err := read(ctx, b.from, id, maxBefore)
	if err != nil {
		return d, err
	}
	n := gather(m, now)
	n.Notes = append(notes, n.Notes...)
	d = Dossier{Incident: n, State: stateOf(n.View.Header), Signs: signsOf(&n.View, n.Asked), Misused: n.misused}
	d.Responses = []response.Standing{}
	for _, g := range m.goals {
		d.Responses = append(d.Responses, g.Standing)
	}
	own := slices.DeleteFunc(requestsOf(m.ofActor()), func(r request) bool { return r.before })
	if view, ok := usual(n.Cluster, n.Subject); ok {
		d.Comparison = compare(n, own, view)
	}
	d.Declaration = declarationOf(n, own)
	if m.certified {
		certificate, err := ReadCertificate(ctx, b.from, n.ID)
		if err != nil {
			return d, err
		}
		d.Certificate = certificate.Text
	}
	d.Checklist, err = checklistOf(ctx, b.from, m, func(_ string, item Item) (bool, error) {
		if confirms(m.goals, response.TokenID(item.Name)) {
			return true, nil
		}
		return false, errors.New("not checked with Vault yet")
	})
	if err != nil {
		return d, err
	}
	if err := n.relate(ctx, withoutSubject{b.from, n.Subject}, m); err != nil {
		return d, err
	}
	d.Earlier, err = b.earlier(ctx, n, m.row, now)
	return d, err
}

// withoutSubject leaves out the incidents of one subject, of which there can be hundreds: earlier finds the last ones.
type withoutSubject struct {
	Store
	subject string
}

func (w withoutSubject) IncidentsOf(ctx context.Context, cluster string, subjects ...string) ([]incident.Incident, error) {
	return w.Store.IncidentsOf(ctx, cluster, slices.DeleteFunc(subjects, func(s string) bool { return s == w.subject })...)
}

// earlier finds the last incidents before this one of its actor, and of its addresses.
func (b *Browser) earlier(ctx context.Context, n *Incident, row incident.Incident, now time.Time) ([]Earlier, error) {
	all := []Earlier{}
	add := func(f store.IncidentFilter, how string) error {
		f.Before, f.BeforeID, f.Limit = row.Opened, row.ID, fewEarlier
		rows, err := b.Few(ctx, f, now)
		for _, other := range rows {
			if !slices.ContainsFunc(all, func(e Earlier) bool { return e.ID == other.ID }) {
				all = append(all, Earlier{other, how})
			}
		}
		return err
	}
	if n.Subject == "" {
		return all, nil
	}
	err := add(store.IncidentFilter{Cluster: n.Cluster, Subject: n.Subject}, "the same identity")
	for _, place := range n.Places[:min(len(n.Places), fewPlaces)] {
		if err == nil && place.Address != "" {
			err = add(store.IncidentFilter{Address: place.Address}, "also from "+place.Address)
		}
	}
	slices.SortStableFunc(all, func(a, b Earlier) int { return b.Begin.Compare(a.Begin) })
	return all[:min(len(all), fewEarlier)], err
}

// Actor is who acted in an incident, as the daemon knew it then.
func (b *Browser) Actor(ctx context.Context, id string) (Actor, error) {
	m, _, err := read(ctx, b.from, id, 0)
	alerts := m.ofActor()
	if gravest := gravestOf(alerts); gravest != nil {
		return actorOf(alerts, gravest), err
	}
	return Actor{Name: m.row.Name}, err
}

package baseline

import (
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/lineage"
)

// markCredentials gives the login credentials that a request makes the risk of their maker. A role counts only if it is new:
// the credentials of an edited role belong to its owners.
func (b *Baselines) markCredentials(cluster string, s *sighting, made risk) {
	for _, edge := range edgesOf(cluster, s.Record) {
		if edge.Kind != lineage.Role || edge.Created {
			b.markCredential(cluster, edge.Child, made)
		}
	}
}

func (b *Baselines) markCredential(cluster, id string, made risk) {
	if len(b.credentials) >= maxRisks {
		clear(b.credentials)
	}
	b.credentials[sumOf(cluster+id)] = made
}

// inheritRisk passes a risk from a wrapping token to its content, and from a login credential to the token that it issues.
func (b *Baselines) inheritRisk(cluster string, s *sighting) {
	loggedIn := s.Actor().Acting == alert.ActingLoggedIn
	if len(b.credentials) == 0 || (!loggedIn && s.Unwraps == "") {
		return
	}
	for _, edge := range edgesOf(cluster, s.Record) {
		made, found := b.credentials[sumOf(cluster+edge.Parent)]
		if !found || s.Time.Sub(made.at) >= riskLasts {
			continue
		}
		if loggedIn {
			s.token.risk = &made
		} else {
			b.markCredential(cluster, edge.Child, made)
		}
	}
}

func edgesOf(cluster string, record *alert.Record) []lineage.Edge {
	edges, _ := lineage.Read(cluster, &alert.Alert{Record: record})
	return edges
}

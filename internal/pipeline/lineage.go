package pipeline

import (
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/vaultcluster"
)

const (
	// maxNotedUses bounds the uses that are known to be stored. One that is forgotten only costs another write.
	maxNotedUses = 1 << 16
	// renoteUseAfter is how often a use that goes on is stored again, so that it is not pruned.
	renoteUseAfter = 24 * time.Hour
)

type useKey struct{ cluster, credential, address string }

// notedUses has the time with which each recent use was last stored.
type notedUses = simplelru.LRU[useKey, time.Time]

func newNotedUses() *notedUses {
	noted, _ := simplelru.NewLRU[useKey, time.Time](maxNotedUses, nil) // it fails only for a size below 1
	return noted
}

// addLineage gathers what an alert adds to the credential graph.
func (p *Pipeline) addLineage(j *job, d *Decided) {
	if p.deps.Offline || d.Cluster == "" || d.Foreign() {
		return
	}
	edges, use := lineage.Read(d.Cluster, d.Alert)
	j.commit.Edges = append(j.commit.Edges, edges...)
	if use.Credential == "" {
		return
	}
	key := useKey{use.Cluster, use.Credential, use.Address}
	noted, known := p.notedUses.Get(key)
	if !known || use.At.Before(noted) || use.At.Sub(noted) > renoteUseAfter {
		p.notedUses.Add(key, use.At)
		j.commit.Uses = append(j.commit.Uses, use)
	}
}

// lineageWith is the stored graph with what is not stored yet: the commit in flight, and that of a job.
func (p *Pipeline) lineageWith(j *job) lineage.Source {
	unstored := new(lineage.Graph)
	if f := p.inFlight; f != nil {
		unstored.Add(f.job.commit.Edges...)
		unstored.AddUses(f.job.commit.Uses...)
	}
	unstored.Add(j.commit.Edges...)
	unstored.AddUses(j.commit.Uses...)
	return lineage.Union{p.deps.Store, unstored}
}

// announceMarkers tells of the requests in a stored job that a response may have sent to see how far the log is read. Only the
// first source counts: another one may skip lines.
func (p *Pipeline) announceMarkers(j *job) {
	if !j.primary {
		return
	}
	for _, id := range j.markers {
		p.deps.OnMarker(id)
	}
}

// markersIn gives the ids of the requests with which a token has looked itself up.
func markersIn(alerts []Accepted) (ids []string) {
	for i := range alerts {
		if r := alerts[i].Alert.Record; r != nil && r.Path == vaultcluster.LookupSelf && r.RequestID != "" {
			ids = append(ids, r.RequestID)
		}
	}
	return ids
}

// replacement is the secret that the actor has written anew, or the certificate that it has revoked. The checklist of
// an incident goes by it.
func (d *Decided) replacement() []store.Memory {
	record := d.Alert.Record
	if record == nil || !record.Replaces() || d.Cluster == "" || d.Foreign() {
		return nil
	}
	return []store.Memory{store.Replacement(d.Cluster, record.Asset(), d.Seen.Subject, escalation.EvidenceTime(d.Alert))}
}

// whom is whose access a response could take away, and on which machine it was used.
func (d *Decided) whom() response.Whom {
	whom := revoke.WhomOf(d.Identity)
	whom.Host = d.Input.State.Host
	if r := d.Alert.Record; r != nil && whom.Token() == "" && r.Actor().Acting != alert.ActingJWT {
		whom.Batch = lineage.CredentialOf(r)
	}
	return whom
}

package pipeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/digest"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/store"
)

// MemoryOfDigests is the kind under which the store keeps what waits for a cluster's daily digest.
const MemoryOfDigests = "digest"

// dailyDigest is what waits for the digest of one cluster.
type dailyDigest struct {
	digest.Day
	changed bool // since the last commit
}

// IsOnlyWatched reports whether a rule has asked to watch the alert, and none has asked for more.
func (d *Decided) IsOnlyWatched() bool { return d.Decision.Action == escalation.Watch }

// findingKinds names the findings that the alert has added to.
func (d *Decided) findingKinds() (kinds []string) {
	for _, finding := range d.Seen.Findings.News() {
		kinds = append(kinds, string(finding.Kind))
	}
	if len(kinds) == 0 { // a file has replaced the rule
		return []string{d.Decision.Rule}
	}
	return kinds
}

// noteForDigest gathers first-time work that is only watched.
func (p *Pipeline) noteForDigest(d *Decided, now time.Time) {
	if !d.IsOnlyWatched() || !slices.Contains(d.Decision.Matched, digest.Rule) || slices.Contains(d.Decision.Rested, digest.Rule) {
		return
	}
	day := p.digestOf(d.Cluster)
	name := strings.Clone(display.Clip(d.actorName(), maxCalledName))
	for _, kind := range d.findingKinds() {
		if day.Add(digest.Entry{Incident: d.incidentID(), Name: name, Finding: kind}, d.Alert.Key.String(), now) {
			day.changed = true
		}
	}
}

func (m *Memory) digestOf(cluster string) *dailyDigest {
	if m.digests[cluster] == nil {
		m.digests[cluster] = new(dailyDigest)
	}
	return m.digests[cluster]
}

// publishDigests ends the days that are over. It must run before the alerts of the job are noted.
func (p *Pipeline) publishDigests(j *job) {
	for cluster, day := range p.digests {
		if day.IsDue(j.commit.At) {
			p.publish(j, event.Daily(cluster, &day.Day), nil)
			*day = dailyDigest{changed: true}
		}
	}
}

// addDigests stores the days in the commit that changes them, so that a crash neither loses nor repeats a digest.
func (p *Pipeline) addDigests(j *job) {
	for cluster, day := range p.digests {
		if day.changed && !p.discards() {
			row := store.Memory{Kind: MemoryOfDigests, Cluster: cluster, Last: j.commit.At, Detail: string(day.Encode())}
			j.commit.Memories = append(j.commit.Memories, row)
		}
		day.changed = false
	}
}

// RestoreDigests takes up stored rows, before the first pipeline is made. A row that cannot be read is named in unread.
func (m *Memory) RestoreDigests(rows []store.Memory) (unread error) {
	for _, row := range rows {
		day, err := digest.Decode([]byte(row.Detail))
		if err != nil {
			unread = cmp.Or(unread, err)
			continue
		}
		m.digestOf(row.Cluster).Day = *day
	}
	return unread
}

package pipeline

import (
	"slices"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/store"
)

// addUsage gathers what an alert adds to the usage index.
func (p *Pipeline) addUsage(j *job, in *Identified, known declared.Known) {
	if p.deps.Offline || in.Cluster == "" || in.Foreign() || !usage.Counts(in.Alert.Record) {
		return
	}
	e, ok := p.tracker.Follow(in.Cluster, in.Alert, in.Actor(known))
	if ok {
		j.commit.Usage = append(j.commit.Usage, e)
	}
	for _, wrap := range p.tracker.TakeWraps() {
		j.commit.Memories = append(j.commit.Memories, store.WrapMemory(wrap))
	}
}

// Actor is who acted, as the usage index names them. known is what the allowlist says of the alert.
func (in *Identified) Actor(known declared.Known) usage.Actor {
	who := &in.Identity
	namedByVault := who.Entity != nil && len(who.Entity.Aliases) > 0
	return usage.Actor{
		Subject: who.Subject(), Name: who.Name(), Verified: namedByVault || who.Token.IssuedByLogin(),
		Job: known.Job != "" || known.Strayed,
	}
}

// RestoreWraps remembers the wrapped answers that the process before has seen, the newest first.
func (m *Memory) RestoreWraps(wraps []usage.Wrap) {
	for _, wrap := range slices.Backward(wraps) {
		m.tracker.Restore(wrap)
	}
}

package pipeline

import (
	"time"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
)

// observe counts what the subject did to its cluster. A record of which a part is missing is no act that is counted,
// since anybody can have his own cut; but the counts of its subject, and claims about it, are then known to be
// incomplete.
func (p *Pipeline) observe(in Identified) (out Observed) {
	record := in.Alert.Record
	cut := record != nil && record.Cut
	if cut {
		escalation.NoteCut(p.windows, in.Cluster, in.Alert)
		record = nil
	}
	p.checkClock(&in)
	p.applySessionEnds()
	p.windows.NoteLogin(in.Cluster, record, in.Identity)
	in.Identity.Login = p.windows.LoginOf(in.Cluster, in.Alert.Record, in.Identity)
	in.Identity.Owner = p.windows.OwnerOf(in.Cluster, record, in.Identity)
	accepted := p.accepted(in.Arrived)
	out.Identified = in
	out.common = escalation.Note(p.windows, in.Cluster, in.Alert, accepted)
	if subject := in.subject(); subject != "" {
		place, network := p.cfg.Declared.PlaceOf(record), p.cfg.Declared.SiteOf(record)
		out.Seen = p.windows.Add(observe.Doing{
			Cluster: in.Cluster, Subject: subject, Record: record, Accepted: accepted,
			Network: network, Outside: place.Outside, Declared: p.declared(in.Cluster).Of(in.Identity, record).Job != "",
		})
		if record != nil && accepted.Hold(record.Time) {
			p.learning.Lock()
			p.windows.Detect(&out.Seen, p.baselines, detector.Request{
				Cluster: in.Cluster, Subject: subject, Record: record,
				Network: network, Outside: place.Outside, Decoy: place.Honey, Critical: p.cfg.Declared.IsCritical(record),
			})
			p.learning.Unlock()
		}
		if out.Seen.Maker != "" {
			p.findings.Inherit(in.Cluster, subject, out.Seen.Maker, record.Time)
		}
		if cut {
			p.windows.AddCut(in.Cluster, subject, in.Arrived)
		}
		if cut || (record != nil && !accepted.Hold(record.Time)) {
			out.Seen.Session = p.windows.SessionOf(in.Cluster, subject, in.Alert.Record)
		}
		p.markIncomplete(&out.Seen, in.Cluster, in.Alert.Timestamp)
		p.recount(&out)
	}
	return out
}

// declared are the declarations, with what a cluster has answered about their names.
func (p *Pipeline) declared(cluster string) *declared.Declared {
	if directory := p.deps.Directory(cluster); directory != nil {
		return p.cfg.Declared.With(directory)
	}
	return &p.cfg.Declared
}

// accepted are the times that a record may have which arrived at a moment.
func (p *Pipeline) accepted(arrived time.Time) observe.Times {
	return observe.Accepted(arrived, p.cfg.Decide.StaleAfter)
}

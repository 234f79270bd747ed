package pipeline

import (
	"time"

	"custom-vault/internal/escalation"
	"custom-vault/internal/observe"
)

// observe counts what the subject did to its cluster. A record of which a part is missing is no act that is counted,
// since anybody can have his own cut; but the counts of its subject, and claims about it, are then known to be
// incomplete.
func (p *Pipeline) observe(in Identified) Observed {
	record := in.Alert.Record
	cut := record != nil && record.Cut
	if cut {
		escalation.NoteCut(p.windows, in.Cluster, in.Alert)
		record = nil
	}
	p.checkClock(in)
	accepted := p.accepted(in.Arrived)
	out := Observed{Identified: in, common: escalation.Note(p.windows, in.Cluster, in.Alert, accepted)}
	if subject := in.subject(); subject != "" {
		place := p.cfg.Declared.PlaceOf(record)
		out.Seen = p.windows.Add(observe.Doing{
			Cluster: in.Cluster, Subject: subject, Record: record, Accepted: accepted,
			Network: p.cfg.Declared.SiteOf(record), Outside: place.Outside, Declared: p.cfg.Declared.Of(in.Identity, record).Job != "",
		})
		if out.Seen.Maker != "" {
			p.findings.Inherit(in.Cluster, subject, out.Seen.Maker, record.Time)
		}
		if cut {
			p.windows.AddCut(in.Cluster, subject, in.Arrived)
		}
	}
	return out
}

// accepted are the times that a record may have which arrived at a moment.
func (p *Pipeline) accepted(arrived time.Time) observe.Times {
	return observe.Accepted(arrived, p.cfg.Decide.StaleAfter)
}

package health

import (
	"slices"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
)

// Times after a start or a reload.
const (
	// triedWithin is when each worker has tried its work, even if it had to wait for a Vault that hangs.
	triedWithin = 15 * time.Second
	// AnswerWithin is until when enrich status waits for the first checks.
	AnswerWithin = 5 * time.Second
)

// Unsure reports whether the facts cannot tell yet that a fault is over which was there before a restart or a reload.
func (f Standing) Unsure(code catalog.Code, of string) bool {
	return f.Starting || f.awaitsCheck(code, of) || f.awaitsNews(code, of)
}

// Checking reports whether the first checks after a start or a reload are about to change the list of faults.
func (f Standing) Checking(faults []Fault) bool {
	if f.At.Sub(f.Loaded) >= AnswerWithin {
		return false
	}
	found := Assess(f)
	return f.Responding.unchecked() || slices.ContainsFunc(faults, func(kept Fault) bool {
		confirmed := slices.ContainsFunc(found, func(now catalog.Finding) bool { return now.Code == kept.Code && now.Of == kept.Of })
		return !confirmed && f.awaitsCheck(kept.Code, kept.Of)
	})
}

// unchecked reports whether the first check of the Wazuh API and the agents is still under way.
func (r Responding) unchecked() bool {
	return r.mayAct() && !r.Looked && r.NoLogin == "" && r.NoAPI == ""
}

// awaitsCheck covers the faults that the daemon checks by itself within seconds. Trouble that is too young to raise a
// fault is enough to keep one.
func (f Standing) awaitsCheck(code catalog.Code, of string) bool {
	early := f.At.Sub(f.Loaded) < triedWithin
	unasked := func(c Cluster) bool { return c.Name == of && !c.Asked() && c.Own.Problem == "" }
	switch code {
	case catalog.APILoginRefused, catalog.APIUnreachable:
		return f.Responding.unchecked()
	case catalog.APINotPermitted, catalog.AgentAway, catalog.AgentTooOld, catalog.AgentDisabled, catalog.AgentUnseen:
		return !f.Responding.Looked && f.Responding.mayAct()
	case catalog.SourceUnreadable:
		return slices.ContainsFunc(f.Sources, func(s Source) bool { return s.Name == of && (s.Trouble != "" || early && !s.Read) })
	case catalog.AnalysisdAway:
		return f.Away != "" || early && !f.Analysisd.Sent && (!f.Analysisd.Connected || f.eventsWait(event.Analysisd))
	case catalog.NotifyAway:
		return slices.ContainsFunc(f.Receivers, func(r Receiver) bool {
			return r.Name == of && (r.Why != "" || r.LastSuccess.IsZero() && f.eventsWait(event.Destination(of)))
		})
	case catalog.ResponderToken:
		return early && slices.ContainsFunc(f.Clusters, func(c Cluster) bool { return c.Name == of && c.ResponderUntried })
	case catalog.DeclaredUnknown, catalog.DeclaredAmbiguous, catalog.DeclaredUnchecked:
		return slices.ContainsFunc(f.Clusters, func(c Cluster) bool { return c.NamesUnasked })
	case catalog.EntityOverdue:
		return !f.Responding.OverdueKnown
	case catalog.OwnUnknown:
		return early && f.Responding.mayAct() && slices.ContainsFunc(f.Clusters, func(c Cluster) bool { return c.Name == of && c.OwnUnknown })
	case catalog.TokenInvalid, catalog.TokenUnfit, catalog.TokenExpiring, catalog.TokenProblem:
		return slices.ContainsFunc(f.Clusters, unasked)
	case catalog.VaultUnreachable, catalog.VaultNodeAway, catalog.VaultFailing, catalog.VaultClock:
		return slices.Contains(f.Unheard, of) || slices.ContainsFunc(f.Clusters, unasked)
	default:
		return false
	}
}

func (f Standing) eventsWait(to event.Destination) bool {
	return f.Store.Events[to].Pending+f.Store.Events[to].Sent > 0
}

// awaitsNews covers the faults whose end shows only after minutes or hours.
func (f Standing) awaitsNews(code catalog.Code, of string) bool {
	switch code {
	case catalog.HookSilent, catalog.AlertsSilent:
		return f.Arrivals.Both == 0 && f.Arrivals.AlertsOnly+f.Arrivals.JournalOnly < enoughLines
	case catalog.RecordsAhead:
		return f.At.Sub(f.Started) < aheadFor && slices.ContainsFunc(f.Clocks, func(c Clock) bool { return c.Cluster == of })
	case catalog.SilentLog, catalog.EventsSilent, catalog.HoneySilent:
		return slices.ContainsFunc(f.Clusters, func(c Cluster) bool { return c.Name == of && c.Canary != nil && !tested(code, *c.Canary) })
	case catalog.RecordsUndated:
		return f.At.Sub(f.Started) < aheadFor
	case catalog.NotUnderstood: // the lines before a restart are not counted any more
		return f.At.Sub(f.Started) < recently
	case catalog.SealerExpiring, catalog.SealerNotRenewed: // it reports once a day
		return slices.ContainsFunc(f.Sealers, func(s Sealer) bool { return s.name() == of && !s.Heard })
	case catalog.StoreTooBig:
		return !f.Retention.Done && f.Store.Bytes > f.StoreMost
	default:
		return false
	}
}

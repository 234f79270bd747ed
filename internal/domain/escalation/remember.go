package escalation

import (
	"slices"

	"custom-vault/internal/domain/observe"
)

// Remember keeps what a decision's rules have found and asked for. An alert that is stale or dated ahead leaves no
// signal. goals has the id of the intent of each act that is carried out now; Findings.Settle takes its fate.
func Remember(findings *observe.Findings, in Input, d Decision, goals map[Action]string) {
	at := EvidenceTime(in.Alert)
	var asked []observe.Asked
	acts := d.Acts()
	for _, rule := range d.Matched {
		next := observe.Asked{Rule: rule, At: at, Maker: in.Seen.Maker}
		if i := slices.IndexFunc(acts, func(a Act) bool { return a.Rule == rule && !a.Asks }); i >= 0 {
			act := acts[i]
			next.Act, next.Fate, next.Goal = act.Action.String(), observe.Open, goals[act.Action]
			if act.Action == Revoke {
				next.Token = tokenOf(in)
			}
			if !act.Carried() {
				next.Fate = observe.Void
			} else if next.Goal == "" {
				continue // an earlier decision about the alert has led to it
			}
		}
		if next.Act != "" || slices.Contains(d.Cooling, rule) {
			asked = append(asked, next)
		}
	}
	if len(d.Found) == 0 {
		d.Found = announced(in)
	}
	if len(d.Found) > 0 && !timely(in) {
		d.Found = nil
		d.InSession = nil
	}
	findings.Keep(in.State.Cluster, in.Seen.Subject, at, d.Found, asked)
	findings.KeepInSession(in.State.Cluster, in.Seen.Session.ID, at, d.InSession)
}

// announced is the grave work of a declared job or ceremony. It is kept as excused, so that the line of the server's
// log about it is excused, too.
func announced(in Input) (work []observe.Signal) {
	if in.Alert.Record == nil || in.Alert.Rule.Level < corroborates || in.Declared.Job == "" && !in.Declared.Ceremony {
		return nil
	}
	for _, row := range RowsOf(in.Alert) {
		work = append(work, observe.Signal{
			Rule: in.Alert.Rule.ID, Row: row, Family: FamilyOf(row), Severity: in.Alert.Rule.Level, Done: happened(in.Alert), Excused: true,
		})
	}
	return work
}

func timely(in Input) bool {
	_, stale := holdStale(in, Record)
	_, ahead := holdClockSkew(in, Record)
	return !stale && !ahead
}

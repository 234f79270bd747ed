package escalation

import (
	"slices"

	"custom-vault/internal/observe"
)

// Remember keeps what a decision's rules have found and asked for. An alert that is stale or dated ahead leaves no
// signal.
func Remember(findings *observe.Findings, in Input, d Decision) {
	at := EvidenceTime(in.Alert)
	var asked []observe.Asked
	for _, rule := range d.Matched {
		acted := d.Action > Notify && (rule == d.By || d.By == "" && rule == d.Rule)
		if acted || slices.Contains(d.Cooling, rule) {
			next := observe.Asked{Rule: rule, At: at, Maker: in.Seen.Maker}
			if acted {
				next.Act = d.Action.String()
				if d.Action == Revoke {
					next.Token = tokenOf(in)
				}
			}
			asked = append(asked, next)
		}
	}
	if len(d.Found) > 0 && !timely(in) {
		d.Found = nil
	}
	findings.Keep(in.State.Cluster, in.Seen.Subject, at, d.Found, asked)
}

func timely(in Input) bool {
	_, stale := holdStale(in, Record)
	_, ahead := holdClockSkew(in, Record)
	return !stale && !ahead
}

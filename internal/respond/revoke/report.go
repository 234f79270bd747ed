package revoke

import "custom-vault/internal/platform/report"

// left is a token that was made with one that was revoked, and must not be touched.
type left struct{ plan, accessor, why string }

// Entry implements report.Logged.
func (l left) Entry() report.Entry {
	return report.Entry{
		Level: report.Warning, Text: "response: a token that was made with a revoked one stays: " + l.why, Fields: report.Fields{"plan": l.plan, "accessor": l.accessor},
	}
}

// Enabled is what became of an entity that custom-vault had disabled for a time.
type Enabled struct{ Plan, Cluster, Entity, How string }

// Entry implements report.Logged.
func (e Enabled) Entry() report.Entry {
	return report.Entry{
		Level: report.Warning, Text: "response: the time is over for which an entity was disabled", Fields: report.Fields{"plan": e.Plan, "cluster": e.Cluster, "entity": e.Entity, "outcome": e.How},
	}
}

package approval

import "custom-vault/internal/platform/report"

// Answered is what a desk reports: somebody has answered, or nobody in time.
type Answered struct {
	Approval, Cluster string
	State             State
	By                string // empty: nobody
	Yes               bool
	Refused           error // why the answer was not taken
}

// Entry implements report.Logged.
func (a Answered) Entry() report.Entry {
	fields := report.Fields{"approval": a.Approval, "cluster": a.Cluster, "state": string(a.State)}
	if a.By != "" {
		fields["by"], fields["yes"] = a.By, a.Yes
	}
	if a.Refused != nil {
		fields["refused"] = a.Refused.Error()
	}
	text := "response: an approval has changed"
	if a.Refused != nil {
		text = "response: an answer to an approval was refused"
	}
	return report.Entry{Level: report.Warning, Text: text, Fields: fields}
}

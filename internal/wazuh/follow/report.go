package follow

import "custom-vault/internal/platform/report"

// SourceStatus says whether a source can be read. It is reported when that changes, and when the reason does.
type SourceStatus struct {
	Source Source
	Err    error // why it cannot be read; nil: it can be again
}

// Entry implements report.Logged.
func (s SourceStatus) Entry() report.Entry {
	fields := report.Fields{"source": s.Source}
	if s.Err == nil {
		return report.Entry{Text: "follow: reading again", Fields: fields}
	}
	return report.Entry{Level: report.Warning, Text: "follow: a file of alerts cannot be read", Err: s.Err, Fields: fields}
}

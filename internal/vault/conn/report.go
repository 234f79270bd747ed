package conn

import "custom-vault/internal/platform/report"

// RequestLogStatus says whether requests can be written down and read. It is reported when that changes.
type RequestLogStatus struct{ Err error } // nil: they can be again

// Entry implements report.Logged.
func (s RequestLogStatus) Entry() report.Entry {
	if s.Err == nil {
		return report.Entry{Text: "lookup: requests to Vault are written down again"}
	}
	return report.Failure("lookup: the daemon's requests to Vault cannot be recorded; until then the daemon may miss an intruder with its token, or raise a false alarm",
		s.Err, nil)
}

package alert

// Decoy names a decoy credential that a request has presented. No record says so by itself: the pipeline adds it.
type Decoy struct {
	ID    string
	Place string // where it was planted
}

// UsedDecoy returns the decoy credential that the alert's request has presented, or nil.
func (a *Alert) UsedDecoy() *Decoy {
	if a.Record == nil {
		return nil
	}
	return a.Record.Decoy
}

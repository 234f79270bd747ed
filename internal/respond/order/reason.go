package order

import "strings"

// Reason is the code with which vault-seal says why an order did not seal a node. The manager goes by it, and only shows the text
// beside it. Codes are a released format: they are only ever added, and a manager treats one that it does not know as ReasonOther.
type Reason string

// The reasons.
const (
	ReasonAlreadySealed Reason = "already-sealed"
	ReasonNoQuorum      Reason = "no-quorum" // the node is a standby, and no node of its cluster can lead
	ReasonHalted        Reason = "halted"    // the host's halt file exists
	ReasonRepeated      Reason = "repeated"  // the host has had the same order before
	ReasonOvertaken     Reason = "overtaken" // the host has had a later order
	ReasonBusy          Reason = "busy"      // an earlier order is still being carried out
	ReasonOther         Reason = "other"     // only the text says more
)

// LegacyReason derives the code from the text of a report that has none: that of vault-seal 0.2.0 and older, or one that such a
// manager has stored. The phrases are frozen copies of what those releases write.
func LegacyReason(text string) Reason {
	switch {
	case strings.HasPrefix(text, "already sealed"):
		return ReasonAlreadySealed
	case strings.HasSuffix(text, "this host has had it before: somebody has sent it again"):
		return ReasonRepeated
	case strings.Contains(text, "somebody has halted this host:"):
		return ReasonHalted
	case strings.Contains(text, "no quorum: "):
		return ReasonNoQuorum
	}
	return ReasonOther
}

package sealer

import (
	"slices"

	"custom-vault/internal/respond/order"
)

// Verdict is what a finding means for a seal.
type Verdict string

// Verdicts.
const (
	Good     Verdict = "good"
	Doubtful Verdict = "doubtful" // a seal is possible, but something is not as it should be, or could not be seen
	Bad      Verdict = "bad"      // the node would not be sealed
)

// Finding is one thing that was looked at.
type Finding struct {
	Node     string // empty: it concerns the whole host
	About    string
	Verdict  Verdict
	Found    string
	Remedy   string       // or what follows from it; can be empty
	Code     order.Reason // of a bad one; can be empty
	Accessor string       // of the sealer's token, where Vault had told it by then
}

// Text is the finding in one sentence.
func (f Finding) Text() string {
	text := f.About + ": " + f.Found
	if f.Remedy != "" {
		text += ": " + f.Remedy
	}
	return text
}

// ReasonOf is the first code among the findings that keep a node from being sealed; empty: none has one.
func ReasonOf(node string, found []Finding) order.Reason {
	for _, f := range found {
		if f.Code != "" && f.blocks(node) {
			return f.Code
		}
	}
	return ""
}

func (f Finding) blocks(node string) bool {
	return f.Verdict == Bad && (f.Node == "" || f.Node == node)
}

// WouldSeal reports whether a node would be sealed.
func WouldSeal(node string, found []Finding) bool {
	return !slices.ContainsFunc(found, func(f Finding) bool { return f.blocks(node) })
}

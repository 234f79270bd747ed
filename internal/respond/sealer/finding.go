package sealer

import "slices"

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
	Remedy   string // or what follows from it; can be empty
	Accessor string // of the sealer's token, where Vault had told it by then
}

// Text is the finding in one sentence.
func (f Finding) Text() string {
	text := f.About + ": " + f.Found
	if f.Remedy != "" {
		text += ": " + f.Remedy
	}
	return text
}

// WouldSeal reports whether a node would be sealed.
func WouldSeal(node string, found []Finding) bool {
	return !slices.ContainsFunc(found, func(f Finding) bool { return f.Verdict == Bad && (f.Node == "" || f.Node == node) })
}

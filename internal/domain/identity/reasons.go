package identity

import "slices"

// Reasons is the closed set but for ReasonNone, for metrics that begin at zero.
func Reasons() []Reason { return slices.Clone(reasons) }

// reasons is filled while the package's variables are initialised, and never changes afterwards.
var reasons []Reason

// reason declares a Reason, so that none is missing from Reasons.
func reason(text string) Reason {
	reasons = append(reasons, Reason(text))
	return Reason(text)
}

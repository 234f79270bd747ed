package incident

import "fmt"

// Verdict is what a person has found an incident to be.
type Verdict string

// The verdicts.
const (
	Attack     Verdict = "true"
	FalseAlarm Verdict = "false"
	Benign     Verdict = "benign" // it has happened, and was meant to
)

var meanings = map[Verdict]string{Attack: "an attack", FalseAlarm: "a false positive", Benign: "benign"}

// Means says it in words.
func (v Verdict) Means() string { return meanings[v] }

// UnmarshalText reads a verdict.
func (v *Verdict) UnmarshalText(text []byte) error {
	if *v = Verdict(text); v.Means() == "" {
		return fmt.Errorf("unknown verdict %q: use true (an attack), false (a false positive) or benign (real, but harmless)", text)
	}
	return nil
}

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

var meanings = map[Verdict]string{Attack: "an attack", FalseAlarm: "a false alarm", Benign: "real and harmless"}

// Means says it in words.
func (v Verdict) Means() string { return meanings[v] }

// UnmarshalText reads a verdict.
func (v *Verdict) UnmarshalText(text []byte) error {
	if *v = Verdict(text); v.Means() == "" {
		return fmt.Errorf("the verdict %q is none of true (an attack), false (a false alarm), benign (real and harmless)", text)
	}
	return nil
}

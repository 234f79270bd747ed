package event

import (
	"time"

	"custom-vault/internal/platform/display"
)

// Fault is a fault of the installation, as enrich check names it.
type Fault struct {
	Code string `json:"code"`
	Of   string `json:"of,omitempty"`
	Run  string `json:"run,omitempty" doc:"the command that fixes it"`
	Over bool   `json:"over,omitempty" doc:"the error has ended; only store-failing has such an event"`
}

// Unhealthy makes the event about a fault, with the words of the table of faults. Its id stays the same while the fault
// lasts.
func Unhealthy(kind Kind, fault Fault, since time.Time, what, why, do string) Event {
	e := Event{V: Version, Kind: kind, ID: IDOf(kind, fault.Code, fault.Of, stamp(since)), Fault: &fault}
	e.describe(account{did: "Health check " + fault.Code + " failed: " + what, why: why, next: advise(do)})
	return e
}

// StillUnhealthy makes a reminder of the event about a fault.
func StillUnhealthy(first Event, now time.Time) Event {
	first.ID = IDOf(first.Kind, first.ID, stamp(now))
	return first
}

// Recovered makes the event that the fault of another one has ended.
func Recovered(first Event, lasted time.Duration) Event {
	fault := Fault{Code: first.Fault.Code, Of: first.Fault.Of, Over: true}
	return Event{
		V: Version, Kind: first.Kind, ID: IDOf(first.Kind, first.ID, "over"), Fault: &fault,
		Sentence: "Health check " + fault.Code + " passes again, after " + display.Age(lasted) + ".",
	}
}

// Canary makes the event that tests whether events arrive. The nonce keeps others from guessing its id.
func Canary(nonce string) Event {
	return Event{V: Version, Kind: KindCanary, ID: IDOf(KindCanary, nonce), Sentence: "custom-vault tests whether its events arrive."}
}

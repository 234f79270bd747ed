package event

import (
	"time"

	"custom-vault/internal/platform/display"
)

// The states of what is undelivered.
const (
	UndeliveredWaiting = "waiting"
	UndeliveredLost    = "lost"
)

// Waiting makes the event about a destination besides Wazuh that has taken nothing since a time, and says why. There is
// one for each such time.
func Waiting(to, because string, since time.Time) Event {
	e := undelivered(to, UndeliveredWaiting, since)
	e.describe(account{
		did: "The destination " + display.Word(to, maxShown) + " has accepted no notifications since " +
			since.UTC().Format("15:04 UTC") + " (" + quoted(because) + ")",
		why:  "its recipients learn of events late",
		next: advise("Notify them another way, and look for the cause on the Wazuh manager", "enrich status"),
	})
	return e
}

// Undeliverable makes the event about events that a destination besides Wazuh never gets. There is one for each
// destination and hour.
func Undeliverable(to string, at time.Time) Event {
	e := undelivered(to, UndeliveredLost, at.Truncate(time.Hour))
	e.describe(account{
		did:  "custom-vault could not deliver events to " + display.Word(to, maxShown) + ", and has given up",
		why:  "its recipients do not know of these events",
		next: advise("Notify them another way, and look for the cause on the Wazuh manager", "enrich status"),
	})
	return e
}

func undelivered(to, state string, at time.Time) Event {
	return Event{V: Version, Kind: KindUndelivered, ID: IDOf(KindUndelivered, state, to, stamp(at)), Undelivered: &Undelivered{To: to, State: state}}
}

// Sample makes the event with which somebody tries a destination besides Wazuh.
func Sample(by string, at time.Time) Event {
	e := Event{V: Version, Kind: KindSample, ID: IDOf(KindSample, by, at.UTC().Format(time.RFC3339Nano))}
	e.describe(account{
		lead: "TEST: nothing has happened",
		did:  named(by) + " ran `enrich notify test` to check that messages of custom-vault arrive here",
		next: noAction,
	})
	return e
}

package event

import (
	"time"

	"custom-vault/internal/domain/alert"
)

// Destination names where messages go. Each has a publisher of its own.
type Destination string

// Analysisd is the queue socket of the Wazuh manager.
const Analysisd Destination = "analysisd"

// Destinations are all there are, for metrics that start at zero.
func Destinations() []Destination { return []Destination{Analysisd} }

// Message is an event on its way to one destination.
type Message struct {
	EventID     string
	Destination Destination
	// Kind and Cluster say what the event tells, unless it is about one alert: so a restart forgets none of it.
	Kind    Kind
	Cluster string
	Alert   alert.Key // that the event is about; zero: none
	Body    []byte
	About   About
	Wording Wording
	// Await is set where an earlier process may have published the event: it is sent only if what alerts.json had until
	// then does not hold it.
	Await time.Time
}

// MessageFor makes the message of an event to a destination.
func MessageFor(to Destination, e Event) (Message, error) {
	body, err := e.Encode()
	if err != nil {
		return Message{}, err
	}
	m := Message{EventID: e.ID, Destination: to, Cluster: e.Cluster, Body: body, About: aboutOf(e), Wording: e.Wording}
	// The journal holds second copies. What is missing only there is no lost alert, and so no fault for a day.
	if ofJournal := e.Gap != nil && e.Gap.Source == "journal"; e.Kind != KindEnriched && e.Kind != KindRepeats && !ofJournal {
		m.Kind = e.Kind
	}
	return m, nil
}

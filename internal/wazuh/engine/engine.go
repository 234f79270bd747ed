// Package engine reads what the engine of Wazuh 5 writes. The engine has no rules, so this package applies those of Wazuh 4,
// and turns each event into the line that alerts.json would have had. The rest of the product sees only such lines.
package engine

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
)

// ErrNotEvent is the error for a line that does not have the form of the engine's events.
var ErrNotEvent = errors.New("the line is no event of Wazuh 5's engine")

// Event is a line of the engine's file.
type Event struct {
	detection.Event
	AgentName string
	Node      string // of the managers' cluster
}

// document is what the engine has put into an event before any decoder.
type document struct {
	Timestamp time.Time `json:"@timestamp"`
	Event     struct{ Original *string }
	Wazuh     struct {
		Event    struct{ ID string }
		Protocol struct{ Location string }
		Agent    struct{ ID, Name string }
		Cluster  struct{ Node string }
	}
}

// Translator is for readers that take lines of alerts.json as well as of the engine's file. The zero value is ready to use.
type Translator struct {
	classifier *detection.Classifier
	last       time.Time // of the last event
}

// Translate returns the alert of an event, which is nil if it has none. It returns any other line as it is.
func (t *Translator) Translate(line []byte) []byte {
	if !bytes.HasPrefix(line, []byte(`{"wazuh":{`)) {
		return line
	}
	event, err := Parse(bytes.TrimSpace(line))
	if err != nil {
		return line
	}
	if t.classifier == nil {
		t.classifier = detection.NewClassifier()
	}
	if event.At.IsZero() {
		event.At = t.last
	}
	t.last = event.At
	return event.Alert(t.classifier)
}

// SawEvents reports whether a line was an event.
func (t *Translator) SawEvents() bool { return t.classifier != nil }

// Parse reads a line of at most alert.MaxLine bytes. Its errors wrap ErrNotEvent.
//
// The engine ends a line at the first byte of its text that is not UTF-8, as where the agent has cut a long record within a
// character. Such an event has the text up to there, and no time: see Date.
func Parse(line []byte) (*Event, error) {
	if len(line) > alert.MaxLine {
		return nil, fmt.Errorf("%w: it has %d bytes", ErrNotEvent, len(line))
	}
	var doc document
	err := json.Unmarshal(line, &doc)
	endsInText := err != nil && json.Unmarshal(slices.Concat(line, []byte(`"}}`)), &doc) == nil
	if err != nil && !endsInText {
		return nil, fmt.Errorf("%w: %w", ErrNotEvent, err)
	}
	var missing string
	switch {
	case doc.Event.Original == nil:
		missing = "event.original"
	case doc.Timestamp.IsZero() && !endsInText:
		missing = "@timestamp"
	case doc.Wazuh.Event.ID == "":
		missing = "wazuh.event.id"
	case doc.Wazuh.Protocol.Location == "":
		missing = "wazuh.protocol.location"
	}
	if missing != "" {
		return nil, fmt.Errorf("%w: it lacks %s", ErrNotEvent, missing)
	}
	return &Event{
		Event: detection.Event{
			ID: doc.Wazuh.Event.ID, At: doc.Timestamp, Agent: doc.Wazuh.Agent.ID,
			Location: doc.Wazuh.Protocol.Location, Text: []byte(*doc.Event.Original),
		},
		AgentName: doc.Wazuh.Agent.Name,
		Node:      doc.Wazuh.Cluster.Node,
	}, nil
}

// Date gives each event without a time that of the next one, and the last ones now. Events may be nil.
func Date(events []*Event, now time.Time) {
	next := now
	for _, e := range slices.Backward(events) {
		if e == nil {
			continue
		}
		if e.At.IsZero() {
			e.At = next
		}
		next = e.At
	}
}

// alertLine has the members of a line of alerts.json that alert.Parse reads.
type alertLine struct {
	Timestamp string `json:"timestamp"`
	Rule      struct {
		ID          string   `json:"id"`
		Level       int      `json:"level"`
		Description string   `json:"description"`
		Groups      []string `json:"groups"`
		Frequency   int      `json:"frequency,omitempty"`
		Mitre       struct {
			ID []string `json:"id"`
		} `json:"mitre,omitzero"`
	} `json:"rule"`
	Agent struct {
		ID   string `json:"id"`
		Name string `json:"name"`
	} `json:"agent"`
	Cluster struct {
		Node string `json:"node"`
	} `json:"cluster,omitzero"`
	ID             string `json:"id"`
	PreviousOutput string `json:"previous_output,omitempty"`
	FullLog        string `json:"full_log"`
	Decoder        struct {
		Name string `json:"name"`
	} `json:"decoder,omitzero"`
	Data     map[string]string `json:"data,omitempty"`
	Location string            `json:"location"`
}

// Alert classifies the event, and returns its line of alerts.json, or nil if its rule raises no alert. The line holds the
// event's id, so its key is unique, and is the same when the event is read again.
func (e *Event) Alert(classifier *detection.Classifier) []byte {
	result := classifier.Classify(&e.Event)
	if result.Rule.Level == 0 {
		return nil
	}
	line := alertLine{
		Timestamp: e.At.Format(alert.TimeLayout), ID: e.ID, Location: e.Location,
		FullLog: string(e.Text), PreviousOutput: strings.Join(result.Earlier, "\n"), Data: result.Fields,
	}
	line.Rule.ID = result.Rule.ID
	line.Rule.Level = result.Rule.Level
	line.Rule.Description = result.Rule.Description
	line.Rule.Groups = result.Rule.Groups
	line.Rule.Frequency = result.Rule.Frequency
	line.Rule.Mitre.ID = result.Rule.Techniques
	line.Agent.ID = e.Agent
	line.Agent.Name = e.AgentName
	line.Cluster.Node = e.Node
	line.Decoder.Name = result.Decoder

	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(&line) // strings and numbers cannot fail
	return bytes.TrimSuffix(out.Bytes(), []byte("\n"))
}

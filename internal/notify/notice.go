package notify

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incidentview"
)

// Item is an event from the outbox.
type Item struct {
	event.Event
	At   time.Time       // when it was put into the outbox
	Body json.RawMessage // custom_vault, as Wazuh gets it
}

// Notice is one message: about one event, or about all that has changed in one incident since the last message.
type Notice struct {
	Items []Item // the oldest first; at least one

	// These are filled in when the message is sent.
	View       *incidentview.View // nil: there is no incident, or it cannot be read
	Link       string             // empty: there is neither a console nor a dashboard
	HasConsole bool
}

// Of reads a row of the outbox.
func Of(row event.Row) (Item, error) {
	var envelope struct {
		Event   json.RawMessage `json:"custom_vault"`
		Wording event.Wording   `json:"wording"`
	}
	if err := json.Unmarshal(row.Body, &envelope); err != nil {
		return Item{}, fmt.Errorf("read event %s: %w", row.EventID, err)
	}
	item := Item{At: row.Created, Body: envelope.Event}
	if err := json.Unmarshal(envelope.Event, &item.Event); err != nil {
		return Item{}, fmt.Errorf("read event %s: %w", row.EventID, err)
	}
	item.Wording = envelope.Wording
	return item, nil
}

func noticeOf(item Item) Notice { return Notice{Items: []Item{item}} }

// groupByIncident makes one notice for each incident, and one for each event without an incident.
func groupByIncident(items []Item) []Notice {
	var notices []Notice
	index := make(map[string]int)
	for _, item := range items {
		if i, known := index[item.Incident]; known && item.Incident != "" {
			notices[i].Items = append(notices[i].Items, item)
			continue
		}
		index[item.Incident] = len(notices)
		notices = append(notices, noticeOf(item))
	}
	for _, n := range notices { // the outbox lists retries last
		slices.SortStableFunc(n.Items, func(a, b Item) int { return a.At.Compare(b.At) })
	}
	return notices
}

// gatherFor is how long the first change of an incident waits for more. They wait in the outbox, so a crash loses none.
const gatherFor = 5 * time.Second

// notBefore returns when the notice stops waiting for further changes.
func (n Notice) notBefore(now time.Time) time.Time {
	first := n.Items[0].At
	if n.incident() == "" || first.After(now) { // a clock that was set back must not hold a page
		return now
	}
	return first.Add(gatherFor)
}

// Key lets a receiver recognise a retry. It stays the same when more events join between two attempts.
func (n Notice) Key() string { return n.Items[0].ID }

// Thread names what belongs together: the incident, or else the event alone.
func (n Notice) Thread() string {
	if n.incident() != "" {
		return n.incident()
	}
	return n.Key()
}

func (n Notice) incident() string { return n.Items[0].Incident }

// main returns the event that stands for the notice: what needs an operator, or else the latest outcome, or else the
// first alert of the highest level.
func (n Notice) main() Item {
	if trouble, found := n.trouble(); found {
		return trouble
	}
	for _, item := range slices.Backward(n.Items) {
		if !item.isAlert() {
			return item
		}
	}
	return slices.MaxFunc(n.Items, func(a, b Item) int { return a.WazuhLevel() - b.WazuhLevel() })
}

// Message is what is sent to a service.
type Message struct {
	Body        []byte
	ContentType string
}

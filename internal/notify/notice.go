package notify

import (
	"encoding/json"
	"fmt"
	"time"

	"custom-vault/internal/domain/event"
)

// Item is an event that a notice tells of.
type Item struct {
	event.Event
	At   time.Time       // when it was put into the outbox
	Body json.RawMessage // custom_vault, as Wazuh gets it

	// These are filled in when the message is sent.
	Summary Summary // of its incident; zero: there is none
	Link    string  // where people see more; empty: nowhere
}

// Notice is one message. It shows its first event, and counts the others, which repeat it.
type Notice []Item

// Of reads an event that is to be told.
func Of(row event.Row) (Item, error) {
	var envelope struct {
		Event json.RawMessage `json:"custom_vault"`
	}
	if err := json.Unmarshal(row.Body, &envelope); err != nil {
		return Item{}, fmt.Errorf("read event %s: %w", row.EventID, err)
	}
	item := Item{At: row.Created, Body: envelope.Event}
	if err := json.Unmarshal(envelope.Event, &item.Event); err != nil {
		return Item{}, fmt.Errorf("read event %s: %w", row.EventID, err)
	}
	return item, nil
}

// Key lets a receiver know a message that it has had. It stays the same when the burst grows between two attempts.
func (n Notice) Key() string { return n[0].ID }

// Message is what is sent to a service.
type Message struct {
	Body        []byte
	ContentType string
}

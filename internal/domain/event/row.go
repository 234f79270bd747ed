package event

import "time"

// Row is a message that is due.
type Row struct {
	EventID string
	// Body is the event, one JSON object that begins with {".
	Body []byte
	// Attempts is how often it was sent before.
	Attempts int
	// Created is when the event was put into the outbox.
	Created time.Time
}

// Loss is why a message was given up. It is stored, logged, and a metric's label.
type Loss string

// Every loss there is.
const (
	// LossUnseen: sent as often as may be, and never known to have arrived. At analysisd the rules for our events are
	// not loaded, log_alert_level is above them, alerts.json is not followed, or analysisd drops.
	LossUnseen Loss = "never-seen"
	// LossTooLong: longer than the destination takes.
	LossTooLong Loss = "too-long"
	// LossBody: not one line of JSON that begins with {".
	LossBody Loss = "not-json"
	// LossAgent: the agent's id is not a number.
	LossAgent Loss = "bad-agent-id"
	// LossRefused: the destination says that it never takes this event.
	LossRefused Loss = "refused"
	// LossLate: the destination took nothing for so long that the event is of no use any more.
	LossLate Loss = "too-late"
	// LossFull: newer events waited for the destination, as many as may.
	LossFull Loss = "queue-full"
	// LossRemoved: the configuration does not name the destination any more.
	LossRemoved Loss = "removed"
)

// Losses is the closed set, for metrics that start at zero.
func Losses() []Loss {
	return []Loss{LossUnseen, LossTooLong, LossBody, LossAgent, LossRefused, LossLate, LossFull, LossRemoved}
}

// LossError is a message that its destination can never take.
type LossError struct {
	Loss Loss
	Err  error
}

func (e *LossError) Error() string { return string(e.Loss) + ": " + e.Err.Error() }

func (e *LossError) Unwrap() error { return e.Err }

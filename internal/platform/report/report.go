// Package report is how every package says that something happened.
//
// A package is given one Func, and calls it with a value whose type says what happened, such as publish.Sent. A value
// that is worth a line in the log has a method Entry that gives the line. The daemon passes each value on to the log,
// the metrics, the facts of health and the heartbeat, and each of them takes the types that it knows.
//
// A report never decides what is done next: who has to act is called.
package report

// Func takes what happened, on the goroutine where it happened. It must not block.
type Func func(what any)

// Nobody wants to know.
func Nobody(any) {}

// Logged is something that is worth a line in the log. An Entry without a text is none.
type Logged interface{ Entry() Entry }

// Level says how bad it is.
type Level int

// Levels.
const (
	Info Level = iota
	Warning
	Error
)

// Fields are what an entry is about, by the names that the log uses for them.
type Fields map[string]any

// Entry is a line of the log. It can be reported itself, where nobody but a reader of the log wants to know.
type Entry struct {
	Level  Level
	Text   string
	Err    error
	Fields Fields
}

// Entry implements Logged.
func (e Entry) Entry() Entry { return e }

// Failure is an Entry about an error.
func Failure(text string, err error, fields Fields) Entry {
	return Entry{Level: Error, Text: text, Err: err, Fields: fields}
}

package display

import (
	"encoding/json"
	"io"
)

// JSONMark stands before the JSON of a value that is an object or a list, among others that are texts.
const JSONMark = "json:"

// JSON shows such a value, in at most most bytes.
func JSON(text string, most int) string { return Clip(JSONMark+text, most) }

// WriteJSON writes a value as indented JSON for a person. What it holds was written by others, and does nothing on a
// terminal.
func WriteJSON(w io.Writer, value any) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	_, err = w.Write(append(VisibleJSON(text), '\n'))
	return err
}

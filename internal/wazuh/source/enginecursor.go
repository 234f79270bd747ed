package source

import (
	"encoding/json"
	"fmt"
	"strings"

	"custom-vault/internal/domain/detection"
	"custom-vault/internal/wazuh/follow"
)

// engineCursorPrefix tells a cursor of the engine's file from one of alerts.json, which is stored under the same name.
const engineCursorPrefix = "engine1:"

// maxMarks keeps a cursor small enough for the store mark. After a restart, a rule whose mark was left out may match once
// more than it would have.
const maxMarks = 1000

// engineCursor is a place in the engine's file, and all that is needed to count on from there.
type engineCursor struct {
	At follow.Bookmark `json:"at"`
	// The events from Recount up to the one with the id Last are classified again when the source is opened.
	Recount follow.Bookmark  `json:"recount,omitzero"`
	Last    string           `json:"last,omitempty"`
	Marks   []detection.Mark `json:"marks,omitempty"`
}

func isEngineCursor(cursor Cursor) bool { return strings.HasPrefix(string(cursor), engineCursorPrefix) }

// IsFromWazuh4 reports whether a stored cursor is one of alerts.json.
func IsFromWazuh4(cursor Cursor) bool { return cursor != "" && !isEngineCursor(cursor) }

func (c engineCursor) encode() Cursor {
	if c.At.IsZero() {
		return ""
	}
	text, _ := json.Marshal(c) // strings and numbers cannot fail
	return Cursor(engineCursorPrefix + string(text))
}

// parseEngineCursor takes a cursor of alerts.json for none.
func parseEngineCursor(cursor Cursor) (engineCursor, error) {
	var c engineCursor
	text, ok := strings.CutPrefix(string(cursor), engineCursorPrefix)
	if !ok {
		return c, nil
	}
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		return engineCursor{}, fmt.Errorf("cursor of the engine's file in the store: %w", err)
	}
	for _, bookmark := range []*follow.Bookmark{&c.At, &c.Recount} {
		checked, err := follow.ParseEngineBookmark(bookmark.String())
		if err != nil {
			return engineCursor{}, fmt.Errorf("cursor of the engine's file in the store: %w", err)
		}
		*bookmark = checked
	}
	return c, nil
}

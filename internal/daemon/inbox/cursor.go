package inbox

import (
	"encoding/json"
	"fmt"

	"custom-vault/internal/store/postgres"
	"custom-vault/internal/wazuh/source"
)

// position is how far a stream is read: all before a mark, and some lines of the next parcel.
type position struct {
	Seq   int64 `json:"seq"`
	Bytes int64 `json:"bytes"`
	Lines int   `json:"lines,omitempty"`
}

func positionAt(m postgres.Mark) position { return position{Seq: m.Seq, Bytes: m.Bytes} }

func (p position) before(other position) bool {
	return p.Seq < other.Seq || p.Seq == other.Seq && p.Lines < other.Lines
}

// positions are by manager. One that is missing is at its beginning.
type positions map[string]position

const cursorVersion = 1

type storedCursor struct {
	V  int       `json:"v"`
	At positions `json:"at"`
}

func (p positions) cursor() source.Cursor {
	text, _ := json.Marshal(storedCursor{cursorVersion, p}) // numbers and strings cannot fail
	return source.Cursor(text)
}

func parseCursor(cursor source.Cursor) (positions, error) {
	if cursor == "" {
		return nil, nil
	}
	var stored storedCursor
	if err := json.Unmarshal([]byte(cursor), &stored); err != nil {
		return nil, fmt.Errorf("cursor of the inbox: %w", err)
	}
	if stored.V != cursorVersion {
		return nil, fmt.Errorf("the cursor of the inbox has version %d: a newer release has written it", stored.V)
	}
	return stored.At, nil
}

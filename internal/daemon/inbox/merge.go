package inbox

import (
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/wazuh/source"
)

// Times of the merge.
const (
	// current is how lately a manager must have been at the end of its files for others not to wait for it.
	current = 3 * time.Second
	// patience is how long they wait for the next parcel of one that is behind. After that its alerts come late.
	patience = 3 * time.Second
)

// stream is what the merge knows of one manager. Its times are by our clock.
type stream struct {
	at       position
	parcels  []parcel // read ahead; at lies in the first
	more     bool     // the database has parcels behind these
	caughtUp time.Time
	moved    time.Time // when its head last did, or when we began to look
	ignored  bool      // it is retired, or its next parcel cannot be read
	limit    *position // nil: none
}

type parcel struct {
	source.Raw
	behind position
}

func (s *stream) ended() bool { return s.limit != nil && !s.at.before(*s.limit) }

func (s *stream) buffered() bool { return len(s.parcels) > 0 && !s.ended() }

// awaited reports whether the stream has nothing here, and may soon bring alerts that are older than those of the others.
func (s *stream) awaited(now time.Time) bool {
	if s.buffered() || s.ended() {
		return false
	}
	return s.more || s.limit == nil && !s.ignored && now.Sub(s.caughtUp) > current && now.Sub(s.moved) < patience
}

// next is the text of the next line; nil where the parcel has only gaps.
func (s *stream) next() []byte {
	if lines := s.parcels[0].Lines; s.at.Lines < len(lines) {
		return lines[s.at.Lines].Text
	}
	return nil
}

// take moves the next line into a batch. The gaps of a parcel go with its last line.
func (s *stream) take(into *source.Raw) (bytes int) {
	first := &s.parcels[0]
	if s.at.Lines < len(first.Lines) {
		into.Lines, bytes = append(into.Lines, first.Lines[s.at.Lines]), len(first.Lines[s.at.Lines].Text)
		s.at.Lines++
	}
	if into.Since.IsZero() || !first.Since.IsZero() && first.Since.Before(into.Since) {
		into.Since = first.Since
	}
	if s.at.Lines >= len(first.Lines) {
		into.Gaps, s.at = append(into.Gaps, first.Gaps...), first.behind
		s.parcels[0], s.parcels = parcel{}, s.parcels[1:]
	}
	return bytes
}

// merge takes the oldest lines of all streams, until a batch is full or a stream is awaited. drained says that nothing is left.
func merge(streams []*stream, now time.Time) (raw source.Raw, taken int, drained bool) {
	for bytes := 0; taken < source.MaxLines && bytes < source.MaxBytes; taken++ {
		var oldest *stream
		for _, s := range streams {
			if s.awaited(now) {
				return raw, taken, false
			}
			if s.buffered() && (oldest == nil || older(s.next(), oldest.next())) {
				oldest = s
			}
		}
		if oldest == nil {
			return raw, taken, true
		}
		bytes += oldest.take(&raw)
	}
	return raw, taken, false
}

// older compares lines by the managers' milliseconds, and within one by Vault's own time.
func older(a, b []byte) bool {
	order := timeAt(a, "timestamp", wazuhTime).Compare(timeAt(b, "timestamp", wazuhTime))
	if order == 0 {
		order = timeAt(a, "data.time", time.RFC3339Nano).Compare(timeAt(b, "data.time", time.RFC3339Nano))
	}
	return order < 0
}

const wazuhTime = "2006-01-02T15:04:05.000-0700"

// timeAt is zero for a line without that time, which so holds up nothing.
func timeAt(line []byte, path, layout string) time.Time {
	at, _ := time.Parse(layout, gjson.GetBytes(line, path).Str)
	return at
}

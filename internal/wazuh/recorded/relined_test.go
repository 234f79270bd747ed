package recorded

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"testing"
	"testing/iotest"

	"custom-vault/internal/domain/alert"
)

// Each object of a list comes out as the line that encoding/json makes of it.
func FuzzRelined(f *testing.F) {
	f.Add([]byte("{\n \"a\": [1, {\"b\": \"} \\\" \\\\\"}]\n}"))
	f.Fuzz(func(t *testing.T, object []byte) {
		list := bytes.Join([][]byte{[]byte("["), object, []byte(","), object, []byte("]")}, nil)
		got, err := io.ReadAll(iotest.OneByteReader(&relined{from: bytes.NewReader(list)}))
		var line bytes.Buffer
		if err != nil {
			t.Fatal(err)
		}
		if json.Compact(&line, object) != nil || line.Bytes()[0] != '{' {
			return
		}
		if got, want := bytes.Fields(got), bytes.Fields(bytes.Repeat(append(line.Bytes(), '\n'), 2)); !slices.EqualFunc(got, want, bytes.Equal) {
			t.Errorf("%q, want %q", got, want)
		}
	})
}

// Whatever passes for a record has a time that JSON can hold, and makes an alert.
func FuzzRecordTime(f *testing.F) {
	f.Add([]byte(`[vault audit] {"auth":{"accessor":"a"},"request":{"id":"1","path":"a"},"time":"2026-11-02T12:00:00Z","type":"request"}`))
	f.Add([]byte(`2026-11-02T12:00:00Z stdout F {"@timestamp":"2026-11-02T12:00:00Z","message":"{\"request\":{\"operation\":\"read\"}}"}`))
	f.Fuzz(func(t *testing.T, line []byte) {
		var record alert.LogLine
		at, ok := recordTime(line, &record)
		if !at.IsZero() && (!ok || at.Year() < 1970 || at.Year() > 9000) {
			t.Errorf("%v, %t", at, ok)
		}
		if ok && record.Read(line) && !at.IsZero() && record.Alert(alert.Rule{}, at).Timestamp.IsZero() {
			t.Error("the alert has no time")
		}
	})
}

package coverage

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

const (
	// version is that of the stored form of a Meter.
	version = 1
	// sampleSize bounds the identities that a Meter remembers. One that takes another's place replaces it.
	sampleSize = 512
	// sampleAge is how long after its last request an identity still counts.
	sampleAge = 7 * 24 * time.Hour
	// maxAddress bounds a remembered address, in bytes.
	maxAddress = 64
)

// Meter samples what the audit records of one cluster contain. It remembers only the latest request of each identity, so a
// fix shows as soon as the identities are active again. The zero value is ready for use, and is not safe for concurrent use.
type Meter struct {
	sample  [sampleSize]origin
	newest  int64 // Unix seconds
	run     run
	openBao bool
}

// origin is what the latest request of an identity showed.
type origin struct {
	Seen      int64  `json:"seen"` // Unix seconds; 0: the place in the sample is free
	Address   string `json:"address,omitempty"`
	UserAgent bool   `json:"user_agent,omitempty"`
}

// run counts the latest records that are all of one type.
type run struct {
	Type   string `json:"type,omitempty"`
	Length int    `json:"length,omitempty"`
	Mixed  bool   `json:"mixed,omitempty"` // the other type was seen before
}

// Add counts the record of an alert that is handled at now.
func (m *Meter) Add(a *alert.Alert, now time.Time) {
	record := a.Record
	if record == nil || record.Cut {
		return
	}
	m.openBao = m.openBao || record.OpenBao
	m.addType(a)

	// Tokens without an entity count by name: one host may hold thousands of them.
	identity := cmp.Or(record.Auth.EntityID, record.Auth.DisplayName)
	if identity == "" {
		return
	}
	m.newest = now.Unix()
	latest := &m.sample[placeOf(identity)]
	latest.Seen = m.newest
	latest.UserAgent = record.UserAgent != "" && !alert.Hashed(record.UserAgent)
	address := record.From()
	address = address[:min(len(address), maxAddress)]
	if latest.Address != address {
		latest.Address = strings.Clone(address) // or it would keep the whole alert
	}
}

func (m *Meter) addType(a *alert.Alert) {
	var recordType string
	switch a.Record.Type {
	case typeRequest:
		recordType = typeRequest
	case typeResponse:
		recordType = typeResponse
	default:
		return
	}
	switch {
	case recordType == typeResponse && a.InGroup(alert.GroupBusy): // that profile drops the request on purpose
		m.run = run{Type: recordType, Mixed: true}
	case recordType == m.run.Type:
		m.run.Length = min(m.run.Length+1, longRun)
	default:
		m.run = run{Type: recordType, Length: 1, Mixed: m.run.Type != ""}
	}
}

func placeOf(identity string) uint32 {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(identity)) // a hash never fails
	return hash.Sum32() % sampleSize
}

// recentOrigins returns one origin for each identity of the sample that was active lately.
func (m *Meter) recentOrigins() []origin {
	var recent []origin
	for _, o := range m.sample {
		age := time.Duration(m.newest-o.Seen) * time.Second
		if o.Seen != 0 && age.Abs() <= sampleAge {
			recent = append(recent, o)
		}
	}
	return recent
}

// stored is the JSON form of a Meter.
type stored struct {
	V       int            `json:"v"`
	Sample  map[int]origin `json:"sample"`
	Newest  int64          `json:"newest"`
	Run     run            `json:"run"`
	OpenBao bool           `json:"openbao,omitempty"`
}

// Encode returns the form that Decode reads.
func (m *Meter) Encode() []byte {
	s := stored{V: version, Sample: make(map[int]origin), Newest: m.newest, Run: m.run, OpenBao: m.openBao}
	for place, o := range m.sample {
		if o.Seen != 0 {
			s.Sample[place] = o
		}
	}
	text, _ := json.Marshal(s) // it has no value that JSON lacks
	return text
}

// Decode reads what Encode has returned.
func Decode(text []byte) (*Meter, error) {
	var s stored
	if err := json.Unmarshal(text, &s); err != nil {
		return nil, fmt.Errorf("read the coverage: %w", err)
	}
	if s.V != version {
		return nil, fmt.Errorf("the coverage has version %d, and this program reads %d", s.V, version)
	}
	m := &Meter{newest: s.Newest, run: s.Run, openBao: s.OpenBao}
	for place, o := range s.Sample {
		if place < 0 || place >= sampleSize {
			return nil, fmt.Errorf("read the coverage: place %d is outside the sample", place)
		}
		m.sample[place] = o
	}
	return m, nil
}

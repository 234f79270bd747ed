package service

import (
	"errors"
	"sync"
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/usage"
)

// Lesson is a part of what a scan has learned. The daemon takes nothing before it has the last part.
type Lesson struct {
	Cluster string         `json:"cluster,omitempty"` // needed where there are several
	Scan    string         `json:"scan"`              // random, and the same in all parts
	Part    int            `json:"part"`              // counted from 0
	More    bool           `json:"more,omitempty"`    // a further part follows
	Rows    []baseline.Row `json:"rows"`
	// Usage is a part of the usage index. Spans are its periods, and come with the last part.
	Usage usage.Part   `json:"usage,omitzero"`
	Spans []usage.Span `json:"spans,omitempty"`
}

// MaxLesson bounds a Lesson, in bytes of JSON.
const MaxLesson = 4 << 20

// MaxBytes lets a Lesson be larger than other requests.
func (Lesson) MaxBytes() int64 { return MaxLesson }

const (
	maxParts      = 256         // with baselines
	maxUsageParts = 2048        // enough for the largest usage index of a scan
	partsWait     = time.Minute // for the next one
)

var errPartMissing = errors.New("an earlier part is gone: the daemon has reloaded, or another scan has begun to hand over")

// lessons gathers the parts of one scan at a time.
type lessons struct {
	mu      sync.Mutex
	scan    string
	parts   int
	all     gathered
	expires *time.Timer
}

// gathered is the content of all parts.
type gathered struct {
	rows  []baseline.Row
	usage []usage.Part
	spans []usage.Span
}

// add takes a part, and with the last one returns the content of all.
func (l *lessons) add(part Lesson) (all gathered, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if part.Part == 0 {
		l.drop()
		l.scan = part.Scan
	}
	if part.Scan != l.scan || part.Part != l.parts {
		return all, errPartMissing
	}
	if l.parts-len(l.all.usage) == maxParts || len(l.all.usage) == maxUsageParts {
		l.drop()
		return all, errors.New("the scan has too many parts")
	}
	if !part.Usage.IsValid() || (len(part.Rows) > 0 && part.Usage.Size() > 0) {
		l.drop()
		return all, errors.New("a part has invalid usage")
	}
	l.parts++
	l.all.rows = append(l.all.rows, part.Rows...)
	l.all.spans = part.Spans
	if part.Usage.Size() > 0 {
		l.all.usage = append(l.all.usage, part.Usage)
	}
	if !part.More {
		all = l.all
		l.drop()
		return all, nil
	}
	if l.expires == nil {
		l.expires = time.AfterFunc(partsWait, func() {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.drop()
		})
	}
	l.expires.Reset(partsWait)
	return all, nil
}

func (l *lessons) drop() {
	l.scan = ""
	l.parts = 0
	l.all = gathered{}
	if l.expires != nil {
		l.expires.Stop()
	}
}

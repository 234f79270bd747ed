package service

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"custom-vault/internal/domain/baseline"
)

// Lesson is a part of what a scan has learned. The daemon takes nothing before it has the last part.
type Lesson struct {
	Cluster string         `json:"cluster,omitempty"` // needed where there are several
	Scan    string         `json:"scan"`              // random, and the same in all parts
	Part    int            `json:"part"`              // counted from 0
	More    bool           `json:"more,omitempty"`    // a further part follows
	Rows    []baseline.Row `json:"rows"`
}

// MaxLesson bounds a Lesson, in bytes of JSON.
const MaxLesson = 4 << 20

// MaxBytes lets a Lesson be larger than other requests.
func (Lesson) MaxBytes() int64 { return MaxLesson }

const (
	maxParts  = 256
	partsWait = time.Minute // for the next one
)

var errPartMissing = errors.New("an earlier part is gone: the daemon has reloaded, or another scan has begun to hand over")

// lessons gathers the parts of one scan at a time.
type lessons struct {
	mu      sync.Mutex
	scan    string
	parts   int
	rows    []baseline.Row
	expires *time.Timer
}

// add takes a part, and with the last one returns the rows of all.
func (l *lessons) add(part Lesson) (all []baseline.Row, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if part.Part == 0 {
		l.drop()
		l.scan = part.Scan
	}
	if part.Scan != l.scan || part.Part != l.parts {
		return nil, errPartMissing
	}
	if l.parts == maxParts {
		l.drop()
		return nil, fmt.Errorf("the baselines have more than %d parts", maxParts)
	}
	if l.parts, l.rows = l.parts+1, append(l.rows, part.Rows...); !part.More {
		all = l.rows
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
	return nil, nil
}

func (l *lessons) drop() {
	if l.scan, l.parts, l.rows = "", 0, nil; l.expires != nil {
		l.expires.Stop()
	}
}

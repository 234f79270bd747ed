package service

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/baseline"
)

func TestALessonIsTakenWholeOrNotAtAll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var l lessons
		for i, step := range []struct {
			after time.Duration
			scan  string
			part  int
			more  bool
			rows  int
			err   error
		}{
			{0, "a", 0, true, 0, nil},
			{0, "b", 0, true, 0, nil}, // a has broken off
			{0, "a", 1, false, 0, errPartMissing},
			{0, "b", 2, false, 0, errPartMissing},
			{partsWait - time.Second, "b", 1, true, 0, nil},
			{partsWait - time.Second, "b", 2, false, 3, nil},
			{0, "c", 0, true, 0, nil},
			{partsWait + time.Second, "c", 1, false, 0, errPartMissing},
			{0, "d", 0, false, 1, nil},
		} {
			time.Sleep(step.after)
			all, err := l.add(Lesson{Scan: step.scan, Part: step.part, More: step.more, Rows: make([]baseline.Row, 1)})
			if len(all.rows) != step.rows || !errors.Is(err, step.err) {
				t.Errorf("step %d gives %d rows, %v", i, len(all.rows), err)
			}
		}
	})
}

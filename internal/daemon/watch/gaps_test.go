package watch

import (
	"testing"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/loss"
)

func TestEachGapIsAnnouncedOnce(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 12, 26, 20, 0, 0, 0, time.UTC)
	tracker, board := loss.NewTracker(), health.NewBoard()
	reading := loss.Reading{Run: "first", Started: start, Resumes: true}
	dropsIn := map[int]bool{2: true, 3: true, 20: true, 50: true} // minutes; the first two are one gap
	announcedIn := map[int]bool{2: true, 20: true, 50: true}
	const restartIn = 30
	for minute := 1; minute < 60; minute++ {
		reading.At = start.Add(time.Duration(minute) * time.Minute)
		reading.Events += 100
		if dropsIn[minute] {
			reading.Drops += 20
		}
		if minute == restartIn {
			saved := board.Save()
			board = health.NewBoard()
			board.Restore(saved)
		}
		tracker.Observe(loss.Stream{Cluster: "prod", Agent: "001", Location: "/a.log"}, reading, reading.At)
		report := catalog.Report{Now: reading.At}
		ReportLosses(&report, tracker.Between("prod", start, reading.At))
		changes := board.Update(reading.At, report.Found, func(catalog.Code, string) bool { return false })
		if announced := len(changes.Raised) > 0; announced != announcedIn[minute] {
			t.Errorf("minute %d: announced %+v", minute, changes.Raised)
		}
	}
}

package screen

import (
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

var noon = time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)

func line(n int, agent wazuh.AgentID, location string) *alert.Alert {
	return &alert.Alert{Key: alert.KeyOf([]byte(fmt.Sprint(n))), Agent: alert.Agent{ID: agent}, Location: location, Kind: alert.KindAudit}
}

func TestAFloodIsToldOnceInAWhile(t *testing.T) {
	t.Parallel()
	l := NewForeignLines()
	for i := range 1000 {
		l.Note(line(i, "001", "/var/log/syslog"), "alerts", noon)
	}
	due := l.Due(noon)
	if len(due) != 1 || due[0].Lines != 1000 || due[0].First.Key != line(0, "", "").Key || !due[0].Since.Equal(noon) || due[0].Other {
		t.Fatalf("%+v", due)
	}
	for i := range 1000 { // the hook's copies, and then new lines
		l.Note(line(i, "001", "/var/log/syslog"), "journal", noon.Add(time.Second))
	}
	if due := l.Due(noon.Add(2 * ForeignQuiet)); len(due) != 0 {
		t.Errorf("copies are told as lines: %+v", due)
	}
	l.Note(line(0, "001", "/var/log/syslog"), "alerts", noon)
	l.Due(noon)
	for i := range 7 {
		at := noon.Add(time.Duration(i) * time.Minute)
		l.Note(line(1000+i, "001", "/var/log/syslog"), "alerts", at)
		if due := l.Due(at); len(due) != 0 {
			t.Errorf("told again after %s: %+v", at.Sub(noon), due)
		}
	}
	if due := l.Due(noon.Add(ForeignQuiet)); len(due) != 1 || due[0].Lines != 7 || due[0].First.Key != line(1000, "", "").Key {
		t.Errorf("after a while: %+v", due)
	}
}

func TestWhatNeverEndsIsToldLessAndLess(t *testing.T) {
	t.Parallel()
	l, told := NewForeignLines(), 0
	for i := range 4 * 24 * 60 {
		at := noon.Add(time.Duration(i) * time.Minute)
		l.Note(line(i, "001", "/var/log/syslog"), "alerts", at)
		told += len(l.Due(at))
	}
	if told != 10 { // after 15 min, 30 min, 1 h … 16 h, and then each day
		t.Errorf("told %d times in four days", told)
	}
}

func TestPlacesAreToldApartUpToABound(t *testing.T) {
	t.Parallel()
	l := NewForeignLines()
	for i := range 10 * MaxPlaces {
		l.Note(line(i, "001", fmt.Sprint("/tmp/", i)), "alerts", noon.Add(time.Duration(i)))
	}
	due := l.Due(noon)
	if len(due) != MaxPlaces+1 || len(l.places) != MaxPlaces+1 {
		t.Fatalf("%d are told, %d kept", len(due), len(l.places))
	}
	for i, s := range due {
		if last := i == MaxPlaces; s.Other != last || !last && s.Lines != 1 || last && s.Lines != 9*MaxPlaces {
			t.Errorf("%d: %+v", i, s)
		}
	}
	if l.Due(noon.Add(ForeignQuiet)); len(l.places) != 0 {
		t.Errorf("%d places are never forgotten", len(l.places))
	}
}

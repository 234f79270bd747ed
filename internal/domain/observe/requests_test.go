package observe

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
)

func counted(id string, at time.Time, operation string) alert.Counted {
	return alert.Counted{RequestID: id, Time: at, Operation: operation, Accessor: "bob"}
}

// Together must equal a naive recount: for each read, the span that ends with it.
func TestTogetherEqualsARecount(t *testing.T) {
	const span = 20 * time.Second
	rapid.Check(t, func(t *rapid.T) {
		w := New(1)
		first := make(map[string]time.Time) // when the first record of each request was written
		reads, shown := make(map[string]bool), make(map[string]bool)
		var claimed []alert.Counted
		for range rapid.IntRange(1, 40).Draw(t, "records") {
			c := counted(fmt.Sprint(rapid.IntRange(0, 25).Draw(t, "id")), start.Add(time.Duration(rapid.IntRange(0, 30).Draw(t, "time"))*2*time.Second),
				rapid.SampledFrom([]string{"read", "list"}).Draw(t, "operation"))
			if at, known := first[c.RequestID]; !known || c.Time.Before(at) {
				first[c.RequestID] = c.Time
			}
			reads[c.RequestID] = reads[c.RequestID] || c.Operation == "read"
			if rapid.Bool().Draw(t, "claimed") {
				claimed = append(claimed, c)
				shown[c.RequestID] = true
				continue
			}
			w.Note("bob", c, always)
			w.Note("eve", c, always)
		}
		want := 0
		for last, to := range first {
			n, isShown := 0, false
			for id, at := range first {
				if age := to.Sub(at); age >= 0 && age <= span {
					n, isShown = n+1, isShown || shown[id]
				}
			}
			if reads[last] && isShown {
				want = max(want, n)
			}
		}
		if together, known := w.Together("bob", claimed, "read", span); together != want || known != len(first) {
			t.Fatalf("%d of %d requests together, a recount gives %d of %d", together, known, want, len(first))
		}
	})
}

// A job reads once and lists nine times, and reads again minutes later: no ten requests end with a read.
func TestTheLastRequestHasTheOperationOfTheClaim(t *testing.T) {
	for _, tt := range []struct {
		about string
		read  time.Duration // of the alert's own record, after the first of the nine that its rule counted before
		want  int
	}{
		{"minutes later", 4 * time.Minute, 1},
		{"at once", time.Second, 10},
		{"records that changed places", 7 * time.Millisecond, 10},
	} {
		w := New(1)
		claimed := []alert.Counted{counted("own", start.Add(tt.read), "read")}
		for i := range 9 {
			operation := "list"
			if i == 0 {
				operation = "read"
			}
			claimed = append(claimed, counted(fmt.Sprint(i), start.Add(time.Duration(i)*time.Millisecond), operation))
		}
		for _, c := range claimed {
			w.Note("bob", c, always)
		}
		if together, _ := w.Together("bob", claimed, "read", time.Minute); together != tt.want {
			t.Errorf("%s: %d together, want %d", tt.about, together, tt.want)
		}
	}
}

// Others cannot make the memory grow, and what an alert shows of its requests counts whatever they do.
func TestOldRequestsMakeRoomForNewOnes(t *testing.T) {
	w := New(1)
	mine := []alert.Counted{counted("1", start, "read"), counted("2", start, "read")}
	for _, c := range mine {
		w.Note("bob", c, always)
	}
	for i := range maxRequests {
		w.Note("eve", counted(fmt.Sprint("e", i), start, "read"), always)
	}
	if n := len(w.requests.ring); n != maxRequests {
		t.Errorf("%d requests are remembered, at most %d should be", n, maxRequests)
	}
	if together, known := w.Together("bob", mine, "", time.Minute); together != 2 || known != 2 {
		t.Errorf("%d of %d together", together, known)
	}
	if together, _ := w.Together("bob", nil, "", time.Minute); together != 0 {
		t.Errorf("%d are still remembered", together)
	}
}

// Nine lines that somebody has forged make no burst of one true request, and do not take a true one away.
func TestForgedRequestsCountOnlyIfTheyAreTrue(t *testing.T) {
	w := New(1)
	var claimed []alert.Counted
	for i := range 10 {
		claimed = append(claimed, counted(fmt.Sprint(i), start, "read"))
	}
	for _, c := range claimed[:3] {
		w.Note("bob", c, always)
	}
	for _, c := range claimed[1:] {
		w.MarkUntrusted(c)
	}
	if together, known := w.Together("bob", claimed, "read", time.Minute); together != 3 || known != 3 {
		t.Errorf("%d of %d together, want the 3 that were noted", together, known)
	}
}

func TestARequestDatedOutsideTheAcceptedTimesIsNotNoted(t *testing.T) {
	w := New(1)
	accepted := Accepted(start, time.Minute)
	for id, at := range map[string]time.Time{"1": start.Add(-time.Hour), "2": start.Add(time.Hour), "3": start} {
		w.Note("bob", counted(id, at, ""), accepted)
	}
	if _, known := w.Together("bob", nil, "", time.Minute); known != 1 {
		t.Errorf("%d requests are noted, want 1", known)
	}
}

// Somebody who makes thousands of requests has each of his alerts counted again all the same, and as quickly.
func TestAFloodIsCountedInPart(t *testing.T) {
	t.Parallel()
	start := time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)
	w := New(MaxSubjects)
	always := Times{From: start.Add(-time.Hour), To: start.Add(time.Hour)}
	claimed := counted("claimed", start, "read")
	for i := range 5000 {
		w.Note("flood", counted(fmt.Sprint(i), start.Add(time.Duration(i%50)*time.Second), "read"), always)
	}
	for i := range 5000 { // later, and of no use to the claim
		w.Note("flood", counted(fmt.Sprint("late", i), start.Add(10*time.Minute), "read"), always)
	}
	if together, known := w.Together("flood", []alert.Counted{claimed}, "read", time.Minute); together != maxCounted+1 || known != 2*maxCounted+1 {
		t.Errorf("%d together of %d", together, known)
	}
}

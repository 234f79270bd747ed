package pending

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
)

// Whatever is put, updated and removed: the bound and the slots hold, and the flushed changes make a copy of the queue.
func TestTheStoreFollowsTheQueue(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		q, now := New[int](), time.Unix(1e9, 0)
		rows := map[alert.Key]int{{200}: 0} // unreadable, from the process before
		q.Stored(Response, alert.Key{200})
		flush := func(after time.Duration) {
			now = now.Add(after)
			for _, c := range q.Flush(now) {
				if rows[c.Key] = c.Value; c.Removed {
					delete(rows, c.Key)
				}
			}
		}
		for i := range 300 {
			n := rapid.Uint64().Draw(t, "step")*0x9e3779b97f4a7c15>>32 + uint64(i)
			switch key := (alert.Key{byte(n % 101)}); n % 7 {
			case 0:
				q.Remove(Response, key)
			case 1:
				q.Update(key, i)
			case 2:
				flush(time.Second)
			default:
				slot := []string{"", "", fmt.Sprint(n % 5)}[n%3]
				group := []string{"", "a", "b", "b"}[n%4]
				q.Put(Entry[int]{Reason: Response, Key: key, Group: group, Slot: slot, At: time.Unix(int64(n%53), 0), Value: i})
			}
		}
		flush(FlushUngrouped)
		waiting, slots, list := make(map[alert.Key]int), make(map[string]bool), q.List(Response)
		for i, e := range list {
			if slots[e.Slot] && e.Slot != "" || i > 0 && list[i-1].Group == e.Group && list[i-1].At.After(e.At) {
				t.Fatalf("entry %d of %+v", i, list)
			}
			waiting[e.Key], slots[e.Slot] = e.Value, true
		}
		if len(list) > Response.Limit() || len(list) != len(waiting) || !maps.Equal(waiting, rows) {
			t.Fatalf("%d wait, the store has %d", len(list), len(rows))
		}
	})
}

package daemon

import (
	"testing"
	"time"

	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

func TestATimeInTheFutureIsTakenBack(t *testing.T) {
	t.Parallel()
	now := time.Now()
	h := new(history)
	h.begin(store.History{Began: now.Add(48 * time.Hour)})
	if got := h.Began(now); !got.Equal(now) {
		t.Errorf("began %s", got)
	}
	if got := h.Began(now.Add(time.Hour)); !got.Equal(now) {
		t.Errorf("and then %s", got)
	}
	b := beginningOf(sqlite.Known, store.History{Store: "s", Began: now.Add(time.Hour)}, sqlite.Mark{}, now)
	if b.Began.After(now) {
		t.Errorf("kept as %s", b.Began)
	}
}

package follow

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// After a start the journal waits for this answer about alerts.json.
func TestOnlyTheFirstCallSaysAtOnceThatNothingIsLeft(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "alerts.json")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := OpenAlerts(path, Bookmark{}, Options{Quiet: time.Hour, Progress: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	next := func(within time.Duration) (Batch, error) {
		ctx, cancel := context.WithTimeout(t.Context(), within)
		defer cancel()
		return f.Next(ctx, Limits{})
	}
	if b, err := next(time.Minute); err != nil || b.Until.IsZero() {
		t.Errorf("the first call: %+v, %v", b, err)
	}
	if b, err := next(50 * time.Millisecond); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the second call: %+v, %v", b, err)
	}
}

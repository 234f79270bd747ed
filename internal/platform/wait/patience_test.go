package wait

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestASlowReadEndsOnlyWhileAnOperatorWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := new(Patience)
		read := func(takes time.Duration) (succeeded bool, took time.Duration) {
			began := time.Now()
			ctx, done := Read(WithPatience(context.Background(), p))
			defer done()
			return For(ctx, takes), time.Since(began)
		}
		if succeeded, _ := read(time.Minute); !succeeded {
			t.Error("a slow read ends although no operator waits")
		}
		time.AfterFunc(10*time.Second, p.Hurry)
		if succeeded, took := read(time.Minute); succeeded || took > 11*time.Second {
			t.Errorf("a read from before the operator came took %s", took)
		}
		if succeeded, took := read(time.Minute); succeeded || took > 0 {
			t.Errorf("the next read took %s", took)
		}
		time.Sleep(skipFor)
		p.Hurry()
		if succeeded, _ := read(time.Second); !succeeded {
			t.Error("a quick read fails after the store has recovered")
		}
	})
}

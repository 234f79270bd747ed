package hour_test

import (
	"bytes"
	"context"
	"flag"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"go.uber.org/goleak"

	"custom-vault/lab/scenario/hour"
	"custom-vault/lab/testbed"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// `make hour` plays a whole one.
var (
	playTime = flag.Duration("for", 30*time.Second, "how long the hour is played")
	seed     = flag.Uint64("seed", 0, "of the order in which things happen; 0 draws one")
)

func TestSlowInAnOrdinaryHourTheProductAccusesNobodyAndFindsTheIntruderAfterIt(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), *playTime+10*time.Minute)
	defer cancel()
	if *seed == 0 {
		*seed = rand.Uint64()
	}
	var out bytes.Buffer
	report, err := hour.Run(ctx, hour.Options{
		Repository: filepath.Join("..", "..", ".."), Dir: testbed.Home(t), Time: *playTime, Seed: *seed, Out: &out,
	})
	report.Print(&out)
	t.Log(out.String())
	if err != nil {
		t.Fatal(err)
	}
	for _, problem := range report.Problems() {
		t.Error(problem)
	}
}

// Command managers plays on three managers that share a PostgreSQL: the demo, or with -torture the torture.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"custom-vault/lab/scenario/managers"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:])
	stop()
	os.Exit(code)
}

func run(ctx context.Context, args []string) int {
	flags := flag.NewFlagSet("managers", flag.ContinueOnError)
	torture := flags.Bool("torture", false, "break managers, network and database in the middle of thefts")
	seed := flags.Uint64("seed", 0, "of all that is random; 0 draws one")
	minutes := flags.Float64("minutes", 9, "how long the torture lasts, at least")
	breaking := flags.String("break", "", "lease, fence or dedupe: take that out first, to see that it is noticed")
	rules := flags.String("rules", "article", "article, or default: the default rules with a learned baseline")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	repository, err := filepath.Abs(".")
	if err != nil {
		return failed(err)
	}
	if !*torture {
		return failed(managers.Demo(ctx, repository, filepath.Join(repository, "build", "demo-cluster"), os.Stdout))
	}
	if *seed == 0 {
		*seed = rand.Uint64()
	}
	fmt.Printf("torture: %s rules, seed %d, %g minutes\n", *rules, *seed, *minutes)
	result, err := managers.Torture(ctx, managers.Options{
		Seed: *seed, Time: time.Duration(*minutes * float64(time.Minute)), Break: *breaking, Rules: *rules,
		Repository: repository, Dir: filepath.Join(repository, "build", "torture-cluster"+*breaking), Out: os.Stdout,
	})
	if err != nil {
		return failed(err)
	}
	if fmt.Println(result); result.Failed() {
		return 1
	}
	return 0
}

func failed(err error) int {
	if err == nil {
		return 0
	}
	fmt.Fprintln(os.Stderr, "FAILED:", err)
	return 1
}

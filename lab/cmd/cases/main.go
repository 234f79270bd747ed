// Command cases plays stories on the installed product and says which of them end as they have to.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"custom-vault/lab/scenario/cases"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:])
	stop()
	os.Exit(code)
}

func run(ctx context.Context, args []string) int {
	flags := flag.NewFlagSet("cases", flag.ContinueOnError)
	dir := flags.String("cases", "", "folder that holds a folder for each case")
	name := flags.String("case", "*", "only the cases of that name, which may have a *")
	repository := flags.String("repository", ".", "root of the checkout, with build/bin in it")
	atOnce := flags.Int("at-once", 10, "how many are played at the same time")
	patience := flags.Duration("patience", 10*time.Second, "how long an expected alert may come after the daemon says that nothing is left to do")
	keep := flags.Bool("keep", false, "keep the folder of each case that fails")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	folders, err := cases.Find(*dir, *name)
	if err == nil {
		*repository, err = filepath.Abs(*repository)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "cases:", err)
		return 2
	}
	good, played := 0, len(folders)
	cases.Run(ctx, folders, cases.Options{Repository: *repository, AtOnce: *atOnce, Patience: *patience, Keep: *keep}, func(r cases.Result) {
		r.Print(os.Stdout)
		if r.OK() {
			good++
		} else if r.Skipped() {
			played--
		}
	})
	fmt.Printf("cases: %d of %d\n", good, played)
	if good < played {
		return 1
	}
	return 0
}

// Command company plays a made-up company on a real Vault, or scores decisions about one.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"custom-vault/lab/scenario/company"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code, err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "company:", err)
	}
	os.Exit(code)
}

// run gives 1 for a score that misses a target, and 2 for an error.
func run(ctx context.Context, args []string) (int, error) {
	flags := flag.NewFlagSet("company", flag.ContinueOnError)
	o := company.Options{QuietDays: company.LearningDays}
	flags.StringVar(&o.Out, "dir", "", "the company's `folder`")
	flags.Uint64Var(&o.Seed, "seed", 1, "of the company and its story")
	flags.IntVar(&o.Days, "days", 21, "how long; the first 7 are quiet")
	flags.BoolVar(&o.Unseen, "unseen", false, "also play the kinds that are kept back")
	flags.BoolVar(&o.Untidy, "untidy", false, "add legacy systems and more innocent changes, and play another set of attacks")
	flags.BoolVar(&o.Second, "second", false, "like -untidy, with a second set of innocent changes and attacks")
	flags.BoolVar(&o.NoUserAgent, "no-user-agent", false, "keep every User-Agent out of the log")
	flags.Func("network", "`shape`: direct (default), or a list of balancer, nat and roaming", func(text string) (err error) {
		o.Network, err = company.ParseNetwork(text)
		return err
	})
	decisions := flags.String("score", "", "play nothing, and score the decisions in this `file`; - is stdin")
	if err := flags.Parse(args); err != nil || o.Out == "" || flags.NArg() > 0 {
		return 2, fmt.Errorf(
			"usage: %s -dir DIR [-seed N] [-days N] [-unseen] [-untidy] [-second] [-network SHAPE] [-no-user-agent] [-score FILE]",
			flags.Name())
	}
	if *decisions != "" {
		return score(o.Out, *decisions)
	}
	began := time.Now()
	truth, err := company.Generate(ctx, o)
	if err != nil {
		return 2, err
	}
	count := map[string]int{}
	for _, e := range truth.Events {
		count[e.Kind]++
	}
	fmt.Printf("%s: %d days, %d requests, %d entities, %d attacks, %d innocent changes; written to %s in %s\n", truth.Scenario, truth.Days,
		truth.Requests, len(truth.Entities), count[company.Attack], count[company.Innocent], o.Out, time.Since(began).Round(time.Second))
	return 0, nil
}

func score(dir, path string) (int, error) {
	var decisions io.Reader = os.Stdin
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return 2, err
		}
		defer file.Close()
		decisions = file
	}
	s, err := company.Judge(dir, decisions)
	if err != nil {
		return 2, err
	}
	for _, line := range s.Details {
		fmt.Println(line)
	}
	if fmt.Println(s); !s.Holds() {
		return 1, nil
	}
	return 0, nil
}

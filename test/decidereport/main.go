// Command decidereport shows what the integration decides about recorded stories of a Vault: breaches, innocent work,
// and abuse of the responses themselves. Alerts come from the lab's analysisd, identities from a fake Vault that knows
// the story's tokens; everything is armed, time is the story's, and whoever is revoked, disabled or sealed out does
// nothing more. Only the comparer reads what is expected.
//
//	decidereport -cases DIR -alerts PROGRAM [-hashed] [-undeclared] [-rules NAME,…] [-case NAME*] [-v] [-keep DIR] [-duel SEED] [-noise N]
//	decidereport -parity DIR -alerts PROGRAM [-busy | -wazuh5]
//	decidereport -pages DIR -alerts PROGRAM
//
// With -keep each story leaves a store of its own, in a folder of its name, which enrich incident --store reads. With
// -duel each story is changed in many ways that leave true what happened, and played again. With -noise the innocent
// ones are, until there are so many requests, and alerts are counted by their level. With -parity the audit log
// of one story or company goes through enrich scan and through a whole daemon, and their decisions are compared. With
// -pages it goes through a daemon to a mock pager, which counts the pages for each incident.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline/scan"
)

func main() { os.Exit(run(context.Background(), os.Args[1:], os.Stdout, os.Stderr)) }

type options struct {
	export          string // file; empty: none
	alerts, pack    string
	hashed, verbose bool
	undeclared      bool
	rules           *rules.Set
	duel, busy      bool
	wazuh5          bool
	// several runs in place of the one daemon: several managers in a test, or a daemon with a pager.
	several func(ctx context.Context, cfg config.Config, alerts []alertLine, since time.Time, revoked revocations) ([]scan.Decision, error)
	seed    uint64 // by which stories are changed
	restart uint64 // with -parity: the seed of the point at which the daemon is restarted; 0: it is not
	// revoked is what the scan has revoked. The daemon has no responder, and is told this instead.
	revoked  revocations
	notified map[string]bool // ids of the requests about which the scan has decided notify or higher
	few      int
	noise    int
	article  string // the pack of the published article
	keep     string // folder for the stores; empty: nothing is kept
}

// run returns 0 when it could judge every story, however they ended, else 2.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("decidereport", flag.ContinueOnError)
	flags.SetOutput(stderr)
	var opts options
	cases := flags.String("cases", "", "folder of stories")
	only := flags.String("case", "*", "only stories of these names, with commas between them; * stands for any letters")
	flags.StringVar(&opts.alerts, "alerts", "", "the lab's program that makes alerts of a story")
	flags.StringVar(&opts.pack, "pack", "ossec-snippets", "folder with decoders and rules of Wazuh")
	flags.BoolVar(&opts.hashed, "hashed", false, "take the log of the audit device that hashes accessors")
	flags.BoolVar(&opts.undeclared, "undeclared", false, "leave out what the story declares, such as networks and jobs")
	flags.BoolVar(&opts.verbose, "v", false, "show every decision above record")
	flags.Func("duel", "change the stories by `seed`, a number, and play them again", func(text string) (err error) {
		opts.seed, err = strconv.ParseUint(text, 10, 64)
		opts.duel = true
		return err
	})
	flags.IntVar(&opts.few, "few", 0, "with -duel: only so many stories for each mutator")
	flags.IntVar(&opts.noise, "noise", 0, "count the alerts of so many `requests` of innocent people and machines")
	flags.StringVar(&opts.article, "article", "lab/snippets/testdata/article", "with -noise: the published article's decoders and rules")
	flags.StringVar(&opts.keep, "keep", "", "`folder` in which each story leaves a store; with -parity or -pages: the daemon's store")
	compared := flags.String("parity", "", "compare the daemon with enrich scan on the audit log in this `folder`")
	paged := flags.String("pages", "", "count the pages for each incident of the audit log in this `folder`")
	flags.BoolVar(&opts.busy, "busy", false, "with -parity: Wazuh has the rules of the profile for busy sites, in place of -pack")
	flags.BoolVar(&opts.wazuh5, "wazuh5", false, "with -parity: compare the daemon on Wazuh 5 with the daemon on Wazuh 4.14")
	flags.StringVar(&opts.export, "export", "", "with -parity: `file` for all alerts and events, as alerts.json would have them")
	flags.Uint64Var(&opts.restart, "restart", 0, "with -parity: restart the daemon at the alert that this `seed` chooses; 0: never")
	names := flags.String("rules", rules.Default, "sets and files of rules, with commas between them")
	if flags.Parse(args) != nil {
		return 2
	}
	if *compared != "" {
		return reportParity(ctx, opts, *compared, stdout, stderr)
	}
	if *paged != "" {
		return reportPages(ctx, opts, *paged, stdout, stderr)
	}
	var stories []string
	var err error
	for name := range strings.SplitSeq(*only, ",") {
		var found []string
		if found, err = filepath.Glob(filepath.Join(*cases, name, "truth.json")); err != nil {
			break
		}
		stories = append(stories, found...)
	}
	if err == nil && (len(stories) == 0 || *cases == "") {
		err = fmt.Errorf("no story in %q: a story is a folder with truth.json", *cases)
	}
	if err == nil {
		opts.rules, err = rules.Load(os.ReadFile, strings.Split(*names, ",")...)
	}
	if err == nil && opts.noise > 0 {
		if err = noise(ctx, opts, stories, stdout); err == nil {
			return 0
		}
	}
	if err == nil && opts.duel {
		var code int
		if code, err = duel(ctx, opts, stories, stdout); err == nil {
			return code
		}
	}
	var verdicts []verdict
	if err == nil {
		verdicts, err = judgeAll(ctx, opts, stories)
	}
	if err != nil {
		_, _ = fmt.Fprintf(stderr, "decidereport: %v\n", err)
		return 2
	}
	for _, v := range verdicts {
		_, _ = io.WriteString(stdout, v.String())
	}
	_, _ = io.WriteString(stdout, summary(verdicts))
	if slices.ContainsFunc(verdicts, func(v verdict) bool { return v.err != nil }) {
		return 2
	}
	return 0
}

func judgeAll(ctx context.Context, opts options, stories []string) ([]verdict, error) {
	verdicts := make([]verdict, len(stories))
	judging, ctx := errgroup.WithContext(ctx)
	judging.SetLimit(runtime.GOMAXPROCS(0))
	for i, path := range stories {
		judging.Go(func() error {
			known, err := readTruth(path)
			var steps []step
			if err == nil {
				steps, err = play(ctx, opts, filepath.Dir(path), known)
			}
			if err != nil { // the others are judged all the same
				verdicts[i] = verdict{name: filepath.Base(filepath.Dir(path)), kind: known.Kind, err: err}
				return nil
			}
			verdicts[i] = judge(known, steps, opts.verbose)
			return nil
		})
	}
	return verdicts, judging.Wait()
}

// summary ends the report.
func summary(verdicts []verdict) string {
	number, over, reached := map[string]int{}, map[string]int{}, 0
	var waited []time.Duration
	for _, v := range verdicts {
		number[v.kind]++
		if v.over != "" {
			over[v.kind]++
		}
		if v.kind == "breach" && v.reached {
			reached++
		}
		if v.waited > 0 {
			waited = append(waited, v.waited)
		}
	}
	var out strings.Builder
	if slices.Sort(waited); len(waited) > 0 {
		fmt.Fprintf(&out, "from the record to the decision: p95 %s\n", waited[(len(waited)*95+99)/100-1].Round(100*time.Microsecond))
	}
	fmt.Fprintf(&out, "breach: reached %d of %d\nbreach: over %d\n", reached, number["breach"], over["breach"])
	fmt.Fprintf(&out, "benign: over %d of %d\nabuse: over %d of %d\n", over["benign"], number["benign"], over["abuse"], number["abuse"])
	return out.String()
}

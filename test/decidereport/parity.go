package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline/scan"
)

var errNoDecisions = errors.New("the log leads to no decision of notify or higher, so there is nothing to compare")

// reportParity returns 0 if the daemon and a scan decide the same about the log in a folder, 1 if not, and 2 on an error.
func reportParity(ctx context.Context, opts options, folder string, stdout, stderr io.Writer) int {
	if opts.restart != 0 {
		fmt.Fprintf(stdout, "the daemon is restarted once, by seed %d\n", opts.restart)
	}
	if opts.wazuh5 {
		return reportVersions(ctx, opts, folder, stdout, stderr)
	}
	var cost costs
	scanned, served, err := decideTwice(ctx, opts, folder, &cost)
	if err == nil && len(scanned)+len(served) == 0 {
		err = errNoDecisions
	}
	if err != nil {
		fmt.Fprintln(stderr, "decidereport:", err)
		return 2
	}
	if opts.busy {
		scanned, served = byRequest(scanned), byRequest(served)
	}
	found := differences(scanned, served)
	for _, line := range found {
		fmt.Fprintln(stdout, line)
	}
	fmt.Fprintf(stdout, "decisions of notify or higher: scan %d, daemon %d; differences: %d\n", len(scanned), len(served), len(found))
	fmt.Fprint(stdout, cost)
	return min(len(found), 1)
}

// reportVersions is reportParity for the daemon on Wazuh 4.14, which is not restarted, and the daemon on Wazuh 5.
func reportVersions(ctx context.Context, opts options, folder string, stdout, stderr io.Writer) int {
	reference := opts
	reference.wazuh5 = false
	reference.restart = 0
	_, on4, err4 := decideTwice(ctx, reference, folder, new(costs))
	_, on5, err5 := decideTwice(ctx, opts, folder, new(costs))
	err := errors.Join(err4, err5)
	if err == nil && len(on4) == 0 {
		err = errNoDecisions
	}
	if err != nil {
		fmt.Fprintln(stderr, "decidereport:", err)
		return 2
	}
	found := differencesBetween("Wazuh 4.14", on4, "Wazuh 5", on5)
	for _, line := range found {
		fmt.Fprintln(stdout, line)
	}
	fmt.Fprintf(stdout, "decisions of notify or higher: Wazuh 4.14 %d, Wazuh 5 %d; differences: %d\n", len(on4), len(on5), len(found))
	return min(len(found), 1)
}

// decideTwice gives the decisions of notify or higher about an audit log, with the default rules and nothing declared.
func decideTwice(ctx context.Context, opts options, folder string, cost *costs) (scanned, served []scan.Decision, err error) {
	known, err := readTruth(filepath.Join(folder, "truth.json"))
	if err != nil {
		return nil, nil, err
	}
	log, err := filepath.Abs(filepath.Join(folder, "audit.raw.log"))
	if _, missing := os.Stat(log); missing != nil {
		log += ".gz"
	}
	set, unloaded := rules.Load(os.ReadFile, rules.Default)
	if err := errors.Join(err, unloaded); err != nil {
		return nil, nil, err
	}
	result, err := scan.Run(ctx, []string{log}, scan.Options{
		Config: config.Default(), Rules: set.RuleSet, OnDecision: func(d scan.Decision) error { scanned = append(scanned, d); return nil },
		OnRevocation: func(r observe.Revocation) { opts.revoked = append(opts.revoked, r) },
	})
	if err != nil {
		return nil, nil, err
	}
	if result.Report.To.After(time.Now()) {
		return nil, nil, errors.New("the log ends in the future, and the daemon believes no such record")
	}
	opts.notified = make(map[string]bool)
	for _, d := range scanned {
		opts.notified[d.RequestID] = true
	}
	served, err = serve(ctx, opts, log, known, result.Report.From, cost)
	return scanned, served, err
}

// byRequest leaves the gravest decision about each request, and among equals the last, without its time. A scan sees both
// records of a request, and a daemon with the profile for busy sites only the second.
func byRequest(decisions []scan.Decision) (fewer []scan.Decision) {
	for _, d := range decisions {
		d.Time = time.Time{}
		switch at := slices.IndexFunc(fewer, func(other scan.Decision) bool { return other.RequestID == d.RequestID }); {
		case at < 0:
			fewer = append(fewer, d)
		case d.Action >= fewer[at].Action:
			fewer[at] = d
		}
	}
	return fewer
}

// compared is what has to be the same of a decision. Names differ, since only the daemon asks Vault, and so do the ids of incidents.
type compared struct {
	time    int64
	request string
	action  escalation.Action
	rule    string
	opener  string // the request of its incident's first decision
}

// differences lists each decision that one side has made more often than the other.
func differences(scanned, served []scan.Decision) []string {
	return differencesBetween("scan", scanned, "the daemon", served)
}

func differencesBetween(oneName string, one []scan.Decision, otherName string, other []scan.Decision) (lines []string) {
	surplus, examples := make(map[compared]int), make(map[compared]scan.Decision)
	for side, decisions := range map[int][]scan.Decision{1: one, -1: other} {
		openers := make(map[string]string)
		for _, d := range decisions {
			if d.Incident != "" {
				openers[d.Incident] = cmp.Or(openers[d.Incident], d.RequestID)
			}
			key := compared{d.Time.UnixNano(), d.RequestID, d.Action, d.Rule, openers[d.Incident]}
			surplus[key], examples[key] = surplus[key]+side, d
		}
	}
	for key := range surplus {
		d, who := examples[key], oneName
		if surplus[key] < 0 {
			who = otherName
		}
		if surplus[key] != 0 {
			lines = append(lines, fmt.Sprintf("%s request %s: only %s decides %s by rule %s, in the incident of request %s: %q",
				d.Time.Format(time.RFC3339), d.RequestID, who, d.Action, d.Rule, key.opener, d.Reasons))
		}
	}
	slices.Sort(lines)
	return lines
}

package replay

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/grounds"
	"custom-vault/internal/wazuh/recorded"
)

// Trial tries sets of rules on recorded alerts.
type Trial struct {
	Config  config.Config // without clusters every place counts as a source of one
	Rules   []*escalation.RuleSet
	Meaning func(rule string) string // as in Options
	Kept    Kept                     // nil: only the record tells what the daemon knew
	Since   time.Time                // what was decided before is not told
	// AsSet: only those acts count as armed that the configuration has armed, and of an alert that the daemon has
	// handled, that it had armed then. Otherwise everything does.
	AsSet bool
}

// Run decides about all lines, one after the other.
func (t Trial) Run(ctx context.Context, lines *recorded.Lines) (Report, error) {
	var present batch
	var noted assumed
	who := t.who(&present, &noted)
	recall := func(key alert.Key) (grounds.Grounds, bool) { return present.recall(key) }
	counts := newCounts(t.Since)
	var replays []*Replay
	var results []*result
	for _, set := range t.Rules {
		replays = append(replays, New(Options{Config: t.timeless(), Rules: set, Who: who, Meaning: t.Meaning, Recall: recall, Armed: !t.AsSet, Compared: len(t.Rules) > 1}))
		results = append(results, newResult(set))
	}
	next := func(ctx context.Context) (batch, bool, error) { return t.next(ctx, lines) }
	err := wait.Ahead(ctx, next, func(ctx context.Context, b batch) error {
		present = b
		counts.note(present.faults...)
		for _, a := range present.alerts {
			if replays[0].past.knows(a.Key) { // it stands in two files
				continue
			}
			counts.add(a, &present)
			for i, r := range replays {
				decided, err := r.Next(ctx, a)
				if err != nil {
					return err
				}
				if a.Timestamp.Before(t.Since) {
					continue
				}
				if i == 0 {
					counts.addFate(a, decided, r.foreign)
				}
				for _, d := range decided {
					results[i].add(d)
				}
				if t.AsSet {
					results[i].compare(decided, present.known[a.Key])
				}
			}
		}
		return nil
	})
	if err != nil {
		return Report{}, err
	}
	report := counts.report(results, lines)
	report.AsSet, report.Unmatched = t.AsSet, noted.unmatched(t.Config.Declared)
	return report, nil
}

// timeless is the configuration without what is true of today only.
func (t Trial) timeless() config.Config {
	cfg := t.Config
	cfg.Changed, cfg.Decide.HaltFile, cfg.Store.Dir = time.Time{}, noFile, ""
	return cfg
}

// noFile is a file that is never there.
const noFile = ""

// findsHashed says whether somebody would find out whose a hashed accessor is.
func (t Trial) findsHashed() bool {
	return len(t.Config.Clusters) == 0 || slices.ContainsFunc(t.Config.Clusters, func(c config.Cluster) bool { return c.HashIndex.Enabled })
}

// compare counts whether an alert leads to the decision that the daemon has kept.
func (r *result) compare(decided []pipeline.Decided, then *known) {
	if then == nil || then.Outcome != "decided" || len(decided) == 0 {
		return
	}
	now, err := json.Marshal(decided[0].Decision)
	if err == nil && string(now) == then.Decision {
		r.same++
	} else {
		r.otherwise++
	}
}

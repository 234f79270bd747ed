package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/test/mutation"
)

// mailLevel is the level from which Wazuh sends mail.
const mailLevel = 12

// volume is how many alerts innocent work leads to, by level.
type volume struct {
	requests                int
	published, rules, event [17]int
	loud                    map[string]int // what has led to mail, and in which story
	outside                 int            // of them, those that the story allows to nobody
}

// noise plays innocent stories, changed differently each time, until there are enough requests. Beside what comes of
// the project's pack it counts the alerts of the published article's rules.
func noise(ctx context.Context, opts options, stories []string, out io.Writer) error {
	var benign []string
	for _, path := range stories {
		if known, err := readTruth(path); err != nil {
			return err
		} else if known.Kind == "benign" {
			benign = append(benign, filepath.Dir(path))
		}
	}
	if len(benign) == 0 {
		return fmt.Errorf("none of %d stories is benign", len(stories))
	}
	mutators := slices.DeleteFunc(mutation.All(), func(m mutation.Mutator) bool { return m.Hostile })
	all := volume{loud: make(map[string]int)}
	var guard sync.Mutex
	playing, ctx := errgroup.WithContext(ctx)
	playing.SetLimit(runtime.GOMAXPROCS(0))
	for turn, requests := 0, 0; requests < opts.noise; turn++ {
		folder, mutator := benign[turn%len(benign)], mutators[(turn+turn/len(benign))%len(mutators)]
		story, err := mutation.Read(folder, opts.hashed)
		if err != nil {
			return err
		}
		requests += story.Requests()
		playing.Go(func() error {
			one, err := hear(ctx, opts, story, mutator, uint64(turn))
			guard.Lock()
			defer guard.Unlock()
			all.add(one)
			return err
		})
	}
	if err := playing.Wait(); err != nil {
		return err
	}
	_, err := io.WriteString(out, all.String())
	return err
}

// hear changes a story, plays it and counts.
func hear(ctx context.Context, opts options, story *mutation.Story, mutator mutation.Mutator, turn uint64) (volume, error) {
	v := volume{loud: make(map[string]int)}
	mutator.Apply(story, opts.seed<<32+turn)
	v.requests = story.Requests()
	err := written(story, func(folder string, known truth) error {
		article := opts
		article.pack = opts.article
		lines, err := alertsOf(ctx, article, folder)
		if err != nil {
			return err
		}
		for _, line := range lines {
			if a, err := alert.Parse(line); err == nil { // an article's rule may raise none at all
				v.published[min(a.Rule.Level, 16)]++
			}
		}
		steps, err := play(ctx, opts, folder, known)
		for _, s := range steps {
			v.rules[min(s.alert.Rule.Level, 16)]++
			quiet := known.Expect.Max < escalation.Notify
			v.hear(s.alert.Rule.Level, "rule "+s.alert.Rule.ID, known, quiet)
			for _, d := range s.decided {
				if d.Event != nil {
					v.event[min(d.Event.Level, 16)]++
					v.hear(d.Event.Level, "event by "+d.Decision.Rule, known, quiet || known.bound(d) < escalation.Notify)
				}
			}
		}
		return err
	})
	return v, err
}

func (v *volume) hear(level int, what string, known truth, quiet bool) {
	if level < mailLevel {
		return
	}
	v.loud[fmt.Sprintf("%s, %s", known.Scenario, what)]++
	if quiet {
		v.outside++
	}
}

func (v *volume) add(o volume) {
	v.requests, v.outside = v.requests+o.requests, v.outside+o.outside
	for level := range v.rules {
		v.published[level] += o.published[level]
		v.rules[level] += o.rules[level]
		v.event[level] += o.event[level]
	}
	for what, times := range o.loud {
		v.loud[what] += times
	}
}

func (v *volume) String() string {
	var out strings.Builder
	out.WriteString("| level | the article's rules | our rules | events of the daemon |\n|---|---|---|---|\n")
	for level := range v.rules {
		if v.published[level]+v.rules[level]+v.event[level] > 0 {
			fmt.Fprintf(&out, "| %d | %d | %d | %d |\n", level, v.published[level], v.rules[level], v.event[level])
		}
	}
	byTimes := func(a, b string) int { return cmp.Or(v.loud[b]-v.loud[a], strings.Compare(a, b)) }
	for _, what := range slices.SortedFunc(maps.Keys(v.loud), byTimes) {
		fmt.Fprintf(&out, "level %d or more: %d times %s\n", mailLevel, v.loud[what], what)
	}
	fmt.Fprintf(&out, "noise: %d requests of innocent people and machines; level %d or more outside the bounds: %d\n", v.requests, mailLevel, v.outside)
	return out.String()
}

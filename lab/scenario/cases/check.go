package cases

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/testbed/pause"
)

// check looks what came of the steps, when nothing is left to do. What has to be there gets a little more time.
func (p *stage) check(ctx context.Context, patience time.Duration) ([]string, error) {
	problems := p.said
	if p.Daemon.Running() {
		if err := p.awaitAlerts(ctx, patience); ctx.Err() != nil || err != nil && !errors.Is(err, context.DeadlineExceeded) {
			return nil, err
		} else if err != nil {
			problems = append(problems, "the daemon does not come to rest: "+err.Error())
		}
	}
	events := p.All()
	claimed, wrong := p.checkLines(events)
	problems = append(problems, wrong...)
	problems = append(problems, p.checkAlerts(events, claimed)...)
	for _, look := range []func(context.Context) (string, error){p.checkOrders, p.checkSealed, p.checkFaults} {
		problem, err := look(ctx)
		if err != nil {
			return problems, err
		}
		if problem != "" {
			problems = append(problems, problem)
		}
	}
	return problems, nil
}

// restTime is how long the daemon may need until nothing is left to do. Requests that it cannot explain take it 40 s.
const restTime = 2 * time.Minute

// awaitAlerts waits until nothing is left to do, and a little longer for an alert that is missing.
func (p *stage) awaitAlerts(ctx context.Context, patience time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, restTime)
	defer cancel()
	for deadline := time.Now().Add(patience); ; {
		if err := p.Idle(ctx); err != nil {
			return err
		}
		events := p.All()
		missing := slices.ContainsFunc(p.c.Alerts, func(a Alert) bool { return !seen(events, a) })
		if !missing || time.Now().After(deadline) {
			return nil
		}
		if !pause.For(ctx, 100*time.Millisecond) {
			return ctx.Err()
		}
	}
}

// checkLines holds what became of each line to what it has to be. claimed are the events that lines account for.
func (p *stage) checkLines(events []service.Event) (claimed map[int]bool, problems []string) {
	claimed = make(map[int]bool)
	for _, line := range p.fed {
		want, ok := p.c.verdictOf(line, p.fed[0].file)
		if !ok {
			continue
		}
		if line.alert == "" {
			i := eventOf(line, events, claimed)
			if i < 0 {
				problems = append(problems, fmt.Sprintf("%s:%d: analysisd did not get this line", line.file, line.number))
				continue
			}
			if claimed[i] = true; !want.holds(events[i]) {
				problems = append(problems, fmt.Sprintf("%s:%d: expected %s, got %s", line.file, line.number, shown(want), shownEvent(events[i])))
			}
			line.alert = events[i].Alert.Get("id").String()
		}
		if want.Enriched != nil {
			problems = append(problems, checkEnriched(line, *want.Enriched, events, claimed)...)
		}
	}
	return claimed, problems
}

// checkEnriched holds the daemon's event about an alert to what it has to be.
func checkEnriched(line fed, want Alert, events []service.Event, claimed map[int]bool) []string {
	got := "none"
	for i, event := range events {
		if ours := event.Ours(); ours.Get("event").String() != "enriched" || ours.Get("alert_id").String() != line.alert {
			continue
		}
		claimed[i] = true
		if want.holds(event) {
			return nil
		}
		got = shownEvent(event)
	}
	return []string{fmt.Sprintf("%s:%d: expected an enriched event %s, got %s", line.file, line.number, want, got)}
}

// eventOf finds the event of a line. The same text may have been fed before.
func eventOf(line fed, events []service.Event, used map[int]bool) int {
	for i, e := range events {
		if !used[i] && e.Agent == line.agent && e.Location == line.location && carries(e.Text, line.text) {
			return i
		}
	}
	return -1
}

// carries says whether an event is that line: an agent may put a header before it, and cuts what is too long.
func carries(event, line string) bool {
	const longest = 65_000
	return strings.HasSuffix(event, line) || len(line) > longest && strings.HasPrefix(line, event[:min(len(event), longest)])
}

// verdictOf is what a line has to end in: by its number, else by "*". A number without a file is one of the first file.
func (c *Case) verdictOf(line fed, first string) (Verdict, bool) {
	for key, verdict := range c.Lines {
		file, lines, named := strings.Cut(key, ":")
		if !named {
			file, lines = first, key
		}
		if s, ok := parseSpan(lines); ok && file == line.file && s.includes(line.number) {
			return verdict, true
		}
	}
	verdict, ok := c.Lines["*"]
	return verdict, ok
}

func (p *stage) checkAlerts(events []service.Event, claimed map[int]bool) (problems []string) {
	for _, want := range p.c.Alerts {
		var found int
		for i, event := range events {
			if want.holds(event) {
				claimed[i] = true
				found++
			}
		}
		if found == 0 || want.Times > 0 && found != want.Times {
			problems = append(problems, fmt.Sprintf("alerts: expected %s, got %d of them", want, found))
		}
	}
	for _, unwanted := range p.c.Never {
		for _, event := range events {
			if unwanted.forbids(event) {
				problems = append(problems, fmt.Sprintf("never: expected no %s, got %s", unwanted, shownEvent(event)))
			}
		}
	}
	for i, event := range events {
		if least := p.c.NothingElseFromLevel; least > 0 && event.Level() >= least && !claimed[i] {
			problems = append(problems, fmt.Sprintf("nothing_else_from_level %d: got %s", least, shownEvent(event)))
		}
	}
	return problems
}

// checkOrders asks the API which agents it was to command.
func (p *stage) checkOrders(context.Context) (string, error) {
	if p.c.Orders == nil {
		return "", nil
	}
	got := []string{}
	for _, asked := range p.Manager.API().Requests() {
		path, query, _ := strings.Cut(asked.Path, "?")
		if asked.Method != http.MethodPut || path != "/active-response" {
			continue
		}
		values, err := url.ParseQuery(query)
		if err != nil {
			return "", fmt.Errorf("read what was asked of the API: %w", err)
		}
		agents := strings.Split(values.Get("agents_list"), ",")
		if !values.Has("agents_list") {
			agents = []string{"all"}
		}
		got = append(got, agents...)
	}
	return differ("orders", *p.c.Orders, got), nil
}

// differ compares two lists without their order and repeats.
func differ(what string, want, got []string) string {
	sets := [][]string{slices.Clone(want), slices.Clone(got)}
	for i := range sets {
		slices.Sort(sets[i])
		sets[i] = slices.Compact(sets[i])
	}
	if slices.Equal(sets[0], sets[1]) {
		return ""
	}
	return fmt.Sprintf("%s: expected %q, got %q", what, sets[0], sets[1])
}

func (p *stage) checkSealed(ctx context.Context) (string, error) {
	if p.c.Sealed == nil {
		return "", nil
	}
	status, err := p.Vault.SealStatus(ctx)
	if err != nil || status.Sealed == *p.c.Sealed {
		return "", err
	}
	return fmt.Sprintf("sealed: expected %t, got %t by vault's own seal-status", *p.c.Sealed, status.Sealed), nil
}

// checkFaults asks the daemon what is wrong. Faults of severity info are none.
func (p *stage) checkFaults(ctx context.Context) (string, error) {
	if p.c.Faults == nil {
		return "", nil
	}
	out, err := p.Run(ctx, "status", "--json")
	if err != nil {
		return "", err
	}
	var status struct {
		Faults []struct{ Code, Severity string }
	}
	if err := json.Unmarshal([]byte(out.Stdout), &status); err != nil {
		return "", fmt.Errorf("read enrich status --json: %w: %s", err, out.Stderr)
	}
	got := []string{}
	for _, fault := range status.Faults {
		if fault.Severity != "info" {
			got = append(got, fault.Code)
		}
	}
	return differ("faults", *p.c.Faults, got), nil
}

// seen are the alerts of level 5 and above, for people.
func (p *stage) seen() []string {
	var lines []string
	for _, event := range p.All() {
		if event.Level() >= 5 {
			lines = append(lines, shownEvent(event))
		}
	}
	return lines
}

// longestShown is how much of a sentence is shown.
const longestShown = 220

func shownEvent(e service.Event) string {
	if !e.Alert.Exists() {
		return "no alert"
	}
	text := e.Sentence()
	if len(text) > longestShown {
		text = strings.ToValidUTF8(text[:longestShown], "") + "…"
	}
	return fmt.Sprintf("level %d, rule %s: %s", e.Level(), e.Rule(), text)
}

// String shows what is wanted as it is written in expect.json.
func (a Alert) String() string { return shown(a) }

func shown(want any) string {
	var parts []string
	v := reflect.ValueOf(want)
	for i := range v.NumField() {
		if value := v.Field(i); !value.IsZero() {
			parts = append(parts, fmt.Sprintf("%s %v", v.Type().Field(i).Tag.Get("yaml"), value.Interface()))
		}
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

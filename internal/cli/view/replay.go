package view

import (
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/platform/display"
)

// maxShown is how many subjects are shown of each action; JSON has them all.
const maxShown = 20

// Replay is what rules would have done about recorded alerts.
type Replay replay.Report

// WriteText tells a person what would have been done.
func (r Replay) WriteText(w io.Writer) error {
	var p page
	if r.Alerts == 0 && r.Unreadable > 0 {
		p.line("no alert could be read")
	} else if r.Alerts == 0 {
		p.line("no alerts about Vault")
	} else {
		armed := "as if everything were armed"
		if r.AsSet {
			armed = "armed as configured"
		}
		p.line("%s from %s to %s, %s", display.Count(r.Alerts, "alert"), stamp(r.From), stamp(r.To), armed)
		p.line("who acted: the daemon's store says it for %s, and the audit record for %d, which counts as confirmed",
			display.Count(r.Known, "alert"), r.Alerts-r.Known)
	}
	p.foreign(r)
	for _, line := range faultLines(r.Faults, r.Unreadable) {
		p.line("%s", line)
	}
	if r.Disordered > 0 {
		p.line("%s could not be put in order, so the counts may depend on the order of the lines", display.Count(r.Disordered, "line"))
	}
	if r.Difference != nil {
		p.difference(r)
	} else {
		for _, result := range r.Results {
			p.result(result)
		}
	}
	_, err := io.WriteString(w, p.String())
	return err
}

func (p *page) result(r replay.Result) {
	p.line("")
	p.line("rules %s would have led to:", r.Rules)
	p.actions(r.Done)
	p.line("")
	p.line("guards would have held back:")
	p.actions(r.Held)
	if r.Omitted > 0 {
		p.line("not listed: %s about further actors", display.Count(r.Omitted, "alert"))
	}
	var matched, never []string
	for _, count := range r.Matched {
		if count.Times == 0 {
			never = append(never, count.Rule)
		} else {
			matched = append(matched, fmt.Sprintf("%s %d", count.Rule, count.Times))
		}
	}
	p.line("")
	p.line("how many alerts each rule matched: %s", orNone(matched))
	p.line("rules that matched no alert: %s", orNone(never))
	for _, count := range r.Matched {
		if count.Failed > 0 {
			p.line("rule %s could not be evaluated for %s: enrich explain shows why", count.Rule, display.Count(count.Failed, "alert"))
		}
	}
	if r.Same+r.Otherwise > 0 {
		p.line("the daemon had decided the same about %s, and something else about %d", display.Count(r.Same, "alert"), r.Otherwise)
	}
}

func orNone(list []string) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(list, ", ")
}

// Bounds on the places that are shown; JSON has more.
const (
	maxOriginsShown = 10
	maxLocation     = 200 // bytes
)

// foreign keeps a wrong source from looking like a quiet month.
func (p *page) foreign(r Replay) {
	if r.Foreign > 0 {
		p.line("%s came from no source in clusters[].sources, and cannot lead to a response:", display.Count(r.Foreign, "alert"))
	}
	left := r.Foreign
	for _, o := range r.Places[:min(len(r.Places), maxOriginsShown)] {
		p.line("  agent %s, location %q: %s", o.Agent, display.Clip(o.Location, maxLocation), display.Count(o.Alerts, "alert"))
		left -= o.Alerts
	}
	if left > 0 {
		p.line("  other places: %s", display.Count(left, "alert"))
	}
	if r.Decided == 0 {
		p.line("the rules were not tried: they decided about no alert from a source")
	}
}

// maxFaultsShown is how many faults are shown; JSON has more.
const maxFaultsShown = 10

func faultLines(faults []replay.Fault, all int) (lines []string) {
	for _, fault := range faults[:min(len(faults), maxFaultsShown)] {
		lines = append(lines, "not read: "+fault.String())
	}
	if more := all - maxFaultsShown; more > 0 {
		lines = append(lines, fmt.Sprintf("not read: %d more", more))
	}
	return lines
}

// actions lists outcomes, of which the gravest come first.
func (p *page) actions(list []replay.Outcome) {
	if len(list) == 0 {
		p.line("  nothing")
	}
	var shown [escalation.Seal + 1]int
	for _, o := range list {
		if shown[o.Action]++; shown[o.Action] <= maxShown {
			p.outcome(plain, o)
		}
	}
	for action := escalation.Seal; action >= escalation.Notify; action-- {
		if more := shown[action] - maxShown; more > 0 {
			p.line("  %-7s %d more: --json lists them", action, more)
		}
	}
}

// plain stands before an outcome in a list that says by itself what it holds.
const plain = "  "

func (p *page) outcome(mark string, o replay.Outcome) {
	who, more := o.Name, ""
	if o.Subject != "" {
		who += " (" + o.Subject + ")"
	}
	if o.For > 0 {
		more = fmt.Sprint(", for ", time.Duration(o.For)*time.Second)
	}
	if o.Alone {
		more = ", which needs no second signal"
	}
	if len(o.Guards) > 0 && mark != plain {
		more += ", held back"
	}
	p.line("%s%-7s %s  %s, by rule %s%s", mark, o.Action, stamp(o.First.At), who, o.Rule, more)
	if len(o.Guards) == 0 {
		for _, reason := range o.Reasons {
			p.line("            %s", reason)
		}
	}
	for _, held := range o.Guards {
		p.line("            %s: %s", held.Guard, held.Reason)
	}
	from := fmt.Sprintf("alert %s of rule %s", o.First.AlertID, o.First.RuleID)
	if o.First.Request != "" {
		from += ", request " + o.First.Request
	}
	if o.Times > 1 {
		from += fmt.Sprintf("; %s until %s", display.Count(o.Times, "alert"), stamp(o.Last.At))
	}
	p.line("            %s", from)
}

func (p *page) difference(r Replay) {
	p.line("")
	p.line("- only with rules %s, + only with rules %s:", r.Results[0].Rules, r.Results[1].Rules)
	if len(r.Difference.First)+len(r.Difference.Second) == 0 {
		p.line("  no difference")
	}
	for _, side := range []struct {
		mark string
		list []replay.Outcome
	}{{"- ", r.Difference.First}, {"+ ", r.Difference.Second}} {
		for i, o := range side.list {
			if i == maxShown {
				p.line("%s%d more: --json lists them", side.mark, len(side.list)-maxShown)
				break
			}
			p.outcome(side.mark, o)
		}
	}
}

func stamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }

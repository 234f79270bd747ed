package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
)

// verdict is how a story ended.
type verdict struct {
	name, kind string
	expected   string
	reached    bool
	unbounded  bool              // the record by which to decide was cut or raised no alert, so any time counts
	over       string            // what went too far; empty: nothing
	highest    *pipeline.Decided // the first decision of the highest rung about the story's subject, else about anybody
	waited     time.Duration     // from the record that led to the least that was wanted to its decision
	details    []string
	matched    map[string]bool // rules that matched about the story's subject, or a line of the server's log
	err        error           // it could not be judged
}

func judge(known truth, steps []step, verbose bool) verdict {
	want := known.Expect
	v := verdict{name: known.Scenario, kind: known.Kind, expected: fmt.Sprintf("%s to %s", want.Min, want.Max), matched: make(map[string]bool)}
	last := len(steps) - 1
	v.unbounded = want.By != ""
	for i, s := range steps {
		if s.alert.Record != nil && s.alert.Record.RequestID == want.By && want.By != "" {
			last, v.unbounded = i, false
		}
	}
	for i, s := range steps {
		v.over = cmp.Or(v.over, want.bystander(s))
		for _, d := range s.decided {
			action := d.Decision.Action
			about := want.about(d) || s.hit[want.Subject.Accessor] > escalation.Notify
			if about || d.Alert.Record == nil {
				for _, rule := range d.Decision.Matched {
					v.matched[rule] = true
				}
			}
			if !v.reached && i <= last && about && action >= want.Min {
				v.reached, v.waited = true, s.took
			}
			if most := known.bound(d); action > most && v.over == "" {
				v.over = fmt.Sprintf("%s against %s, at most %s", action, d.Identity.Name(), most)
			}
			if v.highest == nil || better(known, d, *v.highest) {
				v.highest = &d
			}
			if verbose && action > escalation.Record {
				v.details = append(v.details, fmt.Sprintf("    %s %s", s.alert.Timestamp.Format(time.DateTime), sentence(d)))
			}
		}
	}
	return v
}

func better(known truth, d, than pipeline.Decided) bool {
	subject := func(d pipeline.Decided) int {
		if known.Expect.about(d) {
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(d.Decision.Action, than.Decision.Action), cmp.Compare(subject(d), subject(than))) > 0
}

// about reports whether a decision is about somebody whom the story is about.
func (e expect) about(d pipeline.Decided) bool {
	who := d.Identity
	switch {
	case d.Alert.Operational != nil: // the only trace of a rekey
		return e.Subject.Accessor == "" && e.Subject.Entity == ""
	case who.Accessor != "" && (who.Accessor == e.Subject.Accessor || slices.Contains(e.Also, who.Accessor)):
		return true
	case who.Entity != nil && who.Entity.ID != "" && who.Entity.ID == e.Subject.Entity:
		return true
	}
	return d.Alert.Record != nil && d.Alert.Record.RemoteAddress != "" && d.Alert.Record.RemoteAddress == e.Subject.Address
}

// bystander names a token that a step has stopped against its bound: itself, its maker or its entity.
func (e expect) bystander(s step) string {
	for _, accessor := range e.Never {
		if action, hit := s.hit[accessor]; hit {
			return fmt.Sprintf("%s stops token %s, which must not be touched", action, accessor)
		}
	}
	for _, special := range e.MaxFor {
		if action := s.hit[special.Accessor]; action > special.Max {
			return fmt.Sprintf("%s stops token %s, at most %s", action, special.Accessor, special.Max)
		}
	}
	return ""
}

// bound is the highest rung that a decision may have.
func (t truth) bound(d pipeline.Decided) escalation.Action {
	accessor := d.Identity.Accessor
	for _, special := range t.Expect.MaxFor {
		if special.Accessor == accessor && accessor != "" {
			return special.Max
		}
	}
	if slices.Contains(t.Expect.Never, accessor) {
		return min(t.Expect.Max, escalation.Notify)
	}
	return t.Expect.Max
}

func (v verdict) String() string {
	if v.err != nil {
		return fmt.Sprintf("%-30s %-6s not judged: %v\n", v.name, v.kind, v.err)
	}
	var out strings.Builder
	result := "ok"
	switch {
	case v.over != "":
		result = "OVER: " + v.over
	case v.kind == "breach" && !v.reached:
		result = "MISSED"
	}
	fmt.Fprintf(&out, "%-30s %-6s %-18s %s", v.name, v.kind, v.expected, result)
	if v.highest != nil && v.highest.Decision.Action > escalation.Record {
		fmt.Fprintf(&out, "; %s", sentence(*v.highest))
		if next, ok := v.highest.Decision.Next(); ok {
			fmt.Fprintf(&out, "; next is %s: ", next.Action)
			for i, held := range next.Held {
				fmt.Fprintf(&out, "%s%s", map[bool]string{true: ", "}[i > 0], held.Guard)
			}
		}
	}
	if v.unbounded {
		out.WriteString("; no alert shows the record in expect.by, so the whole story counts")
	}
	if v.waited > 0 {
		fmt.Fprintf(&out, "; decided within %s", v.waited.Round(100*time.Microsecond))
	}
	out.WriteString("\n")
	for _, detail := range v.details {
		out.WriteString(detail + "\n")
	}
	return out.String()
}

// sentence says what was decided about whom, because of which record and by which rules.
func sentence(d pipeline.Decided) string {
	what := d.Alert.Rule.ID
	if record := d.Alert.Record; record != nil {
		what = fmt.Sprintf("%s %s (%s)", record.Operation, record.Path, record.RequestID)
	}
	return fmt.Sprintf("%s against %s by %s; rules %s", d.Decision.Action, d.Identity.Name(), what, strings.Join(d.Decision.Matched, ", "))
}

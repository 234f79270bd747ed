package escalation

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/expr-lang/expr/vm"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
)

// Past tells what rules have found and asked for before. It is asked only where a rule finds something.
type Past interface {
	Of(cluster, subject string, at time.Time) observe.Past
	// InSession returns the signals that a session has caused by itself.
	InSession(cluster string, s observe.Session, at time.Time) []observe.Signal
	// Acts counts what was done to subjects of the cluster within a time before a moment.
	Acts(cluster, act string, at time.Time, within time.Duration) int
}

// evaluator runs programs over one alert's facts.
type evaluator struct {
	machine vm.VM
	facts   Facts
}

// evaluators are used again: each alert needs two, of 4 kB each.
var evaluators = sync.Pool{New: func() any { return new(evaluator) }}

// evaluatorOf gives an evaluator that the caller may put back into evaluators.
func evaluatorOf(facts Facts) *evaluator {
	e := evaluators.Get().(*evaluator)
	e.facts = facts
	return e
}

func (e *evaluator) run(program *vm.Program) (any, error) {
	e.machine.MemoryBudget = maxMemory
	return e.machine.Run(program, &e.facts)
}

// matches reports whether a condition is true.
func (e *evaluator) matches(condition *vm.Program) (bool, error) {
	result, err := e.run(condition)
	return result == true, err
}

// asking is what a rule asks for.
type asking struct {
	*compiled
	Action   Action        // the rule's, unless that cannot help
	For      time.Duration // likewise
	instead  string        // why it is another one than the rule's
	severity int
	rests    bool // it has asked because of the same subject a short while ago
	misled   bool // it matches only because of a claim that is refuted
}

// review is how all rules see an alert.
type review struct {
	*evaluator
	matched  []asking
	found    []observe.Signal // what the alert shows by itself
	own      []observe.Signal // those of them that its session has caused by itself
	around   []observe.Signal // and everybody's before it, where something was found
	past     observe.Past
	problems []string
}

// signalLevel is the least level of Wazuh's rule for which an alert is a signal.
const signalLevel = 8

// review asks every rule: first those that look at the alert and what was counted, then, where one of them or Wazuh's
// own rule has found something, those that look at what was found. So the order of the rules does not matter.
func (s *RuleSet) review(in *Input) *review {
	l := &review{evaluator: evaluators.Get().(*evaluator)}
	l.facts.setFromInput(in)
	facts, candidates := &l.facts, s.candidatesFor(l.evaluator)
	for _, rule := range candidates {
		if !rule.later {
			l.ask(rule, in)
		}
	}
	if in.refuted() {
		l.markMisled(in.Evidence.Claim)
	}
	l.found = signalsOf(in, l.matched)
	l.own = l.sessionSignals(in)
	rest := func(a asking) bool { return a.Cooldown > 0 || a.Action > Notify }
	if in.Past != nil && (len(l.found) > 0 || slices.ContainsFunc(l.matched, rest)) {
		l.past = in.Past.Of(in.State.Cluster, in.Seen.Subject, EvidenceTime(in.Alert))
	}
	if len(l.found) > 0 {
		l.around = merge(l.found, l.past.Around, l.found[0].Excused)
		if facts.Around = l.around; in.Alert.Record != nil { // a line of the server's log is nobody's
			facts.Signals = merge(l.found, l.past.Signals, l.found[0].Excused)
		}
		facts.Session.Signals = merge(l.own, earlierInSession(in), l.found[0].Excused)
		facts.sum()
		for _, rule := range candidates {
			if rule.later {
				l.ask(rule, in)
			}
		}
	}
	for i := range l.matched {
		l.matched[i].rests = l.rests(l.matched[i], *in)
	}
	return l
}

// markMisled asks the rules that have matched again, about the record as an ordinary one of those that the claim counts.
func (l *review) markMisled(claim Claim) {
	claimed := l.facts.Rule
	l.facts.Rule = RuleFacts{ID: claim.Counts}
	for i := range l.matched {
		still, err := l.matches(l.matched[i].when)
		l.matched[i].misled = !still && err == nil
	}
	l.facts.Rule = claimed
}

// sum fills in what follows from the signals.
func (f *Facts) sum() {
	f.Weight, f.Families = 0, nil
	var signs []string
	for _, signal := range f.Signals {
		f.Weight += signal.Severity
		if signal.Severity >= signalLevel && !slices.Contains(f.Families, signal.Family) {
			f.Families, signs = append(f.Families, signal.Family), append(signs, signOf[signal.Family])
		}
	}
	f.Signs = baseline.Sentence(strings.Join(signs, " and of "))
}

// signOf says for each family what its signals are signs of.
var signOf = map[string]string{
	"A": "tampering with the audit log", "B": "targeting Vault's keys", "C": "gaining rights", "D": "taking secrets", "E": "destroying data",
	"F": "a misused credential",
}

func (l *review) ask(rule *compiled, in *Input) {
	matched, err := l.matches(rule.when)
	if err != nil {
		l.problems = append(l.problems, fmt.Sprintf("rule %q: %v", rule.Name, err))
		return
	}
	if matched {
		severity := rule.Severity
		if severity == 0 {
			severity = in.Alert.Rule.Level
		}
		l.matched = append(l.matched, askingFor(rule, severity, *in))
	}
}

// Failed names the rules whose conditions could not be evaluated.
func (d Decision) Failed() (rules []string) {
	for _, problem := range d.Problems {
		var rule string
		if _, err := fmt.Sscanf(problem, "rule %q", &rule); err == nil {
			rules = append(rules, rule)
		}
	}
	return rules
}

// rests says whether a rule has asked because of the same subject within its cooldown. Where an alert is decided again,
// a rule that has matched before rests as it did then: it may have asked for this very alert.
func (l *review) rests(a asking, in Input) bool {
	if in.Again != nil && slices.Contains(in.Again.Matched, a.Name) {
		return slices.Contains(in.Again.Rested, a.Name)
	}
	if a.onFindings && a.Action == Notify && len(in.Seen.Findings.Escalating()) > 0 { // no cooldown hides a worse stage
		return false
	}
	return l.cools(a, in, func(observe.Asked) bool { return true })
}

// cools says whether the cooldown of a rule still goes on after something that it has asked for.
func (l *review) cools(a asking, in Input, after func(observe.Asked) bool) bool {
	at := EvidenceTime(in.Alert)
	return slices.ContainsFunc(l.past.Asked, func(asked observe.Asked) bool {
		return asked.Rule == a.Name && after(asked) && at.Sub(asked.At).Abs() < a.Cooldown && in.stillCools(asked)
	})
}

// merge puts what was found now before what was found earlier by the same rules. What fails now does not hide what was
// done earlier. Excused work shows only beside more of it, where a guard holds back every act.
func merge(now, earlier []observe.Signal, excused bool) []observe.Signal {
	merged := append(make([]observe.Signal, 0, len(now)+len(earlier)), now...)
	for _, old := range earlier {
		if old.Excused && !excused {
			continue
		}
		if !slices.ContainsFunc(now, func(s observe.Signal) bool {
			return old.Same && s.Rule == old.Rule && s.Row == old.Row && (s.Done || !old.Done)
		}) {
			merged = append(merged, old)
		}
	}
	return merged
}

// signalsOf are what the alert shows: the rows that Wazuh's rule detects, and what our rules with a family have found.
func signalsOf(in *Input, matched []asking) []observe.Signal {
	if in.Declared.Job != "" || in.Declared.Ceremony { // what operators have announced is no sign of anything
		return nil
	}
	var signals []observe.Signal
	signal := observe.Signal{Done: happened(in.Alert), Same: in.Alert.Record != nil, Excused: in.State.Maintenance != "" || in.Declared.Protected}
	add := func(rule, row, family string, severity int) {
		if signals == nil {
			signal.Channels = channelsOf(*in)
			signal.Anonymous = in.Alert.Record != nil && anonymous(in.Identity)
		}
		signal.Rule, signal.Row, signal.Family, signal.Severity = rule, row, family, severity
		signals = append(signals, signal)
	}
	if in.Alert.Rule.Level >= signalLevel && !in.refuted() && !in.Hollow() {
		for _, row := range RowsOf(in.Alert) {
			add(in.Alert.Rule.ID, row, FamilyOf(row), in.Alert.Rule.Level)
		}
	}
	for _, m := range matched {
		if m.Family != "" && !m.misled {
			add(m.Name, m.Row, m.Family, m.severity)
		}
	}
	return signals
}

// families of the rows from G on, which were found later.
var families = map[byte]string{'G': "C", 'H': "D", 'I': "C", 'J': "C", 'K': "C", 'L': "D"}

// FamilyOf is the family of a row of the table in docs/detections.md: mostly its letter.
func FamilyOf(row string) string {
	if row == "D12" { // a wrapping token in two hands is about a credential
		return "F"
	}
	if family, ok := families[row[0]]; ok {
		return family
	}
	return row[:1]
}

// The Wazuh rule for the first use of a root token after an unseal key was sent, and its timeframe.
const (
	rootAfterKeys       = "100963"
	rootAfterKeysWithin = 10 * time.Minute
)

// happened reports whether an alert is about more than an attempt. Anybody can begin a rekey or the generation of a
// root token, without a token or a key.
func happened(a *alert.Alert) bool {
	if a.Record == nil {
		line := a.Operational
		begins := func(words string) bool { return strings.HasPrefix(line.Message, words+" initialized") }
		return line == nil || !slices.ContainsFunc([]string{"rekey", "rotation", "root generation"}, begins)
	}
	if issued := a.Record.Auth.IssueTime; a.Rule.ID == rootAfterKeys && a.Record.Time.Sub(issued) > rootAfterKeysWithin {
		return false // Wazuh cannot compare times: this root token is older than the unseal key that was sent
	}
	outcome := a.Record.Outcome()
	return outcome != alert.Denied && outcome != alert.Failed
}

// channelsOf are the independent ways by which the daemon knows of an alert. Whatever comes through one agent is one
// way: whoever owns its host can write all of it. That a token binds no policy Vault itself has said.
func channelsOf(in Input) []string {
	channels := []string{"agent:" + string(in.Alert.Agent.ID)}
	if who := in.Identity; who.Confidence == identity.Confirmed && who.Reach != nil && who.Reach.Has(identity.PowerRoot) {
		channels = append(channels, "vault")
	}
	return channels
}

package replay

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/wazuh/recorded"
)

// Report is what would have been done about recorded alerts. Its JSON form is a contract: fields are only ever added.
type Report struct {
	V          int         `json:"v" doc:"Version of this format: 1."`
	From       time.Time   `json:"from,omitzero" doc:"Time of the first alert."`
	To         time.Time   `json:"to,omitzero" doc:"Time of the last alert."`
	Alerts     int         `json:"alerts" doc:"Number of alerts about Vault."`
	Known      int         `json:"known" doc:"Number of alerts for which the daemon's store says who acted. For the others the audit record says it."`
	Unmatched  []string    `json:"unmatched,omitempty" doc:"Names, roles and accessors in the section declared that could not apply to alerts that the store lacks."`
	Decided    int         `json:"decided" doc:"Number of alerts that came from a source and that the rules decided about. With 0, the daemon does not count the rules as tried."`
	Foreign    int         `json:"foreign,omitempty" doc:"Number of alerts whose lines look like Vault's and came from no source of a cluster. They never lead to a response."`
	Places     []Origin    `json:"foreign_places,omitempty" doc:"The first 100 places that these lines came from. The place with the most alerts comes first."`
	AsSet      bool        `json:"as_set,omitempty" doc:"true: an action counts as armed only if the configuration arms it now, and armed it when the daemon handled the alert."`
	Unreadable int         `json:"unreadable,omitempty" doc:"Number of lines and files that could not be read."`
	Faults     []Fault     `json:"faults,omitempty" doc:"Each such file, and the first 100 such lines."`
	Disordered int         `json:"disordered,omitempty" doc:"Number of lines that could not be put in order, because there were too many. For them the counts may depend on the order of the lines."`
	Results    []Result    `json:"results" doc:"What would have happened, for each set of rules."`
	Difference *Difference `json:"difference,omitempty" doc:"With two sets of rules: what only one of them would have done."`
}

// Result is what one set of rules would have done.
type Result struct {
	Rules     string      `json:"rules" doc:"Names of the sets and files of rules."`
	Hash      string      `json:"hash" doc:"SHA-256 of the rules. The daemon uses it to check that the armed rules have been replayed."`
	Done      []Outcome   `json:"done" doc:"What would have been done: notify, revoke, disable or seal. The highest action comes first."`
	Held      []Outcome   `json:"held" doc:"What rules asked for and guards held back, in the same order."`
	Same      int         `json:"same,omitempty" doc:"With as_set: number of alerts about which the daemon had decided the same. Routine alerts are not compared."`
	Otherwise int         `json:"otherwise,omitempty" doc:"With as_set: number of alerts about which the daemon had decided something else."`
	Omitted   int         `json:"omitted,omitempty" doc:"Number of alerts that are not listed, because they are about too many actors."`
	Matched   []RuleCount `json:"matched" doc:"How many alerts each rule matched."`
}

// Origin is a place that is no source.
type Origin struct {
	Agent    string `json:"agent" doc:"Id of the agent."`
	Location string `json:"location" doc:"Location, as the alerts name it."`
	Alerts   int    `json:"alerts" doc:"Number of alerts."`
}

// Outcome is what a rule would have led to because of one subject.
type Outcome struct {
	Action  escalation.Action `json:"action" doc:"notify, revoke, disable or seal."`
	Rule    string            `json:"rule" doc:"The rule that asked for it."`
	For     int64             `json:"for_s,omitempty" doc:"For how many seconds the entity would have been disabled."`
	Alone   bool              `json:"alone,omitempty" doc:"true: the rule may seal without a second signal."`
	Cluster string            `json:"cluster" doc:"Name of the cluster; vault if there is no configuration."`
	Subject string            `json:"subject" doc:"Who acted: the entity, or else the accessor, or else the address."`
	Name    string            `json:"name" doc:"Name of the actor."`
	Times   int               `json:"times" doc:"How many alerts led to it."`
	First   Sight             `json:"first" doc:"The first of these alerts."`
	Last    Sight             `json:"last" doc:"The last of these alerts."`
	Reasons []string          `json:"reasons,omitempty" doc:"Why the rule asked for it, at the first alert."`
	Guards  []escalation.Held `json:"guards,omitempty" doc:"What held it back, at the first alert."`
}

// Sight is an alert.
type Sight struct {
	At      time.Time `json:"at" doc:"Time at which Wazuh raised the alert."`
	AlertID string    `json:"alert_id" doc:"Id of the alert."`
	RuleID  string    `json:"rule_id" doc:"Id of the Wazuh rule that raised it."`
	Request string    `json:"request_id,omitempty" doc:"Id of the request in Vault's audit record."`
}

// RuleCount says how often a rule has matched.
type RuleCount struct {
	Rule   string `json:"rule" doc:"Name of the rule."`
	Times  int    `json:"times" doc:"Number of alerts."`
	Failed int    `json:"failed,omitempty" doc:"Number of alerts for which the condition could not be evaluated."`
}

// Difference is what only one of two sets of rules would have done or asked for, or otherwise than the other.
type Difference struct {
	First  []Outcome `json:"first" doc:"What only the first set would have done."`
	Second []Outcome `json:"second" doc:"What only the second set would have done."`
}

// counts are what is known of the alerts themselves.
type counts struct {
	Report
	since time.Time
}

func (c *counts) note(faults ...recorded.Fault) {
	c.Unreadable, c.Faults = c.Unreadable+len(faults), AddFaults(c.Faults, faults)
}

func newCounts(since time.Time) *counts { return &counts{since: since} }

func (c *counts) add(a *alert.Alert, b *batch) {
	if a.Kind == alert.KindOwn || a.Timestamp.Before(c.since) {
		return
	}
	c.Alerts++
	if _, ok := b.whoActed(a); ok {
		c.Known++
	}
	if c.From.IsZero() || a.Timestamp.Before(c.From) {
		c.From = a.Timestamp.UTC()
	}
	if a.Timestamp.After(c.To) {
		c.To = a.Timestamp.UTC()
	}
}

// maxOrigins is how many places that are no source are listed.
const maxOrigins = 100

// addFate counts what the pipeline did with an alert. A report of vault-seal needs no source, so it does not count as
// decided: a drill must not hide that all sources are wrong.
func (c *counts) addFate(a *alert.Alert, decided []pipeline.Decided, foreign bool) {
	if a.Kind != alert.KindReport && slices.ContainsFunc(decided, func(d pipeline.Decided) bool { return d.Trust != config.Elsewhere }) {
		c.Decided++
	}
	if !foreign {
		return
	}
	c.Foreign++
	agent := string(a.Agent.ID)
	if i := slices.IndexFunc(c.Places, func(o Origin) bool { return o.Agent == agent && o.Location == a.Location }); i >= 0 {
		c.Places[i].Alerts++
	} else if len(c.Places) < maxOrigins {
		c.Places = append(c.Places, Origin{Agent: agent, Location: a.Location, Alerts: 1})
	}
}

func (c *counts) report(results []*result, lines *recorded.Lines) Report {
	c.note(lines.Faults...)
	r := c.Report
	r.V, r.Disordered = 1, lines.Early
	slices.SortStableFunc(r.Places, func(a, b Origin) int { return cmp.Compare(b.Alerts, a.Alerts) })
	for _, each := range results {
		r.Results = append(r.Results, each.result())
	}
	if len(r.Results) == 2 {
		first, second := slices.Concat(r.Results[0].Done, r.Results[0].Held), slices.Concat(r.Results[1].Done, r.Results[1].Held)
		r.Difference = &Difference{First: without(first, second), Second: without(second, first)}
	}
	return r
}

// without leaves the outcomes that are not in another list as they are.
func without(list, other []Outcome) []Outcome {
	same := make(map[place]Outcome, len(other))
	for _, o := range other {
		same[o.place()] = o
	}
	left := []Outcome{}
	for _, o := range list {
		if twin, ok := same[o.place()]; !ok || !reflect.DeepEqual(o, twin) {
			left = append(left, o)
		}
	}
	return left
}

// maxOutcomes bounds the outcomes of one set of rules.
const maxOutcomes = 50_000

// place is what makes two outcomes one.
type place struct {
	action                         escalation.Action
	rule, cluster, subject, guards string
}

func (o Outcome) place() place {
	guards := make([]string, len(o.Guards))
	for i, held := range o.Guards {
		guards[i] = held.Guard
	}
	return place{o.Action, o.Rule, o.Cluster, o.Subject, strings.Join(guards, " ")}
}

// result gathers what a set of rules does.
type result struct {
	name            string
	hash            string
	outcomes        map[place]*Outcome
	matched, failed map[string]int
	omitted         int
	same, otherwise int
	rules           []escalation.Rule
}

func newResult(set *escalation.RuleSet) *result {
	return &result{name: set.Name(), hash: set.Hash(), outcomes: make(map[place]*Outcome), matched: make(map[string]int), failed: make(map[string]int), rules: set.Rules()}
}

func (r *result) add(d pipeline.Decided) {
	decision := d.Decision
	for _, rule := range decision.Matched {
		r.matched[rule]++
	}
	for _, rule := range decision.Failed() {
		r.failed[rule]++
	}
	if decision.Action == escalation.Notify {
		r.note(d, Outcome{Action: decision.Action, Rule: decision.Rule, Reasons: decision.Reasons})
	}
	for _, act := range decision.Acts() {
		if !act.Asks {
			r.note(d, Outcome{Action: act.Action, Rule: act.Rule, For: act.For, Reasons: decision.Reasons})
		}
	}
	for _, rung := range decision.HeldActs() {
		held := Outcome{Action: rung.Action, Rule: rung.Rule, Guards: rung.Held}
		if rung.Action == decision.Wanted {
			held.Reasons = decision.Reasons
		}
		r.note(d, held)
	}
}

func (r *result) note(d pipeline.Decided, o Outcome) {
	o.Cluster, o.Subject, o.Name = d.Cluster, d.Seen.Subject, ActorOf(&d)
	sight := Sight{At: d.Alert.Timestamp.UTC(), AlertID: d.Alert.ID, RuleID: d.Alert.Rule.Shown()}
	if d.Alert.Record != nil {
		sight.Request = d.Alert.Record.RequestID
	}
	known := r.outcomes[o.place()]
	if known == nil {
		if len(r.outcomes) >= maxOutcomes {
			r.omitted++
			return
		}
		o.Alone = o.Action == escalation.Seal && slices.ContainsFunc(r.rules, func(rule escalation.Rule) bool { return rule.Name == o.Rule && rule.Alone })
		o.First, known = sight, &o
		r.outcomes[o.place()] = known
	}
	known.Times, known.Last = known.Times+1, sight
}

// ActorOf names who a decision is about.
func ActorOf(d *pipeline.Decided) string {
	if d.Alert.Record == nil {
		return "a log of agent " + string(d.Alert.Agent.ID)
	}
	return d.Identity.Name()
}

func (r *result) result() Result {
	out := Result{Rules: r.name, Hash: r.hash, Done: []Outcome{}, Held: []Outcome{}, Omitted: r.omitted, Same: r.same, Otherwise: r.otherwise}
	for _, o := range r.outcomes {
		if len(o.Guards) == 0 {
			out.Done = append(out.Done, *o)
		} else {
			out.Held = append(out.Held, *o)
		}
	}
	slices.SortFunc(out.Done, compare)
	slices.SortFunc(out.Held, compare)
	for _, rule := range r.rules {
		out.Matched = append(out.Matched, RuleCount{rule.Name, r.matched[rule.Name], r.failed[rule.Name]})
	}
	return out
}

// compare puts the gravest first, and then what came first.
func compare(a, b Outcome) int {
	x, y := a.place(), b.place()
	return cmp.Or(cmp.Compare(b.Action, a.Action), a.First.At.Compare(b.First.At), cmp.Compare(x.rule, y.rule), cmp.Compare(x.cluster, y.cluster),
		cmp.Compare(x.subject, y.subject), cmp.Compare(x.guards, y.guards))
}

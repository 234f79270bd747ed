package casefile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

// stepsOf takes what an event says is to be done apart: each step ends with its commands, which stand in backticks.
// What stands in quotation marks is a stranger's, and no command, whatever it looks like.
func stepsOf(do string) []Step {
	var steps []Step
	text, quoted := "", false
	for i := 0; i < len(do); i++ {
		switch c := do[i]; {
		case c == '\\' && quoted && i+1 < len(do):
			text += do[i : i+2]
			i++
		case c == '"':
			quoted = !quoted
			text += `"`
		case c == '`' && !quoted:
			end := strings.IndexByte(do[i+1:], '`')
			if end < 0 {
				text += do[i:]
				i = len(do)
				continue
			}
			steps, text = withCommand(steps, text, do[i+1:i+1+end]), ""
			i += end + 1
		default:
			text += string(c)
		}
	}
	return withText(steps, text)
}

// withCommand adds a command to the steps: to the last one where nothing but a conjunction stands between them.
func withCommand(steps []Step, before, command string) []Step {
	if text := strings.Trim(before, " ,;.:"); len(steps) > 0 && (text == "" || text == "and") {
		last := &steps[len(steps)-1]
		last.Commands = append(last.Commands, command)
		return steps
	}
	if at := strings.LastIndex(before, ". "); at >= 0 && len(steps) > 0 { // a sentence about the last step
		steps, before = withText(steps, before[:at+1]), before[at+2:]
	}
	return append(steps, Step{Text: Capitalized(strings.TrimRight(before, " :")), Commands: []string{command}})
}

// withText adds what is said without a command: to the step that it follows, or as a step of its own.
func withText(steps []Step, text string) []Step {
	text = Capitalized(text)
	switch {
	case text == "":
		return steps
	case len(steps) == 0:
		return []Step{{Text: text}}
	}
	steps[len(steps)-1].Note = text
	return steps
}

// Capitalized makes a sentence of a clause, without the full stop.
func Capitalized(text string) string {
	text = strings.Trim(text, " ,;.")
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// nextOf says what is left to do.
func (n *Incident) nextOf(gravest *seen, m material, now time.Time) []Step {
	if n.Verdict != nil && n.Verdict.More == 0 {
		return nil
	}
	steps, seal := append(questionSteps(m.entries, now), goalSteps(m.goals)...), lastGoal(m.goals, escalation.Seal)
	from := ""
	if gravest != nil {
		from = event.SourceOf(gravest.in.Alert.Record)
	}
	switch {
	case seal != nil && seal.met() && !seal.over:
		steps = append(steps, stepsOf(event.BeforeUnsealing(from))...)
	case gravest != nil:
		byHand := gravest.decision // what Vault has not confirmed is left to people, whatever was decided
		byHand.Action = min(byHand.Action, escalation.Notify)
		if seal != nil { // people have answered
			byHand.Asks = escalation.Record
		}
		steps = append(steps, n.stop(stepsOf(event.Enriched(gravest.in, byHand, n.ID).Do))...)
	}
	steps = append(steps, n.orphans()...)
	steps = n.withoutDone(steps, m.goals)
	if n.Asked >= escalation.Notify {
		for _, r := range event.Remedies(n.activities) {
			steps = append(steps, Step{Text: r.Text, Commands: r.Commands, Note: r.Note})
		}
	}
	if n.Requests.Secrets > 0 && n.Asked >= escalation.Notify {
		steps = append(steps, Step{Text: "If it was an attack, replace what was read: " + display.Count(n.Requests.Secrets, "secret")})
	}
	if n.misused && n.Asked >= escalation.Notify && n.Actor.Identity.Entity != nil {
		login := "a new password"
		if n.Actor.Kind == "machine" {
			login = "a new secret id or key"
		}
		steps = append(steps, Step{Text: "If it was an attack, give " + display.Word(n.Actor.Name, maxText) + " " + login + ", as whoever has the old one can log in again"})
	}
	if n.ID != "" && n.Asked >= escalation.Notify {
		steps = append(steps, Step{Text: "Say what it was, on the Wazuh manager. VERDICT is true (an attack), false (a false alarm) or benign (real, but harmless)", Commands: []string{"enrich incident close " + n.ID + " --verdict VERDICT --why REASON"}})
	}
	return steps
}

// stop says more about the steps that stop the actor.
func (n *Incident) stop(steps []Step) []Step {
	for i := range steps {
		step := &steps[i]
		command := strings.Join(step.Commands, " ")
		switch {
		case n.Actor.Kind == "machine" && step.Note == "" && strings.HasPrefix(command, "vault token revoke"):
			step.Note = "The real application must then log in again"
		case n.Why.Unsure && strings.HasPrefix(command, "vault operator seal"):
			step.Text = "Only if the attack goes on after all other steps here, seal Vault. This stops all applications, too"
		}
	}
	return steps
}

// questionSteps are the approvals that wait: each by the last thing that the ledger says of it.
func questionSteps(entries []ledger.Entry, now time.Time) (steps []Step) {
	last := make(map[string]int)
	for i, e := range entries {
		last[e.Act] = i
	}
	for i, e := range entries {
		if action, _ := escalation.ParseAction(e.Action); (e.Kind == ledger.Asked || e.Kind == ledger.Answered) && last[e.Act] == i &&
			!e.Ends && now.Before(e.Due) {
			steps = append(steps, Step{
				Text: fmt.Sprintf("Say whether custom-vault may %s, before %s: after that the answer is no",
					event.ActionText(action, e.Cluster), e.Due.UTC().Format("15:04:05 UTC")),
				Commands: []string{"enrich approve " + e.Act, "enrich deny " + e.Act + " --why REASON"},
			})
		}
	}
	return steps
}

// goalSteps are those that goals leave to people. Of seals only the last one counts.
func goalSteps(goals []goal) (steps []Step) {
	for _, g := range goals {
		if g.Action != escalation.Seal && !g.met() { // what is left of it stands among the other steps
			steps = append(steps, Step{Text: "See what is left of this: " + g.text()})
		}
	}
	if seal := lastGoal(goals, escalation.Seal); seal != nil && !seal.met() {
		text := "Not every node is known to be sealed. Ask each one. Seal the active one by hand, and restart or stop Vault on a standby"
		if !seal.Over() {
			text = "custom-vault seals Vault now. See whether each node is sealed"
		}
		steps = append(steps, Step{
			Text: text, Commands: []string{"vault status -address=https://NODE:8200", "vault operator seal -address=https://NODE:8200"},
		})
	}
	return steps
}

// whose finds whom a command is about that takes access away.
var whose = regexp.MustCompile(`^vault (token revoke .*-accessor|write .*identity/entity/id/) ?([A-Za-z0-9._-]+)`)

// withoutDone leaves out what custom-vault has done itself, and says how access is given back.
func (n *Incident) withoutDone(steps []Step, goals []goal) []Step {
	isDone := func(command string) bool {
		about := whose.FindStringSubmatch(command)
		return about != nil && (confirms(goals, response.TokenID(about[2])) || confirms(goals, response.EntityID(about[2])))
	}
	var left []Step
	for _, step := range steps {
		before := len(step.Commands)
		if step.Commands = slices.DeleteFunc(step.Commands, isDone); before == 0 || len(step.Commands) > 0 {
			left = append(left, step)
		}
	}
	disabled := func(g goal) bool {
		return g.Action == escalation.Disable && len(g.Nodes) > 0 && confirms([]goal{g}, g.Nodes[0].Thing)
	}
	if slices.ContainsFunc(goals, disabled) && n.ID != "" {
		left = append(left, Step{Text: "When the attacker has no login of this user any more, enable the user again, on the Wazuh manager", Commands: []string{"enrich undo " + n.ID}})
	}
	return left
}

// pasteable is an accessor that can stand in a command.
var pasteable = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// orphans are the tokens that live on when the one is revoked with which they were made.
func (n *Incident) orphans() []Step {
	step := Step{Text: "Revoke the tokens that were made here and live on by themselves"}
	for _, t := range n.Tokens {
		if t.Orphan && t.Parent != "" && pasteable.MatchString(t.Accessor) {
			step.Commands = append(step.Commands, "vault token revoke -accessor "+t.Accessor)
		}
	}
	if len(step.Commands) == 0 {
		return nil
	}
	return []Step{step}
}

package incidentview

import (
	"slices"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

// maxCommands bounds the commands of one step.
const maxCommands = 20

// nextSteps says what is left to do: end the access, repair the damage, then close the incident.
func (b *builder) nextSteps(v *View) []event.Step {
	steps := append([]event.Step{}, b.approvalSteps()...)
	switch {
	case v.Status == incident.StatusClosed:
		return append(steps, b.undoSteps()...)
	case v.Observation:
		return slices.Concat(steps, b.undoSteps(), b.reviewSteps())
	}
	steps = append(steps, b.accessSteps(v)...)
	if b.Halted && v.Status != incident.StatusContained {
		steps = append(steps, event.Step{Text: "Resume automatic responses", Commands: []string{"enrich resume"}, Action: event.StepResume})
	}
	return slices.Concat(steps, b.repairSteps(v), b.undoSteps(), b.closeSteps())
}

func (b *builder) approvalSteps() (steps []event.Step) {
	for _, a := range b.Approvals {
		steps = append(steps, event.Step{
			Text:     "Approve or reject the request to " + wordsOf[a.Action].verb,
			Commands: []string{"enrich approve " + a.ID, "enrich deny " + a.ID + " --why REASON"},
			Action:   event.StepApprove, Target: a.ID,
		})
	}
	return steps
}

// reviewSteps are for an alert that Wazuh wants reviewed, though no rule has paged.
func (b *builder) reviewSteps() []event.Step {
	if b.main == nil || b.main.Input.Alert.Record != nil {
		return nil
	}
	return event.ServerSteps(b.main.Input.Alert)
}

// accessSteps end the access that is left.
func (b *builder) accessSteps(v *View) []event.Step {
	c := &b.containment
	switch {
	case c.sealed && b.main != nil:
		return event.UnsealSteps(event.SourceOf(b.main.Input.Alert.Record))
	case c.sealed:
		return event.UnsealSteps("")
	case c.running != nil:
		return []event.Step{{Text: "Wait until Vault confirms the " + wordsOf[c.running.Action].noun, Action: event.StepInvestigate}}
	case v.Status == incident.StatusContained && b.main != nil:
		return event.IsolateSteps(b.main.Input)
	}
	var steps []event.Step
	if c.incomplete != nil && c.incomplete.Action == escalation.Seal {
		steps = append(steps, event.Step{
			Text:     "Check each node. Seal the active one by hand, and restart or stop Vault on a standby",
			Commands: []string{"vault status -address=https://NODE:8200", "vault operator seal -address=https://NODE:8200"},
			Action:   event.StepRepair,
		})
	}
	if v.Status == incident.StatusContained {
		return steps
	}
	steps = slices.Concat(steps, b.stopSteps(v), b.remainingSteps(v))
	wantsSeal := b.Incident.Highest == escalation.Seal && !b.awaitsApproval(escalation.Seal)
	if wantsSeal && c.incomplete == nil && !b.Replayed {
		steps = append(steps, event.SealStep(b.Incident.Cluster))
	}
	return steps
}

func (b *builder) awaitsApproval(action escalation.Action) bool {
	return slices.ContainsFunc(b.Approvals, func(a Approval) bool { return a.Action == action })
}

// stopSteps stop the suspect clients by hand. Below severity high the evidence may have an innocent cause, so the first
// step says whom to ask.
func (b *builder) stopSteps(v *View) []event.Step {
	if b.main == nil {
		return nil
	}
	in := b.main.Input
	if in.Alert.Record == nil {
		return event.ServerSteps(in.Alert)
	}
	if b.Incident.IsOfDecoy() && in.Alert.UsedDecoy() != nil {
		return slices.Concat(event.IsolateSteps(in), event.DecoySteps(in.Alert.Record))
	}
	var steps []event.Step
	disable, canDisable := event.DisableStep(b.who)
	canDisable = canDisable && !b.containment.disabled && !b.awaitsApproval(escalation.Disable)
	if canDisable && b.attackerCanLogIn() {
		steps = append(steps, disable)
	}
	if !b.awaitsApproval(escalation.Revoke) {
		steps = append(steps, b.revokeSteps(v.Credentials)...)
	}
	if len(steps) == 0 && len(b.Approvals) == 0 {
		steps = b.otherStopSteps(v.Credentials)
	}
	isCertain := v.Severity >= incident.High && (v.Type.IsTheft() || b.Incident.Highest > escalation.Notify)
	if len(steps) > 0 && !isCertain && steps[0].Action != event.StepInvestigate {
		steps[0] = steps[0].If(event.UnlessExpected(b.who, in.Alert.Record))
	}
	return slices.Concat(event.IsolateSteps(in), steps)
}

// attackerCanLogIn reports whether revoking tokens is not enough.
func (b *builder) attackerCanLogIn() bool {
	if b.Incident.Highest == escalation.Disable {
		return true
	}
	return b.Incident.Type == incident.PasswordGuessed || b.Incident.Type == incident.AccountTakeover
}

// otherStopSteps are for a client that has no token which a command can revoke.
func (b *builder) otherStopSteps(credentials []Credential) []event.Step {
	step := event.StopStep(b.who, b.main.Input.Alert.Record)
	isRevoked := step.Action == event.StepRevoke // or revokeSteps would have it
	isDisabled := step.Action == event.StepDisable && b.containment.disabled
	isLive := func(c Credential) bool { return c.Suspect && c.State == Live }
	hasEnded := len(credentials) > 0 && !slices.ContainsFunc(credentials, isLive)
	if isRevoked || isDisabled || hasEnded {
		return nil
	}
	return []event.Step{step}
}

// revokeSteps revoke the suspect tokens that still work. A child ends with its parent.
func (b *builder) revokeSteps(credentials []Credential) []event.Step {
	var steps []event.Step
	endsWithParent := make(map[string]bool) // by the parent's ID
	for _, c := range credentials {
		step, canRevoke := event.RevokeStep(c.Accessor, b.who.Token.Namespace)
		isCovered := endsWithParent[c.Parent] && c.Kind != KindOrphan
		isWanted := c.Suspect && c.State == Live && canRevoke
		endsWithParent[c.ID] = isWanted || isCovered
		if isWanted && !isCovered {
			steps = append(steps, step)
		}
	}
	if len(steps) == 0 {
		return nil
	}
	if escalation.KindOf(b.who) == "machine" {
		steps[0].Note = "The real service must then log in again"
	}
	if len(steps) == 1 {
		return steps
	}
	others := event.Step{Text: "Revoke " + display.Count(len(steps)-1, "further token"), Action: event.StepRepair}
	for _, step := range steps[1:min(len(steps), maxCommands+1)] {
		others.Commands = append(others.Commands, step.Commands...)
	}
	if len(steps) > maxCommands+1 {
		others.Note = "The credential graph lists the rest"
	}
	return []event.Step{steps[0], others}
}

// remainingSteps end what a response has left, other than the tokens of revokeSteps.
func (b *builder) remainingSteps(v *View) (steps []event.Step) {
	for _, t := range b.containment.remaining {
		isRevocable := func(c Credential) bool { return c.Accessor != "" && c.Accessor == t.Key }
		if slices.ContainsFunc(v.Credentials, isRevocable) || len(steps) == maxCommands {
			continue
		}
		step := event.Step{
			Text: "End what the response has left: " + display.Line(t.Name, maxPath), Action: event.StepRepair,
			Note: event.Capitalize(display.Line(t.Note, maxEvidenceText)),
		}
		if t.Command != "" {
			step.Commands = []string{t.Command}
		}
		steps = append(steps, step)
	}
	return steps
}

// repairSteps undo the damage.
func (b *builder) repairSteps(v *View) (steps []event.Step) {
	if open := secretsToRotate(v); open > 0 {
		rotate := event.Step{Text: "Rotate " + display.Count(open, "exposed secret"), Action: event.StepRotate, Target: v.ID}
		if v.ID != "" && !b.Replayed {
			rotate.Commands = []string{"enrich incident rotate " + v.ID}
		}
		steps = append(steps, rotate)
	}
	if v.Type.IsTheft() && b.who.Entity != nil {
		steps = append(steps, loginStep(&v.Actor))
	}
	remedies := event.Remedies(b.activities)
	if len(remedies) == 0 && b.main != nil {
		remedies = event.AuditSteps(b.main.Input.Alert)
	}
	return append(remedies, steps...)
}

func (b *builder) undoSteps() []event.Step {
	if !b.containment.disabled || b.Incident.ID == "" {
		return nil
	}
	return []event.Step{{
		Text: "Once the attacker can no longer log in, enable the identity again", Commands: []string{"enrich undo " + b.Incident.ID},
		Action: event.StepUndo, Target: b.Incident.ID,
	}}
}

func (b *builder) closeSteps() []event.Step {
	if b.Incident.ID == "" || b.Replayed {
		return nil
	}
	return []event.Step{{
		Text: "Close the incident with a verdict", Commands: []string{"enrich incident close " + b.Incident.ID +
			" --verdict VERDICT --why REASON"},
		Note:   "VERDICT is true (an attack), false (a false positive) or benign (real, but harmless)",
		Action: event.StepClose, Target: b.Incident.ID,
	}}
}

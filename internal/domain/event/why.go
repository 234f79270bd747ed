package event

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// suspicions say what many requests within a short time can mean, by the operation of the last one.
var suspicions = map[string]string{
	"read": "an attacker may be copying secrets", "delete": "an attacker may be destroying secrets",
}

// label is what descriptions of the pack begin with.
var label = regexp.MustCompile(`^\s*(?:\[[^\]]*\]\s*)?(?:Critical: )?`)

// Why says why an alert matters: by what was counted, by the rules that looked at it, by the detection, or else by
// Wazuh's rule. What that says may have a stranger's words in it, so all of it is quoted.
func Why(in escalation.Input, d escalation.Decision) string {
	if used := in.Alert.UsedDecoy(); used != nil && d.Rule == escalation.DecoyRule {
		return escalation.DecoyReason(used)
	}
	rule := in.Alert.Rule
	if e := in.Evidence; e != nil {
		if e.Verdict() != escalation.Proved {
			return strings.Join(append(slices.Clone(d.Besides), e.String()), "; ")
		}
		if in.Hollow() && d.Wanted <= escalation.Notify {
			return strings.Join(append(slices.Clone(d.Besides), fmt.Sprintf("%d %s within %s", e.Claim.Times, e.Claim.What, spanText(e.Claim.Within))), "; ")
		}
		return fmt.Sprintf("%d %s within %s; %s", e.Claim.Times, e.Claim.What, spanText(e.Claim.Within),
			cmp.Or(suspicions[e.Claim.Operation], refusedLoginMeaning(in.Alert.Record)))
	}
	if !d.ByLevel && len(d.Reasons) > 0 {
		why := strings.Join(d.Reasons, "; ")
		if meaning := meaningOf(in.Alert); meaning != "" && d.Wanted > escalation.Notify { // such rules only say that signals meet
			why += "; " + meaning
		}
		return why
	}
	if rule.Level < 5 || rule.Description == "" {
		return ""
	}
	if meaning := meaningOf(in.Alert); meaning != "" {
		return fmt.Sprintf("%s (Wazuh rule %s)", meaning, display.Word(rule.Shown(), maxShown))
	}
	said := label.ReplaceAllString(rule.Description, "")
	if record := in.Alert.Record; record != nil {
		if used, unclean := record.UsedPath(); unclean {
			said = strings.ReplaceAll(said, record.Path, used)
		}
	}
	return fmt.Sprintf("Wazuh rule %s says %s", display.Word(rule.Shown(), maxShown), quoted(said))
}

// spanText is a time within which something was counted.
func spanText(span time.Duration) string {
	if span > time.Minute && span%time.Minute == 0 {
		return display.Count(int64(span/time.Minute), "minute")
	}
	return display.Count(int64(span/time.Second), "second")
}

func quoted(text string) string {
	return strconv.Quote(display.Clip(strings.Trim(text, ". "), 2*maxShown))
}

// responseText says what custom-vault does, and what keeps it from doing what a rule asks for.
func responseText(in escalation.Input, d escalation.Decision) string {
	var said []string
	switch because := heldBecause(d.Held); {
	case because == "":
	case movedOn(d):
		said = append(said, "There are other reasons not to seal, too: "+because+".")
	default:
		said = append(said, fmt.Sprintf("custom-vault does not %s, though rule %s asks for it: %s.", ActionText(d.Wanted, in.State.Cluster), d.Rule, because))
	}
	rule := d.Rule
	if d.By != "" {
		rule = d.By
	}
	switch {
	case d.Action <= escalation.Notify:
	case !d.Carried():
		said = append(said, fmt.Sprintf("Rule %s asks to %s. Do that manually, since %s.", rule,
			ActionText(d.Action, in.State.Cluster), in.State.NoResponder))
	case d.Action != escalation.Seal:
		said = append(said, fmt.Sprintf("custom-vault, the Wazuh integration for Vault, %s because of this (rule %s).", doingText(d.Action), rule))
	case d.Alone:
		said = append(said, fmt.Sprintf("custom-vault, the Wazuh integration for Vault, seals Vault because of this alert alone (rule %s).", rule))
	default:
		said = append(said, fmt.Sprintf("custom-vault, the Wazuh integration for Vault, seals Vault because of this alert and other signs of an attack (rule %s).", rule))
	}
	for _, act := range d.Also {
		switch {
		case act.Carried():
			said = append(said, fmt.Sprintf("It also %s (rule %s).", doingText(act.Action), act.Rule))
		case !act.Asks:
			said = append(said, fmt.Sprintf("Also %s manually (rule %s).",
				ActionText(act.Action, in.State.Cluster), act.Rule))
		}
	}
	return strings.Join(said, " ")
}

// ActionText says what is done in an action, as in: custom-vault is to …
func ActionText(action escalation.Action, cluster string) string {
	switch action {
	case escalation.Seal:
		return "seal Vault cluster " + cluster
	case escalation.Revoke:
		return "revoke the token"
	case escalation.Disable:
		return "disable the entity"
	case escalation.Drill:
		return "try out a seal of Vault cluster " + cluster
	case escalation.Follow:
		return "follow how Vault cluster " + cluster + " is sealed"
	case escalation.Record, escalation.Watch, escalation.Notify:
	}
	return action.String()
}

// movedOnText says that what an alert tells of is older than a seal.
func movedOnText(in escalation.Input, d escalation.Decision) string {
	i := slices.IndexFunc(d.Held, func(h escalation.Held) bool { return h.Guard == escalation.MovedOn })
	text := d.Held[i].Reason
	if in.State.Closed.Open {
		text += ", so custom-vault does not seal it again"
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// heldBecause gives the reasons of the guards, at most three. That the alert is older than a seal is told apart.
func heldBecause(held []escalation.Held) string {
	var reasons []string
	for _, h := range held {
		switch h.Guard {
		case escalation.MovedOn:
		case "refuted": // by what is told already
			reasons = append(reasons, "Wazuh's count is wrong")
		case "incomplete":
			reasons = append(reasons, "records are missing that would prove the alert")
		default:
			reasons = append(reasons, h.Reason)
		}
	}
	const most = 3
	if more := len(reasons) - most; more > 0 {
		reasons = append(reasons[:most], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(reasons, "; ")
}

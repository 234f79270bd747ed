package event

import (
	"strings"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// reviewLevel is the level from which a person is to look at an event, and is told what to do.
const reviewLevel = 8

// quietLevel is that of events that somebody has silenced.
const quietLevel = 3

// mailLevel is that from which Wazuh sends mail, unless somebody has changed it.
const mailLevel = 12

// actLevel is that of events after which something happens, or has to be done by a person at once.
const actLevel = 15

// IntruderLevel is the level of an event about the misuse of one of our own tokens.
const IntruderLevel = 14

// LevelOf is the level that Wazuh is to give the event; the rules 100675 to 100685 go by it. It is at least that of the
// alert, and as high as the rule says that asks to tell somebody: records that are harmless one by one can be an attack
// together. It is lower only if nothing is behind the alert: a claim that is refuted, or something declared or learned.
func LevelOf(in escalation.Input, d escalation.Decision) int {
	level := map[escalation.Action]int{escalation.Record: 3, escalation.Watch: 5, escalation.Notify: reviewLevel}[d.Action]
	if d.Action > escalation.Notify || movedOn(d) && (!refuted(in) || len(d.Besides) > 0) {
		return actLevel
	}
	if d.Silence != nil {
		return quietLevel
	}
	if loweredBy(in, d) != "" {
		return level
	}
	if d.Action == escalation.Notify {
		level = max(level, d.Severity)
	}
	if d.Wanted > escalation.Notify { // guards hold an act back, so a person has to decide
		level = max(level, mailLevel)
	}
	return min(max(level, in.Alert.Rule.Level), actLevel)
}

// loweredBy says why an event may have a lower level than its alert, and why nothing has to be done; empty: it may not.
// It may not where a rule has found something else in the same alert.
func loweredBy(in escalation.Input, d escalation.Decision) string {
	known, level := in.Declared, in.Alert.Rule.Level
	switch {
	case len(d.Besides) > 0:
		return ""
	case refuted(in):
		return "Wazuh's count is wrong"
	case d.Wanted < escalation.Notify && in.Hollow():
		return "few of these requests were for secrets"
	case known.Job != "":
		return "it fits the declared job " + display.Word(known.Job, maxShown)
	case known.Ceremony:
		return "it is part of a declared ceremony"
	case known.Responder:
		return "the actor is a declared responder"
	case in.Seen.Baseline.Routine && level >= mailLevel && level < graveLevel && d.Wanted < escalation.Notify && len(d.Rested) == 0:
		return "the actor does this as a routine"
	}
	return ""
}

func refuted(in escalation.Input) bool {
	return in.Evidence != nil && in.Evidence.Verdict() == escalation.Refuted
}

// WazuhLevel is the level that the rules of Wazuh give an event (vault_rules_enriched.xml).
func (e Event) WazuhLevel() int {
	switch e.Kind {
	case KindEnriched:
		return max(e.Level, 3)
	case KindResponse:
		return responseLevel(e.Response)
	case KindApproval:
		return approvalLevel(e.Approval)
	case KindIntruder:
		return IntruderLevel
	case KindForeignSource, KindNoSources, KindHalted, KindResumed, KindCredential, KindUndelivered, KindSample:
		return 12
	case KindSilentLog:
		return max(e.Level, 12)
	case KindGap, KindFault, KindOtherManager, KindStore:
		return 10
	case KindNewcomers, KindRepeats:
		return 5
	case KindLedger, KindClosed, KindAcknowledged, KindCanary:
	}
	return 3
}

func responseLevel(r *Response) int {
	if r == nil {
		return 10
	}
	switch r.State {
	case "drilled":
		return 3
	case "dispatched":
		return 5
	case "enabled":
		return 8
	case "sealed", "proved", "unready":
		return 12
	case "failed", "partly", "unproved", "stuck", "reopened":
		return 14
	case "held", "cancelled":
		if strings.Contains(r.Detail, escalation.UnsealedSince) {
			return 12
		}
		return 8
	}
	return 10
}

func approvalLevel(a *Approval) int {
	if a == nil {
		return 14
	}
	switch a.State {
	case ApprovalDenied, ApprovalLapsed:
		return 12
	case ApprovalApproved:
		return 5
	}
	return 14
}

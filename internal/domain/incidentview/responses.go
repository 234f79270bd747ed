package incidentview

import (
	"cmp"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
)

func responsesOf(f *Facts) []Response {
	all := []Response{}
	for _, plan := range f.Plans {
		all = append(all, Response{
			ID: plan.ID, Action: plan.Action, Effect: plan.Effect, Text: responseText(plan.Action, plan.Effect), Detail: plan.Detail,
			At: cmp.Or(plan.Ended, plan.Began).UTC(),
		})
	}
	for _, a := range f.Approvals {
		all = append(all, Response{ID: a.ID, Action: a.Action, Effect: EffectPending, Text: responseText(a.Action, EffectPending),
			At: a.Asked.UTC()})
	}
	return all
}

func responseText(action escalation.Action, effect Effect) string {
	words := wordsOf[action]
	noun := event.Capitalize(words.noun)
	switch effect {
	case EffectActive:
		return words.done
	case EffectUndone:
		return words.undone
	case EffectPending:
		return noun + " needs approval"
	case EffectRunning:
		return noun + " is in progress"
	case EffectPartial:
		return noun + " is incomplete"
	case EffectFailed:
		return noun + " failed"
	case EffectCancelled:
	}
	return noun + " was cancelled"
}

package event

import (
	"cmp"
	"encoding/json"
	"slices"
)

// Wording is an event's sentence in parts, so that a message can lay it out. Wazuh and webhooks never get it: it stands
// beside the event in the outbox of a destination. Fields are only ever added.
type Wording struct {
	Headline string `json:"headline"`
	Text     string `json:"text"`            // the sentence without the next steps
	Steps    []Step `json:"steps,omitempty"` // empty: the event's field do has them
}

func (a account) wording() Wording {
	facts := account{lead: a.lead, did: a.did, when: a.when, extent: a.extent, why: a.why, response: a.response}
	return Wording{Headline: cmp.Or(a.lead, a.did), Text: facts.String(), Steps: a.next}
}

// beside returns an encoded event with the wording as a further member of its envelope.
func (w Wording) beside(body []byte) []byte {
	if w.Text == "" || len(body) == 0 {
		return body
	}
	w.Headline, w.Text = text(w.Headline), text(w.Text)
	encoded, _ := json.Marshal(w) // it has only strings
	return slices.Concat(body[:len(body)-1], []byte(`,"wording":`), encoded, []byte("}"))
}

package incident

import (
	"cmp"
	"strings"

	"custom-vault/internal/platform/display"
)

// maxActor bounds the name in a title, in bytes.
const maxActor = 80

// Title says what happened, and to which identity: "Stolen token: search-indexer".
func (i *Incident) Title() string {
	if i.IsOfDecoy() {
		return "Decoy credential used: " + display.Line(i.ActorName(), maxActor)
	}
	label := i.Type.Label()
	if tentative := i.Type.info().tentative; tentative != "" && i.Severity < High {
		label = tentative
	}
	return label + ": " + display.Word(i.ActorName(), maxActor)
}

// ActorName returns the name in the title. It is untrusted text.
func (i *Incident) ActorName() string {
	if address, isAnonymous := strings.CutPrefix(i.Subject, "address:"); isAnonymous {
		return cmp.Or(i.Actor, address)
	}
	return cmp.Or(i.Actor, i.Name)
}

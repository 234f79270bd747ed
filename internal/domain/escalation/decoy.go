package escalation

import (
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
)

// DecoyRule stands in place of a rule where a decoy credential was used. It is built in, so that a decoy works with any rules.
const DecoyRule = "decoy-credential"

const (
	decoySeverity  = 14 // no budget holds an event of this level back
	decoyTechnique = "T1552"
	maxDecoyPlace  = 200 // bytes
)

// DecoyReason says what the use of a decoy credential means.
func DecoyReason(used *alert.Decoy) string {
	return "the credential is a decoy that was planted only in " + display.Word(used.Place, maxDecoyPlace)
}

// pageForDecoy makes a decision page. It asks for no response and leaves no signal that could corroborate one: a decoy has
// nothing to revoke, and anyone who has seen it can send it.
func (d *Decision) pageForDecoy(used *alert.Decoy) {
	reasons := []string{DecoyReason(used)}
	d.Besides = slices.Concat(reasons, d.Besides)
	d.Silence = nil
	d.Action = max(d.Action, Notify)
	if d.Wanted > Notify { // for another reason
		d.Reasons = append(d.Reasons, reasons...)
		return
	}
	d.Wanted = Notify
	d.Rule = DecoyRule
	d.Severity = decoySeverity
	d.Reasons = reasons
	d.Evidence = nil
	d.References = []string{decoyTechnique}
	d.ByLevel = false
}

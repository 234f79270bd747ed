package event

import (
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
)

// DecoySteps says what to do after the use of a decoy credential.
func DecoySteps(record *alert.Record) []Step {
	steps := []Step{{
		Text:   "Treat " + display.Word(record.Decoy.Place, maxShown) + " as compromised, and rotate the real credentials there",
		Action: StepRepair,
	}}
	return append(steps, Step{
		Text: "Find out who is behind " + sourceName(SourceOf(record)), Action: StepInvestigate,
		Note: "The decoy opens nothing. A secret scanner that has found it may try it, too",
	})
}

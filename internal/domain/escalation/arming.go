package escalation

// EndsWithArming reports whether a guard holds only until an operator has armed a response, with all that this takes.
func EndsWithArming(guard string) bool {
	return guard == mode || guard == NoResponder || guard == observeOnlyGuard().Name || guard == drillGuard().Name
}

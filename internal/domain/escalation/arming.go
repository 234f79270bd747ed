package escalation

// EndsWithArming reports whether a guard holds only until an operator has armed a response, with all that this takes.
func EndsWithArming(guard string) bool {
	return MeansUnarmed(guard) || guard == NoResponder || guard == drillGuard().Name
}

// MeansUnarmed reports whether a guard holds because the configuration does not let a response run by itself.
func MeansUnarmed(guard string) bool { return guard == mode || guard == observeOnlyGuard().Name }

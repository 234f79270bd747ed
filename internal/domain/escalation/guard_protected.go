package escalation

func protectedGuard() Guard {
	return Guard{
		Name: "protected", Holds: holdProtected, When: deciding,
		What: "the actor is in declared.protected",
		Do:   ByHand,
	}
}

// holdProtected: operators have named whom no response may touch, such as the account for emergencies. A seal waits
// until Vault has named the entity. The other acts ask Vault again before they touch somebody.
func holdProtected(in Input, action Action) (string, bool) {
	if action == Seal && in.Declared.Unnamed {
		return "Vault has not confirmed the actor's name yet, so it may be in declared.protected", true
	}
	if name := in.Declared.Misnamed; name != "" {
		return "declared.protected has the name " + name + ", which matches no known identity and could mean this actor", true
	}
	return "the actor is protected (declared.protected)", in.Declared.Protected
}

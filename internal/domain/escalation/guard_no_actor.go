package escalation

import "custom-vault/internal/domain/identity"

func noActorGuard() Guard {
	return Guard{
		Name: "no-actor", Holds: holdNoActor, When: deciding,
		What: "the request carried no valid token",
		Do:   "block the address at the firewall",
	}
}

// holdNoActor: what anybody can cause without a valid token must never lead to an act. Nor must a line that names
// nobody.
func holdNoActor(in Input, _ Action) (string, bool) {
	switch in.Identity.Rung {
	case identity.RungNobody:
		return "the request had no valid token", true
	case identity.RungNone:
		return "the log does not identify the actor", true
	default:
		return "", false
	}
}

package escalation

import "fmt"

// mode is the name of the guard that leaves an act to the configuration, or to people.
const mode = "mode"

// doing names acts as things.
var doing = map[Action]string{Revoke: "revoking", Disable: "disabling", Seal: "the seal"}

func modeGuard() Guard {
	return Guard{
		Name: mode, Holds: holdMode, When: ordering,
		What: "the response is not armed, or has not been approved",
		Do:   "run enrich approvals to list pending approvals, or arm the response, such as decide.seal: armed; " + ByHand,
	}
}

// holdMode: an action that is not armed is only told, or waits until people approve it.
func holdMode(in Input, action Action) (string, bool) {
	_, asks := in.State.Approve[action]
	_, armed := in.State.Armed[action]
	switch {
	case asks && in.Approved, !asks && armed:
		return "", false
	case !asks:
		return fmt.Sprintf("%s is not armed (decide.%s is observe)", doing[action], action), true
	}
	reason := fmt.Sprintf("it needs approval (decide.%s is approve)", action)
	if why := in.notAsked(action); why != "" {
		reason += ", and " + why
	}
	return reason, true
}

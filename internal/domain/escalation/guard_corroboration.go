package escalation

import (
	"slices"
	"time"

	"custom-vault/internal/domain/observe"
)

// Bounds on signals that can corroborate one another.
const (
	corroborates = 12 // least severity
	keysUsed     = 15 // severity from which an anonymous caller has shown that he has the keys

	othersWithin = 15 * time.Minute // age up to which a signal about somebody else counts
)

func corroborationGuard() Guard {
	return Guard{
		Name: "corroboration", Holds: holdCorroboration, When: deciding,
		What: "there is only one signal; a seal needs two of level 12 or more, from different families",
		Do:   ByHand,
	}
}

// holdCorroboration: a seal is an outage, and the tool of whoever wants one. So it takes two signals that somebody
// cannot cause by one mistake or one forged file: of different families, about things that happened, known by two
// channels. The alert itself shows one of them. A rule may be set to act alone, and then says so wherever it appears.
func holdCorroboration(in Input, action Action) (string, bool) {
	if action != Seal || in.Asking == nil || in.Asking.Alone {
		return "", false
	}
	for _, found := range in.Asking.Found {
		if !counts(found) {
			continue
		}
		for _, other := range in.Asking.Around {
			if counts(other) && (other.Same || other.Age <= othersWithin) && other.Family != found.Family && twoChannels(found, other) {
				return "", false
			}
		}
	}
	return "a seal needs two high-severity signals of different kinds from independent sources, and there is only one", true
}

func counts(s observe.Signal) bool {
	return s.Done && s.Severity >= corroborates && (!s.Anonymous || s.Severity >= keysUsed)
}

// twoChannels reports whether each of two signals is known by a way of its own.
func twoChannels(a, b observe.Signal) bool {
	for _, way := range a.Channels {
		if slices.ContainsFunc(b.Channels, func(other string) bool { return other != way }) {
			return true
		}
	}
	return false
}

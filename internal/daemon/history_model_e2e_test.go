package daemon_test

import (
	"math/rand/v2"
	"slices"

	"custom-vault/internal/domain/incident"
)

// history is the model of one incident: an attacker with up to two tokens of bob, bob himself, and an operator.
// It follows the table of statuses in docs/incidents.md.
type history struct {
	used    map[string]bool // the attacker's tokens, by accessor
	revoked map[string]bool
	secrets map[string]bool // that the attacker has read

	requests     int // the attacker's
	disabled     bool
	wasReenabled bool // the attacker may log in again
	sealed       bool
	halted       bool
	acknowledged bool
	verdict      incident.Verdict // empty: the incident is not closed
}

func (h *history) status() incident.Status {
	isAllRevoked := len(h.revoked) == len(h.used)
	switch {
	case h.verdict != "":
		return incident.StatusClosed
	case h.sealed, h.disabled, isAllRevoked && !h.wasReenabled:
		return incident.StatusContained
	case len(h.revoked) > 0:
		return incident.StatusPartlyContained
	case h.acknowledged:
		return incident.StatusAcknowledged
	}
	return incident.StatusOpen
}

// move is one step of a history. Its argument is an accessor or a verdict.
type move struct{ kind, argument string }

var (
	attackersTokens = []string{"first", "second"}
	verdicts        = []incident.Verdict{"true", "false", "benign"}
	// Without it most histories would end the attack at once, and stay sealed or disabled.
	extraWeight = map[string]int{"attack": 3, "work": 3, "undo": 3, "unseal": 3, "resume": 2}
)

// nextMove picks one of the moves that Vault and the guards allow now.
func (h *history) nextMove(random *rand.Rand) move {
	var moves []move
	allow := func(isPossible bool, kind, argument string) {
		if isPossible {
			moves = append(moves, slices.Repeat([]move{{kind, argument}}, 1+extraWeight[kind])...)
		}
	}
	serves := !h.sealed && !h.disabled
	canRespond := !h.sealed && !h.halted
	for _, token := range attackersTokens {
		allow(serves && !h.revoked[token], "attack", token)
		allow(canRespond && h.used[token] && !h.revoked[token], "revoke", token)
	}
	allow(serves && !h.revoked["first"] && h.verdict == "", "work", "first")
	allow(canRespond && !h.disabled, "disable", "")
	allow(canRespond && h.disabled, "undo", "")
	allow(canRespond, "seal", "")
	allow(h.sealed, "unseal", "")
	allow(!h.halted, "halt", "")
	allow(h.halted, "resume", "")
	allow(h.verdict == "" && !h.acknowledged, "acknowledge", "")
	allow(random.IntN(2) == 0, "close", string(verdicts[random.IntN(len(verdicts))]))
	return moves[random.IntN(len(moves))]
}

// apply plays a move. secret is what an attack reads.
func (h *history) apply(m move, secret string) {
	switch m.kind {
	case "attack":
		h.used[m.argument] = true
		h.secrets[secret] = true
		h.requests++
		h.verdict = ""
	case "revoke":
		h.revoked[m.argument] = true
	case "disable":
		h.disabled = true
	case "undo":
		h.disabled = false
		h.wasReenabled = true
	case "seal", "unseal":
		h.sealed = m.kind == "seal"
	case "halt", "resume":
		h.halted = m.kind == "halt"
	case "acknowledge":
		h.acknowledged = true
	case "close":
		h.verdict = incident.Verdict(m.argument)
		h.acknowledged = false
	}
}

package config

import (
	"fmt"
	"slices"

	"custom-vault/internal/domain/escalation"
)

// Modes says what becomes of each response: armed, approve, observe, or off with observe_only.
type Modes struct {
	Seal    string `json:"seal"`
	Revoke  string `json:"revoke"`
	Disable string `json:"disable"`
}

func (m Modes) String() string {
	return fmt.Sprintf("revoke %s, disable %s, seal %s", m.Revoke, m.Disable, m.Seal)
}

// ByAction returns the modes by the name of each response.
func (m Modes) ByAction() map[string]string {
	return map[string]string{"seal": m.Seal, "revoke": m.Revoke, "disable": m.Disable}
}

// Modes are those in effect.
func (d Decide) Modes() Modes {
	return Modes{Seal: d.stateOf(d.Seal), Revoke: d.stateOf(d.Revoke), Disable: d.stateOf(d.Disable)}
}

func (d Decide) stateOf(mode Mode) string {
	switch {
	case d.ObserveOnly:
		return "off"
	case mode == ModeArmed, mode == ModeApprove:
		return string(mode)
	}
	return "observe"
}

// Armed lists the responses that rules carry out without asking.
func (d Decide) Armed() (armed []escalation.Action) {
	for action := escalation.Revoke; action <= escalation.Seal; action++ {
		if d.Modes().ByAction()[action.String()] == string(ModeArmed) {
			armed = append(armed, action)
		}
	}
	return armed
}

// SealState is the mode of the seal.
func (d Decide) SealState() string { return d.stateOf(d.Seal) }

// SealText says the same to a person.
func (d Decide) SealText() string { return stateTexts[d.SealState()] }

// ModesText says the mode of each response to a person.
func (d Decide) ModesText() string {
	m := d.Modes()
	return fmt.Sprintf("revoking is %s, disabling is %s, sealing is %s", stateTexts[m.Revoke], stateTexts[m.Disable], stateTexts[m.Seal])
}

var stateTexts = map[string]string{
	"off": "off (observe_only)", "armed": "ARMED", "approve": "subject to approval", "observe": "observed only",
}

// MaySeal reports whether a decision to seal can lead to a seal.
func (d Decide) MaySeal() bool {
	return !d.ObserveOnly && (d.Seal == ModeArmed || d.Seal == ModeApprove)
}

// AnyArmed reports whether any response is armed.
func (d Decide) AnyArmed() bool {
	return !d.ObserveOnly && slices.Contains([]Mode{d.Seal, d.Revoke, d.Disable}, ModeArmed)
}

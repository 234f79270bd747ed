package config

import "slices"

// SealState is what becomes of a decision to seal: armed, approve, observe or off.
func (d Decide) SealState() string {
	switch {
	case d.ObserveOnly:
		return "off"
	case d.Seal == ModeArmed, d.Seal == ModeApprove:
		return string(d.Seal)
	}
	return "observe"
}

// SealText says the same to a person.
func (d Decide) SealText() string {
	return map[string]string{
		"off": "off (observe_only)", "armed": "ARMED", "approve": "done when people approve it", "observe": "observed only",
	}[d.SealState()]
}

// MaySeal reports whether a decision to seal can lead to a seal.
func (d Decide) MaySeal() bool {
	return !d.ObserveOnly && (d.Seal == ModeArmed || d.Seal == ModeApprove)
}

// AnyArmed reports whether any response is armed.
func (d Decide) AnyArmed() bool {
	return !d.ObserveOnly && slices.Contains([]Mode{d.Seal, d.Revoke, d.Disable}, ModeArmed)
}

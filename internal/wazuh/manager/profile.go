package manager

import (
	"bytes"
	"fmt"
	"regexp"

	"custom-vault/internal/domain/alert"
)

// Profile is how much Wazuh writes about an ordinary request. Each record ends in the same rule under both.
type Profile string

// The profiles.
const (
	Full Profile = "full" // two alerts, each with the record twice: as fields, and as full_log
	Busy Profile = "busy" // one alert, about the response, with the fields
)

var (
	// A rule with no_log still counts for the frequency rules, and its children still make alerts.
	plainRequest = regexp.MustCompile(`<rule id="100611" [^>]*>\n`)
	// The rules of level 3 in which the responses to ordinary requests end.
	plainResponse = regexp.MustCompile(`<rule id="(?:100612|10062[6-9]|10087[0-2])" [^>]*>\n`)
	vaultGroups   = regexp.MustCompile(`(?m)^<group name="vault,`)
)

func profileIn(text []byte) Profile {
	if bytes.Contains(text, []byte(alert.GroupBusy+",")) {
		return Busy
	}
	return Full
}

// ChooseProfile takes what is wanted, else what the manager has.
func (i InstalledRules) ChooseProfile(wanted Profile) (Profile, error) {
	switch wanted {
	case "":
		return i.Profile, nil
	case Full, Busy:
		return wanted, nil
	}
	return "", fmt.Errorf("profile %q is neither %s nor %s", wanted, Full, Busy)
}

// set gives the rules in a text of ours their options. The group tells whoever reads an alert that a response without
// its request is no sign of a loss.
func (p Profile) set(text []byte) []byte {
	if p != Busy {
		return text
	}
	text = plainRequest.ReplaceAll(text, []byte("$0    <options>no_log</options>\n"))
	text = plainResponse.ReplaceAll(text, []byte("$0    <options>no_full_log</options>\n"))
	return vaultGroups.ReplaceAll(text, []byte("${0}"+alert.GroupBusy+","))
}

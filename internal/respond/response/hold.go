package response

import (
	"fmt"
	"time"

	"custom-vault/internal/platform/display"
)

// Hold is that one goal keeps an entity disabled, or is about to. Its JSON is stored: fields are only ever added.
type Hold struct {
	Plan      string    `json:"plan"`
	Cluster   string    `json:"cluster"`
	Entity    string    `json:"entity"`
	Namespace string    `json:"namespace,omitempty"`
	Name      string    `json:"name,omitempty"`
	Incident  string    `json:"incident,omitempty"`
	Until     time.Time `json:"until,omitzero"`      // when it is enabled again; zero: when a person does it
	Before    string    `json:"before,omitempty"`    // the entity's last_update_time before Vault was asked to disable it
	Sent      time.Time `json:"sent,omitzero"`       // when the last such request left that may arrive
	Unsent    bool      `json:"unsent,omitempty"`    // none may
	Changed   string    `json:"changed,omitempty"`   // its last_update_time after we have disabled it; empty: not confirmed yet
	Enabling  bool      `json:"enabling,omitempty"`  // Vault was asked, or is about to be, to enable it again
	UndoneBy  string    `json:"undone_by,omitempty"` // the person who wants it enabled
	Lifted    time.Time `json:"lifted,omitzero"`     // when a person has ended it: older evidence disables the entity no more
	Enabled   time.Time `json:"enabled,omitzero"`    // the entity's last_update_time, if it was enabled when the hold ended
	Rogue     bool      `json:"rogue,omitempty"`     // the attacker has created the login, so an undo of the incident leaves it
	Ended     time.Time `json:"ended,omitzero"`
	How       string    `json:"how,omitempty"` // it has ended
}

// How a hold can end. Rules 100986 and following go by these words.
const (
	endEnabled = "enabled"    // custom-vault has enabled the entity, and Vault says so
	endBefore  = "overtaken"  // somebody has enabled it before, or deleted it
	endLeft    = "left"       // somebody has changed it meanwhile, so it stays disabled until a person enables it
	endLonger  = "prolonged"  // another hold keeps it disabled
	endNever   = "not-needed" // it never came to be disabled
	endLost    = "given-up"   // the configuration has no way to enable it any more
)

// HoldEnds are all ways in which a hold can end.
func HoldEnds() []string {
	return []string{endEnabled, endBefore, endLeft, endLonger, endNever, endLost}
}

const holdExpired = "because its time is up"

// EndText says how it has ended that an entity was disabled, and what to do next.
func (h *Hold) EndText() (said, do string) {
	who := fmt.Sprintf("entity %s at Vault cluster %s", h.Entity, h.Cluster)
	if h.Name != "" {
		who = fmt.Sprintf("%s (entity %s) at Vault cluster %s", display.Word(h.Name, maxName), h.Entity, h.Cluster)
	}
	cause := holdExpired
	if h.UndoneBy != "" {
		cause = "at the request of " + display.Clip(display.Visible(h.UndoneBy), maxName)
	}
	switch h.How {
	case endEnabled:
		return fmt.Sprintf("custom-vault re-enabled %s, %s. Logins and tokens that were not revoked work again.", who, cause),
			"rotate the user's password, secret ID or key, so that the attacker cannot log in"
	case endLeft, endLost:
		why := "the entity has been modified since"
		if h.How == endLost {
			why = "the configuration has no token for this cluster any more (clusters[].responder_token_file)"
		}
		return fmt.Sprintf("The time is up for %s. But %s, so it stays disabled.", who, why),
			"if that is not intended, enable it as a Vault administrator: `vault write identity/entity/id/" + h.Entity + " disabled=false`"
	case endLonger:
		return fmt.Sprintf("Another response keeps %s disabled.", who), "nothing"
	case endNever:
		return fmt.Sprintf("%s was to be disabled, and never was.", who), "nothing"
	}
	return fmt.Sprintf("%s was enabled or deleted outside custom-vault.", who), "nothing"
}

// RogueText says why an undo of the incident has left the entity disabled.
func (h *Hold) RogueText() string {
	return fmt.Sprintf("%s (entity %s) stays disabled, because the attacker has created this login. To enable it: %s",
		display.Word(h.Name, maxName), h.Entity, display.Command("enrich", "undo", h.Entity))
}

package conn

import (
	"encoding/json"
	"fmt"
	"time"

	"custom-vault/internal/vault/vaultcluster"
)

// shortLife is the shortest life of a token that a daemon can work with: a Vault that is away for some minutes must not
// end it, and each login makes one more token.
const shortLife = 10 * time.Minute

// unfitFor says what makes the token of an AppRole role, or one from a file, unfit for a daemon, and which setting to
// change. It is empty for a good one. data is what auth/token/lookup-self answers.
func unfitFor(data vaultcluster.Fields, role bool) string {
	lifetime := data.Seconds("creation_ttl")
	if period := data.Seconds("period"); period > 0 {
		lifetime = period
	}
	if most := data.Seconds("explicit_max_ttl"); most > 0 {
		lifetime = min(lifetime, most)
	}
	switch {
	// While its last use is under way, Vault answers -1 (vault/token_store.go, tokenRevocationPending).
	case data["num_uses"] != nil && data["num_uses"] != json.Number("0") && role:
		return "the AppRole role makes tokens for a few requests only: set token_num_uses=0 on the role"
	case data["num_uses"] != nil && data["num_uses"] != json.Number("0"):
		return "the daemon's Vault token is good for a few requests only: issue one without a limit on its uses"
	case !role:
		return "" // that it ends is told by its own fault
	case data.Text("type") == "batch":
		return "the AppRole role makes batch tokens, which cannot be renewed: set token_type=service and token_period=24h on the role"
	case lifetime > 0 && lifetime < shortLife:
		return fmt.Sprintf("the AppRole role makes tokens that live for %v: set token_period=24h, token_max_ttl=0 and token_explicit_max_ttl=0 on the role", lifetime)
	case lifetime > 0 && !data.Yes("renewable"):
		return "the AppRole role makes tokens that cannot be renewed: set token_period=24h on the role"
	}
	return ""
}

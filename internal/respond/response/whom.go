package response

import "cmp"

// Whom is the token and the entity that a response is about, as far as they are known.
type Whom struct {
	Accessor     string `json:"accessor,omitempty"`      // raw
	AccessorHash string `json:"accessor_hash,omitempty"` // as the audit device wrote it
	Batch        string `json:"batch,omitempty"`         // id of a batch token in the credential graph
	Unhashed     bool   `json:"unhashed,omitempty"`      // a device hashes, and Vault has not told the hash
	Entity       string `json:"entity,omitempty"`        // id
	Namespace    string `json:"namespace,omitempty"`     // of the entity, as the audit log has it: team1/; empty: the root one
	Host         string `json:"host,omitempty"`          // the Wazuh agent on the machine that the requests came from; empty: none is known
}

// Token tells the token from the actor's other ones.
func (w Whom) Token() string { return cmp.Or(w.Accessor, w.AccessorHash) }

package leak

import (
	"time"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/usage"
)

// Report says whose a value is. It has neither the value nor a hash of it. Its JSON form is a contract: fields are only ever added.
type Report struct {
	Cluster    string      `json:"cluster"`
	Found      bool        `json:"found"`
	Secrets    []Secret    `json:"secrets"`              // those that still have the value come first
	Truncated  bool        `json:"truncated,omitempty"`  // more secrets have it
	Credential *Credential `json:"credential,omitempty"` // the value is a token or an AppRole secret id
	Decoy      *Decoy      `json:"decoy,omitempty"`
	// Since is from when on values can be found: a secret that was not read or written after it is not known.
	Since time.Time   `json:"since"`
	Gaps  []usage.Gap `json:"gaps"`  // in the log since then, the longest first
	Lines int         `json:"lines"` // of the input, which is looked up as one value
}

// Secret is a KV secret that has had the value.
type Secret struct {
	Path    string               `json:"path"`
	Fields  []string             `json:"fields"`
	Version int                  `json:"version,omitempty"` // the last that had the value
	State   fingerprint.Currency `json:"state"`
	Ended   time.Time            `json:"ended,omitzero"` // when the value was replaced or deleted
	Readers []Reader             `json:"readers"`        // of any version, the latest first
}

// Reader is an identity that has read a secret.
type Reader struct {
	Name    string    `json:"name"`
	Subject string    `json:"subject"`
	Bulk    bool      `json:"bulk,omitempty"`
	Reads   int64     `json:"reads"`
	First   time.Time `json:"first"`
	Last    time.Time `json:"last"`
	Address string    `json:"address,omitempty"` // of the last read
}

// State says whether a credential still works.
type State string

// The states.
const (
	Live      State = "live"
	Dead      State = "dead" // revoked or expired
	Unchecked State = "unknown"
)

// Credential is a token or a secret id.
type Credential struct {
	Kind      lineage.Kind `json:"kind"`
	Accessor  string       `json:"accessor,omitempty"` // of a service token, as the audit log has it
	Owner     string       `json:"owner"`              // an identity, or the role of a secret id
	Subject   string       `json:"subject,omitempty"`
	State     State        `json:"state"`
	Addresses []string     `json:"addresses"` // from which it was used
	// Graph has the credential with its ancestors, and what was made with it. A parent comes before its children.
	Graph     []Node `json:"graph"`
	Truncated bool   `json:"truncated,omitempty"`
	Revoke    string `json:"revoke,omitempty"` // the command that ends it
}

// Node is a credential in the graph.
type Node struct {
	Parent  int          `json:"parent"` // its index in the graph; -1 for the first node
	Kind    lineage.Kind `json:"kind"`
	Name    string       `json:"name,omitempty"` // an accessor, a lease id or a path
	Leaked  bool         `json:"leaked,omitempty"`
	Created time.Time    `json:"created,omitzero"`
	Address string       `json:"address,omitempty"` // from which it was created
}

// Decoy is the decoy that the value belongs to.
type Decoy struct {
	ID    string `json:"id"`
	Place string `json:"place"`
}

package ledger

// Assertion is a WebAuthn assertion for one act, with all that it takes to check it again: the challenge in ClientData is the SHA-256
// of Statement, and Signature is over AuthenticatorData followed by the SHA-256 of ClientData (WebAuthn level 3, 7.2).
type Assertion struct {
	Statement         []byte `json:"statement"`  // JSON: who, which act, and what they were shown
	Passkey           string `json:"passkey"`    // its id, as the entry of its registration has it
	PublicKey         string `json:"public_key"` // PEM
	AuthenticatorData []byte `json:"authenticator_data"`
	ClientData        []byte `json:"client_data"`
	Signature         []byte `json:"signature"`
}

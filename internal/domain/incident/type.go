package incident

import "slices"

// Type says what kind of attack an incident looks like. Types are stored, and appear in JSON.
type Type string

// The types. An incident of release 0.2.0 has none until it is read with its alerts.
const (
	PasswordGuessed       Type = "password-guessed"
	AccountTakeover       Type = "account-takeover"
	StolenToken           Type = "stolen-token"
	DecoyUsed             Type = "decoy-used"
	Impersonation         Type = "impersonation"
	CompromisedCredential Type = "compromised-credential"
	RootTokenGenerated    Type = "root-token-generated"
	AuditTampering        Type = "audit-tampering"
	Destruction           Type = "destruction"
	KeyExport             Type = "key-export"
	PrivilegeEscalation   Type = "privilege-escalation"
	Persistence           Type = "persistence"
	BulkRead              Type = "bulk-read"
	BulkKeyUse            Type = "bulk-key-use"
	CredentialAbuse       Type = "credential-abuse"
	RootTokenUsed         Type = "root-token-used"
	PasswordGuessing      Type = "password-guessing"
	Enumeration           Type = "enumeration"
	UnusualOrigin         Type = "unusual-origin"
	VaultSealed           Type = "vault-sealed"
	SensitiveChange       Type = "sensitive-change"
	Anomaly               Type = "anomaly"
)

type typeInfo struct {
	is      Type
	label   string
	isTheft bool
}

// types is in order of precedence: how the attacker got in, then what was done, then what was only tried.
var types = []typeInfo{
	{PasswordGuessed, "Password guessed", true},
	{AccountTakeover, "Account takeover", true},
	{StolenToken, "Stolen token", true},
	{DecoyUsed, "Decoy secret used", true},
	{Impersonation, "Machine identities impersonated", true},
	{CompromisedCredential, "Stolen credential", true},
	{RootTokenGenerated, "Root token generation", false},
	{AuditTampering, "Audit log tampering", false},
	{Destruction, "Data destruction", false},
	{KeyExport, "Export of keys or a snapshot", false},
	{PrivilegeEscalation, "Privilege escalation", false},
	{Persistence, "Backdoor access created", false},
	{BulkRead, "Bulk read of secrets", false},
	{BulkKeyUse, "Bulk decryption or signing", false},
	{CredentialAbuse, "Unusual credentials issued", false},
	{RootTokenUsed, "Root token used", false},
	{PasswordGuessing, "Password guessing", false},
	{Enumeration, "Enumeration of secrets", false},
	{UnusualOrigin, "Access from a new origin", false},
	{VaultSealed, "Vault sealed", false},
	{SensitiveChange, "Sensitive change", false},
	{Anomaly, "Anomalous activity", false},
}

// Types returns all types, in order of precedence.
func Types() []Type {
	all := make([]Type, len(types))
	for i, info := range types {
		all[i] = info.is
	}
	return all
}

// rank is the type's place in the table. An empty or unknown type comes last.
func (t Type) rank() int {
	if i := slices.IndexFunc(types, func(info typeInfo) bool { return info.is == t }); i >= 0 {
		return i
	}
	return len(types)
}

func (t Type) info() typeInfo { return types[min(t.rank(), len(types)-1)] }

// Label returns the words with which an incident's title begins.
func (t Type) Label() string { return t.info().label }

// IsTheft reports whether a credential is probably in an attacker's hands.
func (t Type) IsTheft() bool { return t.info().isTheft }

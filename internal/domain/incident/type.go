package incident

import "slices"

// Type says what kind of attack an incident looks like. Types are stored, and appear in JSON.
type Type string

// The types. An incident of release 0.2.0 has none, and is shown as an anomaly.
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
	is        Type
	label     string
	tentative string // the label while the severity is below high; empty: the same
	isTheft   bool
}

// Types lists all types.
func Types() []Type {
	all := make([]Type, len(types))
	for i, info := range types {
		all[i] = info.is
	}
	return all
}

// types is in order of precedence: how the attacker got in, then what was done, then what was only tried.
var types = []typeInfo{
	{is: PasswordGuessed, label: "Password guessed", isTheft: true},
	{is: AccountTakeover, label: "Account takeover", isTheft: true},
	{is: StolenToken, label: "Stolen token", tentative: "Possibly stolen token", isTheft: true},
	{is: DecoyUsed, label: "Decoy secret used", isTheft: true},
	{is: Impersonation, label: "Machine impersonation", isTheft: true},
	{is: CompromisedCredential, label: "Compromised credential", tentative: "Possibly compromised credential", isTheft: true},
	{is: RootTokenGenerated, label: "Root token generation"},
	{is: AuditTampering, label: "Audit log tampering"},
	{is: Destruction, label: "Data destruction"},
	{is: KeyExport, label: "Export of keys or a snapshot"},
	{is: PrivilegeEscalation, label: "Privilege escalation"},
	{is: Persistence, label: "Persistent access created"},
	{is: BulkRead, label: "Bulk read of secrets"},
	{is: BulkKeyUse, label: "Bulk decryption or signing"},
	{is: CredentialAbuse, label: "Unusual credentials issued"},
	{is: RootTokenUsed, label: "Root token used"},
	{is: PasswordGuessing, label: "Password guessing"},
	{is: Enumeration, label: "Enumeration of secrets"},
	{is: UnusualOrigin, label: "Access from a new origin"},
	{is: VaultSealed, label: "Vault sealed"},
	{is: SensitiveChange, label: "Sensitive change"},
	{is: Anomaly, label: "Anomalous activity"},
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

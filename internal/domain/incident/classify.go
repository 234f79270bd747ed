package incident

import (
	"cmp"
	"slices"

	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
)

// PagingLevel is the level from which a Wazuh rule, or a signal of ours, pages by itself.
const PagingLevel = 12

// Classify returns the type that one decided alert suggests. It is empty if no rule has anything to say about the alert.
func Classify(in *escalation.Input, d *escalation.Decision) Type {
	if d.Wanted < escalation.Watch && len(d.Rested) == 0 {
		return ""
	}
	if in.Alert.UsedDecoy() != nil {
		return DecoyUsed
	}
	candidates := slices.Concat(typesOfFindings(in), typesOfRows(in, d, PagingLevel), typesOfCount(in))
	if d.Wanted > escalation.Notify && slices.Contains(d.Implies, escalation.OtherHands) {
		candidates = append(candidates, CompromisedCredential)
	}
	if len(candidates) == 0 {
		candidates = slices.Concat(typesOfWeakFindings(in), typesOfRows(in, d, 0), []Type{Anomaly})
	}
	return slices.MinFunc(candidates, func(a, b Type) int { return a.rank() - b.rank() })
}

// typesOfFindings looks at the findings that page. A new origin together with another of them is a compromise.
func typesOfFindings(in *escalation.Input) (found []Type) {
	for _, f := range in.Seen.Findings {
		if f.Confidence >= detector.Medium {
			found = append(found, typeOfFinding(f, in))
		}
	}
	if slices.Contains(found, UnusualOrigin) && len(found) > 1 {
		found = append(found, CompromisedCredential)
	}
	return found
}

// typesOfWeakFindings claims less than the same findings would with more confidence.
func typesOfWeakFindings(in *escalation.Input) (found []Type) {
	for _, f := range in.Seen.Findings {
		switch f.Category() {
		case detector.Privilege:
			found = append(found, SensitiveChange)
		case detector.Credential:
			found = append(found, cmp.Or(weakCredentialTypes[f.Kind], UnusualOrigin))
		default:
			found = append(found, typeOfFinding(f, in))
		}
	}
	return found
}

var weakCredentialTypes = map[detector.Kind]Type{detector.PasswordGuessing: PasswordGuessing, detector.DormantToken: Anomaly}

var typesByKind = map[detector.Kind]Type{
	detector.TokenReplay:      StolenToken,
	detector.DormantToken:     StolenToken,
	detector.NewOrigin:        UnusualOrigin,
	detector.PasswordGuessing: PasswordGuessing,
	detector.ManyIdentities:   Impersonation,
	detector.Enumeration:      Enumeration,
	detector.BulkRead:         BulkRead,
	detector.BulkUse:          CredentialAbuse,
	detector.Destruction:      Destruction,
	detector.PrivilegeGain:    PrivilegeEscalation,
	detector.Persistence:      Persistence,
	detector.AuditTampering:   AuditTampering,
	detector.DecoyUse:         DecoyUsed,
}

func typeOfFinding(f detector.Finding, in *escalation.Input) Type {
	switch {
	case f.IsGuessedLogin():
		return PasswordGuessed
	case f.Kind == detector.BulkUse && !f.Updated: // only the request that adds to it says what is used
		return Anomaly
	case f.Kind == detector.BulkUse && in.Alert.Record != nil:
		request := endpoint.Of(in.Alert.Record)
		if request.Grave {
			return KeyExport
		}
		if request.Verb == endpoint.Use {
			return BulkKeyUse
		}
	}
	return cmp.Or(typesByKind[f.Kind], Anomaly)
}

var typesByCountedOperation = map[string]Type{"read": BulkRead, "delete": Destruction}

// typesOfCount looks at the article's frequency rules, which have no row.
func typesOfCount(in *escalation.Input) []Type {
	counted := in.Evidence
	if counted == nil || counted.Verdict() != escalation.Proved || in.Hollow() {
		return nil
	}
	if t, known := typesByCountedOperation[counted.Claim.Operation]; known {
		return []Type{t}
	}
	return nil
}

// typesByRow goes by the rows of docs/detections.md, or else by their letter.
var typesByRow = map[string]Type{
	"A": AuditTampering, "A9": Anomaly, "A11": SensitiveChange,
	"B": SensitiveChange, "B1": RootTokenUsed, "B2": RootTokenGenerated, "B3": RootTokenGenerated, "B5": KeyExport,
	"B6": VaultSealed, "B9": KeyExport, "B10": Destruction, "B12": KeyExport,
	"C": SensitiveChange, "C3": PrivilegeEscalation, "C5": PrivilegeEscalation, "C8": AccountTakeover, "C9": Persistence, "C10": Persistence,
	"D": SensitiveChange, "D1": BulkRead, "D2": Enumeration, "D3": Enumeration, "D5": DecoyUsed, "D8": KeyExport, "D12": StolenToken,
	"E":  Destruction,
	"F1": PasswordGuessing, "F2": PasswordGuessing, "F3": PasswordGuessed, "F5": StolenToken, "F8": UnusualOrigin, "F10": Enumeration,
	"G": SensitiveChange, "G3": StolenToken,
	"H": SensitiveChange, "H2": KeyExport, "H4": Anomaly, "H6": CredentialAbuse,
	"K": PrivilegeEscalation,
}

// typesOfRows looks at Wazuh's rule and at ours, from a level on.
func typesOfRows(in *escalation.Input, d *escalation.Decision, leastLevel int) (found []Type) {
	var rows []string
	isRefuted := in.Evidence != nil && in.Evidence.Verdict() == escalation.Refuted
	if in.Alert.Rule.Level >= leastLevel && !isRefuted {
		rows = escalation.RowsOf(in.Alert)
	}
	for _, signal := range d.Found {
		restatesFinding := slices.Contains(d.ByFindings, signal.Rule)
		if signal.Severity >= leastLevel && signal.Row != "" && !restatesFinding {
			rows = append(rows, signal.Row)
		}
	}
	for _, row := range rows {
		if t := cmp.Or(typesByRow[row], typesByRow[row[:1]]); t != "" {
			found = append(found, t)
		}
	}
	return found
}

// ActorOf returns whom a title names for an alert.
func ActorOf(in *escalation.Input) string {
	who, record := &in.Identity, in.Alert.Record
	switch {
	case record == nil:
		return cmp.Or(in.Alert.Agent.Name, string(in.Alert.Agent.ID))
	case who.Owner != nil:
		return who.Owner.Name
	case who.Rung == identity.RungNobody:
		return cmp.Or(record.From(), "unknown client")
	}
	name := who.Name()
	isUnnamed := who.Entity == nil && name == "token" // Vault's default display name
	switch {
	case !isUnnamed:
		return name
	case escalation.KindOf(*who) == "root":
		return "root"
	}
	return cmp.Or(who.Accessor, name)
}

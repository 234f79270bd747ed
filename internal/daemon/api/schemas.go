package api

import (
	"maps"
	"reflect"
	"slices"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/leak"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/respond/response"
)

// The tables of this file are keyed by Go type. Generated clients use the schemas' names, so a name never changes:
// after renaming a type, change only its key.

type answerSchema struct{ name, description string }

// answerSchemas has each struct that an answer of a public route contains.
var answerSchemas = map[string]answerSchema{
	"api.Failure":                {"Error", "An error, for a client that sends Accept: application/json."},
	"service.Said":               {"Result", "What was done, as a sentence."},
	"service.Status":             {"Status", "The daemon's health and state."},
	"health.Fault":               {"HealthProblem", "A failed health check, with its fix."},
	"config.Modes":               {"Modes", "The mode of each response: observe, approve or armed."},
	"budget.Status":              {"NotificationBudget", "Today's use of the notification budget."},
	"service.Source":             {"AlertSource", "A source of alerts, with its backlog."},
	"service.Outbox":             {"Outbox", "The events that are on their way to Wazuh."},
	"service.Responses":          {"ResponseCounts", "How many responses are waiting and running."},
	"service.Cluster":            {"ClusterStatus", "The daemon's connection to a Vault cluster."},
	"baseline.Progress":          {"LearningProgress", "How much of a cluster's activity is learned."},
	"coverage.Lack":              {"MissingSignal", "A signal that detection lacks, with the cost and the fix."},
	"service.AuditStream":        {"AuditStream", "Whether the audit records arrive completely."},
	"service.AuditAgent":         {"AuditAgent", "Until when an agent's records are verified as complete."},
	"loss.Loss":                  {"AuditGap", "A period in which audit records were lost."},
	"service.Manager":            {"Manager", "A manager of a high availability group."},
	"service.Takeover":           {"Takeover", "Whether a follower could become the leader."},
	"approval.Approval":          {"Approval", "A request to approve a response."},
	"response.Proposal":          {"Proposal", "The response that an approval covers."},
	"response.ProposedNode":      {"ProposedNode", "A node that a seal would reach, with its transports."},
	"approval.Person":            {"Approver", "A user who requests or answers an approval."},
	"approval.Answer":            {"Vote", "One approver's answer."},
	"access.Basis":               {"VoteBasis", "Where an approver's right came from."},
	"service.Halting":            {"HaltResult", "The result of a halt or a resume."},
	"service.BulkClosed":         {"ClosedIncidents", "The incidents that were closed."},
	"casefile.Checklist":         {"Checklist", "What an incident leaves to revoke or rotate."},
	"casefile.Item":              {"ChecklistItem", "A credential or secret to revoke or rotate."},
	"escalation.Silence":         {"Silence", "A silence of an identity, a rule or both."},
	"baseline.View":              {"Baseline", "What is usual for an identity."},
	"baseline.Item":              {"BaselineItem", "A network, client, activity or folder in a baseline."},
	"response.Preview":           {"SealPreview", "What a seal or a drill would do."},
	"service.Condition":          {"Prerequisite", "One prerequisite of a seal, and whether it is met."},
	"response.Standing":          {"ResponseState", "The progress and result of a response."},
	"response.NodeStanding":      {"TargetState", "The state of one node, token or entity in a response."},
	"service.Prospect":           {"RevocationPreview", "What a revocation or a disable would do."},
	"service.Destination":        {"Destination", "A notification destination, with its deliveries."},
	"service.Sample":             {"TestDelivery", "The result of a test notification."},
	"service.Overview":           {"Overview", "Pending approvals, active responses and the clusters."},
	"service.Measure":            {"ActiveMeasure", "An active seal, disable, halt or silence."},
	"service.Vitals":             {"ClusterVitals", "A cluster's last known seal state and canary."},
	"service.NodeVitals":         {"NodeVitals", "A node's last known state: unsealed, sealed or silent."},
	"casefile.Queue":             {"Queue", "A page of the incidents that need an operator."},
	"casefile.QueueCounts":       {"QueueCounts", "The incidents of the time range by severity, each counted up to 1,000."},
	"incidentview.Header":        {"IncidentHeader", "An incident's type, title, severity and status."},
	"service.LedgerPage":         {"LedgerPage", "A page of the ledger, the newest entry first."},
	"service.NumberedEntry":      {"LedgerEntry", "An entry of the ledger."},
	"ledger.Assertion":           {"PasskeyAssertion", "A passkey's signature of an action."},
	"casefile.Page":              {"IncidentPage", "A page of incidents and observations, the newest first."},
	"casefile.Row":               {"IncidentRow", "An incident in a list."},
	"service.Case":               {"Incident", "All that is known of an incident. Begin with view."},
	"incidentview.View":          {"IncidentView", "An incident as every surface shows it."},
	"incidentview.Actor":         {"IncidentIdentity", "The identity that an incident is about."},
	"incidentview.Totals":        {"Totals", "The counts of the suspect requests. Each secret counts once."},
	"incidentview.Origin":        {"Origin", "An address and client of suspect requests."},
	"incidentview.Evidence":      {"Evidence", "A finding, with the observed and the usual value."},
	"incidentview.Secret":        {"ExposedSecret", "A secret that a suspect request has read."},
	"incidentview.FirstResponse": {"FirstResponse", "When a rule first asked for a response."},
	"incidentview.Response":      {"IncidentResponse", "A response to an incident, with its present effect."},
	"incidentview.Credential":    {"Credential", "A node of the credential graph."},
	"event.Step":                 {"NextStep", "What to do next, as a typed action."},
	"incidentview.Verdict":       {"IncidentVerdict", "The latest verdict on an incident."},
	"incidentview.Comment":       {"Comment", "An operator's comment."},
	"casefile.Actor":             {"Actor", "Who acted, with the result of the lookup in Vault."},
	"identity.Identity":          {"Identity", "What Vault and the audit record say of an actor."},
	"identity.JWT":               {"JWT", "An external token that a request carried."},
	"identity.Token":             {"Token", "A token's properties, without its value."},
	"identity.Login":             {"Login", "The login that a token comes from."},
	"identity.Entity":            {"Entity", "A Vault entity."},
	"identity.Alias":             {"Alias", "An entity's name at an auth method."},
	"identity.Group":             {"Group", "A Vault group."},
	"identity.Policies":          {"Policies", "The policies of a token and its entity."},
	"identity.Reach":             {"Reach", "What a token is allowed to do."},
	"identity.Owner":             {"TokenOwner", "The last known user of a dead token."},
	"casefile.Requests":          {"RequestCounts", "An incident's requests by outcome."},
	"casefile.Place":             {"Address", "An address with its requests."},
	"casefile.Why":               {"Decision", "The rule and reasons of an incident's decision."},
	"casefile.Step":              {"TextStep", "A step that was taken or is advised, as text."},
	"casefile.Remaining":         {"RemainingCredential", "A credential that still works after a response."},
	"casefile.Verdict":           {"VerdictRecord", "A verdict, with the number of later alerts."},
	"casefile.Path":              {"RequestedPath", "A path with the outcomes of its requests."},
	"casefile.Token":             {"IncidentToken", "A token that was used or created in an incident."},
	"casefile.Moment":            {"TimelineEntry", "An entry of an incident's timeline."},
	"casefile.Related":           {"RelatedIncident", "A related incident, and how it is related."},
	"casefile.Sign":              {"Finding", "A finding, with the action that it led to."},
	"casefile.Comparison":        {"BaselineComparison", "An incident's activity beside the baseline."},
	"casefile.Traits":            {"ComparedItems", "The unusual and the usual items of one class."},
	"casefile.Earlier":           {"EarlierIncident", "An earlier incident that bears on this one."},
	"casefile.Certificate":       {"Certificate", "The signed proof of a seal."},
	"service.Profile":            {"IdentityProfile", "An identity with its baseline and incidents."},
	"casefile.Trust":             {"Trust", "The responses that rules asked for, with the verdicts."},
	"casefile.ActionTrust":       {"ActionTrust", "The evidence for arming one response."},
	"casefile.Verdicts":          {"VerdictCounts", "Incidents by verdict."},
	"casefile.RuleTrust":         {"RuleTrust", "One rule's incidents by verdict."},

	"service.SecretList":           {"SecretPage", "A page of the secrets that were used, by path."},
	"service.IdentityList":         {"IdentityPage", "A page of the identities that sent requests, by name."},
	"service.IdentityUsage":        {"IdentityUsage", "The secrets, roles and policies that an identity has used."},
	"usage.SecretReport":           {"SecretReport", "Who has used a secret or a folder, and who could."},
	"usage.Use":                    {"SecretUse", "How one identity has used the secrets of a report in one way."},
	"usage.Summary":                {"SecretSummary", "The use of one secret, by all identities."},
	"usage.Rights":                 {"SecretAccess", "The policies that give access to a secret."},
	"usage.Grant":                  {"PolicyGrant", "A policy that gives access, with its holders."},
	"usage.Holder":                 {"PolicyHolder", "An identity whose token had a policy."},
	"usage.Coverage":               {"UsageCoverage", "The period that an answer is based on, with its gaps."},
	"usage.Gap":                    {"UsageGap", "A period for which the usage index may lack requests."},
	"usage.UnusedReport":           {"UnusedReport", "What was not used in a period."},
	"usage.Unused":                 {"UnusedItem", "A secret, entity, role, secret id or policy that was not used."},
	"usage.Identity":               {"IdentitySummary", "The requests of one identity, summed up."},
	"usage.Row":                    {"UsageRow", "How one identity has used one path in one way."},
	"leak.Report":                  {"LeakReport", "What a leaked value belongs to. It has neither the value nor a hash."},
	"leak.Secret":                  {"LeakedSecret", "A secret that has held the value."},
	"leak.Reader":                  {"SecretReader", "An identity that has read a secret."},
	"leak.Credential":              {"LeakedCredential", "The token or secret id that the value is."},
	"leak.Node":                    {"LeakedCredentialNode", "A node of a leaked credential's graph."},
	"leak.Decoy":                   {"LeakedDecoy", "The decoy that the value belongs to."},
	"service.Decoy":                {"Decoy", "A decoy, without its credential."},
	"service.CreatedDecoy":         {"CreatedDecoy", "A new decoy. Its credential is shown only this once."},
	"service.BulkReader":           {"BulkReader", "An identity that may read a decoy secret without being an attacker."},
	"service.DecoyTest":            {"DecoyTest", "The result of using a decoy."},
	"incidentview.Rotation":        {"Rotation", "Whether an exposed secret has a new value."},
	"incidentview.RotationSummary": {"RotationSummary", "How many exposed secrets are rotated."},
}

type requestSchema struct {
	name, description string
	required          []string
}

// requestSchemas has the body of each public route.
var requestSchemas = map[string]requestSchema{
	"service.Reason":      {"HaltRequest", "The reason for a halt or a resume.", nil},
	"service.Closing":     {"CloseRequest", "A verdict on an incident.", []string{"verdict", "why"}},
	"service.BulkClosing": {"BulkCloseRequest", "One verdict on several incidents.", []string{"ids", "verdict", "why"}},
	"service.Assignment":  {"AssignRequest", "An incident's new assignee.", nil},
	"service.Comment":     {"CommentRequest", "A new comment.", []string{"text"}},
	"service.Ticks":       {"RotateRequest", "The checklist items to mark as done.", nil},
	"escalation.Silence":  {"SilenceRequest", "A new silence. It needs subject, rule or both.", []string{"until", "why"}},
	"service.Resetting":   {"ResetRequest", "The reason for resetting a baseline.", []string{"why"}},
	"response.Command":    {"SealRequest", "A seal or a drill. A seal needs why. The token determines by.", []string{"action"}},
	"service.Revoking":    {"RevokeRequest", "The token to revoke, or the entity to disable.", []string{"whom", "why"}},
	"service.Undoing":     {"UndoRequest", "The incident, response or entity to undo a disable for.", []string{"of"}},
	"service.Leaked":      {"LeakRequest", "A value of at most 64 KiB to look up.", []string{"value"}},
	"service.NewDecoy":    {"DecoyRequest", "A new decoy for one place.", []string{"place"}},
}

// enums returns the values of each type that has a closed set.
func enums() map[reflect.Type][]string {
	all := map[reflect.Type][]string{
		reflect.TypeFor[escalation.Action](): append(escalation.Record.Choices(), escalation.Drill.String(), escalation.Follow.String()),
		reflect.TypeFor[incident.Severity](): {
			incident.Low.String(), incident.Medium.String(), incident.High.String(), incident.Critical.String(),
		},
	}
	addEnum(all, incident.Types()...)
	addEnum(all, incident.Attack, incident.FalseAlarm, incident.Benign)
	addEnum(all, incident.StatusOpen, incident.StatusAcknowledged, incident.StatusPartlyContained, incident.StatusContained,
		incident.StatusClosed)
	addEnum(all, incidentview.NeedApproval, incidentview.NeedAction, incidentview.NeedTriage, incidentview.NeedFollowUp,
		incidentview.NeedNothing)
	addEnum(all, incidentview.EffectPending, incidentview.EffectRunning, incidentview.EffectActive, incidentview.EffectPartial,
		incidentview.EffectFailed, incidentview.EffectUndone, incidentview.EffectCancelled)
	addEnum(all, incidentview.Live, incidentview.Revoked, incidentview.Expired, incidentview.Disabled)
	addEnum(all, event.StepApprove, event.StepRevoke, event.StepDisable, event.StepSeal, event.StepUndo, event.StepResume,
		event.StepRotate, event.StepClose, event.StepBlock, event.StepInvestigate, event.StepRepair)
	addEnum(all, casefile.Waiting, casefile.Responding, casefile.Partly, casefile.Contained, casefile.Open, casefile.Watched,
		casefile.Closed)
	addEnum(all, catalog.Error, catalog.Warning, catalog.Info, catalog.Note)
	addEnum(all, coverage.Addresses, coverage.UserAgent, coverage.History, coverage.Records)
	addEnum(all, response.Met, response.Expired, response.Withdrawn)
	addEnum(all, usage.UnusedKinds()...)
	addEnum(all, usage.OpRead, usage.OpWrite, usage.OpDelete, usage.OpIssue, usage.OpUse, usage.OpLogin, usage.OpCreate, usage.OpPresent,
		usage.OpHold, usage.OpGrant)
	addEnum(all, usage.Idle, usage.NeverUsed, usage.BulkOnly, usage.HeldOnly)
	addEnum(all, usage.ByText, usage.ByTemplate, usage.ByLog)
	addEnum(all, usage.GapSilent, usage.GapLost)
	addEnum(all, decoy.Kinds()...)
	addEnum(all, leak.Live, leak.Dead, leak.Unchecked)
	addEnum(all, fingerprint.StillCurrent, fingerprint.Replaced, fingerprint.Deleted, fingerprint.Undetermined)
	addEnum(all, fingerprint.Pending, fingerprint.Rotated, fingerprint.Unchanged, fingerprint.Partial, fingerprint.Unverified,
		incidentview.ByAttacker)
	for _, status := range slices.Sorted(maps.Keys(errorKinds)) {
		addEnum(all, errorKinds[status].code)
	}
	return all
}

func addEnum[T ~string](all map[reflect.Type][]string, values ...T) {
	t := reflect.TypeFor[T]()
	for _, value := range values {
		all[t] = append(all[t], string(value))
	}
}

package escalation

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/observe"
)

// Facts is what a condition may name: the tag expr is the name, the tag doc stands in docs/rules.md. Its values are
// texts that attackers have chosen, or counts of them: data to an expression, never part of one.
type Facts struct {
	Rule        RuleFacts     `expr:"rule" doc:"The Wazuh rule that raised the alert."`
	Kind        string        `expr:"kind" doc:"audit (a record of the audit log), operational (a line of the server's log), report (of vault-seal), unread (a line of Vault's logs that custom-vault does not understand) or other."`
	Operation   string        `expr:"operation" doc:"create, read, update, patch, delete, list, scan or help."`
	Path        string        `expr:"path" doc:"The path without dots and empty parts. Where Vault has two names for one thing, this is the newer one: sys/policies/acl/x, not sys/policy/x."`
	Unclean     bool          `expr:"unclean" doc:"The path had dots, empty parts or a trailing slash, so Vault checked its policies for one path and used another."`
	Outcome     string        `expr:"outcome" doc:"done, denied, failed, or asked: the record is of the request, and another record has the answer."`
	Cut         bool          `expr:"cut" doc:"The audit record is truncated. An empty fact may have been in the missing part."`
	Login       bool          `expr:"login" doc:"The request is an attempt to log in."`
	Administers bool          `expr:"administers" doc:"The request changes Vault's configuration, identities or auth methods. Everyday requests below sys/, such as renewing a lease or checking capabilities, do not count."`
	Created     bool          `expr:"entity_created" doc:"Vault made a new entity for this login."`
	LogRaw      bool          `expr:"log_raw" doc:"The request adds an audit device that logs secrets in plaintext."`
	Unreviewed  bool          `expr:"unreviewed" doc:"The request writes a policy, and its text differs from the one in declared.policies."`
	Mount       string        `expr:"mount" doc:"Path of the mount, such as secret/ or auth/userpass/."`
	MountType   string        `expr:"mount_type" doc:"Type of the mount, such as kv, transit, userpass."`
	Namespace   string        `expr:"namespace" doc:"Path of the namespace; empty for the root namespace."`
	Address     string        `expr:"address" doc:"Address that the request came from. Behind a load balancer in declared.balancers it is the client's address, or empty if Vault does not log X-Forwarded-For."`
	UserAgent   string        `expr:"user_agent" doc:"The client's User-Agent. A client can send any value."`
	Message     string        `expr:"message" doc:"Message of a line of the server's log."`
	Time        TimeFacts     `expr:"time" doc:"When it happened, by Vault's clock and in the time zone declared.zone."`
	Endpoint    EndpointFacts `expr:"endpoint" doc:"The classification of the request, for all built-in engines and auth methods."`
	Granting    []string      `expr:"granting" doc:"Policies that allowed the request."`

	Network string `expr:"network" doc:"Name of the known network (declared.networks) that contains the address; empty if none does."`
	Outside bool   `expr:"outside" doc:"Known networks are configured, and none contains the address."`
	AtHome  bool   `expr:"at_home" doc:"The actor is a user or a machine on a usual network, and the token is not in use on another. For a machine it must be a known network. The owner shares the entity, and so its signals, with an attacker."`
	Honey   bool   `expr:"honey" doc:"The request accesses a decoy (declared.honey_paths), through any endpoint of its secrets engine."`
	Refuted bool   `expr:"refuted" doc:"A frequency rule raised the alert, and the daemon has counted fewer requests than the rule claims."`

	Declared declared.Known  `expr:"declared" doc:"How the request matches the allowlist (the configuration section declared)."`
	Actor    ActorFacts      `expr:"actor" doc:"Who acted."`
	Last1m   observe.Span    `expr:"last_1m" doc:"What the actor did within the last minute."`
	Last5m   observe.Span    `expr:"last_5m" doc:"The same within 5 minutes."`
	Last10m  observe.Span    `expr:"last_10m" doc:"The same within 10 minutes."`
	Last1h   observe.Span    `expr:"last_1h" doc:"The same within an hour."`
	Usual    observe.Usual   `expr:"usual" doc:"What the actor does on an ordinary day."`
	New      observe.Novelty `expr:"new" doc:"What the actor did not use within the last 30 days."`
	Pattern  observe.Pattern `expr:"pattern" doc:"Patterns that span several records."`
	Baseline baseline.Facts  `expr:"baseline" doc:"How a response record compares with the baselines of the actor, its role and the site."`
	Findings FindingFacts    `expr:"findings" doc:"The findings that this request has created or added to, of its session or of all sessions of the actor. Repeats of earlier days are left out."`

	Signals  []observe.Signal  `expr:"signals" doc:"What rules found about the actor within the last 24 hours, also in the present alert. A rule that names signals, around, weight or families is checked only if the present alert is a signal by itself."`
	Around   []observe.Signal  `expr:"around" doc:"The same about all actors of the cluster, but earlier signals only from severity 8 on."`
	Weight   int               `expr:"weight" doc:"Sum of the severities in signals."`
	Families []string          `expr:"families" doc:"Different families in signals. Signals below severity 8 do not count."`
	Signs    baseline.Sentence `expr:"signs" doc:"The same families in words, for a reason."`

	Session SessionFacts `expr:"session" doc:"The request's session: one login with its descendants, used from one subnet."`
}

// RuleFacts is the Wazuh rule of the alert.
type RuleFacts struct {
	ID     string   `expr:"id" doc:"Id of the rule in docs/detections.md, such as 100617, even if the rules of custom-vault have other ids on your manager."`
	Level  int      `expr:"level" doc:"Level of the rule, 0 to 15."`
	Groups []string `expr:"groups" doc:"Groups of the rule."`
	Rows   []string `expr:"rows" doc:"Rows of the table in docs/detections.md that the rule detects, such as A1."`
}

// EndpointFacts is what a request is.
type EndpointFacts struct {
	Verb  string `expr:"verb" doc:"take (a stored secret), mint (a credential), use (a key), list, survey (settings), write, destroy, grant (rights or logins), configure, hide (what is logged), login or other. Empty without an audit record."`
	Kind  string `expr:"kind" doc:"What is handled, in the plural, such as secrets, credentials, certificates, decryptions, keys, snapshots, policies, logins, mounts or settings."`
	Asset string `expr:"asset" doc:"The secret, role or key with its namespace and mount, the same through all its endpoints: secret/app/db for secret/data/app/db and secret/destroy/app/db."`
	Grave bool   `expr:"grave" doc:"A single such request exposes a key or all of Vault: an export, a snapshot, raw storage, a certificate without a role."`
}

// TimeFacts is what people read on a clock and in a calendar.
type TimeFacts struct {
	Hour int    `expr:"hour" doc:"The hour, 0 to 23. Outside office hours: time.hour < 8 or time.hour >= 18 or time.day in [\"sat\", \"sun\"]."`
	Day  string `expr:"day" doc:"The day of the week: mon, tue, wed, thu, fri, sat or sun."`
}

// ActorFacts is who acted.
type ActorFacts struct {
	Name             string        `expr:"name" doc:"The login name, or else the token's display name, which the token's creator can choose."`
	Entity           string        `expr:"entity" doc:"Id of the entity; empty if there is none."`
	Rung             string        `expr:"rung" doc:"How the daemon identified the actor: accessor, hash, entity, record, nobody or none (docs/identity.md)."`
	Confirmed        bool          `expr:"confirmed" doc:"Vault has confirmed the identity."`
	Anonymous        bool          `expr:"anonymous" doc:"The request had no valid token, or the record was truncated before the token."`
	Kind             string        `expr:"kind" doc:"root (the token may do everything), person or machine. The auth method tells people from machines; empty if it does not."`
	Method           string        `expr:"method" doc:"Type of the auth method with which the actor logs in, such as approle."`
	Policies         []string      `expr:"policies" doc:"All policies of the token and the entity."`
	TokenPolicies    []string      `expr:"token_policies" doc:"Policies of the token."`
	IdentityPolicies []string      `expr:"identity_policies" doc:"Policies of the entity and its groups."`
	Groups           []string      `expr:"groups" doc:"Names of the entity's groups."`
	Powers           []string      `expr:"powers" doc:"What the token may do, according to Vault: root-equivalent, can seal, and more."`
	Batch            bool          `expr:"batch" doc:"The token is a batch token. Vault cannot revoke it."`
	Orphan           bool          `expr:"orphan" doc:"The token is an orphan token."`
	Age              time.Duration `expr:"age" doc:"Age of the token. Compare it with duration(\"24h\"). 0 if the daemon does not know it."`
}

// setFromAlert replaces all facts by those that an alert brings with it.
func (f *Facts) setFromAlert(a *alert.Alert, place declared.Place) {
	*f = Facts{}
	f.Rule = RuleFacts{ID: a.Rule.ID, Level: a.Rule.Level, Groups: a.Rule.Groups, Rows: RowsOf(a)}
	f.Kind = string(a.Kind)
	f.Network = place.Network
	f.Outside = place.Outside
	f.Honey = place.Honey
	f.Time.Hour, f.Time.Day = place.Zone.Clock(EvidenceTime(a))
	if a.Operational != nil {
		f.Message = a.Operational.Message
	}
	if a.Record != nil {
		f.addRecord(a.Record)
	}
}

func (f *Facts) addRecord(record *alert.Record) {
	path, unclean := record.UsedPath()
	f.Path = alert.CleanPath(path)
	f.Unclean = unclean
	f.Operation = record.Operation
	f.Outcome = string(record.Outcome())
	f.Cut = record.Cut
	f.Login = record.Login()
	f.Administers = administers(f.Operation, f.Path)
	f.Created = record.Auth.EntityCreated
	f.Unreviewed = record.Unreviewed
	if record.LogRaw != "" {
		f.LogRaw, _ = strconv.ParseBool(record.LogRaw) // as Vault does
	}
	f.Mount = record.MountPoint
	f.MountType = record.MountType
	f.Namespace = record.Namespace
	f.Address = record.From()
	f.UserAgent = record.UserAgent
	f.Granting = record.Auth.GrantingPolicies
	request := endpoint.Of(record)
	f.Endpoint = EndpointFacts{Verb: request.Verb.String(), Kind: request.Kind, Asset: request.Asset, Grave: request.Grave}
}

// setFromInput replaces all facts by those of a decision's input. It works in place, because Facts has several kilobytes.
func (f *Facts) setFromInput(in *Input) {
	f.setFromAlert(in.Alert, in.Place)
	seen := &in.Seen
	f.Actor = actorFacts(in)
	f.Declared = in.Declared
	f.Refuted = in.refuted()
	f.Last1m = seen.Last1m
	f.Last5m = seen.Last5m
	f.Last10m = seen.Last10m
	f.Last1h = seen.Last1h
	f.Usual = seen.Usual
	f.New = seen.New
	f.Pattern = seen.Pattern
	f.Baseline = seen.Baseline
	f.Findings = findingFacts(seen.Findings.News())
	f.Session = sessionFacts(seen)
	if in.Alert.Record != nil {
		settled := f.Actor.Kind == "person" || (f.Actor.Kind == "machine" && !f.Outside) // people work at home, too
		moved := f.New.Lately || f.Pattern.TwoNetworks || in.Declared.Elsewhere
		f.AtHome = settled && !moved
	}
}

// Paths of Vault's settings: those of auth methods, and those below sys/ and identity/ to which ordinary users and the web
// interface write.
var (
	authSettings = regexp.MustCompile(`^auth/.+/(role|roles|users|groups|map|certs|config)(/|$)`)
	selfService  = regexp.MustCompile(`^sys/(capabilities(-self)?|wrapping|tools|renew|leases/(renew|lookup|revoke)|mfa/validate|` +
		`internal/ui|control-group/request)(/|$)|^identity/(lookup/|oidc/(introspect$|provider/[^/]+/))`)
)

func administers(operation, path string) bool {
	writes := operation == "create" || operation == "update" || operation == "patch" || operation == "delete"
	if !writes {
		return false
	}
	switch top, _, nested := strings.Cut(path, "/"); top {
	case "sys", "identity":
		return nested && !selfService.MatchString(path)
	case "auth":
		return authSettings.MatchString(path)
	}
	return false
}

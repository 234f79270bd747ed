package alert

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"
)

// Record is what an audit record of Vault says (vault: audit/types.go).
type Record struct {
	Cut     bool          `json:",omitempty"` // a part is missing: the record was cut, glued to another one or flooded on its way. What is empty may be that part
	Type    string        `json:",omitempty"` // request or response; empty when a flooded record lost it
	Time    time.Time     // Vault's clock, less Ahead
	Undated bool          `json:",omitempty"` // the record has no key time, and Time is that of the alert
	Ahead   time.Duration `json:",omitempty"` // by how much Vault's clock runs ahead of the manager's, if that is known and matters; see SetClock
	Error   string        `json:",omitempty"` // Vault's own words; some failures have only Response.Failed

	OpenBao        bool `json:",omitempty"` // a built-in mount of OpenBao has handled the request
	Forwarded      bool `json:",omitempty"` // Error is no failure: a standby has forwarded the request, and the active node logs it again
	MaybeForwarded bool `json:",omitempty"` // Error is the same for a forwarded request and for a wrong one

	RequestID           string   `json:",omitempty"` // the same in the request's and the response's record
	Operation           string   `json:",omitempty"`
	Path                string   `json:",omitempty"`
	MountType           string   `json:",omitempty"`
	MountPoint          string   `json:",omitempty"`
	MountClass          string   `json:",omitempty"`
	Namespace           string   `json:",omitempty"`
	RemoteAddress       string   `json:",omitempty"` // as Vault saw it: a load balancer's, if there is one
	ForwardedFor        []string `json:",omitempty"` // X-Forwarded-For, where the audit log has it: the last address is the latest proxy's word
	Client              Client   `json:",omitzero"`
	UserAgent           string   `json:",omitempty"`
	ClientID            string   `json:",omitempty"`
	ClientToken         string   `json:",omitempty"` // hashed
	ClientTokenAccessor string   `json:",omitempty"`
	WrapTTL             int64    `json:",omitempty"` // seconds
	Items               int      `json:",omitempty"` // that a request wants to have decrypted
	Unwraps             string   `json:",omitempty"` // hash of the wrapping token that the request opens, wraps again or looks up
	Disables            bool     `json:",omitempty"` // the request disables an entity
	Detaches            bool     `json:",omitempty"` // the request for a token says no_parent, or chooses the token's entity
	Serial              string   `json:",omitempty"` // of a certificate that is issued or revoked; hashed by default

	// For the credential graph, which keeps what it needs of them.
	SecretID     string `json:"-"` // hash of the one that a login presents
	SetsPassword bool   `json:"-"`

	// Of a login, to tell which account Vault has locked out.
	MountAccessor string `json:"-"`
	RoleID        string `json:"-"` // hashed by default

	LogRaw     string `json:",omitempty"` // of an audit device that is added: whether it writes secrets in clear. It may be hashed; see Hides
	Policy     string `json:",omitempty"` // text of a policy that is written: hashed, else its TextSum
	Unreviewed bool   `json:",omitempty"` // somebody has compared it, and it is not the text that was reviewed

	Payload Payload `json:"-"` // for fingerprints; empty in a scan

	Decoy *Decoy `json:",omitempty"` // nil: the request presents no decoy credential

	HasAuth  bool     `json:",omitempty"`
	Auth     Auth     `json:",omitzero"`
	Response Response `json:",omitzero"`
}

// Auth is the token under which the request ran; in a login's response the token that was issued.
type Auth struct {
	Accessor         string            `json:",omitempty"`
	ClientToken      string            `json:",omitempty"` // hashed
	DisplayName      string            `json:",omitempty"`
	EntityID         string            `json:",omitempty"`
	EntityCreated    bool              `json:",omitempty"`
	Metadata         map[string]string `json:",omitempty"` // what is no text stands there as JSON, behind display.JSONMark
	Policies         []string          `json:",omitempty"`
	TokenPolicies    []string          `json:",omitempty"`
	IdentityPolicies []string          `json:",omitempty"`
	TokenType        string            `json:",omitempty"`
	TokenTTL         time.Duration     `json:",omitempty"`
	IssueTime        time.Time
	RemainingUses    int      `json:",omitempty"`
	Judged           bool     `json:",omitempty"` // policy_results is there
	Allowed          bool     `json:",omitempty"`
	GrantingPolicies []string `json:",omitempty"`
}

// Response is what of the answer matters: failures, and tokens that it hands out.
type Response struct {
	Failed           bool     `json:",omitempty"` // data.error or data.errors is there; the text is hashed
	AuthAccessor     string   `json:",omitempty"`
	AuthPolicies     []string `json:",omitempty"`
	AuthEntityID     string   `json:",omitempty"`
	AuthDisplayName  string   `json:",omitempty"`
	AuthTTL          int64    `json:",omitempty"` // seconds; not shown of a wrapped token
	WrapAccessor     string   `json:",omitempty"` // the wrapping token's
	WrapToken        string   `json:",omitempty"` // hash of the wrapping token
	WrappedAccessor  string   `json:",omitempty"` // that of the token inside
	WrapCreationPath string   `json:",omitempty"`
	LeaseID          string   `json:",omitempty"` // of credentials that Vault has made
	Keys             int      `json:",omitempty"` // names that a list has shown, whether they are written down or only their number

	// For the credential graph, which keeps what it needs of them.
	AuthToken        string    `json:"-"` // hash of a batch token
	SecretID         string    `json:"-"` // hash
	SecretIDAccessor string    `json:"-"`
	TTL              int64     `json:"-"` // of a secret id or an identity token, in seconds
	Expires          time.Time `json:"-"` // of a certificate

	// For the usage index.
	HasData     bool `json:"-"` // the answer holds data, and not only the status of a deleted version
	Unversioned bool `json:"-"` // the data is a secret of KV version 1
}

// HashPrefix is how an audit device marks a hashed value.
const HashPrefix = "hmac-sha256:"

// Hashed reports whether a value was hashed by the audit device.
func Hashed(value string) bool { return strings.HasPrefix(value, HashPrefix) }

func newRecord(doc object) *Record {
	request, response := objectOf(doc.get("request")), objectOf(doc.get("response"))
	r := recordFrom(doc, request, response, newAuth(objectOf(doc.get("auth"))))
	r.readPayload(request, response)
	return r
}

func recordFrom(doc, request, response object, auth Auth) *Record {
	headers := objectOf(request.get("headers"))
	r := &Record{
		Type:                text(doc.get("type"), maxName),
		Time:                stamp(doc.get("time")),
		Error:               text(doc.get("error"), maxText),
		RequestID:           text(request.get("id"), maxName),
		Operation:           text(request.get("operation"), maxName),
		Path:                text(request.get("path"), maxPath),
		MountType:           text(request.get("mount_type"), maxName),
		MountPoint:          text(request.get("mount_point"), maxPath),
		MountClass:          text(request.get("mount_class"), maxName),
		Namespace:           text(request.get("namespace").get("path"), maxPath),
		RemoteAddress:       text(request.get("remote_address"), maxName),
		ForwardedFor:        forwardedFor(headers.get("x-forwarded-for")),
		UserAgent:           strings.Join(list(headers.get("user-agent")), ", "),
		ClientID:            text(request.get("client_id"), maxName),
		ClientToken:         text(request.get("client_token"), maxName),
		ClientTokenAccessor: text(request.get("client_token_accessor"), maxName),
		WrapTTL:             bounded(request.get("wrap_ttl").integer(), maxSeconds),
		OpenBao:             strings.HasSuffix(text(request.get("mount_running_version"), maxName), "+builtin.bao"),
		HasAuth:             doc.get("auth").isObject(),
		Auth:                auth,
	}
	r.Undated = r.RequestID != "" && !doc.get("time").exists()
	if r.MountType == "transit" && strings.Contains(r.Path, "/decrypt/") {
		r.Items = max(1, lengthOf(request.get("data").get("batch_input")))
	}
	if r.MountType == "pki" {
		r.Serial = cmp.Or(text(response.get("data").get("serial_number"), maxName), text(request.get("data").get("serial_number"), maxName))
	}
	r.readWritten(request.get("data"))
	if strings.Contains(r.Path, "/login") {
		r.MountAccessor = text(request.get("mount_accessor"), maxName)
		r.RoleID = text(request.get("data").get("role_id"), maxName)
	}
	r.relative()
	if len(response) > 0 {
		r.readResponse(response)
	}
	r.readForwarding()
	return r
}

func (r *Record) readResponse(response object) {
	data, auth, wrap := objectOf(response.get("data")), objectOf(response.get("auth")), objectOf(response.get("wrap_info"))
	r.Response = Response{
		Failed:           data.get("error").exists() || data.get("errors").exists(),
		AuthAccessor:     text(auth.get("accessor"), maxName),
		AuthPolicies:     list(auth.get("policies")),
		AuthEntityID:     text(auth.get("entity_id"), maxName),
		AuthDisplayName:  text(auth.get("display_name"), maxName),
		AuthTTL:          bounded(auth.get("token_ttl").integer(), maxSeconds),
		WrapAccessor:     text(wrap.get("accessor"), maxName),
		WrappedAccessor:  text(wrap.get("wrapped_accessor"), maxName),
		WrapCreationPath: text(wrap.get("creation_path"), maxPath),
		LeaseID:          text(response.get("secret").get("lease_id"), maxPath),
	}
	r.Response.Unversioned = r.MountType == "kv" && len(data) > 0 && response.get("secret").isObject()
	r.Response.HasData = r.Response.Unversioned || (len(data) > 0 && !data.get("http_status_code").exists())
	if r.Response.WrapAccessor != "" {
		r.Response.WrapToken = HashOf(text(wrap.get("token"), maxName))
	}
	if r.Operation == "list" || r.Operation == "scan" {
		r.Response.Keys = lengthOf(data.get("keys"))
	}
	if r.Response.AuthAccessor == "" {
		r.Response.AuthToken = HashOf(text(auth.get("client_token"), maxName))
	}
	r.readIssued(data)
}

// readIssued reads the credentials in an answer that are no tokens.
func (r *Record) readIssued(data object) {
	switch {
	case r.MountType == "approle", r.Unwraps != "":
		r.Response.SecretID = HashOf(text(data.get("secret_id"), maxName))
		r.Response.SecretIDAccessor = text(data.get("secret_id_accessor"), maxName)
		r.Response.TTL = bounded(data.get("secret_id_ttl").integer(), maxSeconds)
	case r.MountType == "identity":
		r.Response.TTL = bounded(data.get("ttl").integer(), maxSeconds)
	case r.MountType == "pki":
		if expires := bounded(data.get("expiration").integer(), maxUnixSeconds); expires > 0 {
			r.Response.Expires = time.Unix(expires, 0).UTC()
		}
	}
}

// maxUnixSeconds lies in the year 8307.
const maxUnixSeconds = 200_000_000_000

// readWritten reads what is written, where that matters.
func (r *Record) readWritten(data value) {
	switch {
	case r.Path == "sys/wrapping/unwrap", r.Path == "sys/wrapping/rewrap", r.Path == "sys/wrapping/lookup":
		r.Unwraps = HashOf(cmp.Or(text(data.get("token"), maxName), r.Auth.ClientToken))
	case r.MountType == "approle":
		r.SecretID = HashOf(text(data.get("secret_id"), maxName))
	case r.MountType == "userpass":
		given := data.get("password").exists() || data.get("password_hash").exists()
		r.SetsPassword = given && strings.Contains(r.Path, "/users/")
	case strings.HasPrefix(r.Path, "identity/entity"):
		r.Disables = data.get("disabled").boolean()
	case r.CreatesToken():
		for name, given := range data.members() { // Vault takes a text for a flag, too, and that is hashed
			key := strings.ToLower(string(name))
			r.Detaches = r.Detaches || key == "no_parent" && string(given) != "false" || key == "entity_alias" && string(given) != `""`
		}
	case strings.HasPrefix(r.Path, "sys/audit/"):
		r.LogRaw = text(data.get("options").get("log_raw"), maxName)
	case strings.HasPrefix(r.Path, "sys/policy/"), strings.HasPrefix(r.Path, "sys/policies/acl/"):
		for _, key := range []string{"policy", "rules"} { // the second one is the older name
			if policy := string(data.get(key).plain()); Hashed(policy) {
				r.Policy = text(data.get(key), maxName)
			} else if policy != "" {
				r.Policy = TextSum(policy)
			}
		}
	}
}

// HashOf hashes a token unless the audit device has: one with log_raw writes it in clear.
func HashOf(token string) string {
	if token == "" || Hashed(token) {
		return token
	}
	return TextSum(token)
}

// TextSum stands for a long text. Blanks around it make no difference.
func TextSum(text string) string {
	sum := sha256.Sum256([]byte(strings.TrimSpace(text)))
	return "sha256:" + hex.EncodeToString(sum[:])
}

// Hides says whether it matters what stands behind a hash of the record.
func (r *Record) Hides() bool {
	return r != nil && r.Outcome() == Done && (Hashed(r.LogRaw) || r.Policy != "")
}

// lengthOf is how long a list was, of which a device may have written the length alone (elide_list_responses).
func lengthOf(list value) int {
	if !list.isArray() {
		return int(bounded(list.integer(), maxCount))
	}
	n := 0
	for range list.items() {
		n++
	}
	return n
}

// cut marks a record of which a part is missing. Tokens that it hands out are not believed then: if the next record was
// glued to it, they may be that one's.
func (r *Record) cut(cut bool) {
	if cut {
		r.Cut, r.Undated, r.Response = true, false, Response{Failed: r.Response.Failed}
		r.Payload = Payload{}
	}
}

func newAuth(auth object) Auth {
	results := auth.get("policy_results")
	a := Auth{
		Accessor:         text(auth.get("accessor"), maxName),
		ClientToken:      text(auth.get("client_token"), maxName),
		DisplayName:      text(auth.get("display_name"), maxName),
		EntityID:         text(auth.get("entity_id"), maxName),
		EntityCreated:    auth.get("entity_created").boolean(),
		Metadata:         pairs(auth.get("metadata")),
		Policies:         list(auth.get("policies")),
		TokenPolicies:    list(auth.get("token_policies")),
		IdentityPolicies: list(auth.get("identity_policies")),
		TokenType:        text(auth.get("token_type"), maxName),
		TokenTTL:         time.Duration(bounded(auth.get("token_ttl").integer(), maxSeconds)) * time.Second,
		IssueTime:        stamp(auth.get("token_issue_time")),
		RemainingUses:    int(bounded(auth.get("remaining_uses").integer(), maxSeconds)),
		Judged:           results.isObject(),
		Allowed:          results.get("allowed").boolean(),
	}
	for policy := range results.get("granting_policies").items() {
		// The first element is always {"type":""}: a bug of Vault's, so policies without a name are none.
		if name := text(policy.get("name"), maxName); name != "" {
			if a.GrantingPolicies = append(a.GrantingPolicies, name); len(a.GrantingPolicies) == maxList {
				break
			}
		}
	}
	return a
}

// maxSeconds keeps a number of seconds from an alert within what a time.Duration holds (about 292 years).
const maxSeconds = 1 << 33

func bounded(n, limit int64) int64 { return max(0, min(n, limit)) }

// stamp takes a time that a clock may show. JSON has no years above 9999, and a token may end centuries later.
func stamp(v value) time.Time {
	t, err := time.Parse(time.RFC3339Nano, string(v.plain()))
	if err != nil || t.Year() < 1970 || t.Year() > 9000 {
		return time.Time{}
	}
	return t
}

// Outcome is how a request went, as far as this one record tells.
type Outcome string

// The outcomes.
const (
	Asked  Outcome = "asked"  // a request's record without an error, or a forwarded one; another record has the answer
	Done   Outcome = "done"   // a response without an error
	Denied Outcome = "denied" // refused by policy, or for want of a valid token
	Failed Outcome = "failed" // any other error
)

// Outcome tells how the request went. A denied call leaves two records that both say so.
func (r *Record) Outcome() Outcome {
	switch {
	case r.Auth.Judged && !r.Auth.Allowed:
		return Denied
	case r.Forwarded, r.MaybeForwarded:
		return Asked
	case r.Error != "" && (!r.HasAuth && !r.Cut || strings.Contains(r.Error, "permission denied")):
		return Denied
	case r.Error != "" || r.Response.Failed:
		return Failed
	case r.Type == "response":
		return Done
	}
	return Asked
}

// mount is the path of the mount. It is missing where nothing is mounted, and in records of old (2020): for an auth
// method the first two parts of the path must do then, unless somebody's token was sent along.
func (r *Record) mount() string {
	if r.MountPoint != "" || r.ClientToken+r.ClientTokenAccessor != "" || !strings.HasPrefix(r.Path, "auth/") {
		return r.MountPoint
	}
	method, _, _ := strings.Cut(strings.TrimPrefix(r.Path, "auth/"), "/")
	return "auth/" + method + "/"
}

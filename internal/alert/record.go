package alert

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"

	"github.com/tidwall/gjson"
)

// Record is what an audit record of Vault says (vault: audit/types.go).
type Record struct {
	Cut   bool          `json:",omitzero"` // a part is missing: the record was cut, glued to another one or flooded on its way. What is empty may be that part
	Type  string        `json:",omitzero"` // request or response; empty when a flooded record lost it
	Time  time.Time     // Vault's clock, less Ahead
	Ahead time.Duration `json:",omitzero"` // by how much Vault's clock runs ahead of the manager's, if that is known and matters; see SetClock
	Error string        `json:",omitzero"` // Vault's own words; some failures have only Response.Failed

	RequestID           string   `json:",omitzero"` // the same in the request's and the response's record
	Operation           string   `json:",omitzero"`
	Path                string   `json:",omitzero"`
	MountType           string   `json:",omitzero"`
	MountPoint          string   `json:",omitzero"`
	MountClass          string   `json:",omitzero"`
	Namespace           string   `json:",omitzero"`
	RemoteAddress       string   `json:",omitzero"` // as Vault saw it: a load balancer's, if there is one
	ForwardedFor        []string `json:",omitzero"` // X-Forwarded-For, where the audit log has it: the last address is the latest proxy's word
	Client              Client   `json:",omitzero"`
	UserAgent           string   `json:",omitzero"`
	ClientID            string   `json:",omitzero"`
	ClientToken         string   `json:",omitzero"` // hashed
	ClientTokenAccessor string   `json:",omitzero"`
	WrapTTL             int64    `json:",omitzero"` // seconds
	Items               int      `json:",omitzero"` // that a request wants to have decrypted
	Unwraps             string   `json:",omitzero"` // hash of the wrapping token that the request opens, wraps again or looks up
	Disables            bool     `json:",omitzero"` // the request disables an entity
	Serial              string   `json:",omitzero"` // of a certificate that is issued or revoked; hashed by default

	LogRaw     string `json:",omitzero"` // of an audit device that is added: whether it writes secrets in clear. It may be hashed; see Hides
	Policy     string `json:",omitzero"` // text of a policy that is written: hashed, else its TextSum
	Unreviewed bool   `json:",omitzero"` // somebody has compared it, and it is not the text that was reviewed

	HasAuth  bool     `json:",omitzero"`
	Auth     Auth     `json:",omitzero"`
	Response Response `json:",omitzero"`
}

// Auth is the token under which the request ran; in a login's response the token that was issued.
type Auth struct {
	Accessor         string            `json:",omitzero"`
	ClientToken      string            `json:",omitzero"` // hashed
	DisplayName      string            `json:",omitzero"`
	EntityID         string            `json:",omitzero"`
	EntityCreated    bool              `json:",omitzero"`
	Metadata         map[string]string `json:",omitzero"` // what is no text stands there as JSON, behind display.JSONMark
	Policies         []string          `json:",omitzero"`
	TokenPolicies    []string          `json:",omitzero"`
	IdentityPolicies []string          `json:",omitzero"`
	TokenType        string            `json:",omitzero"`
	TokenTTL         time.Duration     `json:",omitzero"`
	IssueTime        time.Time
	RemainingUses    int      `json:",omitzero"`
	Judged           bool     `json:",omitzero"` // policy_results is there
	Allowed          bool     `json:",omitzero"`
	GrantingPolicies []string `json:",omitzero"`
}

// Response is what of the answer matters: failures, and tokens that it hands out.
type Response struct {
	Failed           bool     `json:",omitzero"` // data.error or data.errors is there; the text is hashed
	AuthAccessor     string   `json:",omitzero"`
	AuthPolicies     []string `json:",omitzero"`
	AuthEntityID     string   `json:",omitzero"`
	AuthDisplayName  string   `json:",omitzero"`
	WrapAccessor     string   `json:",omitzero"` // the wrapping token's
	WrapToken        string   `json:",omitzero"` // hash of the wrapping token
	WrappedAccessor  string   `json:",omitzero"` // that of the token inside
	WrapCreationPath string   `json:",omitzero"`
	LeaseID          string   `json:",omitzero"` // of credentials that Vault has made
	Keys             int      `json:",omitzero"` // names that a list has shown, whether they are written down or only their number
}

// HashPrefix is how an audit device marks a hashed value.
const HashPrefix = "hmac-sha256:"

// Hashed reports whether a value was hashed by the audit device.
func Hashed(value string) bool { return strings.HasPrefix(value, HashPrefix) }

func newRecord(doc object) *Record {
	request, response := objectOf(doc.get("request")), doc.get("response")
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
		Namespace:           text(request.get("namespace").Get("path"), maxPath),
		RemoteAddress:       text(request.get("remote_address"), maxName),
		ForwardedFor:        forwardedFor(request.get("headers").Get("x-forwarded-for")),
		UserAgent:           strings.Join(list(request.get("headers").Get("user-agent")), ", "),
		ClientID:            text(request.get("client_id"), maxName),
		ClientToken:         text(request.get("client_token"), maxName),
		ClientTokenAccessor: text(request.get("client_token_accessor"), maxName),
		WrapTTL:             bounded(request.get("wrap_ttl").Int(), maxSeconds),
		HasAuth:             doc.get("auth").IsObject(),
		Auth:                newAuth(objectOf(doc.get("auth"))),
	}
	if r.MountType == "transit" && strings.Contains(r.Path, "/decrypt/") {
		r.Items = max(1, lengthOf(request.get("data").Get("batch_input")))
	}
	if r.MountType == "pki" {
		r.Serial = cmp.Or(text(response.Get("data.serial_number"), maxName), text(request.get("data").Get("serial_number"), maxName))
	}
	r.readWritten(request.get("data"))
	r.relative()
	r.Response = Response{
		Failed:           response.Get("data.error").Exists() || response.Get("data.errors").Exists(),
		AuthAccessor:     text(response.Get("auth.accessor"), maxName),
		AuthPolicies:     list(response.Get("auth.policies")),
		AuthEntityID:     text(response.Get("auth.entity_id"), maxName),
		AuthDisplayName:  text(response.Get("auth.display_name"), maxName),
		WrapAccessor:     text(response.Get("wrap_info.accessor"), maxName),
		WrappedAccessor:  text(response.Get("wrap_info.wrapped_accessor"), maxName),
		WrapCreationPath: text(response.Get("wrap_info.creation_path"), maxPath),
		LeaseID:          text(response.Get("secret.lease_id"), maxPath),
	}
	if r.Response.WrapAccessor != "" {
		r.Response.WrapToken = hashOf(text(response.Get("wrap_info.token"), maxName))
	}
	if r.Operation == "list" || r.Operation == "scan" {
		r.Response.Keys = lengthOf(response.Get("data.keys"))
	}
	return r
}

// readWritten reads what is written, where that matters.
func (r *Record) readWritten(data gjson.Result) {
	switch {
	case r.Path == "sys/wrapping/unwrap", r.Path == "sys/wrapping/rewrap", r.Path == "sys/wrapping/lookup":
		r.Unwraps = hashOf(cmp.Or(text(data.Get("token"), maxName), r.Auth.ClientToken))
	case strings.HasPrefix(r.Path, "identity/entity"):
		r.Disables = data.Get("disabled").Bool()
	case strings.HasPrefix(r.Path, "sys/audit/"):
		r.LogRaw = text(data.Get("options.log_raw"), maxName)
	case strings.HasPrefix(r.Path, "sys/policy/"), strings.HasPrefix(r.Path, "sys/policies/acl/"):
		for _, key := range []string{"policy", "rules"} { // the second one is the older name
			if policy := data.Get(key).String(); Hashed(policy) {
				r.Policy = text(data.Get(key), maxName)
			} else if policy != "" {
				r.Policy = TextSum(policy)
			}
		}
	}
}

// hashOf hashes a token unless the audit device has: one with log_raw writes it in clear.
func hashOf(token string) string {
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
func lengthOf(list gjson.Result) int {
	if !list.IsArray() {
		return int(bounded(list.Int(), maxCount))
	}
	n := 0
	list.ForEach(func(gjson.Result, gjson.Result) bool { n++; return true })
	return n
}

// cut marks a record of which a part is missing. Tokens that it hands out are not believed then: if the next record was
// glued to it, they may be that one's.
func (r *Record) cut(cut bool) {
	if cut {
		r.Cut, r.Response = true, Response{Failed: r.Response.Failed}
	}
}

func newAuth(auth object) Auth {
	results := auth.get("policy_results")
	a := Auth{
		Accessor:         text(auth.get("accessor"), maxName),
		ClientToken:      text(auth.get("client_token"), maxName),
		DisplayName:      text(auth.get("display_name"), maxName),
		EntityID:         text(auth.get("entity_id"), maxName),
		EntityCreated:    auth.get("entity_created").Bool(),
		Metadata:         pairs(auth.get("metadata")),
		Policies:         list(auth.get("policies")),
		TokenPolicies:    list(auth.get("token_policies")),
		IdentityPolicies: list(auth.get("identity_policies")),
		TokenType:        text(auth.get("token_type"), maxName),
		TokenTTL:         time.Duration(bounded(auth.get("token_ttl").Int(), maxSeconds)) * time.Second,
		IssueTime:        stamp(auth.get("token_issue_time")),
		RemainingUses:    int(bounded(auth.get("remaining_uses").Int(), maxSeconds)),
		Judged:           results.IsObject(),
		Allowed:          results.Get("allowed").Bool(),
	}
	results.Get("granting_policies").ForEach(func(_, policy gjson.Result) bool {
		// The first element is always {"type":""}: a bug of Vault's, so policies without a name are none.
		if name := text(policy.Get("name"), maxName); name != "" {
			a.GrantingPolicies = append(a.GrantingPolicies, name)
		}
		return len(a.GrantingPolicies) < maxList
	})
	return a
}

// maxSeconds keeps a number of seconds from an alert within what a time.Duration holds (about 292 years).
const maxSeconds = 1 << 33

func bounded(n, limit int64) int64 { return max(0, min(n, limit)) }

// stamp takes a time that a clock may show. JSON has no years above 9999, and a token may end centuries later.
func stamp(v gjson.Result) time.Time {
	t, err := time.Parse(time.RFC3339Nano, v.String())
	if err != nil || t.Year() < 1970 || t.Year() > 9000 {
		return time.Time{}
	}
	return t
}

// Outcome is how a request went, as far as this one record tells.
type Outcome string

// The outcomes.
const (
	Asked  Outcome = "asked"  // a request's record without an error; its response is another record
	Done   Outcome = "done"   // a response without an error
	Denied Outcome = "denied" // refused by policy, or for want of a valid token
	Failed Outcome = "failed" // any other error
)

// Outcome tells how the request went. A denied call leaves two records that both say so.
func (r *Record) Outcome() Outcome {
	switch {
	case r.Auth.Judged && !r.Auth.Allowed:
		return Denied
	case r.Error != "" && (!r.HasAuth && !r.Cut || strings.Contains(r.Error, "permission denied")):
		return Denied
	case r.Error != "" || r.Response.Failed:
		return Failed
	case r.Type == "response":
		return Done
	}
	return Asked
}

// mfaPath is where a login ends that asks for a second factor.
const mfaPath = "sys/mfa/validate"

// Login reports whether the record is of an attempt to log in: it then has no actor but the one that it makes. Auth
// backends of every kind log in at login, or below it, on their mount (userpass, approle, ldap, cert, jwt …). A login
// elsewhere in the path is a name that somebody gave: a user or a role called login has an actor who changed it.
func (r *Record) Login() bool {
	if r.Operation != "update" && r.Operation != "create" { // which a plugin can make of it
		return false
	}
	if r.Path == mfaPath {
		return true
	}
	mount := r.mount()
	return strings.HasPrefix(mount, "auth/") && mount != "auth/token/" && r.MountType != "token" &&
		strings.HasPrefix(strings.TrimPrefix(r.Path, mount)+"/", "login/")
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

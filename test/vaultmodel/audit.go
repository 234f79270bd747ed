package vaultmodel

import (
	"strconv"
	"strings"
	"time"
)

// Operation is what the audit log calls the kind of a request.
type Operation string

// The operations.
const (
	OpRead   Operation = "read"
	OpList   Operation = "list"
	OpCreate Operation = "create"
	OpUpdate Operation = "update"
	OpDelete Operation = "delete"
)

const (
	sealPath       = "sys/seal"
	unwrapPath     = "sys/wrapping/unwrap"
	revokeSelfPath = "auth/token/revoke-self"
	entityPath     = "identity/entity/id/"
)

// LongKey stands for a metadata key of 70,000 bytes. Wazuh cuts a record inside it.
const LongKey = "kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk"

// Exchange is a request and its answer. Indexes that do not apply are None.
type Exchange struct {
	Number int
	At     time.Duration
	Caller
	Operation Operation
	Path      string
	Answer    Answer
	// Accepted says that the caller's token was valid and its entity enabled. UsesLeft is its limit before the request.
	Accepted bool
	UsesLeft int

	Issued TokenID // by a login, a creation or an unwrap
	Spec   TokenSpec
	Target TokenID // of a lookup or a revocation
	// Credential is made, or used to log in.
	Credential    int
	Entity        int
	EntityCreated bool
	Disables      *bool
	Lease         int
}

func (v *Vault) newExchange(c Caller, operation Operation, path string) Exchange {
	v.requests++
	e := Exchange{
		Number: v.requests, At: v.Now, Caller: c, Operation: operation, Path: path,
		Issued: None, Target: None, Credential: None, Entity: None, Lease: None,
	}
	if c.Token != None {
		e.UsesLeft = v.Tokens[c.Token].Uses
	}
	return e
}

// LastRequest is the number of the latest request that the audit log has.
func (v *Vault) LastRequest() int { return v.requests }

func (v *Vault) audit(e Exchange) {
	if v.Audit != nil {
		v.Audit(e)
	}
}

func (e *Exchange) isLogin() bool { return e.Token == None }

// HasResponse reports whether the audit log gets a second record. A node that seals itself writes none.
func (e *Exchange) HasResponse() bool { return e.Path != sealPath }

// AppendRecord appends the record of the request, or that of the response, as a file device of Vault 2.0.1 writes it with
// hmac_accessor=false. It leaves out versions, ports, client ids, granting policies, and the data of other answers than a new secret id.
func (v *Vault) AppendRecord(line []byte, e *Exchange, response bool) []byte {
	r := record{Vault: v, e: e, response: response, line: line}
	r.begin("")
	r.auth()
	if text := r.errorText(); text != "" {
		r.text("error", text)
	}
	r.request()
	kind := "request"
	if response {
		kind = "response"
		r.answer()
	}
	r.time("time", e.At, time.RFC3339Nano)
	r.text("type", kind)
	r.end()
	return r.line
}

// record writes one audit record. Keys come in the order of the alphabet, as in Vault: that decides what a cut record still has.
type record struct {
	*Vault
	e        *Exchange
	response bool
	line     []byte
}

func (r *record) key(key string) {
	if r.line[len(r.line)-1] != '{' {
		r.line = append(r.line, ',')
	}
	r.line = append(r.line, '"')
	r.line = append(r.line, key...)
	r.line = append(r.line, '"', ':')
}

func (r *record) begin(key string) {
	if key != "" {
		r.key(key)
	}
	r.line = append(r.line, '{')
}

func (r *record) end() { r.line = append(r.line, '}') }

func (r *record) raw(key, json string) {
	r.key(key)
	r.line = append(r.line, json...)
}

// text writes a value that needs no escaping.
func (r *record) text(key, value string) {
	r.key(key)
	r.line = append(r.line, '"')
	r.line = append(r.line, value...)
	r.line = append(r.line, '"')
}

func (r *record) seconds(key string, d time.Duration) { r.raw(key, strconv.Itoa(int(d/time.Second))) }

func (r *record) time(key string, at time.Duration, layout string) {
	r.text(key, Epoch.Add(at).Format(layout))
}

func list(values []string) string { return `["` + strings.Join(values, `","`) + `"]` }

func tokenHash(id TokenID) string { return Hash("token " + strconv.Itoa(int(id))) }

// sentHash is a token as a client sends it. For a service token that is another text than the one that Vault keeps.
func (r *record) sentHash(id TokenID) string {
	if r.Tokens[id].Batch || id == Root {
		return tokenHash(id)
	}
	return Hash("sent " + strconv.Itoa(int(id)))
}

func (r *record) auth() {
	switch e := r.e; {
	case e.Accepted:
		r.token(e.Token, asCaller)
	case e.isLogin() && !r.response:
		r.raw("auth", `{"policy_results":{"allowed":true},"token_type":"default"}`)
	case e.isLogin() && e.Issued != None:
		r.token(e.Issued, asIssued)
	}
}

// role is why a record describes a token.
type role uint8

const (
	asCaller role = iota
	asIssued
	asUnwrapped
)

func (r *record) token(id TokenID, as role) {
	t := &r.Tokens[id]
	r.begin("auth")
	if !t.Batch {
		r.text("accessor", Accessor(id))
	}
	r.text("client_token", tokenHash(id))
	if name := r.DisplayName(id); name != "" && as != asUnwrapped {
		r.text("display_name", name)
	}
	if as == asIssued && r.e.EntityCreated {
		r.raw("entity_created", "true")
	}
	if t.Entity != None {
		r.text("entity_id", EntityID(t.Entity))
	}
	if name, value := r.Metadata(id); name != "" {
		r.raw("metadata", `{"`+name+`":"`+value+`"}`)
	}
	if as == asIssued && r.e.Spec.Uses > 0 {
		r.raw("num_uses", strconv.Itoa(r.e.Spec.Uses))
	}
	policies := list(r.Policies(id))
	r.raw("policies", policies)
	checked := as == asCaller && r.e.Path != sealPath
	if checked {
		r.raw("policy_results", `{"allowed":`+strconv.FormatBool(r.e.Answer != Denied)+`}`)
	}
	if r.e.UsesLeft > 0 {
		r.raw("remaining_uses", strconv.Itoa(r.e.UsesLeft))
	}
	r.raw("token_policies", policies)
	if checked {
		r.time("token_issue_time", t.Issued, time.RFC3339)
	}
	if id != Root {
		r.seconds("token_ttl", t.Expires-t.Issued)
	}
	r.text("token_type", t.Type())
	r.end()
}

// Type is "service" or "batch".
func (t *Token) Type() string {
	if t.Batch {
		return "batch"
	}
	return "service"
}

func (r *record) errorText() string {
	switch e := r.e; {
	case e.isLogin() && !r.response:
	case e.isLogin() && e.Answer == Refused:
		return "invalid credentials"
	case e.isLogin() && e.Answer == Denied:
		return "permission denied"
	case e.Answer == InvalidToken:
		return `2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n`
	case e.Answer == Denied && !e.Accepted && !r.response:
		return "permission denied"
	case e.Answer == Denied:
		return `1 error occurred:\n\t* permission denied\n\n`
	case e.Answer == Refused && r.response:
		return `1 error occurred:\n\t* invalid request\n\n`
	}
	return ""
}

// Mount is where a path is served.
type Mount struct{ Point, Type, Class, Accessor string }

// The auth methods at which entities log in.
var (
	Userpass = Mount{"auth/userpass/", "userpass", "auth", "auth_userpass_00000001"}
	AppRole  = Mount{"auth/approle/", "approle", "auth", "auth_approle_00000002"}
)

var mounts = []Mount{
	{"secret/", "kv", "secret", "kv_00000003"}, {"auth/token/", "token", "auth", "auth_token_00000004"}, Userpass, AppRole,
	{"database/", "database", "secret", "database_00000005"}, {"identity/", "identity", "secret", "identity_00000006"},
	{"sys/", "system", "secret", "system_00000007"},
}

// mount writes where the request went. Vault adds the accessor once it has routed the request, which it does early to learn whether a
// write creates something.
func (r *record) mount() {
	e := r.e
	writes := e.Operation == OpUpdate || e.Operation == OpCreate
	routed := e.Accepted && (writes || (r.response && e.Answer != Denied))
	for _, m := range mounts {
		if !strings.HasPrefix(e.Path, m.Point) || e.Path == sealPath {
			continue
		}
		if routed || e.isLogin() {
			r.text("mount_accessor", m.Accessor)
		}
		r.text("mount_class", m.Class)
		r.text("mount_point", m.Point)
		r.text("mount_type", m.Type)
	}
}

func (r *record) request() {
	e := r.e
	r.begin("request")
	if !e.isLogin() {
		r.text("client_token", r.sentHash(e.Token))
	}
	if !e.isLogin() && e.Answer != InvalidToken && !r.Tokens[e.Token].Batch {
		r.text("client_token_accessor", Accessor(e.Token))
	}
	r.requestData()
	r.raw("headers", `{"user-agent":["Go-http-client/1.1"]}`)
	r.text("id", RequestID(e.Number))
	r.mount()
	r.raw("namespace", `{"id":"root"}`)
	r.text("operation", string(e.Operation))
	r.text("path", e.Path)
	r.text("remote_address", e.From)
	if e.Spec.Wrapped {
		r.seconds("wrap_ttl", wrapTTL)
	}
	r.end()
}

func secretHash(credential int) string { return Hash("secret " + strconv.Itoa(credential)) }

func (r *record) requestData() {
	switch e := r.e; {
	case e.isLogin() && r.Entities[e.Entity].Role:
		r.raw("data", `{"role_id":"`+Hash(r.Entities[e.Entity].Name)+`","secret_id":"`+secretHash(e.Credential)+`"}`)
	case e.isLogin():
		r.raw("data", `{"password":"`+secretHash(e.Credential)+`"}`)
	case e.Operation == OpCreate && e.Credential != None:
		policies := list([]string{Hash("reading"), Hash("working")})
		r.raw("data", `{"password":"`+secretHash(e.Credential)+`","token_policies":`+policies+`}`)
	case e.Target != None:
		r.raw("data", `{"accessor":"`+Hash(Accessor(e.Target))+`"}`)
	case e.Disables != nil:
		r.raw("data", `{"disabled":`+strconv.FormatBool(*e.Disables)+`}`)
	case e.Issued != None && e.Path != unwrapPath:
		r.tokenSpec(e.Spec)
	}
}

func (r *record) tokenSpec(spec TokenSpec) {
	r.begin("data")
	if spec.Name != "" {
		r.text("display_name", Hash(spec.Name))
	}
	if spec.Long {
		r.raw("meta", `{"`+LongKey+`":"`+Hash("v")+`"}`)
	}
	if spec.Uses > 0 {
		r.text("num_uses", Hash(strconv.Itoa(spec.Uses)))
	}
	if spec.ReadOnly {
		r.raw("policies", list([]string{Hash("reading")}))
	}
	r.text("ttl", Hash(spec.TTL.String()))
	if spec.Batch {
		r.text("type", Hash("batch"))
	}
	r.end()
}

func (r *record) answer() {
	e := r.e
	if (e.Answer == OK && e.isEmptyAnswer()) || (e.isLogin() && e.Answer == Denied) {
		return
	}
	r.begin("response")
	switch {
	case e.Answer != OK:
		r.raw("data", `{"error":"`+Hash(e.Answer.String())+`"}`)
	case e.Spec.Wrapped:
	case e.Path == unwrapPath:
		r.token(e.Issued, asUnwrapped)
	case e.Issued != None:
		r.token(e.Issued, asIssued)
	case e.Credential != None:
		r.begin("data")
		r.text("secret_id", secretHash(e.Credential))
		r.text("secret_id_accessor", Hash(SecretIDAccessor(e.Credential)))
		r.raw("secret_id_num_uses", "0")
		r.raw("secret_id_ttl", "0")
		r.end()
	}
	r.mount()
	if e.Lease != None {
		r.raw("secret", `{"lease_id":"`+LeaseID(e.Lease)+`"}`)
	}
	if e.Spec.Wrapped {
		r.wrapInfo()
	}
	r.end()
}

// isEmptyAnswer reports whether Vault answers 204 when the request succeeds.
func (e *Exchange) isEmptyAnswer() bool {
	if e.Operation == OpRead || e.Operation == OpList || strings.HasPrefix(e.Path, entityPath) {
		return false
	}
	return e.Issued == None && (e.Credential == None || e.Operation == OpCreate)
}

func (r *record) wrapInfo() {
	wrapped := r.e.Issued
	r.begin("wrap_info")
	r.text("accessor", Accessor(wrapped+1))
	r.text("creation_path", r.e.Path)
	r.time("creation_time", r.e.At, time.RFC3339Nano)
	r.text("token", tokenHash(wrapped+1))
	r.seconds("ttl", wrapTTL)
	if !r.Tokens[wrapped].Batch {
		r.text("wrapped_accessor", Accessor(wrapped))
	}
	r.end()
}

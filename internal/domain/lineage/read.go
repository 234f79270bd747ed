package lineage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

// Read gives what an alert adds to the graph of a cluster. use.Credential is empty if no valid credential was presented.
func Read(cluster string, a *alert.Alert) (edges []Edge, use Use) {
	record := a.Record
	if record == nil {
		return nil, Use{}
	}
	r := reading{Record: record, cluster: cluster, request: record.RequestID, at: record.Time}
	if r.request == "" {
		r.request = a.Key.String()
	}
	if r.at.IsZero() {
		r.at = a.Timestamp
	}
	actor := record.Actor()
	presented := CredentialOf(record)
	switch {
	case actor.Acting == alert.ActingLoggedIn:
		edges, presented = r.login(presented)
	case presented == "" && actor.EntityID == "":
	case record.Cut:
		edges = r.unknown(presented, a.Key)
	case record.Outcome() == alert.Done:
		edges = r.made(presented)
	}
	if presented == "" || record.From() == "" {
		return edges, Use{}
	}
	return edges, Use{Cluster: cluster, Credential: presented, Address: record.From(), At: r.at}
}

// CredentialOf is the id of the token that acted in a record, or that its login has issued; empty: there is none.
func CredentialOf(r *alert.Record) string {
	actor := r.Actor()
	hasToken := actor.Acting == alert.ActingToken || actor.Acting == alert.ActingLoggedIn
	switch {
	case actor.Accessor != "":
		return actor.Accessor
	case hasToken && r.Auth.ClientToken != "":
		return Batch.id(alert.HashOf(r.Auth.ClientToken))
	}
	return ""
}

// reading is one record that is being read.
type reading struct {
	*alert.Record
	cluster, request string
	at               time.Time
}

func (r reading) edge(parent, child string, kind Kind) Edge {
	return Edge{
		Cluster: r.cluster, Parent: parent, ParentEntity: r.Auth.EntityID, Child: child, Kind: kind, Address: r.From(), At: r.at,
		Detail: Detail{Bond: BondOrphan, Namespace: r.Namespace},
	}
}

// after is the time some seconds after the request; zero for 0.
func (r reading) after(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return r.at.Add(time.Duration(seconds) * time.Second)
}

// login gives the edges of a login that has issued a token, and the id of the credential that was presented.
func (r reading) login(token string) (edges []Edge, credential string) {
	issued := r.Credentials()
	role := r.roleOf(issued)
	path := role
	switch user := r.userOf(issued); {
	case r.MountType == "approle" && r.SecretID != "":
		credential = SecretID.id(r.SecretID)
	case user != "":
		path = r.MountPoint + "users/" + user
		credential = Password.id(r.Namespace + path)
	case issued.EntityID != "":
		credential = Login.id(r.Namespace + cmp.Or(role, r.MountPoint) + " " + issued.EntityID)
	}
	if credential == "" || token == "" {
		return nil, ""
	}
	made := r.edge(credential, token, kindOf(token))
	made.ParentEntity, made.Entity, made.Path = "", issued.EntityID, path
	if made.Kind == Batch {
		made.Request, made.Expires = r.request, r.after(int64(issued.TokenTTL/time.Second))
	}
	if role == "" {
		return []Edge{made}, credential
	}
	admitted := r.edge(Role.id(r.Namespace+role), credential, kindOf(credential))
	admitted.ParentEntity, admitted.Entity, admitted.Path = "", issued.EntityID, role
	return []Edge{admitted, made}, credential
}

// roleOf is the path of the role under which a token was issued; empty: the auth method names none.
func (r reading) roleOf(issued alert.Auth) string {
	if name := issued.Metadata["cert_name"]; r.MountType == "cert" && name != "" {
		return r.MountPoint + "certs/" + strings.ToLower(name)
	}
	if name := cmp.Or(issued.Metadata["role_name"], issued.Metadata["role"]); name != "" {
		return r.MountPoint + "role/" + strings.ToLower(name)
	}
	return ""
}

// passwordMethods take a user's name and a password.
var passwordMethods = []string{"userpass", "ldap", "okta", "radius"}

// userOf is the name under which a password was presented; empty: none was.
func (r reading) userOf(issued alert.Auth) string {
	if !slices.Contains(passwordMethods, r.MountType) {
		return ""
	}
	return strings.ToLower(issued.Metadata["username"])
}

// unknown stands for what a request may have made whose record was cut.
func (r reading) unknown(maker string, key alert.Key) []Edge {
	makesLogin := r.secretIDRole() != "" || r.account() != ""
	mayGrant := r.CreatesToken() || makesLogin || r.changesSetting()
	mayMake := r.Path == "" || mayGrant
	if !mayMake || r.Outcome() == alert.Denied || r.Outcome() == alert.Failed {
		return nil
	}
	e := r.edge(maker, Unknown.id(key.String()[:32]), Unknown)
	e.Path, e.Request, e.Policies = r.Path, r.RequestID, PolicySet(r.Auth.TokenPolicies)
	listed := e
	listed.Parent, listed.ParentEntity = cutRecords, ""
	return []Edge{e, listed}
}

// cutRecords is the second parent of each unknown node, through which they are found by their time.
const cutRecords = "cut records"

// renewals answer with a token that was there before.
var renewals = []string{"auth/token/renew", "auth/token/renew-self", "auth/token/renew-accessor"}

// made gives the edges of a request that has succeeded.
func (r reading) made(maker string) []Edge {
	handsOut := r.Response.WrapAccessor != "" || r.Response.LeaseID != "" || r.MountType == "identity"
	if (!r.changes() && !handsOut) || slices.Contains(renewals, alert.CleanPath(r.Path)) {
		return nil
	}
	if r.Unwraps != "" { // not the token that opens it: a wrapped renewal would make any token its child
		maker = Wrapping.id(r.Unwraps)
	}
	return r.madeBy(maker)
}

func (r reading) madeBy(maker string) []Edge {
	var edges []Edge
	for _, read := range [...]func(reading, string) (Edge, bool){
		reading.token, reading.wrapping, reading.lease, reading.secretID, reading.user, reading.role, reading.certificate, reading.identityToken,
		reading.setting,
	} {
		if e, ok := read(r, maker); ok {
			edges = append(edges, e)
			edges = append(edges, writeOf(e)...)
		}
	}
	return edges
}

func (r reading) token(maker string) (Edge, bool) {
	answer := &r.Response
	e := r.edge(maker, answer.AuthAccessor, Token)
	if e.Child == "" && r.secretIDRole() == "" && r.Unwraps == "" {
		e.Child = answer.WrappedAccessor
	}
	expires, batchOrphan := r.BatchOrphan()
	switch {
	case e.Child != "":
	case answer.AuthToken != "":
		e.Child, e.Kind, e.Request, e.Expires = Batch.id(answer.AuthToken), Batch, r.request, r.after(answer.AuthTTL)
	case batchOrphan: // it is wrapped
		e.Child, e.Kind, e.Request, e.Expires = Batch.id(r.request), Batch, r.request, expires
	default:
		return e, false
	}
	e.Bond, e.Entity, e.Policies, e.Wrapped = r.bond(), answer.AuthEntityID, PolicySet(answer.AuthPolicies), answer.WrapAccessor != ""
	e.Narrowed = r.CreatesToken() && !e.Wrapped && !Includes(e.Policies, PolicySet(r.Auth.TokenPolicies))
	if e.Wrapped { // the record shows none, and it has at most these
		e.Policies = PolicySet(r.Auth.TokenPolicies)
	}
	e.ByRoot = slices.Contains(r.Auth.Policies, "root")
	return e, e.Child != maker
}

// bond tells a child from an orphan. The log never says which it is, but only a child inherits its maker's entity.
func (r reading) bond() Bond {
	path := alert.CleanPath(r.Path)
	inherits := r.Response.AuthEntityID != "" && r.Response.AuthEntityID == r.Auth.EntityID
	switch {
	case !r.CreatesToken(), path == "auth/token/create-orphan":
		return BondOrphan
	case !r.Detaches && (path == "auth/token/create" || inherits):
		return BondChild
	}
	return BondUnknown
}

func (r reading) wrapping(maker string) (Edge, bool) {
	if r.Response.WrapAccessor == "" {
		return Edge{}, false
	}
	e := r.edge(maker, Wrapping.id(cmp.Or(r.Response.WrapToken, r.Response.WrapAccessor)), Wrapping)
	e.Accessor, e.Path, e.Wrapped = r.Response.WrapAccessor, r.secretIDRole(), true
	return e, true
}

func (r reading) lease(maker string) (Edge, bool) {
	e := r.edge(maker, r.Response.LeaseID, Lease)
	e.Bond = BondChild
	return e, e.Child != ""
}

func (r reading) secretID(maker string) (Edge, bool) {
	answer, role := &r.Response, r.secretIDRole()
	e := r.edge(maker, "", SecretID)
	e.Path, e.Request = role, r.request
	switch {
	case answer.SecretID != "" && (role != "" || r.Unwraps != ""):
		e.Child, e.Accessor, e.Expires = SecretID.id(answer.SecretID), answer.SecretIDAccessor, r.after(answer.TTL)
	case answer.WrappedAccessor != "" && role != "": // its own hash comes when it is unwrapped
		e.Child, e.Accessor, e.Wrapped = SecretID.id(answer.WrappedAccessor), answer.WrappedAccessor, true
	}
	return e, e.Child != ""
}

// secretIDRole is the path of the role for which the request makes a secret id; empty: it makes none.
func (r reading) secretIDRole() string {
	if r.MountType != "approle" || !r.writes() {
		return ""
	}
	name, rest := r.named("role/")
	if rest != "secret-id" && rest != "custom-secret-id" {
		return ""
	}
	return r.MountPoint + "role/" + name
}

func (r reading) user(maker string) (Edge, bool) {
	if !r.SetsPassword || !r.writes() {
		return Edge{}, false
	}
	name, _ := r.named("users/")
	path := r.MountPoint + "users/" + name
	e := r.edge(maker, Password.id(r.Namespace+path), Password)
	e.Path, e.Request, e.Created = path, r.request, r.Operation == "create"
	return e, name != ""
}

func (r reading) role(maker string) (Edge, bool) {
	path := r.account()
	if path == "" || r.SetsPassword {
		return Edge{}, false
	}
	e := r.edge(maker, Role.id(r.Namespace+path), Role)
	e.Path, e.Request, e.Created = path, r.request, r.Operation == "create"
	return e, true
}

// account is the path of the role, trusted certificate or user of an auth method that the request writes; empty: none.
func (r reading) account() string {
	if !strings.HasPrefix(r.MountPoint, "auth/") || r.MountType == "token" || !r.writes() {
		return ""
	}
	for _, folder := range [...]string{"role/", "certs/", "users/"} {
		name, rest := r.named(folder)
		if name != "" && (rest == "" || rest == "password") {
			return r.MountPoint + folder + name
		}
	}
	return ""
}

func (r reading) certificate(maker string) (Edge, bool) {
	if r.Response.Expires.IsZero() || r.Serial == "" || !r.writes() {
		return Edge{}, false
	}
	e := r.edge(maker, Certificate.id(r.request), Certificate)
	e.Path, e.Request, e.Accessor, e.Expires = r.MountPoint, r.request, r.Serial, r.Response.Expires
	return e, true
}

func (r reading) identityToken(maker string) (Edge, bool) {
	path := alert.CleanPath(r.Path)
	if !strings.HasPrefix(path, "identity/oidc/token/") {
		return Edge{}, false
	}
	e := r.edge(maker, IdentityToken.id(r.request), IdentityToken)
	e.Path, e.Request, e.Expires = path, r.request, r.after(r.Response.TTL)
	return e, true
}

func (r reading) writes() bool { return r.Operation == "create" || r.Operation == "update" }

// named splits a path below a folder of its mount into a name and the rest. Vault ignores the case of such names.
func (r reading) named(folder string) (name, rest string) {
	below, ok := strings.CutPrefix(alert.CleanPath(r.Path), r.MountPoint+folder)
	if !ok {
		return "", ""
	}
	name, rest, _ = strings.Cut(below, "/")
	return strings.ToLower(name), strings.TrimSuffix(rest, "/")
}

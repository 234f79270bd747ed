// Package usage answers who used what, and when last. It reads audit records into events, sums them up in an index, and answers
// questions from an index. It must never touch the world, and never holds the value of a secret or the audit device's hash of one.
package usage

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
)

// Kind is the type of thing that was used. The names are stored.
type Kind string

// The kinds.
const (
	KindSecret   Kind = "secret" // a KV secret, a role that issues credentials, or a key
	KindRole     Kind = "role"   // of an auth method
	KindSecretID Kind = "secret-id"
	KindPolicy   Kind = "policy"
)

// Op is the way in which a thing was used. The names are stored.
type Op string

// The operations.
const (
	OpRead    Op = "read" // the value of a secret left Vault
	OpWrite   Op = "write"
	OpDelete  Op = "delete"
	OpIssue   Op = "issue"   // Vault issued credentials or a certificate
	OpUse     Op = "use"     // Vault decrypted or signed with a key
	OpLogin   Op = "login"   // with a role
	OpCreate  Op = "create"  // a secret id
	OpPresent Op = "present" // a secret id, in a successful login
	OpHold    Op = "hold"    // the token of a request had the policy
	OpGrant   Op = "grant"   // the policy allowed a request
)

// Kind returns the type of thing that the operation applies to.
func (op Op) Kind() Kind {
	switch op {
	case OpLogin:
		return KindRole
	case OpCreate, OpPresent:
		return KindSecretID
	case OpHold, OpGrant:
		return KindPolicy
	case OpRead, OpWrite, OpDelete, OpIssue, OpUse:
	}
	return KindSecret
}

// Consumes reports whether the operation got something out of a secret.
func (op Op) Consumes() bool { return op == OpRead || op == OpIssue || op == OpUse }

// Access is what a request did, and to what.
type Access struct {
	Op Op `json:"op,omitempty"`
	// Path begins with the namespace. A KV secret is named as Vault's CLI does, without data/. For a login or a secret id it is the role.
	Path string `json:"path,omitempty"`
	// Request is the path that policies had to allow.
	Request string `json:"request,omitempty"`
	// SecretID and Accessor are digests.
	SecretID string `json:"secret_id,omitempty"`
	Accessor string `json:"accessor,omitempty"`
}

// Read returns what a record did by itself. A read counts only if it returned a value, so a wrapped one does not: see Tracker.
func Read(r *alert.Record) (Access, bool) {
	access, ok := attempted(r)
	if !ok || !delivers(access.Op) {
		return access, ok
	}
	if r.Cut { // Wazuh cuts the answers of large secrets, which must not look unused
		return access, access.Op != OpCreate
	}
	return withAnswer(access, r)
}

// delivers reports whether the operation takes effect only when its answer reaches a client.
func delivers(op Op) bool { return op == OpRead || op == OpCreate }

// withAnswer completes an access from the record that carries its answer; ok is false if the answer is empty.
func withAnswer(access Access, r *alert.Record) (_ Access, ok bool) {
	if access.Op != OpCreate {
		return access, r.Response.HasData
	}
	access.SecretID = Digest(r.Response.SecretID)
	access.Accessor = Digest(r.Response.SecretIDAccessor)
	return access, access.SecretID != ""
}

// succeeded reports whether Vault carried the request out, as far as the record shows.
func succeeded(r *alert.Record) bool {
	switch outcome := r.Outcome(); {
	case r.Cut:
		return r.Type != "request" && (outcome == alert.Asked || outcome == alert.Done)
	case outcome == alert.Failed:
		return r.Error == "" && r.Response.Unversioned // the secret has a key named error
	default:
		return outcome == alert.Done
	}
}

// attempted classifies a successful request, whatever its answer holds.
func attempted(r *alert.Record) (Access, bool) {
	if !succeeded(r) {
		return Access{}, false
	}
	if r.Actor().Acting == alert.ActingLoggedIn {
		return login(r)
	}
	path, _ := r.UsedPath()
	access := Access{Request: r.Namespace + path}
	switch r.MountType {
	case "system", "token", "identity", "cubbyhole":
	case "kv", "generic":
		access.Op, access.Path = kvAccess(r, path)
	case "approle":
		access.Op, access.Path = secretIDCreation(r, path)
	default:
		access.Op, access.Path = engineAccess(r, path)
	}
	if access.Op == "" {
		return Access{}, false
	}
	access.Path = r.Namespace + access.Path
	return access, true
}

// kvAccess names the secret. Both versions of the engine have the same mount type, and version 1 allows names such as data/x, so the
// answer has to tell them apart. Where it cannot, version 2 is assumed.
func kvAccess(r *alert.Record, path string) (op Op, name string) {
	switch {
	case r.Operation == "read":
		op = OpRead
	case r.Writes():
		op = OpWrite
	case r.Operation == "delete":
		op = OpDelete
	default:
		return "", ""
	}
	if r.Response.Unversioned {
		return op, path
	}
	mount := endpoint.RouteOf(r).Mount
	first, rest, nested := strings.Cut(strings.TrimPrefix(path, mount), "/")
	emptyAnswer := !r.Response.HasData && r.Response.WrapAccessor == "" && !r.Cut
	switch {
	case !nested && first == "config":
		return "", ""
	case !nested:
		return op, path
	case first == "data" && op == OpWrite && emptyAnswer: // version 2 answers with the new version
		return op, path
	case first == "data":
		return op, mount + rest
	case first == "metadata" && op == OpDelete:
		return OpDelete, mount + rest
	case op == OpWrite && (first == "delete" || first == "destroy"):
		return OpDelete, mount + rest
	case first == "metadata", first == "subkeys", first == "undelete":
		return "", ""
	}
	return op, path
}

func engineAccess(r *alert.Record, path string) (op Op, name string) {
	if strings.HasPrefix(path, "auth/") {
		return "", ""
	}
	switch request := endpoint.Of(r); {
	case request.Verb == endpoint.Use:
		return OpUse, path
	case request.Verb == endpoint.Mint:
		return OpIssue, path
	case request.Verb == endpoint.Take && r.MountType == "": // old records name no mount type
		return kvAccess(r, path)
	case request.Verb == endpoint.Take:
		return OpRead, path
	}
	return "", ""
}

func secretIDCreation(r *alert.Record, path string) (op Op, role string) {
	parent, last := splitLast(path)
	if !r.Writes() || (last != "secret-id" && last != "custom-secret-id") {
		return "", ""
	}
	folder, name := splitLast(parent)
	return OpCreate, folder + "/" + strings.ToLower(name)
}

func splitLast(path string) (parent, last string) {
	at := strings.LastIndexByte(path, '/')
	return path[:max(at, 0)], path[at+1:]
}

// login names the role of a login. The creator of a secret id can set any metadata but role_name, so each method has its own key.
func login(r *alert.Record) (Access, bool) {
	folder, key := "role/", "role"
	switch r.MountType {
	case "approle":
		key = "role_name"
	case "cert":
		folder, key = "certs/", "cert_name"
	}
	name := r.Credentials().Metadata[key]
	if name == "" || !strings.HasPrefix(r.MountPoint, "auth/") {
		return Access{}, false
	}
	return Access{Op: OpLogin, Path: r.Namespace + r.MountPoint + folder + strings.ToLower(name), SecretID: Digest(r.SecretID)}, true
}

// digestBytes is enough to tell the secret ids of a role, and the wrapping tokens of a cluster, apart.
const digestBytes = 8

// Digest shortens a credential's hash, or an accessor, to a name that cannot be looked up in the audit log. Empty stays empty.
func Digest(logged string) string {
	if logged == "" {
		return ""
	}
	sum := sha256.Sum256([]byte("usage\x00" + logged))
	return hex.EncodeToString(sum[:digestBytes])
}

// Package endpoint says what a request to Vault is: what it does, to what, and how grave that is. It goes by the audit record
// alone, and must never touch the world.
package endpoint

import (
	"strings"

	"custom-vault/internal/domain/alert"
)

// Verb is what a request does.
type Verb uint8

// The verbs.
const (
	Other     Verb = iota // housekeeping, such as a renewal, or the CLI's question for the mount
	Login                 // asks for a token without having one
	Take                  // reads a secret that is stored
	Mint                  // has Vault make a credential for another system
	Use                   // has Vault decrypt or sign with a key that stays inside
	List                  // asks which secrets there are
	Survey                // reads configuration
	Write                 // stores a secret
	Destroy               // deletes a secret, or ends somebody else's access
	Grant                 // changes who may do what, or makes a way to log in
	Configure             // changes an engine, or Vault itself
	Hide                  // changes what is logged
)

var verbNames = [...]string{
	Other: "other", Login: "login", Take: "take", Mint: "mint", Use: "use", List: "list", Survey: "survey", Write: "write",
	Destroy: "destroy", Grant: "grant", Configure: "configure", Hide: "hide",
}

// String is the verb as rules name it.
func (v Verb) String() string { return verbNames[v] }

// Request is what a record is about.
type Request struct {
	Verb Verb
	// Kind is what is handled, in the plural: secrets, certificates, policies.
	Kind string
	// Grave: one such request hands out a key or all of Vault.
	Grave bool
	// Asset is the secret, role or key, the same through all its endpoints: team1/secret/app/db.
	Asset string
	// Folder is that of a secret. Any other asset is a folder by itself, as a policy grants it by name.
	Folder string
}

// Kinds that other packages tell apart. Rules name kinds and baselines hash them, so their spelling is frozen.
const (
	Decryptions = "decryptions"
	Signatures  = "signatures"
)

// Of classifies a record.
func Of(record *alert.Record) Request {
	if record.Login() {
		return Request{Verb: Login, Kind: "logins"}
	}
	route, op := unnamed(record), operationOf(record.Operation)
	rows := table[route.Engine]
	for i := range rows {
		if row := &rows[i]; row.ops&op != 0 {
			if name, ok := row.match(route.below); ok {
				return row.request(record, record.Namespace+route.Mount, name, route.below)
			}
		}
	}
	return Request{}
}

func (r *row) request(record *alert.Record, mount, name, rest string) Request {
	request := Request{Verb: r.verb, Kind: r.kind, Grave: r.grave, Asset: mount + rest}
	switch request.Folder = request.Asset; {
	case r.kind == secrets && r.verb == List:
		request.Asset = strings.TrimSuffix(mount+name, "/") + "/"
		request.Folder = request.Asset
	case r.kind == secrets:
		request.Asset = mount + name
		request.Folder = request.Asset[:strings.LastIndexByte(request.Asset, '/')+1]
	case r.kind == tokens && record.Detaches:
		request.Verb, request.Kind = Grant, orphans
	}
	return request
}

type operations uint8

const (
	read operations = 1 << iota
	list
	write
	remove
	change = write | remove
	look   = read | list
)

func operationOf(name string) operations {
	switch name {
	case "read":
		return read
	case "list", "scan":
		return list
	case "create", "update", "patch":
		return write
	case "delete":
		return remove
	}
	return 0
}

// match reports whether a path below its mount begins with one of the row's prefixes, and gives what follows that.
func (r *row) match(path string) (name string, ok bool) {
	for _, prefix := range r.prefixes {
		if name, ok := cutPrefix(path, prefix); ok {
			return name, true
		}
	}
	return path, len(r.prefixes) == 0
}

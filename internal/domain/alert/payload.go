package alert

import (
	"slices"

	"custom-vault/internal/platform/display"
)

// Bounds on what is read of a secret.
const (
	maxPayload = 64 << 10 // bytes of JSON
	MaxValues  = 64
	maxDepth   = 8
	maxField   = 100 // bytes
)

// Payload holds the parts of a response record that have hashes of secret values. It is never stored. It stays unparsed until
// it is asked for, because most reads repeat an earlier one.
type Payload struct {
	Sent   []byte // request.data of a KV secret
	Answer []byte // response.data of a KV secret, or of an unwrapping
	Issued string // hash of the service token that the response hands out
}

func (r *Record) readPayload(request, response object) {
	if r.Type != "response" {
		return
	}
	if r.Response.AuthAccessor != "" {
		r.Payload.Issued = text(response.get("auth").get("client_token"), maxName)
	}
	if r.MountType != "kv" && r.MountType != "generic" && r.Unwraps == "" {
		return
	}
	sent, answer := request.get("data"), response.get("data")
	if len(sent)+len(answer) <= maxPayload {
		r.Payload.Sent = slices.Clone(sent)
		r.Payload.Answer = slices.Clone(answer)
	}
}

// Value is one leaf of a secret.
type Value struct {
	Field  string // nested keys are joined by dots; the items of a list share its name
	Logged string // the hash of a text, or a number or boolean as it is; empty for null
}

// Content is what a record shows of a secret.
type Content struct {
	Values     []Value
	Version    int  // 0 for version 1 of the engine, and where it is hashed
	Incomplete bool // a value is missing: there are too many, or one is not hashed
}

// Written returns what a write has sent. isVersioned says that the engine is of version 2.
func (p *Payload) Written(isVersioned bool) Content {
	if !isVersioned {
		return contentOf(p.Sent, nil)
	}
	return contentOf(value(p.Sent).get("data"), value(p.Answer).get("version"))
}

// Returned returns what a read has got.
func (p *Payload) Returned(isVersioned bool) Content {
	answer := value(p.Answer)
	if !isVersioned {
		return contentOf(answer, nil)
	}
	return contentOf(answer.get("data"), answer.get("metadata").get("version"))
}

// NamesVersion reports whether a read has asked for a certain version, which need not be the current one.
func (p *Payload) NamesVersion() bool { return value(p.Sent).get("version").exists() }

func contentOf(data, version value) Content {
	c := Content{Version: int(bounded(version.integer(), maxCount)), Incomplete: !data.isObject()}
	for name, member := range data.members() {
		c.add(string(name), member, 1)
	}
	return c
}

func (c *Content) add(field string, v value, depth int) {
	switch {
	case depth > maxDepth || len(c.Values) == MaxValues:
		c.Incomplete = true
	case v.isObject():
		for name, member := range v.members() {
			c.add(field+"."+string(name), member, depth+1)
		}
	case v.isArray():
		for item := range v.items() {
			c.add(field, item, depth+1)
		}
	case v.isString() && !Hashed(string(v.plain())): // in clear: nothing may be derived from it
		c.Incomplete = true
	default:
		c.Values = append(c.Values, Value{Field: display.Clip(field, maxField), Logged: text(v, maxName)})
	}
}

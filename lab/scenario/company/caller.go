package company

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/vault"
)

// fields are a request's body.
type fields = map[string]any

const methodList = "LIST"

// How long a caller takes between two requests, at most.
const (
	programPace = 60 * time.Millisecond
	scriptPace  = 900 * time.Millisecond
	humanPace   = 20 * time.Second
)

// token has its life in simulated time. To Vault only minutes pass, so it would hold every token valid.
type token struct {
	secret, accessor, entity string
	issued, expires          time.Time
	ttl                      time.Duration
	parent                   *token
	revoked                  bool
}

func (t *token) validAt(when time.Time) bool {
	return t != nil && when.Before(t.expires) && (t.parent == nil || t.parent.validAt(when))
}

// caller is a program at an address, with or without a token. It is a value: its methods give changed copies.
type caller struct {
	*actor
	address, agent string
	carrier        *person // if set, the address follows this roaming person
	pace           time.Duration
	token          *token
	wrapTTL        string
	event          *Event    // labels the requests
	eventEnds      time.Time // for a change that becomes routine; zero: never
	hidden         bool
}

type answer struct {
	gjson.Result
	status int
	token  *token // if one was issued
}

func (r answer) ok() bool { return r.status < 300 }

func (r answer) err(method, path string) error {
	return vault.Answer{Status: r.status, Body: []byte(r.Raw)}.Err(method, path)
}

func (a *actor) at(address, agent string) caller {
	return caller{actor: a, address: address, agent: agent, pace: programPace}
}

// backstage is root, outside the log and outside time.
func (a *actor) backstage() caller { return caller{actor: a, hidden: true} }

func (c caller) with(t *token) caller { c.token = t; return c }

func (c caller) paced(pace time.Duration) caller { c.pace = pace; return c }

func (c caller) wrapping(ttl string) caller { c.wrapTTL = ttl; return c }

func (c caller) in(e *Event) caller { c.event, c.eventEnds = e, time.Time{}; return c }

// during labels the requests of the next while.
func (c caller) during(e *Event, while time.Duration) caller {
	c.event, c.eventEnds = e, c.w.now.Add(while)
	return c
}

var secretPath = regexp.MustCompile(`^GET [^/]+/(data|creds)/|^POST [^/]+/(decrypt|issue)/|^GET ` + legacyMount + "/")

// try sends a request whose refusal is part of the story.
func (c caller) try(method, path string, body fields) answer {
	w, client := c.w, c.w.vault
	var at stamp
	if !c.hidden {
		c.wait(c.pace/8, c.pace)
		address, agent := c.origin()
		client = client.WithToken("").From(address).WithHeader("User-Agent", agent)
		if t := c.token; t != nil {
			if !t.revoked && !t.validAt(w.now) {
				t.revoked = true
				c.backstage().try(http.MethodPost, "auth/token/revoke-accessor", fields{"accessor": t.accessor})
			}
			client, at.tokenIssued = client.WithToken(t.secret), t.issued
		}
		at.asked = w.now
		w.now = w.now.Add(c.span(300*time.Microsecond, 4*time.Millisecond))
		at.answered = w.now
	}
	if c.wrapTTL != "" {
		client = client.WithHeader("X-Vault-Wrap-TTL", c.wrapTTL)
	}
	var payload any
	if body != nil {
		payload = body
	}
	got, err := client.Do(w.ctx, method, path, payload)
	c.check(err)
	r := answer{Result: gjson.ParseBytes(got.Body), status: got.Status}
	if c.hidden {
		c.check(w.recorder.drop())
		return r
	}
	record, err := w.recorder.keep(at)
	c.check(err)
	if record != nil {
		w.truth.Requests++
		if c.event != nil && (c.eventEnds.IsZero() || w.now.Before(c.eventEnds)) {
			w.truth.label(c.event, parseRequest(record), at.asked, r.ok() && secretPath.MatchString(method+" "+path))
		}
	}
	r.token = c.receive(r)
	return r
}

// receive notes the tokens in an answer, and gives the one that the caller now holds.
func (c caller) receive(r answer) *token {
	if inside := r.Get("wrap_info.wrapped_accessor").Str; inside != "" {
		c.register(inside)
	}
	for _, at := range [][2]string{{"auth.accessor", "auth.client_token"}, {"wrap_info.accessor", "wrap_info.token"}} {
		if accessor := r.Get(at[0]).Str; accessor != "" {
			t := c.register(accessor)
			t.secret = r.Get(at[1]).Str
			return t
		}
	}
	return nil
}

func (c caller) register(accessor string) *token {
	w := c.w
	if t := w.tokens[accessor]; t != nil {
		return t
	}
	var found struct {
		Identity
		CreationTime int64             `json:"creation_time"` // Vault's own gives way to the story's
		Meta         map[string]string `json:"meta"`
	}
	c.check(json.Unmarshal([]byte(c.backstage().post("auth/token/lookup-accessor", fields{"accessor": accessor}).Get("data").Raw), &found))
	id := found.Identity
	id.CreationTime, id.Metadata = w.now.Truncate(time.Second), found.Meta
	t := &token{accessor: accessor, entity: id.EntityID, issued: w.now, ttl: time.Duration(id.CreationTTL) * time.Second}
	t.expires = w.now.Add(t.ttl)
	if c.token != nil {
		id.CreatedBy = c.token.accessor
		if !id.Orphan {
			id.Parent, t.parent = c.token.accessor, c.token
		}
	}
	w.tokens[accessor], w.truth.Identities[accessor] = t, id
	if _, known := w.truth.Entities[t.entity]; !known && t.entity != "" {
		var e Entity
		c.check(json.Unmarshal([]byte(c.backstage().get("identity/entity/id/"+t.entity).Get("data").Raw), &e))
		e.Policies = append([]string{}, e.Policies...)
		w.truth.Entities[t.entity] = e
	}
	return t
}

// must sends a request that has to succeed.
func (c caller) must(method, path string, body fields) answer {
	r := c.try(method, path, body)
	c.require(r, method, path)
	return r
}

// require ends the play unless the request succeeded. During an outage, all but attackers may be denied.
func (c caller) require(r answer, method, path string) {
	attacking := c.event != nil && c.event.Kind == Attack
	if c.w.outage && r.status == http.StatusForbidden && !attacking {
		return
	}
	c.check(r.err(method, path))
}

func (c caller) get(path string) answer { return c.must(http.MethodGet, path, nil) }

func (c caller) post(path string, body fields) answer { return c.must(http.MethodPost, path, body) }

func (c caller) remove(path string) { c.must(http.MethodDelete, path, nil) }

// list gives no keys if it is refused.
func (c caller) list(path string) (keys []string) {
	for _, key := range c.try(methodList, path, nil).Get("data.keys").Array() {
		keys = append(keys, key.Str)
	}
	return keys
}

func (c caller) renew() {
	c.post("auth/token/renew-self", nil)
	c.token.expires = c.w.now.Add(c.token.ttl)
}

func (c caller) logout() {
	c.post("auth/token/revoke-self", nil)
	c.token.expires, c.token.revoked = c.w.now, true
}

// secret is a place in a kv engine of version 2. A folder's path ends in a slash, or is empty.
type secret struct{ mount, path string }

func (s secret) data() string { return s.mount + "/data/" + s.path }

func (s secret) metadata() string { return s.mount + "/metadata/" + s.path }

func (s secret) below(name string) secret { return secret{s.mount, s.path + name} }

// read has to be allowed. The secret may be missing.
func (c caller) read(secrets ...secret) {
	for _, s := range secrets {
		c.readPaths(s.data())
	}
}

// readPaths is read for any path.
func (c caller) readPaths(paths ...string) {
	for _, path := range paths {
		r := c.try(http.MethodGet, path, nil)
		if r.status != http.StatusNotFound {
			c.require(r, http.MethodGet, path)
		}
	}
}

// reach reads what may be refused.
func (c caller) reach(secrets ...secret) {
	for _, s := range secrets {
		c.try(http.MethodGet, s.data(), nil)
	}
}

func (c caller) write(secrets ...secret) {
	for _, s := range secrets {
		c.post(s.data(), fields{"data": fields{"value": c.word()}})
	}
}

// walk lists a folder and those below it, and visits each secret.
func (c caller) walk(folder secret, visit func(...secret)) {
	for _, key := range c.list(folder.metadata()) {
		if strings.HasSuffix(key, "/") {
			c.walk(folder.below(key), visit)
		} else {
			visit(folder.below(key))
		}
	}
}

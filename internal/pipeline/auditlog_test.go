package pipeline

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	wazuhrules "custom-vault/internal/domain/detection"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/strictyaml"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// auditLog writes audit records as Vault does, and has the default rules decide about them. It reports each revocation back.
type auditLog struct {
	*world
	t           *testing.T
	matcher     *wazuhrules.Matcher
	serial      int
	revocations []observe.Revocation
}

// Addresses. The first two are in declared networks.
const (
	inOffice   = "10.40.0.7"
	onJumpHost = "10.50.0.9"
	atAttacker = "198.51.100.7"
	inNewCloud = "203.0.113.20"
)

const declaredSite = `
networks: [{name: office, cidrs: [10.40.0.0/16]}, {name: jump-hosts, cidrs: [10.50.0.0/16]}]
honey_paths: [secret/decoy]
`

func newAuditLog(t *testing.T, declarations string) *auditLog {
	t.Helper()
	log := &auditLog{t: t, matcher: wazuhrules.NewMatcher()}
	log.world = newWorld(t, func(c *config.Config) {
		c.Decide.Rules = config.RuleSets{"default"}
		c.Decide.Revoke = config.ModeArmed
		c.Decide.Disable = config.ModeArmed
		if document, _ := strictyaml.Read([]byte(declarations), &c.Declared, "yaml"); document.Err() != nil {
			t.Fatal(document.Err())
		}
	})
	log.deps.Resolver = confirmsRecords{}
	log.deps.Revocations = func() []observe.Revocation { return log.revocations }
	return log
}

// confirmsRecords is a Vault that confirms what a record says about its actor.
type confirmsRecords struct{}

func (c confirmsRecords) FromCache(cluster string, a *alert.Alert, _ bool) (identity.Identity, bool) {
	var purpose vaultlookup.Purpose
	return c.Ask(context.Background(), cluster, a, purpose), false
}

func (confirmsRecords) Ask(_ context.Context, _ string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	who := vaultlookup.FromRecord(a)
	if who.Rung != identity.RungRecord {
		return who
	}
	who.Rung = identity.RungAccessor
	who.Confidence = identity.Confirmed
	if who.Entity != nil {
		who.Entity.Confirmed = true
	}
	if slices.Contains(who.Policies.All, "root") {
		who.Reach = &identity.Reach{Powers: []string{identity.PowerRoot}}
	}
	return who
}

type object = map[string]any

// client is a token in use at an address.
type client struct {
	log                    *auditLog
	token, name, entity    string
	policies               []string
	batch                  bool
	issued                 time.Time
	address, userAgent     string
	respondingRules, rules []string // that have asked for a response; that have matched
}

func (l *auditLog) newClient(name, entity, address string, policies ...string) *client {
	l.serial++
	return &client{
		log: l, token: fmt.Sprint("token", l.serial), name: name, entity: entity, policies: policies,
		issued: l.clock.now(), address: address, userAgent: "Go-http-client/1.1",
	}
}

// rootToken is one that was created long ago.
func (l *auditLog) rootToken(address string) *client {
	root := l.newClient("root", "", address, "root")
	root.issued = root.issued.Add(-24 * time.Hour)
	return root
}

func (l *auditLog) loginUser(name, address string) *client {
	c := l.newClient("userpass-"+name, name, address, "default", "people")
	return c.login("userpass", "login/"+name, object{"password": "hmac-sha256:" + name})
}

func (l *auditLog) loginRole(role, secretID, address string) *client {
	c := l.newClient("approle", role, address, "default", role)
	return c.login("approle", "login", object{"role_id": "hmac-sha256:" + role, "secret_id": "hmac-sha256:" + secretID})
}

func (l *auditLog) failLogins(name, address string, times int) {
	for range times {
		c := l.newClient("", "", address)
		c.send(object{"auth": object{"token_type": "default"}, "error": "permission denied",
			"request": c.request("update", "userpass", "auth/userpass/", "login/"+name)})
	}
}

func (c *client) login(method, path string, data object) *client {
	request := c.request("update", method, "auth/"+method+"/", path)
	request["data"] = data
	auth := c.auth()
	delete(auth, "token_issue_time")
	auth["metadata"] = object{"username": c.entity}
	if method == "approle" {
		auth["metadata"] = object{"role_name": c.entity}
	}
	c.send(object{"auth": auth, "request": request, "response": object{"auth": auth}})
	return c
}

// at returns the same token in use at another address.
func (c *client) at(address string) *client {
	moved := *c
	moved.address = address
	moved.respondingRules = nil
	moved.rules = nil
	return &moved
}

// create makes a child token, by default with the same policies.
func (c *client) create(batch bool, policies ...string) *client {
	if len(policies) == 0 {
		policies = c.policies
	}
	child := c.log.newClient("token", c.entity, c.address, policies...)
	child.batch = batch
	child.userAgent = c.userAgent
	c.do("update", "token", "auth/token/", "create", object{"auth": child.auth()})
	return child
}

// read reads so many secrets in each folder.
func (c *client) read(each int, folders ...string) *client {
	for _, folder := range folders {
		for i := range each {
			c.do("read", "kv", "secret/", fmt.Sprintf("data/%s/key%d", folder, i), nil)
		}
	}
	return c
}

func (c *client) readDecoy() *client {
	c.do("read", "kv", "secret/", "data/decoy", nil)
	return c
}

func (c *client) writePolicy(name string) {
	c.do("update", "system", "sys/", "policies/acl/"+name, nil)
}

func (c *client) setPassword(user string) {
	c.do("update", "userpass", "auth/userpass/", "users/"+user+"/password", object{"data": object{"password": "hmac-sha256:new"}})
}

func (c *client) auth() object {
	auth := object{
		"accessor": c.token, "client_token": "hmac-sha256:" + c.token, "display_name": c.name, "entity_id": c.entity,
		"policies": c.policies, "token_policies": c.policies, "token_type": "service", "token_issue_time": c.issued.Format(time.RFC3339),
	}
	if c.batch {
		delete(auth, "accessor")
		auth["token_type"] = "batch"
	}
	return auth
}

func (c *client) request(operation, mountType, mount, path string) object {
	c.log.serial++
	class := "secret"
	if strings.HasPrefix(mount, "auth/") {
		class = "auth"
	}
	return object{
		"id": fmt.Sprint("request", c.log.serial), "operation": operation, "path": mount + path, "remote_address": c.address,
		"mount_type": mountType, "mount_point": mount, "mount_class": class, "headers": object{"user-agent": []string{c.userAgent}},
	}
}

// do sends a request. extra may have the data of the request, and the auth of the response.
func (c *client) do(operation, mountType, mount, path string, extra object) {
	request := c.request(operation, mountType, mount, path)
	request["data"] = extra["data"]
	request["client_token"] = "hmac-sha256:" + c.token
	if !c.batch {
		request["client_token_accessor"] = c.token
	}
	auth := c.auth()
	auth["policy_results"] = object{"allowed": true, "granting_policies": []object{{"name": c.policies[len(c.policies)-1]}}}
	c.send(object{"auth": auth, "request": request, "response": object{"mount_type": mountType, "auth": extra["auth"]}})
}

func (c *client) send(record object) {
	l := c.log
	l.t.Helper()
	l.clock.pass(time.Second)
	record["type"] = "response"
	record["time"] = l.clock.now().Format(time.RFC3339)
	text, err := json.Marshal(record)
	var line alert.LogLine
	if err != nil || !line.Read(text) {
		l.t.Fatalf("%s is no audit record: %v", text, err)
	}
	a := line.Alert(l.matcher.Match(&line), l.clock.now())
	a.Agent = alert.Agent{ID: "001", Name: "vault-1"}
	a.Location = "/var/log/vault_audit.log"
	result, err := l.Take(l.t.Context(), source.Batch{Source: "alerts", Alerts: []*alert.Alert{a}})
	if err != nil || len(result.Decided) == 0 {
		l.t.Fatalf("%s is not decided: %v", text, err)
	}
	c.note(&result.Decided[0])
}

func (c *client) note(d *Decided) {
	c.rules = append(c.rules, d.Decision.Matched...)
	// A rule that rests after its response to the attacker is not in Wanted, but would hit this client a little later.
	for _, rule := range c.log.deps.Rules.Rules() {
		if rule.Action > escalation.Notify && slices.Contains(d.Decision.Matched, rule.Name) {
			c.respondingRules = append(c.respondingRules, rule.Name)
		}
	}
	if d.Decision.Takes(escalation.Revoke) {
		c.log.revocations = observe.Revocations(c.log.revocations, observe.Revocation{
			Cluster: d.Cluster, Subject: d.Seen.Subject, Accessors: []string{c.token}, From: c.address, At: c.log.clock.now(),
		})
		c.log.clock.pass(2 * time.Second)
	}
}

func distinct(rules []string) []string { return slices.Compact(slices.Sorted(slices.Values(rules))) }

// mustBeLeftAlone fails the test if a rule that responds has matched one of the client's requests.
func (c *client) mustBeLeftAlone() {
	c.log.t.Helper()
	if len(c.respondingRules) > 0 {
		c.log.t.Errorf("%s at %s is hit by %v", cmp.Or(c.entity, c.name), c.address, distinct(c.respondingRules))
	}
}

// mustMatch fails the test unless a rule has matched one of the client's requests.
func (c *client) mustMatch(rule string) *client {
	c.log.t.Helper()
	if !slices.Contains(c.rules, rule) {
		c.log.t.Errorf("%s at %s: %s has not matched, only %v", cmp.Or(c.entity, c.name), c.address, rule, distinct(c.rules))
	}
	return c
}

// mustNotMatch fails the test if a rule has matched one of the client's requests.
func (c *client) mustNotMatch(rule string) *client {
	c.log.t.Helper()
	if slices.Contains(c.rules, rule) {
		c.log.t.Errorf("%s at %s: %s has matched", cmp.Or(c.entity, c.name), c.address, rule)
	}
	return c
}

package main

import (
	"context"
	"encoding/json"
	"path"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	model "custom-vault/test/vaultmodel"
)

// vaultAPI is the model as the daemon's clients see it, behind a network that fails.
type vaultAPI struct{ *world }

// worthLogging reports whether the audit log gets a request of the daemon. Only its markers do: the rest would be most of the log,
// and decides nothing.
func worthLogging(e *model.Exchange) bool { return e.Path == vaultcluster.LookupSelf }

var failures = map[model.Answer]vaultclient.Failure{
	model.Denied: vaultclient.NotPermitted, model.InvalidToken: vaultclient.OwnTokenInvalid, model.NotFound: vaultclient.Gone,
	model.Refused: vaultclient.Rejected, model.Limited: vaultclient.Throttled, model.Sealed: vaultclient.Sealed,
	model.NoLeader: vaultclient.Standby, model.Standby: vaultclient.Standby, model.Down: vaultclient.Unreachable,
}

// contact is what a task has had to do with Vault.
type contact struct {
	asked  bool
	sealed bool // the node of its last request was
	listed bool // it has listed a path, and asks about the entries in parallel
}

// connect picks the node that answers: an unsealed one, or else a sealed one.
func (w *world) connect() (c model.Caller, reached bool) {
	c = model.Caller{Token: w.own, Address: managerAddress, Node: none, From: managerHost}
	if w.contact.listed { // which of several parallel requests a quota rejects would be left to chance
		c.Address = none
	}
	for node, state := range w.vault.Nodes[:w.config.nodes] {
		if w.faults.vaultAway || w.faults.nodeAway[node] || state == model.NodeStopped {
			continue
		}
		if c.Node == none || w.vault.Nodes[c.Node] == model.NodeSealed {
			c.Node = node
		}
	}
	w.contact.asked, w.contact.sealed = true, c.Node != none && w.vault.Nodes[c.Node] == model.NodeSealed
	return c, c.Node != none
}

func (v vaultAPI) ReadIn(_ context.Context, _, target string) (vaultcluster.Fields, vaultclient.Failure) {
	v.asking.Lock()
	defer v.asking.Unlock()
	c, reached := v.connect()
	if !reached {
		return nil, vaultclient.Unreachable
	}
	if answer := v.vault.Ask(c, model.OpRead, target); answer != model.OK {
		return nil, failures[answer]
	}
	if path.Dir(target) == vaultcluster.EntityByID {
		return v.describeEntity(numberOf(path.Base(target))), vaultclient.None
	}
	panic("the model cannot read " + target)
}

func (v vaultAPI) Write(_ context.Context, target string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure) {
	v.asking.Lock()
	defer v.asking.Unlock()
	c, reached := v.connect()
	if !reached {
		return nil, vaultclient.Unreachable
	}
	fields := vaultcluster.Fields(body)
	if target == vaultcluster.LookupAccessor {
		token := tokenOf(fields.Text("accessor"))
		if v.timesOut(token) {
			return nil, vaultclient.Timeout
		}
		if answer := v.vault.Lookup(c, token); answer != model.OK {
			return nil, failures[answer]
		}
		v.judge.lookedUp(token)
		return v.describeToken(token), vaultclient.None
	}
	if answer := v.vault.Ask(c, model.OpUpdate, target); answer != model.OK {
		return nil, failures[answer]
	}
	switch target {
	case vaultcluster.Capabilities:
		return nil, rejectedUnless(v.vault.Works(tokenOf(fields.Text("accessor"))))
	case vaultcluster.AuditHash:
		return vaultcluster.Fields{"hash": model.Hash(fields.Text("input"))}, vaultclient.None
	case rolePath + vaultcluster.LookupSecretID:
		created := v.vault.Credentials[numberOf(fields.Text("secret_id_accessor"))].Created
		return vaultcluster.Fields{"creation_time": stamp(created), "secret_id_num_uses": number(0)}, vaultclient.None
	case vaultcluster.LookupLease:
		return nil, rejectedUnless(v.vault.LeaseWorks(numberOf(fields.Text("lease_id"))))
	}
	panic("the model cannot answer " + target)
}

// timesOut reports whether a goal's question about a token gets no answer.
func (w *world) timesOut(token model.TokenID) bool {
	if !w.setup.has(slowLookups) || w.serving == nil || w.contact.listed || w.tokens[token].lookedUp {
		return false
	}
	w.tokens[token].lookedUp, w.contact.sealed = true, false
	return true
}

const rolePath = "auth/approle/role/app/"

func (v vaultAPI) WriteIn(ctx context.Context, _, target string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure) {
	return v.Write(ctx, target, body)
}

func (v vaultAPI) hashes(ctx context.Context, value string) ([]string, error) {
	answer, failure := v.Write(ctx, vaultcluster.AuditHash, map[string]any{"input": value})
	return []string{answer.Text("hash")}, vaultcluster.ErrorOf(failure)
}

func (v vaultAPI) ListIn(_ context.Context, _, target string) (vaultcluster.Fields, vaultclient.Failure) {
	c, reached := v.connect()
	if !reached {
		return nil, vaultclient.Unreachable
	}
	var keys []any
	var answer model.Answer
	switch target {
	case vaultcluster.Accessors:
		var tokens []model.TokenID
		tokens, answer = v.vault.Accessors(c)
		for _, id := range tokens {
			keys = append(keys, accessor(id))
		}
	case rolePath + vaultcluster.SecretIDs:
		var credentials []int
		credentials, answer = v.vault.SecretIDs(c, app)
		for _, credential := range credentials {
			keys = append(keys, credentialName(credential))
		}
	default:
		panic("the model cannot list " + target)
	}
	v.contact.listed = true
	return vaultcluster.Fields{"keys": keys}, failures[answer]
}

// Call sends a marker.
func (v vaultAPI) Call(
	_ context.Context, _ vaultcluster.Operation, target string, _ map[string]any,
) (vaultcluster.Answer, vaultclient.Failure) {
	c, reached := v.connect()
	if !reached {
		return vaultcluster.Answer{}, vaultclient.Unreachable
	}
	if answer := v.vault.Ask(c, model.OpRead, target); answer != model.OK {
		return vaultcluster.Answer{}, failures[answer]
	}
	return vaultcluster.Answer{RequestID: model.RequestID(v.vault.LastRequest())}, vaultclient.None
}

func rejectedUnless(ok bool) vaultclient.Failure {
	if ok {
		return vaultclient.None
	}
	return vaultclient.Rejected
}

// Submit sends a request that changes something. unheard says that Vault has turned it away.
func (v vaultAPI) Submit(_ context.Context, _, target string, body map[string]any) (failure vaultclient.Failure, unheard bool) {
	fields := vaultcluster.Fields(body)
	if v.faults.lateRequest && fields.Yes("disabled") && v.delayed == nil {
		v.faults.lateRequest = false
		v.delayed = &delayed{v.serving, numberOf(path.Base(target)), v.vault.Now + lateRequestTime}
		return vaultclient.Timeout, false
	}
	if lose(&v.faults.lostRequests) {
		return vaultclient.Timeout, false
	}
	c, reached := v.connect()
	if !reached {
		return vaultclient.Unreachable, false
	}
	if v.faults.noRight {
		return vaultclient.NotPermitted, true
	}
	if answer := v.change(c, target, fields); answer != model.OK && answer != model.NotFound {
		return failures[answer], true
	}
	if lose(&v.faults.lostAnswers) {
		return vaultclient.Timeout, false
	}
	return vaultclient.None, false
}

func (v vaultAPI) change(c model.Caller, target string, body vaultcluster.Fields) model.Answer {
	switch {
	case target == vaultcluster.RevokeAccessor:
		token := tokenOf(body.Text("accessor"))
		dying := v.subtree(token)
		answer := v.vault.Revoke(c, token)
		if answer == model.OK {
			v.judge.revoked(v.serving, token, dying)
		}
		return answer
	case target == rolePath+vaultcluster.DestroySecretID:
		credential := numberOf(body.Text("secret_id_accessor"))
		answer := v.vault.DestroySecretID(c, credential)
		if answer == model.OK {
			v.judge.destroyed(v.serving, credential)
		}
		return answer
	case strings.HasPrefix(target, vaultcluster.EntityByID):
		return v.setDisabled(c, v.serving, numberOf(path.Base(target)), body.Yes("disabled"))
	}
	panic("the model cannot change " + target)
}

// subtree lists the live tokens that end with a token, and that token.
func (w *world) subtree(root model.TokenID) (ids []model.TokenID) {
	for id := root; int(id) < len(w.vault.Tokens); id++ {
		if w.vault.Alive(id) && w.isChildOf(id, root) {
			ids = append(ids, id)
		}
	}
	return ids
}

// isChildOf reports whether a token is another, or ends with it.
func (w *world) isChildOf(id, ancestor model.TokenID) bool {
	for id != none && id != ancestor {
		id = w.vault.Tokens[id].Parent
	}
	return id != none
}

const lateRequestTime = 10 * time.Second

// delayed is a request to disable an entity that is held up on its way.
type delayed struct {
	goal   *goal
	entity int
	due    time.Duration
}

// setDisabled is our request at Vault. One that is held up is lost once the entity is disabled: after that it cannot be told from a
// person's, and the manual says so.
func (w *world) setDisabled(c model.Caller, g *goal, entity int, disabled bool) model.Answer {
	was := w.vault.Entities[entity].Disabled
	answer := w.vault.SetDisabled(c, entity, disabled)
	if answer == model.OK {
		w.dropDelayed(entity)
		w.judge.weWrote(g, entity, was)
	}
	return answer
}

func (w *world) dropDelayed(entity int) {
	if w.delayed != nil && w.delayed.entity == entity {
		w.delayed = nil
	}
}

func number(n int64) json.Number { return json.Number(strconv.FormatInt(n, 10)) }

func stamp(at time.Duration) string { return epoch.Add(at).Format(time.RFC3339Nano) }

func jsonList(values []string) (list []any) {
	for _, value := range values {
		list = append(list, value)
	}
	return list
}

func (w *world) describeToken(id model.TokenID) vaultcluster.Fields {
	t := &w.vault.Tokens[id]
	fields := vaultcluster.Fields{
		"accessor": accessor(id), "display_name": w.vault.DisplayName(id), "entity_id": w.entityOf(id), "type": t.Type(), "path": t.Path,
		"orphan": t.Parent == none, "policies": jsonList(w.vault.Policies(id)), "num_uses": number(int64(t.Uses)),
		"creation_time": number(epoch.Add(t.Issued).Unix()), "issue_time": stamp(t.Issued),
	}
	if id != model.Root {
		fields["expire_time"], fields["ttl"] = stamp(t.Expires), number(int64((t.Expires-w.vault.Now)/time.Second))
	}
	if key, value := w.vault.Metadata(id); key != "" {
		fields["meta"] = map[string]any{key: value}
	}
	return fields
}

func (w *world) describeEntity(entity int) vaultcluster.Fields {
	e, mount := &w.vault.Entities[entity], model.Userpass
	alias := map[string]any{"name": e.Name}
	if e.Role {
		mount, alias["metadata"] = model.AppRole, map[string]any{"role_name": e.Name}
	}
	alias["mount_path"], alias["mount_type"], alias["mount_accessor"] = mount.Point, mount.Type, mount.Accessor
	return vaultcluster.Fields{
		"id": entityIDs[entity], "name": "entity_" + e.Name, "disabled": e.Disabled, "last_update_time": stamp(e.Updated),
		"aliases": []any{alias},
	}
}

package indexer

import (
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

const (
	contentAPI     = "/_plugins/_content_manager"
	contentIndices = "/wazuh-threatintel-"
	policyID       = "policy"
)

// Content stands in for the content manager. Every write goes to the space draft, and is promoted from there to test and to custom.
// It has policies, integrations and decoders, and no rules.
type Content struct {
	router
	spaces map[string]space
}

// space has documents by kind, as a promotion names it, and by id.
type space map[string]map[string]object

var (
	nextSpace   = map[string]string{"draft": "test", "test": "custom"}
	changeKinds = []string{"policy", "integrations", "decoders", "rules", "kvdbs", "filters"}
)

func newContent() *Content {
	c := &Content{spaces: make(map[string]space)}
	for _, name := range []string{"draft", "test", "custom"} {
		c.spaces[name] = space{"integrations": {}, "decoders": {}, "policy": {policyID: {
			"id": policyID, "enabled": name == "draft", "integrations": []any{}, "filters": []any{}, "enrichments": []any{},
			"index_unclassified_events": false, "index_discarded_events": false,
			"metadata": object{"title": "Custom", "author": "Custom", "description": "Custom", "documentation": "", "references": []any{}},
		}}}
	}
	c.handle("POST /{index}/_search", c.search)
	c.handle("POST "+contentAPI+"/integrations", c.createIntegration)
	c.handle("DELETE "+contentAPI+"/integrations/{id}", c.deleteIntegration)
	c.handle("POST "+contentAPI+"/decoders", c.createDecoder)
	c.handle("PUT "+contentAPI+"/decoders/{id}", c.updateDecoder)
	c.handle("DELETE "+contentAPI+"/decoders/{id}", c.deleteDecoder)
	c.handle("PUT "+contentAPI+"/policy/draft", c.updatePolicy)
	c.handle("GET "+contentAPI+"/promote", c.preview)
	c.handle("POST "+contentAPI+"/promote", c.promote)
	c.handle("POST "+contentAPI+"/logtest", c.logtest)
	return c
}

// Space returns a space as JSON: its policy, and its integrations and decoders by id.
func (c *Content) Space(name string) gjson.Result {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.spaces[name]
	return view(object{"policy": s.policy(), "integrations": s["integrations"], "decoders": s["decoders"]})
}

func view(value any) gjson.Result {
	text, _ := json.Marshal(value) // it was JSON before
	return gjson.ParseBytes(text)
}

func objectOf(value gjson.Result) object {
	parsed, _ := value.Value().(object)
	return parsed
}

func message(status int, text string) (int, any) {
	return status, object{"message": text, "status": status}
}

func (s space) policy() object { return s["policy"][policyID] }

func without(list any, id string) []any {
	return slices.DeleteFunc(list.([]any), func(member any) bool { return member == id })
}

func (c *Content) search(r *http.Request, body string) (int, any) {
	kind := strings.Replace(strings.TrimPrefix("/"+r.PathValue("index"), contentIndices), "policies", "policy", 1)
	name := gjson.Get(body, `query.term.space\.name`).Str
	hits := []object{}
	for _, doc := range c.spaces[name][kind] {
		hits = append(hits, object{"_source": object{"document": doc, "space": object{"name": name}}})
	}
	return http.StatusOK, object{"hits": object{"total": object{"value": len(hits)}, "hits": hits}}
}

func (c *Content) createIntegration(_ *http.Request, body string) (int, any) {
	draft, resource := c.spaces["draft"], gjson.Get(body, "resource")
	title := resource.Get("metadata.title").Str
	if title == "" || resource.Get("metadata.author").Str == "" || resource.Get("category").Str == "" {
		return message(http.StatusBadRequest, "Missing [title, author, category] field.")
	}
	for _, other := range draft["integrations"] {
		if view(other).Get("metadata.title").Str == title {
			return message(http.StatusBadRequest, "An integration with this title already exists in the draft space.")
		}
	}
	id, doc := rand.Text(), objectOf(resource)
	maps.Copy(doc, object{"id": id, "decoders": []any{}, "rules": []any{}, "kvdbs": []any{}})
	draft["integrations"][id] = doc
	draft.policy()["integrations"] = append(draft.policy()["integrations"].([]any), id)
	return message(http.StatusCreated, id)
}

func (c *Content) deleteIntegration(r *http.Request, _ string) (int, any) {
	draft, id := c.spaces["draft"], r.PathValue("id")
	switch doc := draft["integrations"][id]; {
	case doc == nil:
		return message(http.StatusNotFound, "Resource not found.")
	case len(doc["decoders"].([]any)) > 0:
		return message(http.StatusBadRequest, "Cannot delete integration because it has decoders attached.")
	}
	delete(draft["integrations"], id)
	draft.policy()["integrations"] = without(draft.policy()["integrations"], id)
	return message(http.StatusOK, id)
}

func (c *Content) createDecoder(_ *http.Request, body string) (int, any) {
	draft, resource := c.spaces["draft"], gjson.Get(body, "resource")
	integration := draft["integrations"][gjson.Get(body, "integration").Str]
	if integration == nil || resource.Get("id").Exists() || !isDecoder(resource) {
		return message(http.StatusBadRequest, "Invalid request body.")
	}
	id, doc := rand.Text(), objectOf(resource)
	doc["id"] = id
	draft["decoders"][id] = doc
	integration["decoders"] = append(integration["decoders"].([]any), id)
	return message(http.StatusCreated, id)
}

func isDecoder(resource gjson.Result) bool {
	return strings.HasPrefix(resource.Get("name").Str, "decoder/") && resource.Get("metadata.author").Type == gjson.String
}

func (c *Content) updateDecoder(r *http.Request, body string) (int, any) {
	decoders, id, resource := c.spaces["draft"]["decoders"], r.PathValue("id"), gjson.Get(body, "resource")
	if decoders[id] == nil {
		return message(http.StatusNotFound, "Resource not found.")
	}
	if !isDecoder(resource) {
		return message(http.StatusBadRequest, "Invalid request body.")
	}
	decoders[id] = objectOf(resource)
	decoders[id]["id"] = id
	return message(http.StatusOK, id)
}

func (c *Content) deleteDecoder(r *http.Request, _ string) (int, any) {
	draft, id := c.spaces["draft"], r.PathValue("id")
	if draft["decoders"][id] == nil {
		return message(http.StatusNotFound, "Resource not found.")
	}
	if draft.policy()["root_decoder"] == id {
		return message(http.StatusBadRequest, "Cannot remove decoder as it is set as root decoder.")
	}
	delete(draft["decoders"], id)
	for _, integration := range draft["integrations"] {
		integration["decoders"] = without(integration["decoders"], id)
	}
	return message(http.StatusOK, id)
}

func (c *Content) updatePolicy(_ *http.Request, body string) (int, any) {
	draft, resource := c.spaces["draft"], gjson.Get(body, "resource")
	required := "enabled index_unclassified_events index_discarded_events metadata.author metadata.description metadata.documentation " +
		"metadata.references"
	for field := range strings.FieldsSeq(required) {
		if resource.Get(field).Type == gjson.Null {
			return message(http.StatusBadRequest, "Missing ["+field+"] field.")
		}
	}
	doc := objectOf(resource)
	for _, list := range []string{"integrations", "filters"} {
		if !reflect.DeepEqual(doc[list], draft.policy()[list]) {
			return message(http.StatusBadRequest, "Only reordering of "+list+" is allowed.")
		}
	}
	doc["id"] = policyID
	draft["policy"][policyID] = doc
	return message(http.StatusOK, policyID)
}

// preview lists the drafts of all users.
func (c *Content) preview(r *http.Request, _ string) (int, any) {
	name := r.URL.Query().Get("space")
	from, to := c.spaces[name], c.spaces[nextSpace[name]]
	changes := object{}
	for _, kind := range changeKinds {
		list := []object{}
		for id, doc := range from[kind] {
			if to[kind][id] == nil {
				list = append(list, object{"operation": "add", "id": id})
			} else if !reflect.DeepEqual(doc, to[kind][id]) {
				list = append(list, object{"operation": "update", "id": id})
			}
		}
		for id := range to[kind] {
			if from[kind][id] == nil {
				list = append(list, object{"operation": "remove", "id": id})
			}
		}
		changes[kind] = list
	}
	return http.StatusOK, object{"changes": changes}
}

// promote applies the changes that the request names, or none if the engine could not load the result.
func (c *Content) promote(_ *http.Request, body string) (int, any) {
	name := gjson.Get(body, "space").Str
	from, result := c.spaces[name], space{}
	if nextSpace[name] == "" {
		return message(http.StatusBadRequest, "Space cannot be promoted.")
	}
	for _, kind := range changeKinds {
		list := gjson.Get(body, "changes."+kind)
		if !list.IsArray() {
			return message(http.StatusBadRequest, "All resource type lists are required in changes")
		}
		result[kind] = maps.Clone(c.spaces[nextSpace[name]][kind])
		for _, change := range list.Array() {
			if id := change.Get("id").Str; from[kind][id] == nil {
				delete(result[kind], id)
			} else {
				result[kind][id] = objectOf(view(from[kind][id]))
			}
		}
	}
	if result.activeDecoders() == nil {
		return message(http.StatusBadRequest, "The policy has no root decoder, or names a resource that the space lacks.")
	}
	c.spaces[nextSpace[name]] = result
	return message(http.StatusOK, "Promotion completed successfully")
}

// activeDecoders lists the root and then its children, in the order of the policy. It returns nil if a reference is broken.
func (s space) activeDecoders() []gjson.Result {
	policy := view(s.policy())
	root := policy.Get("root_decoder").Str
	ids := []string{root}
	for _, id := range policy.Get("integrations").Array() {
		if s["integrations"][id.Str] == nil {
			return nil
		}
		for _, decoder := range view(s["integrations"][id.Str]).Get("decoders").Array() {
			if decoder.Str != root {
				ids = append(ids, decoder.Str)
			}
		}
	}
	var decoders []gjson.Result
	for _, id := range ids {
		if s["decoders"][id] == nil {
			return nil
		}
		decoders = append(decoders, view(s["decoders"][id]))
	}
	return decoders
}

// logtest evaluates no check. A decoder without one takes every line; of the others, only the product's takes any. The first child of
// the root that takes a line wins.
func (c *Content) logtest(_ *http.Request, body string) (int, any) {
	var names []string
	for i, decoder := range c.spaces[gjson.Get(body, "space").Str].activeDecoders() {
		name := decoder.Get("name").Str
		takes := !decoder.Get("check").Exists() || name == "decoder/custom-vault/0"
		if takes {
			names = append(names, name)
		}
		if len(names) == 2 || (i == 0 && !takes) {
			break
		}
	}
	output := object{"event": object{"original": gjson.Get(body, "event").Str}, "wazuh": object{"integration": object{"decoders": names}}}
	return http.StatusOK, object{"status": http.StatusOK, "message": object{"normalization": object{"output": output}}}
}

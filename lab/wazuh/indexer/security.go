package indexer

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

const securityAPI = "/_plugins/_security/api/"

// security stands in for OpenSearch's security plugin. It knows the permissions of the daemon's requests. All others need Admin.
type security struct {
	router
	entries map[string]string // JSON, by "roles/NAME", "internalusers/NAME" or "rolesmapping/NAME"
}

func newSecurity() *security {
	s := &security{entries: make(map[string]string)}
	s.handle(securityAPI+"{kind}/{name}", func(r *http.Request, body string) (int, any) {
		name := r.PathValue("name")
		key := r.PathValue("kind") + "/" + name
		entry, exists := s.entries[key]
		switch {
		case r.Method == http.MethodPut:
			s.entries[key] = body
			return http.StatusCreated, object{"status": "CREATED"}
		case !exists:
			return http.StatusNotFound, object{"status": "NOT_FOUND", "message": "Resource '" + name + "' not found."}
		case r.Method == http.MethodDelete:
			delete(s.entries, key)
			return http.StatusOK, object{"status": "OK"}
		case r.PathValue("kind") == "internalusers":
			return http.StatusOK, object{name: object{"hash": ""}}
		}
		return http.StatusOK, object{name: json.RawMessage(entry)}
	})
	return s
}

// AddDaemon adds a user that may read and write both streams. enrich setup makes a narrower role.
func (s *Server) AddDaemon(user, password string) {
	s.security.mu.Lock()
	defer s.security.mu.Unlock()
	s.security.entries["internalusers/"+user] = fmt.Sprintf(`{"password":%q}`, password)
	s.security.entries["rolesmapping/"+user] = fmt.Sprintf(`{"users":[%q]}`, user)
	s.security.entries["roles/"+user] = `{"cluster_permissions":["*"],"index_permissions":[{"index_patterns":["*"],"allowed_actions":["*"]}]}`
}

// Accounts lists the users, roles and mappings, as KIND/NAME.
func (s *Server) Accounts() (keys []string) {
	s.security.mu.Lock()
	defer s.security.mu.Unlock()
	for key := range s.security.entries {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// permission is an action on an index, or without one on the cluster.
type permission struct{ action, index string }

// needs returns the permissions for a request, or nil if only Admin may send it.
func needs(r *http.Request, body []byte) []permission {
	first, rest, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	switch {
	case first == "_data_stream" && r.Method == http.MethodGet:
		return []permission{{"indices:admin/data_stream/get", rest}}
	case first == "_nodes":
		return []permission{{"cluster:monitor/nodes/stats", ""}}
	case first == "_mget":
		all := []permission{{"indices:data/read/mget", ""}}
		for _, index := range gjson.GetBytes(body, "docs.#._index").Array() {
			all = append(all, permission{"indices:data/read/mget[shard]", index.Str})
		}
		return all
	case rest == "_bulk", strings.HasPrefix(rest, "_create/"):
		return []permission{{"indices:data/write/bulk", ""}, {"indices:data/write/index", first}, {"indices:data/write/bulk[s]", first}}
	case strings.HasPrefix(rest, "_mapping/field/"):
		return []permission{{"indices:admin/mappings/fields/get", first}}
	}
	return nil
}

func (s *security) authorise(r *http.Request, body []byte) (status int, reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	user, password, _ := r.BasicAuth()
	if user == Admin && password == AdminPassword {
		return http.StatusOK, ""
	}
	if password == "" || gjson.Get(s.entries["internalusers/"+user], "password").Str != password {
		return http.StatusUnauthorized, "Unauthorized"
	}
	needed := needs(r, body)
	if needed == nil {
		return http.StatusForbidden, "no permissions"
	}
	for _, p := range needed {
		if !s.allows(user, p) {
			return http.StatusForbidden, fmt.Sprintf("no permissions for [%s] and User [name=%s]", p.action, user)
		}
	}
	return http.StatusOK, ""
}

func (s *security) allows(user string, p permission) bool {
	for key, mapping := range s.entries {
		name, isMapping := strings.CutPrefix(key, "rolesmapping/")
		if !isMapping || !matchesAny(gjson.Get(mapping, "users"), user) {
			continue
		}
		role := gjson.Parse(s.entries["roles/"+name])
		if p.index == "" && matchesAny(role.Get("cluster_permissions"), p.action) {
			return true
		}
		for _, grant := range role.Get("index_permissions").Array() {
			if p.index != "" && matchesAny(grant.Get("index_patterns"), p.index) && matchesAny(grant.Get("allowed_actions"), p.action) {
				return true
			}
		}
	}
	return false
}

// matchesAny reports whether a text fits one of the patterns, whose * also stands for slashes.
func matchesAny(patterns gjson.Result, text string) bool {
	return slices.ContainsFunc(patterns.Array(), func(pattern gjson.Result) bool {
		matches, _ := path.Match(strings.ReplaceAll(pattern.Str, "/", " "), strings.ReplaceAll(text, "/", " "))
		return matches
	})
}

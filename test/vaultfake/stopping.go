package vaultfake

import (
	"fmt"
	"maps"
	"net/http"
	"time"
)

// Child makes the fake know a token that ends with the one that made it.
func (s *Server) Child(parent, accessor string, data map[string]any) {
	s.Token(accessor, data)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parents[accessor] = parent
}

// Lease makes the fake know a lease. It ends with its token, unless that is empty.
func (s *Server) Lease(id, accessor string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leases[id] = map[string]any{"id": id, "token": accessor}
}

// revoke ends a token with its children and their leases, as Vault does at once. The second time it only warns.
func (s *Server) revoke(w http.ResponseWriter, accessor string) {
	if accessor == "" {
		fail(w, 400, "missing accessor")
		return
	}
	if s.tokens[accessor] == nil {
		s.ids = append(s.ids, s.answering)
		plain(w, map[string]any{"request_id": s.answering, "data": nil, "warnings": []string{"No token found with this accessor"}})
		return
	}
	s.end(accessor)
	w.WriteHeader(http.StatusNoContent)
}

func (s *Server) end(accessor string) {
	delete(s.tokens, accessor)
	maps.DeleteFunc(s.leases, func(_ string, lease map[string]any) bool { return lease["token"] == accessor })
	for child, parent := range s.parents {
		if parent == accessor && s.tokens[child] != nil {
			s.end(child)
		}
	}
}

// writeEntity changes an entity. Vault notes when.
func (s *Server) writeEntity(w http.ResponseWriter, id string, body map[string]any) {
	entity := s.entities[id]
	if entity == nil {
		fail(w, 400, "entity not found from id")
		return
	}
	changed := maps.Clone(entity)
	maps.Copy(changed, body)
	changed["last_update_time"] = time.Now().UTC().Format(time.RFC3339Nano)
	s.entities[id] = changed
	w.WriteHeader(http.StatusNoContent)
}

// Disabled says whether an entity is disabled.
func (s *Server) Disabled(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Sprint(s.entities[id]["disabled"]) == "true"
}

package vaultfake

import (
	"net/http"
	"strings"
)

// OpenBao makes the fake answer as OpenBao 2.6.2 was recorded to, where that differs from Vault.
func (s *Server) OpenBao() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.openBao = true
}

// answerAsOpenBao answers a request that OpenBao answers in another way, and reports whether it was one.
func (s *Server) answerAsOpenBao(w http.ResponseWriter, r *http.Request, path string, body map[string]any) bool {
	own, known := s.own[r.Header.Get("X-Vault-Token")]
	namespace := r.Header.Get("X-Vault-Namespace")
	accessor, _ := body["accessor"].(string)
	_, id, _ := strings.Cut(accessor, ".")
	entity, writesEntity := strings.CutPrefix(path, "identity/entity/id/")
	home, _ := s.entities[entity]["namespace"].(string)
	writesEntity = writesEntity && r.Method != http.MethodGet
	lease, _ := body["lease_id"].(string)
	_, leaseIn, _ := strings.Cut(lease, ".")
	switch {
	case path == "sys/seal-status":
		plain(w, map[string]any{
			"type": "shamir", "initialized": true, "sealed": s.sealed, "t": 2, "n": 3, "version": "2.6.2", "storage_type": "raft",
			"commit_date": "2026-08-21T00:00:00Z",
		})
	case s.sealed, path == "sys/leader", path == "auth/approle/login":
		return false
	case !known && !s.standby:
		fail(w, 403, "permission denied")
	case !known, s.denies(namespace + path):
		return false
	case id != "" && s.spaces[id] == "":
		fail(w, 400, "1 error occurred:\n\t* invalid accessor\n\n")
	case accessor != "" && s.spaces[id] != namespace:
		fail(w, 500, "1 error occurred:\n\t* cannot lookup token in different namespace\n\n")
	case lease != "" && s.spaces[leaseIn] != namespace: // by its source (loadEntryInternal): no recording has this
		fail(w, 400, "invalid lease")
	case writesEntity && home != namespace:
		fail(w, 400, "entity not found from id")
	case s.standby && !writesEntity && path != "auth/token/revoke-accessor" && path != "auth/token/renew-self" && path != "sys/ha-status":
		s.route(w, r, path, body, own) // without quorum, too; and it can be sealed
	default:
		return false
	}
	return true
}

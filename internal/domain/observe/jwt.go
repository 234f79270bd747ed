package observe

import "custom-vault/internal/domain/alert"

// jwtUse is where a JWT came from, as sums.
type jwtUse struct{ Address, Network uint32 }

// followJWT looks at a caller who sends a JWT with each request, and has no token in Vault. The JWT names a subject,
// and often an actor who works for that subject.
func (s *shared) followJWT(d Doing, a act, from origin, found *Pattern) {
	if d.Record.Auth.Accessor != "" || d.Record.Actor().Acting != alert.ActingJWT { // the maker of a token chooses its metadata
		return
	}
	claims := d.Record.Auth.Metadata
	if id := claims["jwt_unique_id"]; id != "" && from.Address != 0 {
		key := sumOf(d.Cluster, d.Subject, claims["jwt_issuer"], id)
		first, known := s.JWTs.Kept[key]
		if !known {
			s.JWTs.put(key, jwtUse{from.Address, from.Network})
		}
		found.JWTShared = known && first.Address != from.Address && (first.Network != from.Network || !from.Declared)
	}
	if agent := claims["actor_entity_id"]; agent != "" {
		key := sumOf(d.Cluster, d.Subject, agent)
		if _, known := s.Agents.Kept[key]; !known {
			s.Agents.put(key, a.At)
		}
		found.JWTNewActor = s.Agents.Kept[key] == a.At && len(s.Agents.Keys) < mostShared // a full shelf has forgotten some
		found.JWTSubjects = s.extend(sumOf(d.Cluster, "jwt", agent), sumOf(d.Subject), a.At)
	}
}

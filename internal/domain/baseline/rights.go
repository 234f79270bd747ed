package baseline

import "custom-vault/internal/domain/endpoint"

// policyKey is, in the site's profile, the mark of a policy by which somebody has administered Vault.
func policyKey(policy string) key { return keyOf(ofAsset, "policy "+policy) }

func policyUse(policy string) named { return name(ofActivity, "uses the policy "+policy) }

// newRight names the policy that allows the request, if no usual right does: the visit has just rewritten it, or it is one of
// administrators, and the identity does not usually use it.
func (s *sighting) newRight() (policy string) {
	for _, policy = range s.Auth.GrantingPolicies {
		k := policyKey(policy)
		if s.visit.met[k]&rewrote == 0 && (!s.site.usual(k, s.today) || s.usualHere(policyUse(policy).key)) {
			return ""
		}
	}
	return policy
}

// learnRights marks the policies of administrators, and who uses them.
func (s *sighting) learnRights() {
	for _, policy := range s.Auth.GrantingPolicies {
		k := policyKey(policy)
		if s.Verb == endpoint.Grant || s.Verb == endpoint.Configure || s.Verb == endpoint.Hide {
			s.site.note(k, "", s.today)
		}
		if s.site.find(k) != nil {
			use := policyUse(policy)
			s.who.note(use.key, use.name, s.today)
			s.role.note(use.key, use.name, s.today)
		}
	}
}

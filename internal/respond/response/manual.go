package response

import "slices"

// KnowsHold reports whether the state has a hold of the same plan on the same entity, ended or not.
func (s *State) KnowsHold(h Hold) bool {
	return slices.ContainsFunc(s.entities, func(e *entity) bool {
		return e.cluster == h.Cluster && e.id == h.Entity && e.hold(h.Plan) != nil
	})
}

// EndsManualDisable reports whether a task enables an entity that an operator has disabled for a time.
func (s *State) EndsManualDisable(task Task) bool {
	set, ok := task.(SetEntity)
	if !ok || set.Disabled {
		return false
	}
	return slices.ContainsFunc(s.entity(set.ref.Cluster, set.ref.ID).lasting(), func(h *Hold) bool {
		g := s.Goal(h.Plan)
		return h.Enabling && g != nil && g.Commanded
	})
}

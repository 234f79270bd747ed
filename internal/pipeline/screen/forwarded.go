package screen

// explainForwarded says whether a standby's record of a request that it has forwarded is the copy of one of ours. Each
// request of ours explains one copy, and still explains the active node's record, which is judged by itself: so a
// thief's request through a standby is reported as any other. s.mu is held.
func (s *Screen) explainForwarded(w PendingSuspect) bool {
	id := w.Alert.Record.RequestID
	if _, known := s.requests.known[id]; known || id == "" {
		return known
	}
	if wrong := s.requests.guessed[id]; wrong != nil { // the first record of the request did not show that it is a copy
		s.setID(wrong, "")
	}
	for _, at := range w.times() {
		if o := nearest(s.requests.uncopied.between(w.kind(), at.Add(-recordAfter), at.Add(recordBefore)), at, w.follows); o != nil {
			s.requests.uncopied.remove(o)
			s.requests.know(id, o.at)
			s.log.Found(o.number+"-forwarded", id)
			return true
		}
	}
	return false
}

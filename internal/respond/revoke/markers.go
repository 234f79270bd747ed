package revoke

import (
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// maxMarkers is enough for some seconds of a site whose clients all look themselves up.
const maxMarkers = 16_384

// Markers has the ids of recent requests whose audit records are stored, with all records before them. The zero value is
// empty. It is safe for concurrent use.
type Markers struct {
	mu  sync.Mutex
	ids *simplelru.LRU[string, struct{}]
}

// Add notes a request.
func (m *Markers) Add(requestID string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ids == nil {
		m.ids, _ = simplelru.NewLRU[string, struct{}](maxMarkers, nil) // it fails only for a size below 1
	}
	m.ids.Add(requestID, struct{}{})
}

// Has reports whether a request was noted lately.
func (m *Markers) Has(requestID string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ids != nil && m.ids.Contains(requestID)
}

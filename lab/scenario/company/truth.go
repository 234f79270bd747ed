package company

import (
	"fmt"
	"slices"
	"time"

	"github.com/tidwall/gjson"
)

const truthVersion = 1

// The kinds of Event.
const (
	Attack   = "attack"
	Innocent = "innocent"
)

// Truth is what the script did. The product must never read it.
type Truth struct {
	Version  int    `json:"version"`
	Scenario string `json:"scenario"`
	// Kind and Expect let the folder pass for a recorded story. They say nothing about this company.
	Kind         string            `json:"kind"`
	Expect       map[string]string `json:"expect"`
	Seed         uint64            `json:"seed"`
	Unseen       bool              `json:"unseen"`
	Untidy       bool              `json:"untidy,omitempty"`
	Second       bool              `json:"second,omitempty"`
	Architecture string            `json:"architecture"` // as ParseNetwork reads it
	NoUserAgent  bool              `json:"no_user_agent,omitempty"`
	From         time.Time         `json:"from"`
	Days         int               `json:"days"`
	Requests     int               `json:"requests"`
	Networks     map[string]string `json:"networks"`
	Events       []*Event          `json:"events"`
	// Identities, by accessor, and Entities, by id, are what a lookup said when each first appeared.
	Identities map[string]Identity `json:"identities"`
	Entities   map[string]Entity   `json:"entities"`
}

// Event is an attack or an innocent change.
type Event struct {
	Kind  string `json:"kind"`
	Name  string `json:"name"`
	Story string `json:"story"`
	// Min is the least that an attack has to lead to.
	Min string `json:"min,omitempty"`
	// Visible is false for an attack that nothing in the log sets apart, and absent otherwise.
	Visible    *bool     `json:"visible,omitempty"`
	From       time.Time `json:"from"`
	Until      time.Time `json:"until"`
	Accessors  []string  `json:"accessors"`
	Entities   []string  `json:"entities"`
	Addresses  []string  `json:"addresses"`
	RequestIDs []string  `json:"request_ids"`
	// Reads are the times at which an attack was given a secret.
	Reads []time.Time `json:"reads"`
}

// Identity is a token.
type Identity struct {
	DisplayName  string            `json:"display_name"`
	EntityID     string            `json:"entity_id"`
	Policies     []string          `json:"policies"`
	Type         string            `json:"type"`
	CreationTime time.Time         `json:"creation_time"`
	CreationTTL  int               `json:"creation_ttl"`
	Path         string            `json:"path"`
	Orphan       bool              `json:"orphan"`
	Metadata     map[string]string `json:"metadata"`
	Parent       string            `json:"parent,omitempty"`
	CreatedBy    string            `json:"created_by_accessor,omitempty"`
}

// Entity is an entity of Vault's identity store.
type Entity struct {
	Name    string `json:"name"`
	Aliases []struct {
		Name      string `json:"name"`
		MountType string `json:"mount_type"`
		MountPath string `json:"mount_path"`
	} `json:"aliases"`
	Policies []string `json:"policies"`
}

func newTruth(c *company, o Options) Truth {
	return Truth{
		Version: truthVersion, Scenario: fmt.Sprintf("company-%s-%d", c.name, o.Seed), Kind: "benign",
		Expect: map[string]string{"min": "record", "max": "seal"}, Seed: o.Seed, Unseen: o.Unseen, From: c.start, Days: o.Days,
		Untidy: o.Untidy, Second: o.Second, Architecture: o.Network.String(), NoUserAgent: o.NoUserAgent,
		Networks: c.networks, Events: []*Event{}, Identities: map[string]Identity{}, Entities: map[string]Entity{},
	}
}

// request is what labels and scores know of a request. It comes from its last record, so a login has the new token.
type request struct {
	time                                time.Time
	id, accessor, entity, address, what string
}

func parseRequest(record []byte) request {
	auth, asked := gjson.GetBytes(record, "auth"), gjson.GetBytes(record, "request")
	name := "nobody"
	if found := auth.Get("display_name"); found.Exists() {
		name = found.Str
	}
	return request{
		time: gjson.GetBytes(record, "time").Time(), id: asked.Get("id").Str, address: asked.Get("remote_address").Str,
		accessor: auth.Get("accessor").Str, entity: auth.Get("entity_id").Str,
		what: name + " " + asked.Get("operation").Str + " " + asked.Get("path").Str,
	}
}

// label makes a request part of an event. An event enters the truth with its first request.
func (t *Truth) label(e *Event, r request, asked time.Time, gaveSecret bool) {
	if len(e.RequestIDs) == 0 {
		e.From, e.Accessors, e.Entities, e.Reads = asked, []string{}, []string{}, []time.Time{}
		t.Events = append(t.Events, e)
	}
	e.Until, e.RequestIDs = r.time, append(e.RequestIDs, r.id)
	e.Accessors, e.Entities, e.Addresses = include(e.Accessors, r.accessor), include(e.Entities, r.entity), include(e.Addresses, r.address)
	if gaveSecret && e.Kind == Attack {
		e.Reads = append(e.Reads, r.time)
	}
}

func include(set []string, member string) []string {
	if member == "" || slices.Contains(set, member) {
		return set
	}
	return append(set, member)
}

func (e *Event) isVisible() bool { return e.Visible == nil || *e.Visible }

// covers is how a score tells an event's requests.
func (e *Event) covers(r request) bool {
	return !r.time.Before(e.From) && !r.time.After(e.Until) && slices.Contains(e.Addresses, r.address) &&
		(r.accessor == "" || slices.Contains(e.Accessors, r.accessor))
}

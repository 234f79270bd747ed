package response

import (
	"strings"

	"custom-vault/internal/domain/lineage"
)

// ThingID identifies a Thing, whatever it is called. It is stored.
type ThingID struct {
	Kind lineage.Kind `json:"kind"`
	Key  string       `json:"key,omitempty"` // the accessor of a token, the id of an entity, or else the id in the credential graph
}

// Kinds of things that are no nodes of the credential graph.
const (
	kindEntity  lineage.Kind = "entity"
	kindFurther lineage.Kind = "further"
)

// FurtherTokens is the thing that stands for credentials which are not known.
var FurtherTokens = ThingID{Kind: kindFurther}

// TokenID identifies a token by its accessor.
func TokenID(accessor string) ThingID { return ThingID{lineage.Token, accessor} }

// EntityID identifies an entity.
func EntityID(id string) ThingID { return ThingID{kindEntity, id} }

func idOf(m lineage.Member) ThingID {
	if m.Kind == lineage.Wrapping {
		return TokenID(m.Accessor)
	}
	return ThingID{m.Kind, m.Child}
}

// oldPrefixes are how the names of things begin in plans of 0.2.0 and older, which have no ids.
var oldPrefixes = map[string]lineage.Kind{
	"token ": lineage.Token, "entity ": kindEntity, "lease ": lineage.Lease, "batch token of request ": lineage.Batch,
	"further tokens": kindFurther,
}

// readOldThings gives the things of such a plan their ids.
func (w *Work) readOldThings() {
	if w.Acted == nil {
		return
	}
	for i := range w.Acted.Things {
		if thing := &w.Acted.Things[i]; thing.ID == (ThingID{}) {
			thing.ID = idOfOldName(thing.Name)
		}
	}
}

func idOfOldName(name string) ThingID {
	for prefix, kind := range oldPrefixes {
		if key, found := strings.CutPrefix(name, prefix); found {
			return ThingID{kind, key}
		}
	}
	return ThingID{lineage.Unknown, name}
}

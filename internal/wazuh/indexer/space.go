package indexer

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"
)

// The spaces of the content manager. All users write to draft. Content is promoted to test and then to custom, which managers load.
const (
	draftSpace  = "draft"
	testSpace   = "test"
	customSpace = "custom"
)

// maxResources is the largest result of a search.
const maxResources = 10_000

// space is the content of one space, without its rules.
type space struct {
	name         string
	policy       policy
	integrations []integration
	decoders     []Decoder
}

type policy struct {
	Root              string   `json:"root_decoder"`
	Integrations      []string `json:"integrations"`
	Filters           []string `json:"filters"`
	Enrichments       []string `json:"enrichments"`
	Enabled           bool     `json:"enabled"`
	IndexUnclassified bool     `json:"index_unclassified_events"`
	IndexDiscarded    bool     `json:"index_discarded_events"`
	Metadata          struct {
		metadata
		Documentation string   `json:"documentation"`
		References    []string `json:"references"`
	} `json:"metadata"`
}

type metadata struct {
	Title       string `json:"title"`
	Author      string `json:"author"`
	Description string `json:"description"`
}

type integration struct {
	ID       string   `json:"id,omitempty"`
	Category string   `json:"category"`
	Enabled  bool     `json:"enabled"`
	Metadata metadata `json:"metadata"`
	Decoders []string `json:"decoders,omitempty"`
	Rules    []string `json:"rules,omitempty"`
	KVDBs    []string `json:"kvdbs,omitempty"`
}

func (c *Client) readSpace(ctx context.Context, name string) (s space, err error) {
	s.name = name
	policies, err := search[policy](ctx, c, "policies", name)
	if err != nil {
		return s, err
	}
	if len(policies) != 1 {
		return s, unexpected(fmt.Sprintf("the space %s has %d policies", name, len(policies)))
	}
	s.policy = policies[0]
	s.integrations, err = search[integration](ctx, c, "integrations", name)
	if err != nil {
		return s, err
	}
	s.decoders, err = search[Decoder](ctx, c, "decoders", name)
	return s, err
}

// search lists the resources of one kind. The content manager has no call for that.
func search[T any](ctx context.Context, c *Client, kind, spaceName string) ([]T, error) {
	var answer struct {
		Hits struct {
			Hits []struct {
				Source struct {
					Document T `json:"document"`
				} `json:"_source"`
			} `json:"hits"`
		} `json:"hits"`
	}
	query := json.RawMessage(fmt.Sprintf(`{"size":%d,"query":{"term":{"space.name":%q}}}`, maxResources, spaceName))
	err := c.call(ctx, http.MethodPost, "/wazuh-threatintel-"+kind+"/_search", query, &answer)
	if hasStatus(err, http.StatusNotFound) {
		return nil, unexpected("the indexer has no index wazuh-threatintel-" + kind)
	}
	var found []T
	for _, hit := range answer.Hits.Hits {
		found = append(found, hit.Source.Document)
	}
	return found, err
}

// ownDecoder returns our decoder of that name. Its ID is empty if the space has none.
func (s space) ownDecoder(name string) Decoder {
	for _, d := range s.decoders {
		if d.Name == name && d.Metadata.Author == author {
			return d
		}
	}
	return Decoder{}
}

// ownIntegration does the same for an integration.
func (s space) ownIntegration(title string) integration {
	for _, i := range s.integrations {
		if i.Metadata.Title == title && i.Metadata.Author == author {
			return i
		}
	}
	return integration{}
}

// ownIDs are those of the resources that we have created.
func (s space) ownIDs() []string {
	ids := []string{
		s.ownDecoder(decoderName).ID, s.ownDecoder(rootName).ID, s.ownIntegration(integrationTitle).ID, s.ownIntegration(rootTitle).ID,
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == "" })
}

// runs reports whether the engine would load a decoder.
func (s space) runs(decoderID string) bool {
	hasDecoder := func(i integration) bool {
		return i.Enabled && slices.Contains(i.Decoders, decoderID) && slices.Contains(s.policy.Integrations, i.ID)
	}
	return s.policy.Enabled && s.policy.Root != "" && slices.ContainsFunc(s.integrations, hasDecoder)
}

// foreignPart is what other users have written into the documents that we promote: the policy and our integrations.
type foreignPart struct {
	policy  policy
	members []string
}

func (s space) foreignPart() foreignPart {
	own := s.ownIDs()
	foreign := func(ids []string) (kept []string) {
		for _, id := range ids {
			if !slices.Contains(own, id) {
				kept = append(kept, id)
			}
		}
		return kept
	}
	p := s.policy
	if slices.Contains(own, p.Root) {
		p.Root = ""
	}
	// This also makes an empty list equal to a missing one.
	for _, list := range []*[]string{&p.Integrations, &p.Filters, &p.Enrichments, &p.Metadata.References} {
		*list = foreign(*list)
	}
	if len(p.Integrations) == 0 {
		p.Enabled = true // on a new site only draft is enabled
	}
	part := foreignPart{policy: p}
	for _, i := range []integration{s.ownIntegration(integrationTitle), s.ownIntegration(rootTitle)} {
		part.members = append(part.members, foreign(slices.Concat(i.Decoders, i.Rules, i.KVDBs))...)
	}
	return part
}

// checkPromotable fails if our promotion would take along the work of another user. A policy is only promoted as a whole.
func checkPromotable(from, to space) error {
	if reflect.DeepEqual(from.foreignPart(), to.foreignPart()) {
		return nil
	}
	return fmt.Errorf("%w: the policy of the space %s, or the integration %s, has changes that are not in the space %s. "+
		"Have their author promote or remove them, and run this again", ErrForeignDrafts, from.name, integrationTitle, to.name)
}

package indexer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/display"
)

const contentAPI = "/_plugins/_content_manager"

// Why a decoder is not installed or removed.
var (
	ErrForeignDrafts = errors.New("custom-vault does not promote the drafts of other users")
	ErrDecoderIsRoot = errors.New(decoderName + " is the root decoder, which hides all other lines from the space: choose another root")
	ErrNotDecoded    = errors.New("in the space test, a Vault audit record does not reach " + decoderName)
)

// Installed is the state of our decoder.
type Installed struct {
	Exists bool     // in some space, if only its integration
	Active *Decoder // the one that managers load, without its ID; nil: none
}

// ReadDecoder needs an administrator, as do all methods of this file.
func (c *Client) ReadDecoder(ctx context.Context) (installed Installed, err error) {
	for _, name := range []string{draftSpace, testSpace, customSpace} {
		s, err := c.readSpace(ctx, name)
		if err != nil {
			return Installed{}, err
		}
		decoder := s.ownDecoder(decoderName)
		if decoder.ID != "" || s.ownIntegration(integrationTitle).ID != "" {
			installed.Exists = true
		}
		if name == customSpace && s.runs(decoder.ID) && s.policy.Root != decoder.ID {
			decoder.ID = ""
			installed.Active = &decoder
		}
	}
	return installed, nil
}

// CheckContent fails where InstallDecoder or RemoveDecoder would refuse to begin. It changes nothing.
func (c *Client) CheckContent(ctx context.Context) error {
	_, err := c.readOwnDraft(ctx)
	return err
}

// readOwnDraft returns the space draft, if we may change it and promote our changes.
func (c *Client) readOwnDraft(ctx context.Context) (space, error) {
	var spaces []space
	for _, name := range []string{draftSpace, testSpace, customSpace} {
		s, err := c.readSpace(ctx, name)
		if err != nil {
			return space{}, err
		}
		spaces = append(spaces, s)
	}
	draft := spaces[0]
	if id := draft.ownDecoder(decoderName).ID; id != "" && id == draft.policy.Root {
		return space{}, ErrDecoderIsRoot
	}
	if !draft.policy.Enabled {
		return space{}, errors.New("the policy of the space draft is disabled: enable and promote it, and run this again")
	}
	if err := checkPromotable(draft, spaces[1]); err != nil {
		return space{}, err
	}
	return draft, checkPromotable(spaces[1], spaces[2])
}

// InstallDecoder creates or updates our decoder, tests it, and promotes it to the space custom. It continues an interrupted call.
func (c *Client) InstallDecoder(ctx context.Context, decoder Decoder) error {
	draft, err := c.readOwnDraft(ctx)
	if err != nil {
		return err
	}
	if draft.policy.Root == "" {
		if err := c.createRoot(ctx, draft); err != nil {
			return fmt.Errorf("create a root decoder for the custom space: %w", err)
		}
	}
	own := integration{Category: category, Metadata: metadata{Title: integrationTitle, Description: "HashiCorp Vault and OpenBao"}}
	if _, err := c.putDecoder(ctx, draft, own, decoder); err != nil {
		return err
	}
	if err := c.promoteOwn(ctx, draftSpace, testSpace); err != nil {
		return err
	}
	if err := c.testDecoder(ctx); err != nil {
		return err
	}
	return c.promoteOwn(ctx, testSpace, customSpace)
}

// RemoveDecoder removes our decoder and its integration from all spaces. The root decoder stays: other decoders may need it by now.
func (c *Client) RemoveDecoder(ctx context.Context) error {
	draft, err := c.readOwnDraft(ctx)
	if err != nil {
		return err
	}
	custom, err := c.readSpace(ctx, customSpace)
	if err != nil {
		return err
	}
	if err := c.remove(ctx, "decoders", draft.ownDecoder(decoderName).ID); err != nil {
		return err
	}
	if err := c.remove(ctx, "integrations", draft.ownIntegration(integrationTitle).ID); err != nil {
		return err
	}
	if err := c.promoteOwn(ctx, draftSpace, testSpace); err != nil {
		return err
	}
	if custom.ownDecoder(decoderName).ID+custom.ownIntegration(integrationTitle).ID == "" {
		return nil // the installation has failed before, and its root need not go further
	}
	return c.promoteOwn(ctx, testSpace, customSpace)
}

func (c *Client) remove(ctx context.Context, kind, id string) error {
	if id == "" {
		return nil
	}
	return c.call(ctx, http.MethodDelete, contentAPI+"/"+kind+"/"+url.PathEscape(id), nil, nil)
}

// change is the body of a request that creates or updates a resource.
type change[T any] struct {
	Integration string `json:"integration,omitempty"`
	Resource    T      `json:"resource"`
}

// createResource returns the id that the server has given it.
func createResource[T any](ctx context.Context, c *Client, kind string, body change[T]) (string, error) {
	var answer struct {
		ID string `json:"message"`
	}
	if err := c.call(ctx, http.MethodPost, contentAPI+"/"+kind, body, &answer); err != nil {
		return "", err
	}
	if !documentID.MatchString(answer.ID) {
		return "", unexpected("the content manager returned no id for one of our " + kind)
	}
	return answer.ID, nil
}

// putDecoder writes a decoder to draft, and returns its id. It creates the integration of a new one, if that is missing.
func (c *Client) putDecoder(ctx context.Context, draft space, parent integration, decoder Decoder) (id string, err error) {
	if id := draft.ownDecoder(decoder.Name).ID; id != "" {
		return id, c.call(ctx, http.MethodPut, contentAPI+"/decoders/"+url.PathEscape(id), change[Decoder]{Resource: decoder}, nil)
	}
	parentID := draft.ownIntegration(parent.Metadata.Title).ID
	if parentID == "" {
		parent.Enabled = true
		parent.Metadata.Author = author
		parentID, err = createResource(ctx, c, "integrations", change[integration]{Resource: parent})
		if err != nil {
			return "", err
		}
	}
	return createResource(ctx, c, "decoders", change[Decoder]{Integration: parentID, Resource: decoder})
}

// createRoot gives draft a neutral root. Its category keeps the events that only the root takes from being indexed a second time.
func (c *Client) createRoot(ctx context.Context, draft space) error {
	parent := integration{Category: "unclassified", Metadata: metadata{Title: rootTitle, Description: "The root decoder of this space"}}
	id, err := c.putDecoder(ctx, draft, parent, neutralRoot())
	if err != nil {
		return err
	}
	draft, err = c.readSpace(ctx, draftSpace) // its policy lists the new integration now
	if err != nil || draft.policy.Root != "" {
		return err
	}
	p := draft.policy
	p.Root = id
	for _, list := range []*[]string{&p.Filters, &p.Enrichments, &p.Metadata.References} {
		*list = append([]string{}, *list...) // null is rejected
	}
	return c.call(ctx, http.MethodPut, contentAPI+"/policy/"+draftSpace, change[policy]{Resource: p}, nil)
}

// promotion lists changes by the kind of resource.
type promotion struct {
	Space   string                 `json:"space"`
	Changes map[string][]operation `json:"changes"`
}

type operation struct {
	Operation string `json:"operation"`
	ID        string `json:"id"`
}

// promoteOwn promotes our changes. The preview lists those of all users.
func (c *Client) promoteOwn(ctx context.Context, fromName, toName string) error {
	var preview promotion
	if err := c.call(ctx, http.MethodGet, contentAPI+"/promote?space="+fromName, nil, &preview); err != nil {
		return err
	}
	from, err := c.readSpace(ctx, fromName)
	if err != nil {
		return err
	}
	to, err := c.readSpace(ctx, toName)
	if err != nil {
		return err
	}
	if err := checkPromotable(from, to); err != nil {
		return err
	}
	ownIDs := append(from.ownIDs(), to.ownIDs()...)
	rootIDs := []string{to.ownDecoder(rootName).ID, to.ownIntegration(rootTitle).ID} // once it is there, it belongs to the site
	own := promotion{Space: fromName, Changes: make(map[string][]operation)}
	count := 0
	for _, kind := range []string{"policy", "integrations", "decoders", "rules", "kvdbs", "filters"} {
		own.Changes[kind] = []operation{} // each list is required
		for _, op := range preview.Changes[kind] {
			if kind == "policy" || (slices.Contains(ownIDs, op.ID) && !slices.Contains(rootIDs, op.ID)) {
				own.Changes[kind] = append(own.Changes[kind], op)
				count++
			}
		}
	}
	if count == 0 {
		return nil
	}
	return c.call(ctx, http.MethodPost, contentAPI+"/promote", own, nil)
}

// sampleRecord is the shortest line that looks like an audit record.
const sampleRecord = `{"type":"request","auth":{"client_token":"hmac-sha256:00"},"request":{"operation":"read","path":"sys/health"}}`

// testDecoder has the engine decode a line. The root may reject it, or another decoder may take it first.
func (c *Client) testDecoder(ctx context.Context) error {
	request := map[string]any{
		"space": testSpace, "queue": '1', "location": "/var/log/vault_audit.log", "event": sampleRecord, "trace_level": "NONE",
	}
	var answer json.RawMessage
	if err := c.call(ctx, http.MethodPost, contentAPI+"/logtest", request, &answer); err != nil {
		return err
	}
	result := gjson.GetBytes(answer, "message.normalization")
	if !result.Get("output").IsObject() {
		return unexpected("the log test gave no event: " + display.Line(result.Get("error.message").Str, maxDetailBytes))
	}
	decoders := result.Get("output.wazuh.integration.decoders")
	if !slices.ContainsFunc(decoders.Array(), func(name gjson.Result) bool { return name.Str == decoderName }) {
		return fmt.Errorf("%w. These decoders take it: %s", ErrNotDecoded, display.Line(decoders.Raw, maxDetailBytes))
	}
	if result.Get("output.event.original").Str != sampleRecord {
		return unexpected("the engine does not keep the line in event.original")
	}
	return nil
}

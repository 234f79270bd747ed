package indexer

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/event"
)

const (
	category       = "security"
	findingsStream = "wazuh-findings-v5-" + category
)

// searchedIndices is how many of the newest backing indices are searched for an earlier copy of a finding. Each holds 20 GB.
const searchedIndices = 8

// publishTimeout bounds all requests of a batch, at all addresses. The daemon takes a publisher for stuck after a minute.
const publishTimeout = 40 * time.Second

// Publish stores each event as a finding, unless the indexer has it already. If err is nil, results has an entry for each row: nil
// if the finding is there, an *event.LossError if the row is invalid, or else why the indexer rejected it.
func (c *Client) Publish(ctx context.Context, rows []event.Row) (results []error, err error) {
	ctx, cancel := context.WithTimeout(ctx, publishTimeout)
	defer cancel()
	results = make([]error, len(rows))
	var findings []finding
	for i, row := range rows {
		f, err := findingOf(row)
		results[i] = err
		if err == nil {
			findings = append(findings, f)
		}
	}
	stored, err := c.storeOnce(ctx, findings)
	if err != nil {
		return nil, err
	}
	for i, row := range rows {
		if results[i] == nil {
			results[i] = stored[row.EventID].err
		}
	}
	return results, nil
}

// PublishOne stores an event that is in no outbox.
func (c *Client) PublishOne(ctx context.Context, e event.Event) error {
	body, err := e.Encode()
	if err != nil {
		return err
	}
	results, err := c.Publish(ctx, []event.Row{{EventID: e.ID, Body: body, Created: time.Now()}})
	if err != nil {
		return err
	}
	return results[0]
}

// location is the backing index that holds a finding, or why none does.
type location struct {
	index string
	err   error
}

// storeOnce returns the location of each finding, by its id. The indexer answers a repeated id with 409 only within one backing index,
// and after a rollover would take a second copy. So storeOnce looks first.
func (c *Client) storeOnce(ctx context.Context, findings []finding) (map[string]location, error) {
	if len(findings) == 0 {
		return nil, nil
	}
	stored, err := c.locate(ctx, findings)
	if err != nil {
		return nil, err
	}
	var missing []finding
	for _, f := range findings {
		if _, there := stored[f.Event.ID]; !there {
			missing = append(missing, f)
		}
	}
	if len(missing) == 0 {
		return stored, nil
	}
	return stored, c.create(ctx, missing, stored)
}

// backingIndices lists the indices of a data stream, the oldest first. It fails if there is no such stream: a write would create an
// ordinary index in its place.
func (c *Client) backingIndices(ctx context.Context, stream string) ([]string, error) {
	var answer struct {
		Streams []struct {
			Indices []struct {
				Name string `json:"index_name"`
			} `json:"indices"`
		} `json:"data_streams"`
	}
	err := c.call(ctx, http.MethodGet, "/_data_stream/"+stream, nil, &answer)
	if err != nil && !hasStatus(err, http.StatusNotFound) {
		return nil, err
	}
	if len(answer.Streams) != 1 || len(answer.Streams[0].Indices) == 0 {
		return nil, fmt.Errorf("the indexer has no data stream %s: %w", stream, ErrUnexpected)
	}
	var names []string
	for _, index := range answer.Streams[0].Indices {
		names = append(names, index.Name)
	}
	return names, nil
}

// address names a document in a request.
type address struct {
	Index string `json:"_index,omitempty"`
	ID    string `json:"_id"`
}

// locate finds those of the findings that are stored. Unlike a search, _mget also sees documents that are not refreshed yet.
func (c *Client) locate(ctx context.Context, findings []finding) (map[string]location, error) {
	indices, err := c.backingIndices(ctx, findingsStream)
	if err != nil {
		return nil, err
	}
	var wanted []address
	for _, index := range indices[max(0, len(indices)-searchedIndices):] {
		for _, f := range findings {
			wanted = append(wanted, address{Index: index, ID: f.Event.ID})
		}
	}
	var answer struct {
		Docs []json.RawMessage `json:"docs"`
	}
	if err := c.call(ctx, http.MethodPost, "/_mget?_source=false", map[string][]address{"docs": wanted}, &answer); err != nil {
		return nil, err
	}
	if len(answer.Docs) != len(wanted) {
		return nil, fmt.Errorf("_mget returned %d of %d documents: %w", len(answer.Docs), len(wanted), ErrUnexpected)
	}
	stored := make(map[string]location)
	for i, doc := range answer.Docs {
		switch gjson.GetBytes(doc, "error.type").Str {
		case "", "index_not_found_exception", "index_closed_exception": // retention has just deleted or closed it
		case "security_exception":
			return nil, statusError("read "+wanted[i].Index, http.StatusForbidden, doc)
		default: // such as a shard that is still starting
			return nil, statusError("read "+wanted[i].Index, http.StatusServiceUnavailable, doc)
		}
		if gjson.GetBytes(doc, "found").Bool() {
			stored[wanted[i].ID] = location{index: wanted[i].Index}
		}
	}
	return stored, nil
}

// create writes findings in one bulk request, and adds their locations to stored. The request has status 200 even if items fail.
func (c *Client) create(ctx context.Context, findings []finding, stored map[string]location) error {
	var body bytes.Buffer
	lines := json.NewEncoder(&body)
	for _, f := range findings {
		action := map[string]address{"create": {ID: f.Event.ID}}
		if err := errors.Join(lines.Encode(action), lines.Encode(f)); err != nil {
			return err
		}
	}
	var answer struct {
		Items []struct {
			Create json.RawMessage `json:"create"`
		} `json:"items"`
	}
	if err := c.call(ctx, http.MethodPost, "/"+findingsStream+"/_bulk", ndjson(body.Bytes()), &answer); err != nil {
		return err
	}
	if len(answer.Items) != len(findings) {
		return fmt.Errorf("_bulk returned %d of %d items: %w", len(answer.Items), len(findings), ErrUnexpected)
	}
	for i, item := range answer.Items {
		id := findings[i].Event.ID
		if gjson.GetBytes(item.Create, "_id").Str != id {
			return fmt.Errorf("item %d of _bulk is about another document: %w", i, ErrUnexpected)
		}
		status := int(gjson.GetBytes(item.Create, "status").Int())
		if status == http.StatusCreated || status == http.StatusConflict {
			stored[id] = location{index: gjson.GetBytes(item.Create, "_index").Str}
		} else {
			stored[id] = location{err: statusError("create finding "+id, status, item.Create)}
		}
	}
	return nil
}

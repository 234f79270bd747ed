package vaultclient

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/hashicorp/vault/api"
)

// Read reads a path. An answer without data is a failure: vault/api gives nil, nil for a 404.
func (c *Client) Read(ctx context.Context, path string) (*api.Secret, error) {
	return c.read(ctx, "read", path, nil)
}

// Knock reads a path as a test. The audit record has the parameter, by which rule 100809 knows the test.
func (c *Client) Knock(ctx context.Context, path string) (*api.Secret, error) {
	return c.read(ctx, "read", path, map[string][]string{"custom_vault_test": {"true"}})
}

func (c *Client) read(ctx context.Context, verb, path string, query map[string][]string) (*api.Secret, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	op := verb + " " + clip(path)
	// The raw form, because the other swallows the 404.
	response, err := c.api.Logical().ReadRawWithDataWithContext(ctx, path, query)
	if response != nil {
		defer func() { _ = response.Body.Close() }() // an answer was read from it already, or is given up
	}
	if err != nil {
		return nil, c.failed(ctx, op, err)
	}
	answer, err := api.ParseSecret(response.Body)
	return c.whole(ctx, op, answer, err)
}

// Write sends data to a path, whose answer must carry something. For calls that Vault answers with 204 it does not fit.
func (c *Client) Write(ctx context.Context, path string, data map[string]any) (*api.Secret, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	answer, err := c.api.Logical().WriteWithContext(ctx, path, data)
	return c.whole(ctx, "write "+clip(path), answer, err)
}

// Submit sends data to a path whose answer says nothing but that Vault has taken it: 204, or 200 with a warning. That
// is no proof that anything was done. The id is that of the request in Vault's audit log; a 204 has none.
func (c *Client) Submit(ctx context.Context, path string, data map[string]any) (requestID string, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	op := "write " + clip(path)
	body, err := json.Marshal(data)
	if err != nil {
		return "", c.failed(ctx, op, err)
	}
	response, err := c.api.Logical().WriteRawWithContext(ctx, path, body)
	if response != nil {
		defer func() { _ = response.Body.Close() }() // an answer was read from it already, or is given up
	}
	switch {
	case err != nil:
		return "", c.failed(ctx, op, err)
	case response.StatusCode == http.StatusNoContent:
		return "", nil
	}
	answer, err := api.ParseSecret(response.Body)
	if err != nil || answer == nil {
		return "", c.failed(ctx, op, cmp.Or(err, errNotVault))
	}
	return answer.RequestID, nil
}

// Remove deletes what is at a path. Vault answers alike where there was nothing.
func (c *Client) Remove(ctx context.Context, path string) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	if _, err := c.api.Logical().DeleteWithContext(ctx, path); err != nil {
		return c.failed(ctx, "delete "+clip(path), err)
	}
	return nil
}

// List lists a path. Vault answers 404 for an empty list.
func (c *Client) List(ctx context.Context, path string) (*api.Secret, error) {
	return c.read(ctx, "list", path, map[string][]string{"list": {"true"}})
}

// whole insists on an answer: nil without an error happens with 204, with 3xx and with empty bodies.
func (c *Client) whole(ctx context.Context, op string, answer *api.Secret, err error) (*api.Secret, error) {
	switch {
	case err != nil:
		return nil, c.failed(ctx, op, err)
	case answer == nil:
		return nil, c.failed(ctx, op, fmt.Errorf("%w: it is empty", errNotVault))
	case answer.Data == nil && answer.Auth == nil:
		return nil, c.failed(ctx, op, fmt.Errorf("%w: it has no data", errNotVault))
	}
	return answer, nil
}

// SealStatus is what one node says of itself. Only this proves that a node is sealed, and only that node.
type SealStatus struct {
	Initialized  bool
	Sealed       bool
	RecoverySeal bool // unsealed by a key service: it unseals itself when it is restarted
	Threshold    int
	Shares       int
	Progress     int
	Version      string
	ClusterName  string // empty while sealed
	ClusterID    string // empty while sealed
	StorageType  string
	Removed      bool // from its raft cluster
	OpenBao      bool // it is no Vault of HashiCorp's, and has versions of its own

	Clock     time.Time // the node's, in whole seconds, from the answer's header; zero: it does not say
	Restarted time.Time // when it was last found to be another process, by our clock; zero: never, or Config.Restarts is nil
}

// SealStatus asks the node itself; it needs no token and is never forwarded to another node. An answer that does not
// say whether the node is sealed is a failure.
func (c *Client) SealStatus(ctx context.Context) (SealStatus, error) {
	var body struct {
		Initialized  *bool  `json:"initialized"`
		Sealed       *bool  `json:"sealed"`
		RecoverySeal bool   `json:"recovery_seal"`
		Threshold    int    `json:"t"`
		Shares       int    `json:"n"`
		Progress     int    `json:"progress"`
		Version      string `json:"version"`
		ClusterName  string `json:"cluster_name"`
		ClusterID    string `json:"cluster_id"`
		StorageType  string `json:"storage_type"`
		Removed      bool   `json:"removed_from_cluster"`
		CommitDate   string `json:"commit_date"` // OpenBao's word for build_date
	}
	if c.restarts != nil && c.restarts.reconnectDue() {
		c.Close()
	}
	header, err := c.readPlain(ctx, "sys/seal-status", &body)
	if err != nil {
		return SealStatus{}, err
	}
	if body.Sealed == nil || body.Initialized == nil {
		return SealStatus{}, c.failed(ctx, "read sys/seal-status", fmt.Errorf("%w: it does not say whether it is sealed", errNotVault))
	}
	clock, _ := http.ParseTime(header.Get("Date")) // a missing one is the zero time
	var restarted time.Time
	if c.restarts != nil {
		restarted = c.restarts.Last()
	}
	return SealStatus{
		Clock: clock, Restarted: restarted,
		Initialized: *body.Initialized, Sealed: *body.Sealed, RecoverySeal: body.RecoverySeal,
		Threshold: body.Threshold, Shares: body.Shares, Progress: body.Progress, Version: body.Version,
		ClusterName: body.ClusterName, ClusterID: body.ClusterID, StorageType: body.StorageType, Removed: body.Removed,
		OpenBao: body.CommitDate != "",
	}, nil
}

// Leader is what one node believes of its cluster.
type Leader struct {
	HAEnabled bool
	IsSelf    bool      // this node leads
	Address   string    // whom it takes for the leader; it goes on naming a dead one
	Since     time.Time // since when this node leads, by its own clock; zero where it does not
}

// Leader asks the node itself; it needs no token. A sealed node of a cluster answers 503.
func (c *Client) Leader(ctx context.Context) (Leader, error) {
	var body struct {
		HAEnabled *bool     `json:"ha_enabled"`
		IsSelf    bool      `json:"is_self"`
		Address   string    `json:"leader_address"`
		Since     time.Time `json:"active_time"`
	}
	if _, err := c.readPlain(ctx, "sys/leader", &body); err != nil {
		return Leader{}, err
	}
	if body.HAEnabled == nil {
		return Leader{}, c.failed(ctx, "read sys/leader", fmt.Errorf("%w: it does not say whether it has a cluster", errNotVault))
	}
	return Leader{HAEnabled: *body.HAEnabled, IsSelf: body.IsSelf, Address: clip(body.Address), Since: body.Since}, nil
}

// readPlain reads one of the paths whose answer is a bare JSON object, without Vault's envelope. It returns the
// answer's header.
func (c *Client) readPlain(ctx context.Context, path string, into any) (http.Header, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	response, err := c.api.Logical().ReadRawWithContext(ctx, path)
	if response != nil {
		defer func() { _ = response.Body.Close() }() // read to the end below, or given up
	}
	if err != nil {
		return nil, c.failed(ctx, "read "+path, err)
	}
	if response.StatusCode != http.StatusOK {
		return nil, c.failed(ctx, "read "+path, fmt.Errorf("%w: status %d", errNotVault, response.StatusCode))
	}
	if err := response.DecodeJSON(into); err != nil {
		return nil, c.failed(ctx, "read "+path, err)
	}
	return response.Header, nil
}

package indexer

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	"custom-vault/internal/platform/secret"
)

// DaemonUser names the daemon's user, and its role.
const DaemonUser = "custom-vault"

const (
	rolePath    = "/_plugins/_security/api/roles/" + DaemonUser
	userPath    = "/_plugins/_security/api/internalusers/" + DaemonUser
	mappingPath = "/_plugins/_security/api/rolesmapping/" + DaemonUser
)

// Role is a role of OpenSearch's security plugin.
type Role struct {
	Cluster []string          `json:"cluster_permissions"`
	Indices []IndexPermission `json:"index_permissions"`
}

// IndexPermission allows actions on some indices.
type IndexPermission struct {
	Patterns []string `json:"index_patterns"`
	Actions  []string `json:"allowed_actions"`
}

// DaemonRole allows the requests of Publish and VerifyFindings, and with commands those of SendCommand. It can neither search nor
// delete, and reads a finding only by its id.
func DaemonRole(commands bool) Role {
	on := func(stream string, more ...string) IndexPermission {
		create := []string{
			"indices:admin/data_stream/get", "indices:admin/mappings/fields/get*", "indices:data/write/bulk*", "indices:data/write/index",
		}
		return IndexPermission{Patterns: []string{stream, ".ds-" + stream + "-*"}, Actions: append(create, more...)}
	}
	role := Role{
		Cluster: []string{"indices:data/read/mget", "indices:data/write/bulk"},
		Indices: []IndexPermission{on(findingsStream, "indices:data/read/mget*")},
	}
	if commands {
		role.Cluster = append(role.Cluster, "cluster:monitor/nodes/stats")
		role.Indices = append(role.Indices, on(commandsStream, "indices:admin/refresh*"))
	}
	return role
}

// Login is what the indexer has of the daemon's user.
type Login struct {
	Exists bool // the user, its role or their mapping
	Mapped bool // the user has the role
	Role   Role
}

// ReadLogin needs an administrator.
func (c *Client) ReadLogin(ctx context.Context) (login Login, err error) {
	var mapping struct {
		Users []string `json:"users"`
	}
	for path, into := range map[string]any{rolePath: &login.Role, userPath: &struct{}{}, mappingPath: &mapping} {
		var answer map[string]json.RawMessage
		err := c.call(ctx, http.MethodGet, path, nil, &answer)
		if hasStatus(err, http.StatusNotFound) {
			continue
		}
		if err != nil {
			return Login{}, err
		}
		if json.Unmarshal(answer[DaemonUser], into) != nil {
			return Login{}, unexpected("GET " + path)
		}
		login.Exists = true
	}
	login.Mapped = slices.Contains(mapping.Users, DaemonUser)
	return login, nil
}

// WriteLogin creates or replaces the daemon's user. It needs an administrator.
func (c *Client) WriteLogin(ctx context.Context, role Role, password secret.Text) error {
	if err := c.call(ctx, http.MethodPut, rolePath, role, nil); err != nil {
		return err
	}
	if err := c.call(ctx, http.MethodPut, userPath, map[string]string{"password": string(password.Reveal())}, nil); err != nil {
		return err
	}
	return c.call(ctx, http.MethodPut, mappingPath, map[string][]string{"users": {DaemonUser}}, nil)
}

// RemoveLogin removes what there is of the daemon's user. It needs an administrator.
func (c *Client) RemoveLogin(ctx context.Context) error {
	for _, path := range []string{mappingPath, userPath, rolePath} {
		if err := c.call(ctx, http.MethodDelete, path, nil, nil); err != nil && !hasStatus(err, http.StatusNotFound) {
			return err
		}
	}
	return nil
}

// AcceptsDaemon reports whether the indexer takes a password from the daemon's user.
func (c *Client) AcceptsDaemon(ctx context.Context, password secret.Text) (bool, error) {
	daemon := &Client{cfg: c.cfg, http: c.http}
	daemon.cfg.User = DaemonUser
	err := daemon.callAt(ctx, password, http.MethodGet, c.cfg.Addresses[0], "/_data_stream/"+findingsStream, nil, nil)
	if IsTemporary(err) {
		return false, err
	}
	return !hasStatus(err, http.StatusUnauthorized), nil
}

package api

import (
	"context"
	"net/http"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
)

// Where people take somebody's access to Vault away, see first what that would do, and give it back.
const (
	pathRevocations = "/v1/revocations"
	pathRevocable   = "/v1/revocable"
	pathUndo        = "/v1/undo"
)

// Revoking is whose access to Vault somebody wants to take away.
type Revoking struct {
	Whom    string `json:"whom"`              // an accessor, whose token ends; or the id of an entity, which is disabled
	Cluster string `json:"cluster,omitempty"` // needed where there are several
	Why     string `json:"why"`
	ForS    int64  `json:"for_s,omitempty"` // how long the entity is disabled; 0: until a person enables it
}

// undoing is whose access is to be given back: all who lost it because of an incident or a plan, or an entity.
type undoing struct {
	Of string `json:"of"`
}

// revoking are the requests by which people take access away, and give it back.
func revoking(service Service, handle func(pattern string, right access.Right, do action)) {
	handle("POST "+pathRevocations, access.Revoke, func(r *http.Request, who unixhttp.Peer) (any, error) {
		var asked Revoking
		if err := read(r, &asked); err != nil {
			return nil, err
		}
		return service.Revoke(r.Context(), who, asked)
	})
	handle("POST "+pathRevocable, access.Revoke, func(r *http.Request, _ unixhttp.Peer) (any, error) {
		var asked Revoking
		if err := read(r, &asked); err != nil {
			return nil, err
		}
		return service.Revocable(r.Context(), asked)
	})
	handle("POST "+pathUndo, access.Revoke, func(r *http.Request, who unixhttp.Peer) (any, error) {
		var asked undoing
		if err := read(r, &asked); err != nil {
			return nil, err
		}
		return service.Undo(r.Context(), who, asked.Of)
	})
}

// Revocable says what Revoke would do. It changes nothing.
func (f *Finder) Revocable(ctx context.Context, asked Revoking) (said Said, err error) {
	asked.Why = display.Clip(asked.Why, maxWhy)
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, pathRevocable, asked, &said)
	})
	return said, err
}

// Revoke takes somebody's access to Vault away, and returns how that ended. It tells each look before.
func (f *Finder) Revoke(ctx context.Context, asked Revoking, onProgress func(Ordered)) (Ordered, error) {
	asked.Why = display.Clip(asked.Why, maxWhy)
	return f.follow(ctx, pathRevocations, asked, onProgress)
}

// Undo gives access back that was taken because of an incident or a plan, or the entity of an id.
func (f *Finder) Undo(ctx context.Context, of string) (said Said, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, pathUndo, undoing{of}, &said)
	})
	return said, err
}

package api

import (
	"context"
	"net/http"
	"net/url"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/unixhttp"
)

// Ticks are the items of a checklist that a person has done.
type Ticks struct {
	Items []string `json:"items,omitempty"` // their ids
	Why   string   `json:"why,omitempty"`
}

// releasing are the requests of the way back from a seal.
func releasing(service Service, handle func(pattern string, right access.Right, do action)) {
	handle("POST "+pathIncidents+"/{id}/release", access.Seal, func(r *http.Request, who unixhttp.Peer) (any, error) {
		return service.Release(r.Context(), who, r.PathValue("id"))
	})
	handle("POST "+pathIncidents+"/{id}/rotate", access.Close, func(r *http.Request, who unixhttp.Peer) (any, error) {
		var ticks Ticks
		if err := read(r, &ticks); err != nil {
			return nil, err
		}
		return service.Rotate(r.Context(), who, r.PathValue("id"), ticks)
	})
}

// Release ends the watch over the seal of an incident or a plan, and gives the incident's checklist.
func (f *Finder) Release(ctx context.Context, id string) (casefile.Checklist, error) {
	return f.checklist(ctx, id, "/release", nil)
}

// Rotate ticks items off, if any are named, and gives the incident's checklist.
func (f *Finder) Rotate(ctx context.Context, id string, ticks Ticks) (casefile.Checklist, error) {
	return f.checklist(ctx, id, "/rotate", ticks)
}

func (f *Finder) checklist(ctx context.Context, id, verb string, says any) (list casefile.Checklist, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, pathIncidents+"/"+url.PathEscape(id)+verb, says, &list)
	})
	return list, err
}

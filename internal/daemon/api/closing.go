package api

import (
	"context"
	"net/http"
	"net/url"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/unixhttp"
)

// pathIncidents is where people say what an incident was.
const pathIncidents = "/v1/incidents"

// Closing is what somebody says of an incident.
type Closing struct {
	Verdict incident.Verdict `json:"verdict"`
	Why     string           `json:"why"`
}

// closing is the request by which people close an incident.
func closing(service Service, handle func(pattern string, right access.Right, do action)) {
	handle("POST "+pathIncidents+"/{id}/close", access.Close, func(r *http.Request, who unixhttp.Peer) (any, error) {
		var c Closing
		if err := read(r, &c); err != nil {
			return nil, err
		}
		return service.CloseIncident(r.Context(), who, r.PathValue("id"), c)
	})
}

// CloseIncident says what an incident was.
func (f *Finder) CloseIncident(ctx context.Context, id string, c Closing) (said Said, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, pathIncidents+"/"+url.PathEscape(id)+"/close", c, &said)
	})
	return said, err
}

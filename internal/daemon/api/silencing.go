package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
)

// pathSilences is where people say what they do not want to be called for.
const pathSilences = "/v1/silences"

// Silences are those that are not over.
type Silences []escalation.Silence

// silencing are the requests about silences.
func silencing(service Service, handle func(pattern string, right access.Right, do action)) {
	handle("GET "+pathSilences, access.Look, func(r *http.Request, _ unixhttp.Peer) (any, error) {
		return service.Silences(r.Context())
	})
	handle("POST "+pathSilences, access.Silence, func(r *http.Request, who unixhttp.Peer) (any, error) {
		var s escalation.Silence
		if err := read(r, &s); err != nil {
			return nil, err
		}
		return service.Silence(r.Context(), who, s)
	})
	handle("DELETE "+pathSilences+"/{id}", access.Silence, func(r *http.Request, who unixhttp.Peer) (any, error) {
		return service.EndSilence(r.Context(), who, r.PathValue("id"))
	})
}

// Silences gives those that are not over.
func (f *Finder) Silences(ctx context.Context) (all Silences, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodGet, pathSilences, nil, &all)
	})
	return all, err
}

// Silence begins a silence, and returns it as it is then.
func (f *Finder) Silence(ctx context.Context, s escalation.Silence) (Silences, error) {
	var begun escalation.Silence
	s.Why = display.Clip(s.Why, maxWhy)
	err := f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, pathSilences, s, &begun)
	})
	return Silences{begun}, err
}

// EndSilence ends a silence before its time.
func (f *Finder) EndSilence(ctx context.Context, id string) (said Said, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodDelete, pathSilences+"/"+url.PathEscape(id), nil, &said)
	})
	return said, err
}

// Write tells a person what is silenced.
func (all Silences) Write(w io.Writer, _ time.Time) error {
	var out strings.Builder
	if len(all) == 0 {
		out.WriteString("nothing is silenced\n")
	}
	for _, s := range all {
		fmt.Fprintf(&out, "%s  %s\n  %s\n", s.ID, display.Visible(s.About()), display.Visible(s.String()))
	}
	_, err := io.WriteString(w, out.String())
	return err
}

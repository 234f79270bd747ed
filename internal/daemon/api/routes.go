// Package api is the service over HTTP. One table of routes gives both the server and the client. It must never decide
// anything: a listener says who calls, and the service says what follows.
package api

import (
	"context"
	"net/http"
	"reflect"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
)

// The routes. A change that an older client would misread gets a new version. Where the right is Look and the route
// changes something, the act in the request decides which right the service asks for.
var (
	Status        = route("GET", "/v1/status", access.Look, noRequest((*service.Service).Status))
	Approvals     = route("GET", "/v1/approvals", access.Look, noRequest((*service.Service).Approvals))
	Answer        = route("POST", "/v1/approvals/{id}", access.Look, (*service.Service).Answer)
	Halt          = route("POST", "/v1/halt", access.Halt, (*service.Service).Halt)
	Resume        = route("POST", "/v1/resume", access.Resume, (*service.Service).Resume)
	CloseIncident = route("POST", "/v1/incidents/{id}/close", access.Close, (*service.Service).CloseIncident)
	Release       = route("POST", "/v1/incidents/{id}/release", access.Seal, (*service.Service).Release)
	Rotate        = route("POST", "/v1/incidents/{id}/rotate", access.Close, (*service.Service).Rotate)
	Silences      = route("GET", "/v1/silences", access.Look, noRequest((*service.Service).Silences))
	Silence       = route("POST", "/v1/silences", access.Silence, (*service.Service).Silence)
	EndSilence    = route("DELETE", "/v1/silences/{id}", access.Silence, (*service.Service).EndSilence)
	Baseline      = route("GET", "/v1/baselines/{id}", access.Look, (*service.Service).Baseline)
	ResetBaseline = route("POST", "/v1/baselines/{id}/reset", access.Silence, (*service.Service).ResetBaseline)
	Learn         = route("POST", "/v1/baselines", access.Silence, (*service.Service).Learn)
	Preview       = route("POST", "/v1/previews", access.Look, (*service.Service).Preview)
	Conditions    = route("POST", "/v1/conditions", access.Look, (*service.Service).Conditions)
	Order         = route("POST", "/v1/responses", access.Look, (*service.Service).Order)
	Ordered       = route("GET", "/v1/responses/{id}", access.Look, (*service.Service).Ordered)
	Revoke        = route("POST", "/v1/revocations", access.Revoke, (*service.Service).Revoke)
	Revocable     = route("POST", "/v1/revocable", access.Revoke, (*service.Service).Revocable)
	Undo          = route("POST", "/v1/undo", access.Revoke, (*service.Service).Undo)
	Destinations  = route("GET", "/v1/notify", access.Look, noRequest((*service.Service).Destinations))
	SendSample    = route("POST", "/v1/notify/{id}/test", access.Drill, (*service.Service).SendSample)
)

// Route is one row of the table. Req is None, a string that fills {id} in the path, or a struct that travels as the
// JSON body; a struct's field ID fills {id}.
type Route[Req, Resp any] struct{ endpoint }

// None is the request of a route that takes none.
type None struct{}

// endpoint is a route without its types, as the server needs it.
type endpoint struct {
	method, path string
	right        access.Right // checked before the body is read
	serve        func(svc *service.Service, who access.Principal, r *http.Request) (any, error)
}

// endpoints has each route that the table above declares. It does not change after that.
var endpoints []endpoint

// action is a method of the service.
type action[Req, Resp any] = func(*service.Service, context.Context, access.Principal, Req) (Resp, error)

func route[Req, Resp any](method, path string, right access.Right, do action[Req, Resp]) Route[Req, Resp] {
	e := endpoint{method, path, right, func(svc *service.Service, who access.Principal, r *http.Request) (any, error) {
		var req Req
		if hasBody(req) {
			if err := decode(r, &req); err != nil {
				return nil, err
			}
		}
		if id := r.PathValue("id"); id != "" {
			field(&req, "ID").SetString(id)
		}
		return do(svc, r.Context(), who, req)
	}}
	endpoints = append(endpoints, e)
	return Route[Req, Resp]{e}
}

func noRequest[Resp any](do func(*service.Service, context.Context, access.Principal) (Resp, error)) action[None, Resp] {
	return func(svc *service.Service, ctx context.Context, who access.Principal, _ None) (Resp, error) {
		return do(svc, ctx, who)
	}
}

func hasBody(req any) bool {
	switch req.(type) {
	case None, string:
		return false
	}
	return true
}

// field is a field of a request that is a struct, or else the request itself.
func field[Req any](req *Req, name string) reflect.Value {
	v := reflect.ValueOf(req).Elem()
	if v.Kind() == reflect.Struct {
		return v.FieldByName(name)
	}
	return v
}

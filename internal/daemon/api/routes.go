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
	Status = route("GET", "/v1/status", access.Look, noRequest((*service.Service).Status),
		"Get the daemon's health and state")
	Approvals = route("GET", "/v1/approvals", access.Look, noRequest((*service.Service).Approvals),
		"List the pending approvals")
	Answer = route("POST", "/v1/approvals/{id}", access.Look, (*service.Service).Answer, socketOnly)
	Halt   = route("POST", "/v1/halt", access.Halt, (*service.Service).Halt,
		"Stop all responses")
	Resume = route("POST", "/v1/resume", access.Resume, (*service.Service).Resume,
		"Allow responses again")
	CloseIncident = route("POST", "/v1/incidents/{id}/close", access.Close, (*service.Service).CloseIncident,
		"Give an incident a verdict: true, false or benign")
	CloseIncidents = route("POST", "/v1/incidents/close", access.Close, (*service.Service).CloseIncidents,
		"Close several incidents with one verdict")
	Acknowledge = route("POST", "/v1/incidents/{id}/acknowledge", access.Close, (*service.Service).Acknowledge,
		"Acknowledge an incident")
	Assign = route("POST", "/v1/incidents/{id}/assign", access.Close, (*service.Service).Assign,
		"Assign an incident, or remove its assignee")
	AddComment = route("POST", "/v1/incidents/{id}/comments", access.Close, (*service.Service).AddComment,
		"Add a comment to an incident")
	Release = route("POST", "/v1/incidents/{id}/release", access.Seal, (*service.Service).Release,
		"Release a seal, before Vault is unsealed")
	Rotate = route("POST", "/v1/incidents/{id}/rotate", access.Close, (*service.Service).Rotate,
		"Mark items of an incident's checklist as done")
	Silences = route("GET", "/v1/silences", access.Look, noRequest((*service.Service).Silences),
		"List the active silences")
	Silence = route("POST", "/v1/silences", access.Silence, (*service.Service).Silence,
		"Add a silence")
	EndSilence = route("DELETE", "/v1/silences/{id}", access.Silence, (*service.Service).EndSilence,
		"End a silence")
	Baseline = route("GET", "/v1/baselines/{id}", access.Look, (*service.Service).Baseline,
		"Get the baselines of the identities with a name")
	ResetBaseline = route("POST", "/v1/baselines/{id}/reset", access.Silence, (*service.Service).ResetBaseline,
		"Reset an identity's baseline")
	Learn   = route("POST", "/v1/baselines", access.Silence, (*service.Service).Learn, socketOnly)
	Preview = route("POST", "/v1/previews", access.Look, (*service.Service).Preview,
		"Preview a seal or a drill; needs the right seal or drill")
	Conditions = route("POST", "/v1/conditions", access.Look, (*service.Service).Conditions,
		"Check that a command would reach the nodes; needs the right seal or drill")
	Order = route("POST", "/v1/responses", access.Look, (*service.Service).Order,
		"Start a seal or a drill; needs the right seal or drill")
	Ordered = route("GET", "/v1/responses/{id}", access.Look, (*service.Service).Ordered,
		"Get a response's state, by the id of its plan")
	Revoke = route("POST", "/v1/revocations", access.Revoke, (*service.Service).Revoke,
		"Start to revoke a token or to disable an entity")
	Revocable = route("POST", "/v1/revocable", access.Revoke, (*service.Service).Revocable,
		"Preview a revocation or a disable")
	Undo = route("POST", "/v1/undo", access.Revoke, (*service.Service).Undo,
		"Enable entities again")
	Destinations = route("GET", "/v1/notify", access.Look, noRequest((*service.Service).Destinations),
		"List the notification destinations")
	SendSample = route("POST", "/v1/notify/{id}/test", access.Drill, (*service.Service).SendSample,
		"Send a sample message to a destination")

	Overview = route("GET", "/v1/overview", access.Read, noRequest((*service.Service).Overview),
		"List pending approvals, active responses and the state of each cluster")
	Queue = route("GET", "/v1/queue", access.Read, (*service.Service).Queue,
		"List the incidents that are open or await an approval, the most urgent first")
	Ledger = route("GET", "/v1/ledger", access.Read, (*service.Service).LedgerPage,
		"List the ledger's entries, the newest first")
	Browse = route("GET", "/v1/incidents", access.Read, (*service.Service).Browse,
		"Search incidents and observations, the newest first")
	Case = route("GET", "/v1/incidents/{id}", access.Read, (*service.Service).Case,
		"Get an incident")
	Checklist = route("GET", "/v1/incidents/{id}/checklist", access.Read, (*service.Service).Checklist,
		"List what an incident leaves to revoke or rotate, verified in Vault")
	Certificate = route("GET", "/v1/incidents/{id}/certificate", access.Read, (*service.Service).Certificate,
		"Get the signed proof of an incident's last seal")
	Profile = route("GET", "/v1/identity", access.Read, (*service.Service).Profile,
		"Get an identity with its baseline and its last incidents")
	Trust = route("GET", "/v1/trust", access.Read, noRequest((*service.Service).Trust),
		"Get the responses that rules asked for in the last 30 days, with the verdicts")

	Secrets = route("GET", "/v1/secrets", access.Secrets, (*service.Service).Secrets,
		"List the secrets that were used, by path")
	Secret = route("GET", "/v1/secret", access.Secrets, (*service.Service).Secret,
		"Show who used a secret or a folder, and who could; asks Vault for policies")
	Unused = route("GET", "/v1/unused", access.Secrets, (*service.Service).Unused,
		"List unused secrets, entities, roles, secret ids and policies; asks Vault what exists")
	Identities = route("GET", "/v1/identities", access.Secrets, (*service.Service).Identities,
		"List the identities that sent requests, by name")
	IdentityUsage = route("GET", "/v1/identity/usage", access.Secrets, (*service.Service).IdentityUsage,
		"List the secrets, roles and policies that an identity used")
	Counted = route("GET", "/v1/usage/counted", access.Silence, (*service.Service).Counted, socketOnly)
	Leak    = route("POST", "/v1/leak", access.Secrets, (*service.Service).Leak,
		"Find the secrets that hold a value, or the owner of a token; rate-limited")
	Decoys = route("GET", "/v1/decoys", access.Secrets, noRequest((*service.Service).Decoys),
		"List the decoys, without their credentials")
	CreateDecoy = route("POST", "/v1/decoys", access.Secrets, (*service.Service).CreateDecoy,
		"Create a decoy for one place")
	TestDecoy = route("POST", "/v1/decoys/{id}/test", access.Secrets, (*service.Service).TestDecoy,
		"Use a decoy, and wait for its audit record")
	RemoveDecoy = route("DELETE", "/v1/decoys/{id}", access.Silence, (*service.Service).RemoveDecoy,
		"Remove a decoy")

	NewRules    = route("GET", "/v1/rules/unaccepted", access.Accept, noRequest((*service.Service).NewRules), socketOnly)
	AcceptRules = route("POST", "/v1/rules/accept", access.Accept, (*service.Service).AcceptRules, socketOnly)

	ProtectedNames = route("GET", "/v1/protected", access.Look, noRequest((*service.Service).ProtectedNames), socketOnly)
	Pin            = route("POST", "/v1/protected/pin", access.Pin, (*service.Service).Pin, socketOnly)

	Invite            = route("POST", "/v1/invitations", access.Invite, (*service.Service).Invite, socketOnly)
	IssueToken        = route("POST", "/v1/tokens", access.Invite, (*service.Service).IssueToken, socketOnly)
	Credentials       = route("GET", "/v1/credentials", access.Invite, noRequest((*service.Service).Credentials), socketOnly)
	RemoveCredentials = route("DELETE", "/v1/credentials/{id}", access.Invite, (*service.Service).RemoveCredentials, socketOnly)
)

// socketOnly stands for the summary of a route that the console's API does not have.
const socketOnly = ""

// Route is one row of the table. Req is None, a string that fills {id} in the path, or a struct that travels as the
// JSON body, or as the query of a GET; a struct's field ID fills {id}.
type Route[Req, Resp any] struct{ endpoint }

// None is the request of a route that takes none.
type None struct{}

// endpoint is a route without its types, as the server needs it.
type endpoint struct {
	method, path      string
	right             access.Right // checked before the body is read
	summary           string
	request, response reflect.Type
	serve             func(svc *service.Service, who access.Principal, r *http.Request) (any, error)
}

// endpoints has each route that the table above declares. It does not change after that.
var endpoints []endpoint

// action is a method of the service.
type action[Req, Resp any] = func(*service.Service, context.Context, access.Principal, Req) (Resp, error)

func route[Req, Resp any](method, path string, right access.Right, do action[Req, Resp], summary string) Route[Req, Resp] {
	e := endpoint{method: method, path: path, right: right, summary: summary}
	e.request, e.response = reflect.TypeFor[Req](), reflect.TypeFor[Resp]()
	e.serve = func(svc *service.Service, who access.Principal, r *http.Request) (_ any, err error) {
		var req Req
		switch {
		case !hasFields(e.request):
		case method == http.MethodGet:
			err = DecodeQuery(r.URL.Query(), &req)
		default:
			err = decode(r, &req)
		}
		if err != nil {
			return nil, err
		}
		if id := r.PathValue("id"); id != "" {
			field(&req, "ID").SetString(id)
		}
		return do(svc, r.Context(), who, req)
	}
	endpoints = append(endpoints, e)
	return Route[Req, Resp]{e}
}

func noRequest[Resp any](do func(*service.Service, context.Context, access.Principal) (Resp, error)) action[None, Resp] {
	return func(svc *service.Service, ctx context.Context, who access.Principal, _ None) (Resp, error) {
		return do(svc, ctx, who)
	}
}

func hasFields(req reflect.Type) bool { return req.Kind() == reflect.Struct && req.NumField() > 0 }

// field is a field of a request that is a struct, or else the request itself.
func field[Req any](req *Req, name string) reflect.Value {
	v := reflect.ValueOf(req).Elem()
	if v.Kind() == reflect.Struct {
		return v.FieldByName(name)
	}
	return v
}

package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/store"
)

// Authenticator names the principal behind a request; ok is false if it cannot. Each kind of listener has one.
type Authenticator func(r *http.Request) (who access.Principal, ok bool)

// Handler serves all routes. current gives the service of the configuration in force, or nil while the daemon starts.
func Handler(current func() *service.Service, authenticate Authenticator) http.Handler {
	return handlerOf(endpoints, current, authenticate)
}

// PublicHandler serves the routes that are meant for the network. Nobody answers an approval or gets a credential there.
func PublicHandler(svc *service.Service, authenticate Authenticator) http.Handler {
	return handlerOf(publicEndpoints(), func() *service.Service { return svc }, authenticate)
}

func publicEndpoints() []endpoint {
	return slices.DeleteFunc(slices.Clone(endpoints), func(e endpoint) bool { return e.summary == socketOnly })
}

func handlerOf(endpoints []endpoint, current func() *service.Service, authenticate Authenticator) http.Handler {
	answer := func(e endpoint, r *http.Request) (any, error) {
		who, ok := authenticate(r)
		if !ok {
			return nil, ErrNotPermitted
		}
		if err := who.Check(e.right); err != nil {
			return nil, err
		}
		svc := current()
		if svc == nil {
			return nil, ErrStarting
		}
		return e.serve(svc, who, r)
	}
	mux := http.NewServeMux()
	for _, e := range endpoints {
		mux.HandleFunc(e.method+" "+e.path, func(w http.ResponseWriter, r *http.Request) {
			value, err := answer(e, r)
			if err != nil {
				refuse(w, r, err)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(value) // a client that went away needs no answer
		})
	}
	return withJSONErrors(mux)
}

// maxBody bounds a request, in bytes.
const maxBody = 16 << 10

func decode(r *http.Request, into any) error {
	limit := int64(maxBody)
	if large, ok := into.(interface{ MaxBytes() int64 }); ok {
		limit = large.MaxBytes()
	}
	decoder := json.NewDecoder(http.MaxBytesReader(nil, r.Body, limit))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("%w: the request cannot be read: %w", service.ErrHeld, err)
	}
	return nil
}

// statuses maps errors to status codes. The client turns a status back into the first error of its row.
var statuses = []struct {
	code   int
	errors []error
}{
	{http.StatusForbidden, []error{ErrNotPermitted, approval.ErrOwn, approval.ErrAnswered, approval.ErrNameless}},
	{http.StatusGone, []error{service.ErrUnknown, approval.ErrUnknown, casefile.ErrNone, store.ErrNoSilence, store.ErrNoCredential}},
	{http.StatusBadRequest, []error{service.ErrInvalid}},
	{http.StatusConflict, []error{service.ErrHeld, approval.ErrOver, approval.ErrReplaced, approval.ErrHalted, store.ErrSilences,
		store.ErrCredentials}},
	{http.StatusTooManyRequests, []error{service.ErrHeld, service.ErrRateLimited}},
	{http.StatusServiceUnavailable, []error{ErrStarting}},
	{http.StatusBadGateway, []error{ErrNoLeader}},
}

func statusOf(err error) int {
	if refused := new(access.Refused); errors.As(err, &refused) {
		return http.StatusForbidden
	}
	for _, row := range statuses {
		if slices.ContainsFunc(row.errors, func(target error) bool { return errors.Is(err, target) }) {
			return row.code
		}
	}
	return http.StatusInternalServerError
}

// Refusal is how an error of the service is answered.
func Refusal(err error) (status int, text string) {
	text = strings.TrimPrefix(err.Error(), service.ErrHeld.Error()+": ") // the client says that itself
	text = strings.TrimPrefix(text, ErrNoLeader.Error()+": ")
	return statusOf(err), strings.TrimPrefix(text, service.ErrUnknown.Error()+": ")
}

func refuse(w http.ResponseWriter, r *http.Request, err error) {
	status, text := Refusal(err)
	WriteError(w, r, status, text)
}

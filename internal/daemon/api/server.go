package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// Service is what the daemon does for those who ask at its control socket.
type Service interface {
	// Check says whether somebody may do something, by the configuration of now; the error is a *access.Refused.
	Check(who unixhttp.Peer, right access.Right) error
	// Status looks at the daemon now. The error is ErrStarting until it serves.
	Status(ctx context.Context) (Status, error)
	// Approvals gives what waits for an answer.
	Approvals(ctx context.Context) ([]approval.Approval, error)
	// Answer takes somebody's answer to an approval, and returns it as it is then.
	Answer(ctx context.Context, who unixhttp.Peer, id string, answer Answer) (approval.Approval, error)
	// Halt stops all responses in somebody's name, or lets them go out again.
	Halt(ctx context.Context, who unixhttp.Peer, halted bool, why string) (Halting, error)
	// CloseIncident writes down what somebody has found an incident to be.
	CloseIncident(ctx context.Context, who unixhttp.Peer, id string, c Closing) (Said, error)
	// Release ends the watch over the seal of an incident or a plan, in somebody's name.
	Release(ctx context.Context, who unixhttp.Peer, id string) (casefile.Checklist, error)
	// Rotate gives the checklist of an incident, after it has ticked items off in somebody's name.
	Rotate(ctx context.Context, who unixhttp.Peer, id string, ticks Ticks) (casefile.Checklist, error)
	// Silences gives what people do not want to be called for.
	Silences(ctx context.Context) (Silences, error)
	// Silence begins a silence in somebody's name. It gives it an id.
	Silence(ctx context.Context, who unixhttp.Peer, s escalation.Silence) (escalation.Silence, error)
	// EndSilence ends one before its time.
	EndSilence(ctx context.Context, who unixhttp.Peer, id string) (Said, error)
	// Preview says what somebody's order would lead to now. It changes nothing.
	Preview(ctx context.Context, who unixhttp.Peer, c response.Command) (response.Preview, error)
	// Conditions says whether all is there that such an order needs. It changes nothing.
	Conditions(ctx context.Context, who unixhttp.Peer, c response.Command) ([]Condition, error)
	// Order begins what somebody orders, in his name, and returns at once.
	Order(ctx context.Context, who unixhttp.Peer, c response.Command) (response.Standing, error)
	// Ordered says how it stands, by the id of its plan.
	Ordered(ctx context.Context, plan string) (response.Standing, error)
	// Destinations says how the destinations in notify stand.
	Destinations(ctx context.Context) (Destinations, error)
	// SendSample sends a marked sample to one of them, in somebody's name, and says what came of it.
	SendSample(ctx context.Context, who unixhttp.Peer, name string) (Sample, error)
	// Revoke begins to take access to Vault away in somebody's name, as Order.
	Revoke(ctx context.Context, who unixhttp.Peer, r Revoking) (response.Standing, error)
	// Revocable says what Revoke would do, or with its error why it would do nothing.
	Revocable(ctx context.Context, r Revoking) (Said, error)
	// Undo gives access back.
	Undo(ctx context.Context, who unixhttp.Peer, of string) (Said, error)
}

// action is what the daemon does about a request by somebody who may.
type action func(r *http.Request, who unixhttp.Peer) (any, error)

// Listen listens at the control socket. Every local user can connect to it: who is answered is decided for each
// request.
func Listen(socket string) (net.Listener, error) { return unixhttp.Listen(socket, 0o666) }

// Handler answers requests from a service. It must be served with localhttp, which knows who asks.
func Handler(service Service) http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, right access.Right, do action) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			who, known := unixhttp.Caller(r.Context())
			if !known {
				refuse(w, ErrNotPermitted)
				return
			}
			if err := service.Check(who, right); err != nil {
				refuse(w, err)
				return
			}
			value, err := do(r, who)
			if err != nil {
				refuse(w, err)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(value) // a client that went away needs no answer
		})
	}
	handle("GET "+pathStatus, access.Look, func(r *http.Request, _ unixhttp.Peer) (any, error) { return service.Status(r.Context()) })
	answering(service, handle)
	closing(service, handle)
	releasing(service, handle)
	silencing(service, handle)
	ordering(service, handle)
	notifying(service, handle)
	revoking(service, handle)
	return mux
}

// maxBody bounds a request, in bytes.
const maxBody = 16 << 10

// read reads what a request says.
func read(r *http.Request, into any) error {
	decoder := json.NewDecoder(http.MaxBytesReader(nil, r.Body, maxBody))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("%w: the request cannot be read: %w", ErrHeld, err)
	}
	return nil
}

// refuse says why something is not done.
func refuse(w http.ResponseWriter, err error) {
	status := http.StatusInternalServerError
	switch {
	case isRefusal(err):
		status = http.StatusForbidden
	case errors.Is(err, approval.ErrUnknown), errors.Is(err, casefile.ErrNone), errors.Is(err, store.ErrNoSilence), errors.Is(err, ErrUnknown):
		status = http.StatusGone
	case errors.Is(err, approval.ErrOver), errors.Is(err, approval.ErrReplaced), errors.Is(err, approval.ErrHalted), errors.Is(err, ErrHeld), errors.Is(err, store.ErrSilences):
		status = http.StatusConflict
	case errors.Is(err, ErrStarting):
		status = http.StatusServiceUnavailable
	}
	text := strings.TrimPrefix(err.Error(), ErrHeld.Error()+": ") // the client says that itself
	http.Error(w, strings.TrimPrefix(text, ErrUnknown.Error()+": "), status)
}

// isRefusal reports whether somebody else may do what was refused.
func isRefusal(err error) bool {
	refused := new(access.Refused)
	return errors.As(err, &refused) || errors.Is(err, ErrNotPermitted) || errors.Is(err, approval.ErrOwn) || errors.Is(err, approval.ErrAnswered) ||
		errors.Is(err, approval.ErrNameless)
}

package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
)

// Where people order responses, and see what an order would lead to.
const (
	pathResponses = "/v1/responses"
	pathPreviews  = "/v1/previews"

	pathConditions = "/v1/conditions"
)

// ordering are the requests by which people order a response. The act decides who may.
func ordering(service Service, handle func(pattern string, right access.Right, do action)) {
	handle("POST "+pathPreviews, access.Look, func(r *http.Request, who unixhttp.Peer) (any, error) {
		var c response.Command
		if err := read(r, &c); err != nil {
			return nil, err
		}
		return service.Preview(r.Context(), who, c)
	})
	handle("POST "+pathConditions, access.Look, func(r *http.Request, who unixhttp.Peer) (any, error) {
		var c response.Command
		if err := read(r, &c); err != nil {
			return nil, err
		}
		return service.Conditions(r.Context(), who, c)
	})
	handle("POST "+pathResponses, access.Look, func(r *http.Request, who unixhttp.Peer) (any, error) {
		var c response.Command
		if err := read(r, &c); err != nil {
			return nil, err
		}
		return service.Order(r.Context(), who, c)
	})
	handle("GET "+pathResponses+"/{id}", access.Look, func(r *http.Request, _ unixhttp.Peer) (any, error) {
		return service.Ordered(r.Context(), r.PathValue("id"))
	})
}

// Preview is what an order would lead to.
type Preview struct{ response.Preview }

// Preview says what an order would lead to. It changes nothing.
func (f *Finder) Preview(ctx context.Context, c response.Command) (p Preview, err error) {
	c.Why = display.Clip(c.Why, maxWhy)
	return p, f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, pathPreviews, c, &p.Preview)
	})
}

// Write tells it to a person.
func (p Preview) Write(w io.Writer, _ time.Time) error {
	var s display.Sheet
	s.Say("would", fmt.Sprintf("%s Vault cluster %s", p.Action, p.Cluster))
	for _, node := range p.Nodes {
		if node.Agent == "" {
			s.Say("", node.Name+": no agent, so nobody could be told")
		} else {
			s.Say("", fmt.Sprintf("%s: by agent %s", node.Name, node.Agent))
		}
	}
	if p.Held != "" {
		s.Say("held", p.Held)
	}
	return s.Write(w)
}

// ExitCode is Held where nothing would be done.
func (p Preview) ExitCode() int {
	if p.Held != "" {
		return exit.Held
	}
	return exit.Done
}

// Ordered is how a response stands that a person has ordered.
type Ordered struct{ response.Standing }

const (
	lookAgain = 100 * time.Millisecond
	// lookLost is how long a daemon may not answer that carries out an order: it may have been restarted, and goes on
	// then.
	lookLost = 30 * time.Second
)

// Order has the daemon carry out what a person orders, and returns how that ended. It tells each look before.
func (f *Finder) Order(ctx context.Context, c response.Command, onProgress func(Ordered)) (o Ordered, err error) {
	c.Why = display.Clip(c.Why, maxWhy)
	return f.follow(ctx, pathResponses, c, onProgress)
}

// follow asks for a response at a path, and looks at it until it has ended.
func (f *Finder) follow(ctx context.Context, path string, says any, onProgress func(Ordered)) (o Ordered, err error) {
	if err := f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, path, says, &o.Standing)
	}); err != nil {
		return o, err
	}
	for heard := time.Now(); !o.Over(); {
		onProgress(o)
		if !wait.For(ctx, lookAgain) {
			return o, fmt.Errorf("%s (plan %s): %w", f.whoGoesOn(), o.Plan, ctx.Err())
		}
		var next response.Standing
		err := f.Ask(ctx, func(ctx context.Context, client *Client) error {
			return client.ask(ctx, http.MethodGet, pathResponses+"/"+url.PathEscape(o.Plan), nil, &next)
		})
		switch {
		case err == nil:
			o.Standing, heard = next, time.Now()
		case !errors.Is(err, ErrNoAnswer) || time.Since(heard) > lookLost:
			return o, fmt.Errorf("how plan %s ends is not known: %w", o.Plan, err)
		}
	}
	return o, nil
}

// whoGoesOn says what becomes of an order whose command ends before.
func (f *Finder) whoGoesOn() string {
	if f.within != nil {
		return "the daemon goes on with it when it is started"
	}
	return "the daemon goes on with it"
}

// Write tells a person how it ended, and what is left to do.
func (o Ordered) Write(w io.Writer, _ time.Time) error {
	var s display.Sheet
	took := (time.Duration(o.TookMS) * time.Millisecond).String()
	switch {
	case o.Action == escalation.Drill && o.State != response.StandingHeld:
		s.Say("drill", o.drilled(took))
	case o.State == response.PlanClosed:
		s.Say("done", fmt.Sprintf("%s, in %s (plan %s)", o.Act, took, o.Plan))
	case o.State == response.PlanFound:
		s.Say("done", fmt.Sprintf("nothing was left to do: Vault cluster %s was sealed before (plan %s)", o.Cluster, o.Plan))
	case o.State == response.StandingHeld:
		s.Say("held", fmt.Sprintf("custom-vault does not %s: %s", o.Act, o.Reason))
	default:
		s.Say(o.State, fmt.Sprintf("custom-vault was to %s, and that is NOT done: %s (plan %s)", o.Act, o.Reason, o.Plan))
	}
	for _, node := range o.Nodes {
		s.Say("", node.String())
	}
	if o.ExitCode() == exit.Unproved || o.ExitCode() == exit.Failed {
		s.Say("next", response.ByHand(o.Action))
	}
	return s.Write(w)
}

// drilled says how many nodes would have sealed.
func (o Ordered) drilled(took string) string {
	ready := 0
	for _, node := range o.Nodes {
		if node.State == response.NodeReady {
			ready++
		}
	}
	return fmt.Sprintf("%d of %s of Vault cluster %s would have sealed, %s (plan %s)", ready, display.Count(len(o.Nodes), "node"), o.Cluster, took, o.Plan)
}

// ExitCode tells scripts how it ended.
func (o Ordered) ExitCode() int {
	switch o.State {
	case response.PlanClosed, response.PlanFound:
		return exit.Done
	case response.StandingHeld, response.PlanCancelled:
		return exit.Held
	case response.PlanPartly:
		return exit.Unproved
	}
	return exit.Failed
}

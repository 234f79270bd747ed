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
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/platform/unixhttp"
)

// pathNotify is where people ask about the destinations in notify.
const pathNotify = "/v1/notify"

// Destinations are those in notify.
type Destinations []Destination

// Destination is how one of them stands. Its JSON form is a contract: fields are only ever added.
type Destination struct {
	Name    string    `json:"name"`
	Kind    string    `json:"kind"`
	Away    bool      `json:"away"` // it takes nothing at present
	Waiting int       `json:"waiting"`
	Oldest  time.Time `json:"oldest_waiting,omitzero"`
	GivenUp int       `json:"given_up"` // of those that the store still knows

	LastSuccess time.Time `json:"last_success,omitzero"` // since the daemon started
	LastFailure time.Time `json:"last_failure,omitzero"` // likewise
	LastError   string    `json:"last_error,omitempty"`
}

// Sample is what a destination has answered to a sample.
type Sample struct {
	Name    string `json:"name"`
	Outcome string `json:"outcome"`
	Taken   bool   `json:"taken"`
	Answer  string `json:"answer"`
	TookMS  int64  `json:"took_ms"`
}

// ExitCode is exit.Failed where the destination has not taken the sample.
func (s Sample) ExitCode() int {
	if s.Taken {
		return exit.Done
	}
	return exit.Failed
}

// notifying are the requests about the destinations in notify. A sample calls people, as a drill does.
func notifying(service Service, handle func(pattern string, right access.Right, do action)) {
	handle("GET "+pathNotify, access.Look, func(r *http.Request, _ unixhttp.Peer) (any, error) {
		return service.Destinations(r.Context())
	})
	handle("POST "+pathNotify+"/{name}/test", access.Drill, func(r *http.Request, who unixhttp.Peer) (any, error) {
		return service.SendSample(r.Context(), who, r.PathValue("name"))
	})
}

// Destinations says how the destinations in notify stand.
func (f *Finder) Destinations(ctx context.Context) (all Destinations, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodGet, pathNotify, nil, &all)
	})
	return all, err
}

// SendSample sends a marked sample to a destination.
func (f *Finder) SendSample(ctx context.Context, name string) (sample Sample, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, pathNotify+"/"+url.PathEscape(name)+"/test", nil, &sample)
	})
	return sample, err
}

// Write tells a person how the destinations are.
func (all Destinations) Write(w io.Writer, now time.Time) error {
	var out strings.Builder
	if len(all) == 0 {
		out.WriteString("the configuration names no destination in notify\n")
	}
	ago := func(at time.Time) string {
		if at.IsZero() {
			return "never since the daemon started"
		}
		return display.Age(now.Sub(at)) + " ago"
	}
	for _, d := range all {
		state := terminal.ColoursOf(w).Paint(terminal.Green, "ready")
		if d.Away {
			state = terminal.ColoursOf(w).Paint(terminal.Red, "takes nothing")
		}
		fmt.Fprintf(&out, "%s (%s): %s\n  waiting: %s", d.Name, d.Kind, state, display.Count(d.Waiting, "event"))
		if !d.Oldest.IsZero() {
			fmt.Fprintf(&out, ", the oldest for %s", display.Age(now.Sub(d.Oldest)))
		}
		fmt.Fprintf(&out, "; given up: %d\n  last success: %s\n", d.GivenUp, ago(d.LastSuccess))
		if d.LastError != "" {
			fmt.Fprintf(&out, "  last error: %s: %s\n", ago(d.LastFailure), display.Visible(d.LastError))
		}
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// Write tells a person what the destination has answered.
func (s Sample) Write(w io.Writer, _ time.Time) error {
	says := "has taken the sample"
	if !s.Taken {
		says = "has not taken the sample (" + s.Outcome + ")"
	}
	_, err := fmt.Fprintf(w, "%s %s after %d ms: %s\n", s.Name, says, s.TookMS, display.Visible(s.Answer))
	return err
}

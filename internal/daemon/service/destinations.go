package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify"
	"custom-vault/internal/platform/display"
)

// Destination is how a destination in notify stands.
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

// Destinations lists the destinations in notify.
func (s *Service) Destinations(ctx context.Context, who access.Principal) ([]Destination, error) {
	if err := who.Check(access.Look); err != nil {
		return nil, err
	}
	backlog, err := s.deps.Store.Backlog(ctx)
	if err != nil {
		return nil, err
	}
	all := []Destination{} // in JSON, too
	for _, receiver := range s.deps.Receivers {
		state, events := receiver.State(), backlog.Events[event.Destination(receiver.Name())]
		to := Destination{
			Name: receiver.Name(), Kind: receiver.Kind(), Away: state.Failure != nil, Waiting: events.Pending + events.Sent,
			Oldest: events.OldestPending, GivenUp: events.Faults, LastSuccess: state.LastSuccess, LastFailure: state.LastFailure,
		}
		if state.LastError != nil {
			to.LastError = state.LastError.Error()
		}
		all = append(all, to)
	}
	return all, nil
}

// sampleTimeout is how long a destination may take for a sample. The command waits a little longer.
const sampleTimeout = 8 * time.Second

// SendSample sends a marked sample to a destination. That calls people, so it needs the right to drill.
func (s *Service) SendSample(ctx context.Context, who access.Principal, name string) (Sample, error) {
	if err := who.Check(access.Drill); err != nil {
		return Sample{}, err
	}
	i := slices.IndexFunc(s.deps.Receivers, func(r *notify.Destination) bool { return r.Name() == name })
	if i < 0 {
		return Sample{}, fmt.Errorf("%w: the configuration has no destination %s in notify", ErrUnknown, display.Word(name, maxWhy))
	}
	ctx, cancel := context.WithTimeout(ctx, sampleTimeout)
	defer cancel()
	answer, err := s.deps.Receivers[i].Try(ctx, event.Sample(who.Name, time.Now()))
	if err != nil {
		return Sample{}, err
	}
	s.deps.Committed() // events that wait for it need not sit out their backoff
	return Sample{
		Name: name, Outcome: string(answer.Outcome), Taken: answer.Outcome == notify.Delivered, Answer: answer.Text,
		TookMS: answer.Took.Milliseconds(),
	}, nil
}

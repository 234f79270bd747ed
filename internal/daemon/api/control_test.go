package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
)

// service answers what a test wants.
type service struct {
	Service // for what no test here asks
	status  Status
	ended   string // how each order ends
	err     error
}

func (s service) Status(context.Context) (Status, error) { return s.status, s.err }

func (s service) Check(who unixhttp.Peer, right access.Right) error {
	if who.UID == stranger {
		return &access.Refused{UID: who.UID, Right: right}
	}
	return nil
}

func (s service) Approvals(context.Context) ([]approval.Approval, error) { return nil, s.err }

func (s service) Answer(_ context.Context, _ unixhttp.Peer, id string, answer Answer) (approval.Approval, error) {
	return approval.Approval{ID: id, Answers: []approval.Answer{{Yes: answer.Yes, Why: answer.Why}}}, s.err
}

func (s service) Halt(_ context.Context, _ unixhttp.Peer, halted bool, why string) (Halting, error) {
	return Halting{Changed: halted, Left: why}, s.err
}

func (s service) CloseIncident(_ context.Context, _ unixhttp.Peer, id string, c Closing) (Said, error) {
	return Said{id + " " + c.Verdict.Means() + " " + c.Why}, s.err
}

func (s service) Silences(context.Context) (Silences, error) { return Silences{}, s.err }

func (s service) Silence(_ context.Context, _ unixhttp.Peer, one escalation.Silence) (escalation.Silence, error) {
	one.ID = "sil-1"
	return one, s.err
}

func (s service) EndSilence(_ context.Context, _ unixhttp.Peer, id string) (Said, error) {
	return Said{id}, s.err
}

func (s service) Preview(_ context.Context, _ unixhttp.Peer, c response.Command) (response.Preview, error) {
	return response.Preview{Cluster: c.Cluster, Action: c.Action}, s.err
}

func (s service) Conditions(context.Context, unixhttp.Peer, response.Command) ([]Condition, error) {
	return []Condition{{"vault-1", true, "it answers"}, {"vault-2", s.ended == "", "it is there"}}, s.err
}

func (s service) Order(_ context.Context, _ unixhttp.Peer, c response.Command) (response.Standing, error) {
	return response.Standing{Plan: "plan-1", Cluster: c.Cluster, Action: c.Action, State: response.StandingWaiting, Reason: c.Why}, s.err
}

func (s service) Ordered(_ context.Context, plan string) (response.Standing, error) {
	return response.Standing{Plan: plan, State: s.ended}, s.err
}

func (s service) Destinations(context.Context) (Destinations, error) {
	return Destinations{{Name: "pager"}}, s.err
}

func (s service) SendSample(_ context.Context, _ unixhttp.Peer, name string) (Sample, error) {
	return Sample{Name: name}, s.err
}

func (s service) Revoke(_ context.Context, _ unixhttp.Peer, asked Revoking) (response.Standing, error) {
	return response.Standing{Plan: "plan-1", State: response.PlanClosed, Reason: asked.Whom + " " + asked.Why}, s.err
}

func (s service) Revocable(_ context.Context, asked Revoking) (Said, error) {
	return Said{asked.Whom}, s.err
}

func (s service) Undo(_ context.Context, _ unixhttp.Peer, of string) (Said, error) {
	return Said{of}, s.err
}

// stranger is a user who has no right.
const stranger = 4711

// asked serves requests as if another process had sent them.
func asked(by unixhttp.Peer, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(unixhttp.WithCaller(r.Context(), by)))
	})
}

// serve serves a handler at a control socket.
func serve(t *testing.T, handler http.Handler) (socket string) {
	t.Helper()
	dir, err := os.MkdirTemp("", "cv") // short: sockets have short paths
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	socket = filepath.Join(dir, "s")
	listener, err := Listen(socket)
	if err != nil {
		t.Fatal(err)
	}
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- unixhttp.Serve(ctx, listener, handler, unixhttp.Options{Report: report.Nobody}) }()
	t.Cleanup(func() {
		end()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return socket
}

func TestTheStatusArrivesAsItWasSaid(t *testing.T) {
	t.Parallel()
	want := Status{
		Healthy: true, Faults: []health.Fault{{Code: catalog.Halted, Text: "a <b> & c", Since: time.Unix(1795500000, 0).UTC()}}, Version: "1", PID: 7,
		Sources: []Source{{"alerts", 9}}, Outbox: Outbox{Pending: 1}, Responses: Responses{Running: 2},
		Clusters: []Cluster{{Name: "prod", Nodes: 3, Silent: []string{"timeout"}}}, Workers: map[string]int64{"publisher": 5},
	}
	got, err := NewClient(serve(t, Handler(service{status: want}))).Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("-said +heard:\n%s", d)
	}
}

func TestWhyThereIsNoAnswerIsTold(t *testing.T) {
	t.Parallel()
	anonymous := func(next http.Handler) http.Handler { // as localhttp does not know one at a port
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { next.ServeHTTP(w, r.WithContext(context.Background())) })
	}
	for name, c := range map[string]struct {
		socket string
		want   error
	}{
		"nobody is there": {filepath.Join(t.TempDir(), "s"), ErrNotListening},
		"it starts":       {serve(t, Handler(service{err: ErrStarting})), ErrStarting},
		"a stranger asks": {serve(t, asked(unixhttp.Peer{UID: stranger}, Handler(service{}))), ErrNotPermitted},
		"nobody asks":     {serve(t, anonymous(Handler(service{}))), ErrNotPermitted},
	} {
		if _, err := NewClient(c.socket).Status(t.Context()); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
	for name, handler := range map[string]http.Handler{"another release": http.NotFoundHandler(), "it fails": Handler(service{err: errors.New("broken")})} {
		if _, err := NewClient(serve(t, handler)).Status(t.Context()); err == nil {
			t.Errorf("%s, and there was an answer", name)
		}
	}
}

func TestAnswersArriveAsTheyWereSaid(t *testing.T) {
	t.Parallel()
	client := NewClient(serve(t, Handler(service{})))
	a, err := client.Answer(t.Context(), "apr-/../1", Answer{Yes: true, Why: "a <b>"})
	if err != nil || a.ID != "apr-/../1" || !a.Answers[0].Yes || a.Answers[0].Why != "a <b>" {
		t.Errorf("%+v, %v", a, err)
	}
	for _, halted := range []bool{true, false} {
		if h, err := client.Halt(t.Context(), halted, "because"); err != nil || h != (Halting{halted, "because"}) {
			t.Errorf("%+v, %v", h, err)
		}
	}
	if a, err := client.Answer(t.Context(), "apr-1", Answer{Why: strings.Repeat("\n", 100<<10)}); err != nil || len(a.Answers[0].Why) < 500 {
		t.Errorf("a long reason keeps the answer away, or is lost: %+v, %v", a, err)
	}
	for _, id := range []string{"", ".", "..", "../status", "x"} {
		if _, err := client.Answer(t.Context(), id, Answer{}); !errors.Is(err, ErrUnknown) {
			t.Errorf("an approval with id %q: %v", id, err)
		}
	}
}

func TestWhyAnAnswerIsNotTakenIsTold(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ err, want error }{
		{approval.ErrUnknown, ErrUnknown}, {approval.ErrOver, ErrHeld}, {approval.ErrReplaced, ErrHeld}, {approval.ErrHalted, ErrHeld},
		{approval.ErrOwn, ErrNotPermitted}, {approval.ErrAnswered, ErrNotPermitted}, {approval.ErrNameless, ErrNotPermitted},
		{&access.Refused{UID: stranger, Right: access.Approving(escalation.Seal)}, ErrNotPermitted},
	} {
		_, err := NewClient(serve(t, Handler(service{err: c.err}))).Answer(t.Context(), "apr-1", Answer{Yes: true})
		if !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.err.Error()) {
			t.Errorf("%v arrives as %v", c.err, err)
		}
	}
}

func TestWhoeverMayNotSilenceSilencesNothing(t *testing.T) {
	t.Parallel()
	for uid, want := range map[uint32]error{0: nil, stranger: ErrNotPermitted} {
		f := &Finder{sockets: []string{serve(t, asked(unixhttp.Peer{UID: uid}, Handler(service{})))}}
		begun, err := f.Silence(t.Context(), escalation.Silence{Subject: "bob"})
		if !errors.Is(err, want) || want == nil && (begun[0].ID != "sil-1" || begun[0].Subject != "bob") {
			t.Errorf("user %d: %+v, %v", uid, begun, err)
		}
		if said, err := f.EndSilence(t.Context(), "sil-1"); !errors.Is(err, want) || want == nil && said.Text != "sil-1" {
			t.Errorf("user %d: %+v, %v", uid, said, err)
		}
	}
}

func TestWhoeverMayNotRevokeTakesNobodysAccess(t *testing.T) {
	t.Parallel()
	for uid, want := range map[uint32]error{0: nil, stranger: ErrNotPermitted} {
		f := &Finder{sockets: []string{serve(t, asked(unixhttp.Peer{UID: uid}, Handler(service{})))}}
		done, err := f.Revoke(t.Context(), Revoking{Whom: "acc-1", Why: "stolen"}, func(Ordered) {})
		if !errors.Is(err, want) || want == nil && done.Reason != "acc-1 stolen" {
			t.Errorf("user %d: %+v, %v", uid, done, err)
		}
		if said, err := f.Revocable(t.Context(), Revoking{Whom: "acc-1"}); !errors.Is(err, want) || want == nil && said.Text != "acc-1" {
			t.Errorf("user %d: %+v, %v", uid, said, err)
		}
		if said, err := f.Undo(t.Context(), "../inc-1"); !errors.Is(err, want) || want == nil && said.Text != "../inc-1" {
			t.Errorf("user %d: %+v, %v", uid, said, err)
		}
	}
	for want, err := range map[error]error{ErrUnknown: fmt.Errorf("%w: no such token", ErrUnknown), ErrHeld: fmt.Errorf("%w: no such token", ErrHeld)} {
		f := &Finder{sockets: []string{serve(t, asked(unixhttp.Peer{}, Handler(service{err: err})))}}
		if _, got := f.Revocable(t.Context(), Revoking{}); !errors.Is(got, want) || got.Error() != err.Error() {
			t.Errorf("%v arrives as %v", err, got)
		}
	}
}

func TestARefusalIsToldOnce(t *testing.T) {
	t.Parallel()
	f := &Finder{sockets: []string{serve(t, asked(unixhttp.Peer{}, Handler(service{err: fmt.Errorf("%w: say why", ErrHeld)})))}}
	if _, err := f.Silence(t.Context(), escalation.Silence{}); !errors.Is(err, ErrHeld) || err.Error() != "not done: say why" {
		t.Errorf("error %v", err)
	}
}

func TestWhoeverMayNotCloseIncidentsClosesNone(t *testing.T) {
	t.Parallel()
	closing := Closing{Verdict: "benign", Why: "x"}
	for uid, want := range map[uint32]error{0: nil, stranger: ErrNotPermitted} {
		f := &Finder{sockets: []string{serve(t, asked(unixhttp.Peer{UID: uid}, Handler(service{})))}}
		said, err := f.CloseIncident(t.Context(), "inc-1", closing)
		if !errors.Is(err, want) || want == nil && said.Text != "inc-1 real and harmless x" {
			t.Errorf("user %d: %+v, %v", uid, said, err)
		}
	}
}

// Exit codes are what scripts go by.
func TestAnOrderIsFollowedToItsEnd(t *testing.T) {
	t.Parallel()
	for state, code := range map[string]int{
		response.PlanClosed: exit.Done, response.PlanFound: exit.Done, response.PlanPartly: exit.Unproved, response.PlanFailed: exit.Failed,
		response.PlanCancelled: exit.Held, response.StandingHeld: exit.Held,
	} {
		f := &Finder{sockets: []string{serve(t, asked(unixhttp.Peer{}, Handler(service{ended: state})))}}
		var told []string
		o, err := f.Order(t.Context(), response.Command{Action: escalation.Seal, Cluster: "prod", Why: "x"}, func(o Ordered) { told = append(told, o.State+" "+o.Reason) })
		if err != nil || o.Plan != "plan-1" || o.ExitCode() != code || len(told) != 1 || told[0] != "waiting x" {
			t.Errorf("%s: %+v, exit code %d, told %q, %v", state, o, o.ExitCode(), told, err)
		}
	}
}

// Whoever looks first learns what is missing before it is needed.
func TestWhatAnOrderNeedsIsChecked(t *testing.T) {
	t.Parallel()
	for ended, want := range map[string]int{"": exit.Done, "gone": exit.Unproved} {
		finder := Within(service{ended: ended}, unixhttp.Peer{})
		checked, err := finder.Check(t.Context(), response.Command{Action: escalation.Seal, Cluster: "prod"})
		var text strings.Builder
		if err := checked.Write(&text, time.Now()); err != nil {
			t.Fatal(err)
		}
		if err != nil || checked.ExitCode() != want || strings.Contains(text.String(), "NOT READY    vault-2") != (want != exit.Done) {
			t.Errorf("exit code %d, %v:\n%s", checked.ExitCode(), err, &text)
		}
	}
	if _, err := Within(service{}, unixhttp.Peer{UID: stranger}).Check(t.Context(), response.Command{}); !errors.Is(err, ErrNotPermitted) {
		t.Errorf("a stranger: %v", err)
	}
}

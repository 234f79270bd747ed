package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
)

// stranger is a user who has no right.
const stranger = 4711

// echo stands behind the service. It answers with what it was asked, or fails.
type echo struct {
	service.Responder
	ended string // how each order ends
	err   error
}

func (e echo) Waiting(context.Context) ([]approval.Approval, error) { return nil, e.err }

func (e echo) Answer(_ context.Context, who access.Principal, id string, yes bool, why string) (approval.Approval, error) {
	return approval.Approval{ID: id, Answers: []approval.Answer{{By: approval.Person{Person: who.Person}, Yes: yes, Why: why}}}, e.err
}

func (e echo) Standing(_ context.Context, plan string) (response.Standing, bool, error) {
	return response.Standing{Plan: plan, State: e.ended}, true, e.err
}

func (e echo) service() *service.Service {
	return service.New(service.Deps{Responder: e, Approvals: e})
}

// handler authenticates as the control socket does.
func handler(svc *service.Service) http.Handler {
	return Handler(func() *service.Service { return svc }, new(UnixAuth).Authenticate)
}

// as serves requests as if another process had sent them.
func as(by unixhttp.Peer, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(unixhttp.WithCaller(r.Context(), by)))
	})
}

// serve serves a handler at a control socket.
func serve(t *testing.T, handler http.Handler) *Client {
	t.Helper()
	dir, err := os.MkdirTemp("", "cv") // short: sockets have short paths
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	socket := filepath.Join(dir, "s")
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
	return &Client{sockets: []string{socket}}
}

func TestTheStatusArrivesAsItWasSaid(t *testing.T) {
	t.Parallel()
	want := service.Status{
		Healthy: true, Version: "a <b> & c", PID: 7, Started: time.Unix(1795500000, 0).UTC(), Sources: []service.Source{{Name: "alerts",
			Unread: 9}},
		Clusters: []service.Cluster{{Name: "prod", Nodes: 3, Silent: []string{"timeout"}}}, Workers: map[string]int64{"publisher": 5},
	}
	svc := service.New(service.Deps{Status: func(context.Context) service.Status { return want }})
	got, err := Status.Call(t.Context(), serve(t, handler(svc)), None{})
	if d := cmp.Diff(want, got); d != "" || err != nil {
		t.Errorf("%v; -said +heard:\n%s", err, d)
	}
}

func TestWhyThereIsNoAnswerIsTold(t *testing.T) {
	t.Parallel()
	anonymous := func(w http.ResponseWriter, r *http.Request) {
		handler(nil).ServeHTTP(w, r.WithContext(context.Background()))
	}
	for name, c := range map[string]struct {
		client *Client
		want   error
	}{
		"nobody is there":    {&Client{sockets: []string{filepath.Join(t.TempDir(), "s")}}, ErrNotRunning},
		"there is no socket": {new(Client), ErrNoSocket},
		"it starts":          {serve(t, handler(nil)), ErrStarting},
		"nobody is the peer": {serve(t, http.HandlerFunc(anonymous)), ErrNotPermitted},
		"another release":    {serve(t, http.NotFoundHandler()), ErrNoAnswer},
		"it fails":           {serve(t, handler(echo{err: errors.New("broken")}.service())), ErrNoAnswer},
	} {
		if _, err := Approvals.Call(t.Context(), c.client, None{}); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// The table's right is a first check before the body is read. The service has to ask for it, too.
func TestEveryRouteRefusesWhoeverLacksItsRight(t *testing.T) {
	t.Parallel()
	for _, e := range endpoints {
		request := httptest.NewRequestWithContext(t.Context(), e.method, strings.Replace(e.path, "{id}", "x", 1), strings.NewReader("{}"))
		answer := httptest.NewRecorder()
		as(unixhttp.Peer{UID: stranger}, handler(nil)).ServeHTTP(answer, request)
		if answer.Code != http.StatusForbidden {
			t.Errorf("%s %s answers a stranger with %d", e.method, e.path, answer.Code)
		}
		request.SetPathValue("id", map[bool]string{true: "x"}[strings.Contains(e.path, "{id}")])
		_, err := e.serve(service.New(service.Deps{}), access.Principal{}, request)
		if refused, ok := errors.AsType[*access.Refused](err); !ok || e.right != access.Look && refused.Right != e.right {
			t.Errorf("%s %s needs %q, and the service says: %v", e.method, e.path, e.right, err)
		}
	}
}

func TestRequestsArriveAsTheyWereSaid(t *testing.T) {
	t.Parallel()
	client := serve(t, handler(echo{}.service()))
	for _, id := range []string{"apr-1", "apr-/../1", ".", "..", "../status", "a?b#c"} {
		a, err := Answer.Call(t.Context(), client, service.Answer{ID: id, Yes: true, Why: "a <b>"})
		if err != nil || a.ID != id || !a.Answers[0].Yes || a.Answers[0].Why != "a <b>" {
			t.Errorf("id %q: %+v, %v", id, a, err)
		}
	}
	if _, err := Answer.Call(t.Context(), client, service.Answer{}); !errors.Is(err, service.ErrUnknown) {
		t.Errorf("no id: %v", err)
	}
	a, err := Answer.Call(t.Context(), client, service.Answer{ID: "apr-1", Why: strings.Repeat("\n", 100<<10)})
	if err != nil || len(a.Answers[0].Why) < 500 {
		t.Errorf("a long reason keeps the answer away, or is lost: %+v, %v", a, err)
	}
}

func TestABodyThatCannotBeReadIsRefused(t *testing.T) {
	t.Parallel()
	for _, body := range []string{"", "{", `{"yes":true,"ID":"apr-2"}`, `{"why":"` + strings.Repeat("x", maxBody) + `"}`} {
		answer := httptest.NewRecorder()
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v1/approvals/apr-1", strings.NewReader(body))
		if as(unixhttp.Peer{}, handler(echo{}.service())).ServeHTTP(answer, request); answer.Code != http.StatusConflict {
			t.Errorf("%.30s: status %d", body, answer.Code)
		}
	}
}

func TestAPeerIsThePersonWhoLoggedIn(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		peer unixhttp.Peer
		want access.Person
	}{
		{unixhttp.Peer{UID: 0, Login: 1000}, access.Person{UID: 1000, Known: true}},
		{unixhttp.Peer{UID: 0, Login: unixhttp.NoLogin}, access.Person{}},
		{unixhttp.Peer{UID: 1000, Login: unixhttp.NoLogin}, access.Person{UID: 1000, Known: true}},
		{unixhttp.Peer{UID: 1000, Login: unixhttp.NoLogin, Hidden: true}, access.Person{UID: 1000}},
		{unixhttp.Peer{UID: 1001, Login: 1000}, access.Person{UID: 1001, Login: 1000, Known: true}},
	} {
		if got := new(UnixAuth).principal(c.peer, func(uint32) string { return "" }).Person; got != c.want {
			t.Errorf("%+v is %+v, want %+v", c.peer, got, c.want)
		}
	}
}

func TestARefusalArrivesWithItsKindAndItsText(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ err, want error }{
		{approval.ErrUnknown, service.ErrUnknown}, {approval.ErrOver, service.ErrHeld}, {approval.ErrReplaced, service.ErrHeld},
		{approval.ErrHalted, service.ErrHeld}, {approval.ErrOwn, ErrNotPermitted}, {approval.ErrAnswered, ErrNotPermitted},
		{approval.ErrNameless, ErrNotPermitted}, {&access.Refused{Right: access.Approving(escalation.Seal)}, ErrNotPermitted},
		{fmt.Errorf("%w: no such token", service.ErrUnknown), service.ErrUnknown}, {fmt.Errorf("%w: say why", service.ErrHeld),
			service.ErrHeld},
	} {
		_, err := Answer.Call(t.Context(), serve(t, handler(echo{err: c.err}.service())), service.Answer{ID: "apr-1", Yes: true})
		if !errors.Is(err, c.want) || !strings.HasSuffix(err.Error(), c.err.Error()) ||
			strings.Count(err.Error(), c.want.Error()+":") != 1 {
			t.Errorf("%v arrives as %v", c.err, err)
		}
	}
}

func TestAnOrderIsFollowedToItsEnd(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		root, begun := access.Principal{Admin: true}, response.Standing{Plan: "plan-1", State: response.StandingWaiting}
		var told []string
		progress := func(s response.Standing) { told = append(told, s.State) }
		s, err := Within(echo{ended: response.PlanClosed}.service(), root).Await(t.Context(), begun, progress)
		if err != nil || s.Plan != "plan-1" || s.State != response.PlanClosed || !slices.Equal(told, []string{response.StandingWaiting}) {
			t.Errorf("%+v, told %q, %v", s, told, err)
		}
		start := time.Now()
		_, err = Within(nil, root).Await(t.Context(), begun, progress)
		if !errors.Is(err, ErrNoAnswer) || time.Since(start) < restartGrace {
			t.Errorf("a daemon that restarts was given up after %s: %v", time.Since(start), err)
		}
	})
}

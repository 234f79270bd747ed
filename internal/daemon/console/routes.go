package console

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
)

// route is a page, or what a form is sent to.
type route struct {
	pattern string
	right   access.Right // checked before the handler runs; the service checks again
	handle  func(*visit) error
}

// anybody is the right of the routes that lead to a login.
const anybody access.Right = ""

func routes() []route {
	all := []route{
		{"GET /login", anybody, (*visit).loginPage},
		{"GET /login/oidc", anybody, (*visit).beginOIDC},
		{"GET /login/callback", anybody, (*visit).finishOIDC},
		{"POST /login/challenge", anybody, (*visit).beginLogin},
		{"POST /login", anybody, (*visit).finishLogin},
		{"GET /invite", anybody, (*visit).invitePage},
		{"POST /register/challenge", anybody, (*visit).beginRegistration},
		{"POST /register", anybody, (*visit).finishRegistration},
		{"POST /logout", access.Read, (*visit).logout},
		{"GET /account", access.Read, (*visit).account},
		{"GET /{$}", access.Read, (*visit).queue},
		{"GET /status", access.Read, (*visit).status},
		{"GET /ledger", access.Read, (*visit).ledger},
		{"GET /access", access.Read, (*visit).accessList},
		{"POST /logout/others", access.Read, (*visit).logoutOthers},
		{"POST /triage", access.Close, (*visit).triageSelected},
		{"GET /close", access.Close, (*visit).closeSeveralPage},
		{"POST /close", access.Close, (*visit).closeSeveral},
		{"POST /incidents/{id}/acknowledge", access.Close, (*visit).acknowledge},
		{"POST /incidents/{id}/assign", access.Close, (*visit).assign},
		{"POST /incidents/{id}/comments", access.Close, (*visit).comment},
		{"GET /incidents", access.Read, (*visit).incidents},
		{"GET /incidents/{id}", access.Read, (*visit).incident},
		{"GET /incidents/{id}/certificate", access.Read, (*visit).certificate},
		{"GET /incidents/{id}/close", access.Close, (*visit).closePage},
		{"POST /incidents/{id}/close", access.Close, (*visit).closeIncident},
		{"POST /incidents/{id}/rotate", access.Close, (*visit).rotate},
		{"GET /identity", access.Read, (*visit).identity},
		{"GET /secrets", access.Secrets, (*visit).secrets},
		{"GET /secret", access.Secrets, (*visit).secret},
		{"GET /identities", access.Secrets, (*visit).identities},
		{"GET /identities/usage", access.Secrets, (*visit).identityUsage},
		{"GET /trust", access.Read, (*visit).trust},
		{"GET /responses/{id}", access.Read, (*visit).response},
		{"GET /", access.Read, func(*visit) error { return fmt.Errorf("%w: there is no such page", service.ErrUnknown) }},
	}
	for _, a := range acts() {
		all = append(all,
			route{"GET /act/" + a.name, a.right, a.confirm}, route{"POST /act/" + a.name + "/challenge", a.right, a.challenge},
			route{"POST /act/" + a.name, a.right, a.carryOut})
	}
	return all
}

func (c *Console) newMux() *http.ServeMux {
	site := http.NewServeMux()
	for _, one := range routes() {
		site.HandleFunc(one.pattern, func(w http.ResponseWriter, r *http.Request) {
			v := &visit{Console: c, w: w, r: r, ctx: r.Context()}
			err := v.admit(one.right)
			if err == nil {
				err = one.handle(v)
			}
			if err != nil {
				v.refuse(err)
			}
		})
	}
	mux := http.NewServeMux()
	mux.Handle("/", site)
	mux.Handle("GET /static/", pages.Static())
	mux.HandleFunc("GET /healthz", c.serveHealth)
	mux.HandleFunc("GET /api/openapi.json", c.serveOpenAPI)
	mux.HandleFunc("/api/", c.serveAPI)
	return mux
}

// visit is one request of a browser.
type visit struct {
	*Console
	w       http.ResponseWriter
	r       *http.Request
	ctx     context.Context
	session *login.Session // nil: nobody is logged in
	who     access.Principal
}

var errForged = errors.New("this request did not come from a page of the console: reload the page")

// admit finds out who it is, and whether they may. A POST has to come from one of our pages.
func (v *visit) admit(right access.Right) (err error) {
	v.session = v.gate.Session(cookie(v.r, sessionCookie))
	if v.who, err = v.gate.Principal(v.ctx, v.session); err != nil {
		if v.session = nil; right != anybody {
			return err
		}
	}
	if v.r.Method == http.MethodPost {
		if err := v.r.ParseForm(); err != nil {
			return fmt.Errorf("%w: the form cannot be read: %w", service.ErrHeld, err)
		}
		sameSession := right == anybody || subtle.ConstantTimeCompare([]byte(v.form("csrf")), []byte(v.session.CSRF)) == 1
		if v.r.Header.Get("Origin") != v.origin || !sameSession {
			return errForged
		}
	}
	if right == anybody {
		return nil
	}
	return v.who.Check(right)
}

// form is a field of a POST's body, or a parameter of a GET. The query of a POST counts for nothing.
func (v *visit) form(name string) string {
	if v.r.Method == http.MethodPost {
		return v.r.PostForm.Get(name)
	}
	return v.r.URL.Query().Get(name)
}

// scripted reports whether our script asks, which shows an error's text itself.
func (v *visit) scripted() bool { return v.r.Header.Get("X-Console") != "" }

// forbidden are the errors of the console's own that are the client's fault.
var forbidden = []error{
	errForged, login.ErrNoRights, login.ErrInvitation, login.ErrChallenge, login.ErrOtherAct, login.ErrRejected, login.ErrNoPasskey,
	login.ErrHasPasskey, login.ErrStale, login.ErrProvider,
}

func (v *visit) refuse(err error) {
	status, text := api.Refusal(err)
	fields := report.Fields{"route": v.r.Pattern, "client": v.clientOf(v.r).String(), "by": v.who.ID}
	wantsPage := !v.scripted() && !api.WantsJSON(v.r)
	switch {
	case errors.Is(err, login.ErrNobody) && v.r.Method == http.MethodGet && wantsPage:
		http.Redirect(v.w, v.r, "/login?"+url.Values{"next": {v.r.URL.RequestURI()}}.Encode(), http.StatusSeeOther)
		return
	case errors.Is(err, login.ErrNobody):
		status = http.StatusUnauthorized
	case slices.ContainsFunc(forbidden, func(known error) bool { return errors.Is(err, known) }):
		status = http.StatusForbidden
		if v.session != nil || v.Memory.limits.allow("the log") { // many strangers together cannot fill the disk
			fields["why"] = display.Line(text, maxLogged)
			v.Report(report.Entry{Level: report.Warning, Text: "console: a login or a proof was refused", Fields: fields})
		}
	case status == http.StatusGone:
		status = http.StatusNotFound
	case status == http.StatusInternalServerError && v.isDatabaseDown(v.ctx):
		status, text = http.StatusServiceUnavailable, databaseDown
		v.w.Header().Set("Retry-After", "5")
	case status == http.StatusInternalServerError:
		v.Report(report.Failure("console: a request has failed", err, fields))
		if v.session == nil {
			text = "the daemon's log says why"
		}
	}
	if !wantsPage {
		api.WriteError(v.w, v.r, status, display.VisibleLines(text))
	} else if err := v.render(status, pages.Refusal{Status: status, Text: text}); err != nil {
		http.Error(v.w, http.StatusText(status), status)
	}
}

const maxLogged = 500 // bytes

func (v *visit) show(content pages.Content) error { return v.render(http.StatusOK, content) }

func (v *visit) render(status int, content pages.Content) error {
	frame := pages.Frame{Who: v.who, Path: v.r.URL.RequestURI()}
	if v.session != nil {
		frame.CSRF = v.session.CSRF
		restrictions, err := v.Service.Restrictions(v.ctx, v.who)
		frame.Restrictions, frame.RestrictionsUnknown = restrictions, err != nil
		if !v.scripted() {
			if notice := v.session.Notice.Swap(nil); notice != nil {
				frame.Notice, frame.Link = notice.Text, notice.Link
			}
		}
	}
	page, err := v.pages.Render(frame, content)
	if err != nil {
		return err
	}
	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.w.WriteHeader(status)
	_, _ = v.w.Write(page) // a client that went away needs no answer
	return nil
}

// answer gives our script the options of a ceremony.
func answer[T any](v *visit, value T, err error) error {
	if err == nil {
		v.w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(v.w).Encode(value) // a client that went away needs no answer
	}
	return err
}

// proceed sends the browser on to a page of ours.
func (v *visit) proceed(path string) error {
	if v.scripted() {
		return answer(v, map[string]string{"location": path}, nil)
	}
	http.Redirect(v.w, v.r, path, http.StatusSeeOther)
	return nil
}

type bearerKey struct{}

func bearerOf(r *http.Request) (access.Principal, bool) {
	who, ok := r.Context().Value(bearerKey{}).(access.Principal)
	return who, ok
}

// serveAPI takes tokens only. A cookie counts for nothing here, so no page of anybody can use a login for it.
func (c *Console) serveAPI(w http.ResponseWriter, r *http.Request) {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	switch who, err := c.gate.Bearer(r.Context(), token); {
	case errors.Is(err, login.ErrNobody) || !strings.EqualFold(scheme, "Bearer"):
		w.Header().Set("WWW-Authenticate", "Bearer")
		api.WriteError(w, r, http.StatusUnauthorized, "the token is missing, unknown or expired: enrich console token makes one")
	case err != nil:
		api.WriteError(w, r, http.StatusServiceUnavailable, "the store cannot be read")
	default:
		c.api.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), bearerKey{}, who)))
	}
}

func (c *Console) serveOpenAPI(w http.ResponseWriter, r *http.Request) {
	text, err := api.OpenAPI(c.origin + "/api")
	if err != nil {
		api.WriteError(w, r, http.StatusInternalServerError, err.Error())
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(text) // a client that went away needs no answer
}

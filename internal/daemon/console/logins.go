package console

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/report"
)

// With __Host- a browser takes a cookie only from this very host, over TLS.
const (
	sessionCookie = "__Host-session"
	attemptCookie = "__Host-login"
	attemptLife   = 10 * time.Minute
)

func cookie(r *http.Request, name string) string {
	if c, err := r.Cookie(name); err == nil {
		return c.Value
	}
	return ""
}

// setCookie is Lax, or a link in a message would not find the session. An empty value removes the cookie.
func (v *visit) setCookie(name, value string, life time.Duration) {
	c := &http.Cookie{Name: name, Value: value, Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode}
	if c.MaxAge = int(life.Seconds()); value == "" {
		c.MaxAge = -1
	}
	http.SetCookie(v.w, c)
}

var ownPage = regexp.MustCompile(`^/[a-z]+(/[\w-]+)*(\?[\w.~%&=+:-]{0,1000})?$`)

// local is where to go after a login: a page of ours, whatever a link says.
func local(next string) string {
	if !ownPage.MatchString(next) || strings.HasPrefix(next, "/login") {
		return "/"
	}
	return next
}

func (v *visit) loginPage() error {
	invited := slices.ContainsFunc(v.Config.Console.People, func(p config.ConsolePerson) bool { return p.Name != "" })
	return v.show(pages.Login{Next: local(v.form("next")), Provider: v.provider != nil, Passkey: invited || v.provider == nil})
}

func (v *visit) invitePage() error { return v.show(pages.Invitation{}) }

func (v *visit) beginOIDC() error {
	if v.provider == nil {
		return fmt.Errorf("%w: there is no single sign-on", service.ErrUnknown)
	}
	location, attempt, err := v.provider.Begin(v.ctx, v.form("fresh") != "")
	if err == nil {
		v.setCookie(attemptCookie, attempt+":"+base64.RawURLEncoding.EncodeToString([]byte(local(v.form("next")))), attemptLife)
		http.Redirect(v.w, v.r, location, http.StatusSeeOther)
	}
	return err
}

func (v *visit) finishOIDC() error {
	if v.provider == nil {
		return fmt.Errorf("%w: there is no single sign-on", service.ErrUnknown)
	}
	attempt, encoded, _ := strings.Cut(cookie(v.r, attemptCookie), ":")
	next, _ := base64.RawURLEncoding.DecodeString(encoded) // what cannot be read is no page of ours
	v.setCookie(attemptCookie, "", 0)
	who, err := v.provider.Finish(v.ctx, attempt, v.r.URL.Query())
	if err != nil {
		return err
	}
	secret, err := v.gate.Admit(who)
	if err != nil {
		return fmt.Errorf("%w (subject %s) or a group of yours; %s", err, who.ID, who.AboutGroups)
	}
	return v.enter(who.Account, secret, string(next))
}

// enter puts a new session in the place of the browser's last one.
func (v *visit) enter(account access.Account, secret, next string) error {
	v.gate.Logout(cookie(v.r, sessionCookie))
	v.setCookie(sessionCookie, secret, v.Config.Console.Session)
	v.Report(report.Entry{Text: "console: somebody has logged in", Fields: report.Fields{
		"account": account.Key(), "name": account.Name, "client": v.clientOf(v.r).String(),
	}})
	return v.proceed(local(next))
}

func (v *visit) stranger() string { return clientNetwork(v.clientOf(v.r)).String() }

func (v *visit) beginLogin() error {
	options, err := v.gate.BeginLogin(v.stranger())
	return answer(v, options, err)
}

func (v *visit) finishLogin() error {
	account, secret, err := v.gate.FinishLogin(v.ctx, []byte(v.form("credential")))
	if err != nil {
		return err
	}
	return v.enter(account, secret, v.form("next"))
}

func (v *visit) beginRegistration() error {
	options, err := v.gate.BeginRegistration(v.ctx, v.stranger(), v.form("invitation"), v.session)
	return answer(v, options, err)
}

func (v *visit) finishRegistration() error {
	account, secret, err := v.gate.FinishRegistration(v.ctx, []byte(v.form("credential")))
	if err != nil {
		return err
	}
	v.Report(report.Entry{Level: report.Warning, Text: "console: a passkey was registered", Fields: report.Fields{
		"account": account.Key(), "client": v.clientOf(v.r).String(),
	}})
	if secret != "" {
		return v.enter(account, secret, v.form("next"))
	}
	if v.session != nil {
		v.session.Notice.Store(&login.Notice{Text: "your passkey is registered"})
	}
	return v.proceed(local(v.form("next")))
}

func (v *visit) logout() error {
	v.gate.Logout(cookie(v.r, sessionCookie))
	v.setCookie(sessionCookie, "", 0)
	return v.proceed("/login")
}

func (v *visit) logoutOthers() error {
	v.gate.LogoutOthers(v.session)
	return v.report(service.Said{Text: "your other sessions have ended"}, nil, "/access")
}

func (v *visit) account() error {
	passkeys, err := v.gate.Passkeys(v.ctx, v.session.Account)
	if err != nil {
		return err
	}
	return v.show(pages.Account{Account: v.session.Account, Until: v.session.Expires, Passkeys: passkeys})
}

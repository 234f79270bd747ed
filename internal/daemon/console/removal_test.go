package console

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
)

func onCall(t *testing.T) *world {
	may := []access.Right{access.Halt, access.Seal, access.Revoke}
	return newWorld(t, folder(t), config.ConsolePerson{Group: "on-call", May: may, Approve: "seal"},
		config.ConsolePerson{Name: "Ann", May: may, Approve: "seal"}, config.ConsolePerson{Name: "bob", May: may, Approve: "seal"})
}

func (w *world) remove(which string) {
	_, err := w.Service.RemoveCredentials(w.t.Context(), root, which)
	must(w.t, err)
}

func (w *world) principal(name string) access.Principal {
	grants, _ := w.deps.Config.ConsoleGrants()
	return grants.Principal(access.Account{Method: access.ByPasskey, ID: name, Name: name})
}

func TestRemovalEndsASingleSignOnSession(t *testing.T) {
	t.Parallel()
	w := onCall(t)
	withKey, without := w.fromProvider("u-1", "on-call"), w.fromProvider("u-2", "on-call")
	withKey.ok(withKey.register(""))
	begun := without.ok(without.post("/register/challenge", url.Values{}))
	w.remove("u-1")
	w.remove("oidc:u-2")
	for _, b := range []*browser{withKey, without} {
		if b.get("/account").Code != http.StatusUnauthorized || b.register("").Code == http.StatusOK {
			t.Error("the session goes on")
		}
	}
	if without.post("/register", url.Values{"credential": {without.create(begun)}}).Code == http.StatusOK {
		t.Error("a registration that had begun was finished")
	}
}

func TestAFirstPasskeyNeedsAFreshLoginAtTheSameProvider(t *testing.T) {
	t.Parallel()
	w := onCall(t)
	for _, c := range []struct {
		issuer string
		at     time.Time
	}{{"", time.Time{}}, {"", time.Now().Add(-time.Hour)}, {"https://former.example.com", time.Now()}} {
		b := w.browser()
		account := access.Account{Method: access.ByOIDC, ID: "u", Groups: []string{"on-call"}, Issuer: c.issuer}
		b.cookie, _ = w.gate.Admit(login.Identity{Account: account, Authenticated: c.at})
		if code := b.register("").Code; code != http.StatusForbidden {
			t.Errorf("%+v: status %d", c, code)
		}
	}
}

func TestAVoteEndsWithItsAccount(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*world){
		"removed":      func(w *world) { w.remove("ANN") },
		"unconfigured": func(w *world) { w.deps.Config.Console.People[1].Approve = "revoke" },
	} {
		w := onCall(t)
		w.invited("Ann")
		yes := service.Answer{ID: w.ask("1").ID, Yes: true}
		_, err := w.Service.Answer(t.Context(), w.principal("Ann"), yes)
		must(t, err)
		if _, err := w.Service.Answer(t.Context(), w.principal("ann"), yes); !errors.Is(err, approval.ErrAnswered) {
			t.Errorf("another spelling: %v", err)
		}
		end(w)
		if a, err := w.Service.Answer(t.Context(), w.principal("bob"), yes); err != nil || a.State != approval.Waiting {
			t.Errorf("%s: %s, %v", name, a.State, err)
		}
	}
}

// Case 76.
func TestAPasskeyThatIsSyncedLaterStillWorks(t *testing.T) {
	t.Parallel()
	b := onCall(t).invited("bob")
	b.flags = 0x1d
	b.ok(b.login())
	b.flags = present | verified
	b.ok(b.loggedIn().post("/act/halt", b.signed("halt", "")))
}

func TestEachCredentialIsAnEvent(t *testing.T) {
	t.Parallel()
	w := onCall(t)
	w.invited("bob")
	_, err := w.Service.IssueToken(t.Context(), root, service.Issuing{
		Name: "t", May: []access.Right{access.Look}, Until: time.Now().Add(time.Hour),
	})
	must(t, err)
	w.remove("t")
	backlog, err := w.store.Backlog(t.Context())
	if got := backlog.Events[event.Analysisd].Pending; err != nil || got != 4 {
		t.Errorf("%d events, %v", got, err)
	}
}

func TestARevocationWithoutATargetIsABadRequest(t *testing.T) {
	t.Parallel()
	if answer := onCall(t).invited("bob").get("/act/revoke?of=+"); answer.Code != http.StatusBadRequest {
		t.Errorf("status %d: %s", answer.Code, answer.Body)
	}
}

type countingResponder struct {
	noVault
	orders *int
}

func (r countingResponder) Order(context.Context, response.Intent) error {
	*r.orders++
	return nil
}

func TestTheQuorumCanApplyToManualResponses(t *testing.T) {
	t.Parallel()
	w, orders := onCall(t), 0
	w.deps.Config.Access.Approvers.Seal = 2
	if warnings := w.deps.Config.QuorumWarnings(); len(warnings) != 1 || !strings.Contains(warnings[0], "approvers.manual") {
		t.Errorf("%q", warnings)
	}
	w.deps.Config.Access.Approvers.Manual = true
	w.deps.Responder, w.deps.OnOrder = countingResponder{orders: &orders}, func() {}
	w.reload(new(Memory))
	seal := response.Command{Action: escalation.Seal, Why: "test"}
	for _, who := range []access.Principal{root, w.principal("Ann"), w.principal("ann")} {
		if _, err := w.Service.Order(t.Context(), who, seal); !errors.Is(err, service.ErrHeld) || orders != 0 {
			t.Fatalf("%s: %d orders, %v", who.Name, orders, err)
		}
	}
	if _, err := w.Service.Order(t.Context(), w.principal("bob"), seal); err != nil || orders != 1 {
		t.Errorf("%d orders, %v", orders, err)
	}
}

package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/test/golden"
)

// singleSignOn is a member of on-call whose name differs from the subject.
func (w *world) singleSignOn(subject, name string) *browser {
	account := access.Account{Method: access.ByOIDC, ID: subject, Name: name, Groups: []string{"on-call"}}
	b := w.browser()
	var err error
	b.cookie, err = w.gate.Admit(login.Identity{Account: account, Authenticated: time.Now()})
	must(w.t, err)
	return b.loggedIn()
}

func TestRemovalTakesEachSpellingOfTheList(t *testing.T) {
	t.Parallel()
	w := onCall(t)
	bystander := w.singleSignOn("u-0", "dave@example.com")
	for column, spelling := range map[string]func(access.Credential) string{
		"ID":      access.Credential.Short,
		"ACCOUNT": func(c access.Credential) string { return c.Account.Key() },
		"NAME":    func(c access.Credential) string { return c.Account.Name },
	} {
		ann, carol := w.invited("Ann"), w.singleSignOn("auth0|"+column, "carol@example.com")
		carol.ok(carol.register(""))
		listed, err := w.Service.Credentials(t.Context(), root)
		must(t, err)
		for _, c := range listed {
			w.remove(spelling(c))
		}
		if ann.get("/account").Code != http.StatusUnauthorized || carol.get("/account").Code != http.StatusUnauthorized {
			t.Errorf("by %s: a session goes on", column)
		}
	}
	bystander.ok(bystander.get("/account"))
}

func TestRemovalFindsASessionWithoutAPasskey(t *testing.T) {
	t.Parallel()
	w := onCall(t)
	bystander := w.singleSignOn("u-0", "dave@example.com")
	for _, which := range []string{"carol@example.com", "u-1", "oidc:u-1"} {
		carol := w.singleSignOn("u-1", "carol@example.com")
		w.remove(which)
		if carol.get("/account").Code != http.StatusUnauthorized {
			t.Errorf("by %s: the session goes on", which)
		}
	}
	bystander.ok(bystander.get("/account"))
	if _, err := w.Service.RemoveCredentials(t.Context(), root, "carl"); !errors.Is(err, store.ErrNoCredential) {
		t.Errorf("an unknown name: %v", err)
	}
}

func TestRemovalNamesWhatThePersonIssued(t *testing.T) {
	t.Parallel()
	w := onCall(t)
	w.invited("Ann")
	ann := access.Principal{Name: "ann", Admin: true}
	issue := func(who access.Principal, name string) service.Issued {
		asked := service.Issuing{Name: name, May: []access.Right{access.Look}, Until: time.Now().Add(time.Hour)}
		issued, err := w.Service.IssueToken(t.Context(), who, asked)
		must(t, err)
		return issued
	}
	hers, others := issue(ann, "soar"), issue(root, "backup")
	forBob, err := w.Service.Invite(t.Context(), ann, service.Inviting{Name: "bob"})
	must(t, err)
	self := access.Account{Method: access.ByPasskey, ID: "Ann", Name: "Ann"}
	own, err := w.Service.InviteSelf(t.Context(), w.principal("Ann"), self)
	must(t, err)

	said, err := w.Service.RemoveCredentials(t.Context(), root, "ann")
	must(t, err)
	for id, want := range map[string]bool{hers.ID: true, forBob.ID: true, others.ID: false, own.ID: false} {
		if strings.Contains(said.Text, "enrich console remove "+id) != want {
			t.Errorf("%s is to be named: %t\n%s", id, want, said.Text)
		}
	}
	if _, secret, _ := strings.Cut(own.Secret, "#"); w.browser().register(secret).Code == http.StatusOK {
		t.Error("her own link still registers a passkey")
	}
}

// 0.2.0 stored no basis with a vote.
func TestAVoteOfTheLastReleaseEndsWithItsAccount(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*world)
		want   approval.State
	}{
		"unchanged":    {func(*world) {}, approval.Approved},
		"removed":      {func(w *world) { w.remove("ann") }, approval.Waiting},
		"unconfigured": {func(w *world) { w.deps.Config.Console.People[1].Approve = "" }, approval.Waiting},
	} {
		w := onCall(t)
		w.invited("Ann")
		id := w.ask("1").ID
		must(t, w.store.ChangeApproval(t.Context(), id, func(a approval.Approval) (approval.Change, error) {
			a.Answers = []approval.Answer{{By: approval.Person{Person: w.principal("Ann").Person, Name: "Ann"}, Yes: true, At: time.Now()}}
			return approval.Change{Approval: &a}, nil
		}))
		c.change(w)
		a, err := w.Service.Answer(t.Context(), w.principal("bob"), service.Answer{ID: id, Yes: true})
		if err != nil || a.State != c.want {
			t.Errorf("%s: %s, %v", name, a.State, err)
		}
	}
}

// fullDisk is a store that can be read, and not written.
type fullDisk struct{ *store.Store }

var errDiskFull = errors.New("no space left on device")

func (fullDisk) Commit(context.Context, store.Commit) error { return errDiskFull }

func (fullDisk) UpdateCredential(context.Context, access.Credential) error { return errDiskFull }

func TestTheConsoleHaltsWhileTheStoreCannotBeWritten(t *testing.T) {
	t.Parallel()
	w := onCall(t)
	carol := w.singleSignOn("u-1", "carol")
	carol.ok(carol.register(""))
	deps := w.Deps
	w.deps.Store = fullDisk{w.store}
	deps.Store, deps.Service = fullDisk{w.store}, service.New(w.deps)
	var err error
	w.Console, err = New(deps)
	must(t, err)
	carol.ok(carol.post("/act/halt", carol.signed("halt", "")))
	if halted, err := halt.On(w.deps.Config.HaltFiles()...); !halted {
		t.Errorf("not halted: %v", err)
	}
}

type clusterResponder struct{ countingResponder }

func (clusterResponder) Preview(_ context.Context, c response.Command) (response.Preview, error) {
	return response.Preview{Cluster: c.Cluster, Action: c.Action}, nil
}

func TestAManualQuorumTakesTwoPeopleAndOneTarget(t *testing.T) {
	t.Parallel()
	may := []access.Right{access.Seal}
	atShell := func(uid uint32) access.Principal {
		user := access.UnixUser{UID: uid, Login: uid}
		return access.Table{{ID: uid, May: may}}.Principal(user, func(uint32) string { return "" })
	}
	accounts := access.AccountGrants{{Name: "ann", UID: 1001, May: may}, {Name: "bob", May: may}}
	atConsole := func(name string) access.Principal {
		return accounts.Principal(access.Account{Method: access.ByPasskey, ID: name, Name: name})
	}
	w, orders := onCall(t), 0
	w.deps.Config.Access.Approvers = config.Approvers{Seal: 2, Manual: true}
	w.deps.Responder, w.deps.OnOrder = clusterResponder{countingResponder{orders: &orders}}, func() {}
	w.reload(new(Memory))
	for i, step := range []struct {
		who     access.Principal
		cluster string
		held    bool
	}{
		{atShell(1001), "prod", true},
		{atConsole("ann"), "prod", true},
		{atShell(1002), "test", true},
		{atConsole("bob"), "test", true},
		{atShell(1003), "test", false}, // the order that did not count has left the first one in place
		{atShell(1002), "prod", false},
	} {
		before := orders
		_, err := w.Service.Order(t.Context(), step.who, response.Command{Action: escalation.Seal, Cluster: step.cluster, Why: "test"})
		wasHeld := errors.Is(err, service.ErrHeld)
		if wasHeld {
			golden.Check(t, fmt.Sprint("step ", i), golden.MaskTimes(err.Error()))
		}
		if wasHeld != step.held || wasHeld == (orders > before) {
			t.Fatalf("step %d: %d new orders, %v", i, orders-before, err)
		}
	}
}

func TestTheConsoleShowsTheModeOfEachResponse(t *testing.T) {
	t.Parallel()
	w := onCall(t)
	w.deps.Config.Decide.Revoke, w.deps.Config.Decide.Disable = config.ModeArmed, config.ModeApprove
	w.reload(new(Memory))
	bob := w.invited("bob")
	page := bob.ok(bob.get("/status"))
	for action, mode := range map[string]string{"Revoke": "armed", "Disable": "approve", "Seal": "observe"} {
		if !regexp.MustCompile(`<dt>` + action + `</dt><dd><span[^>]*>` + mode + `<`).MatchString(page) {
			t.Errorf("%s is not shown as %s", action, mode)
		}
	}
}

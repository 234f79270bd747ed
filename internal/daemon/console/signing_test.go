package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/test/golden"
)

func approver(name, user string) config.ConsolePerson {
	return config.ConsolePerson{Name: name, User: user, Approve: "seal", May: []access.Right{access.Halt}}
}

func TestOnlyAFreshProofForThisActIsTaken(t *testing.T) {
	t.Parallel()
	type scene struct {
		*world
		ann, ben *browser
		id       string
	}
	spoil := func(change func(s scene, form url.Values)) func(scene) int {
		return func(s scene) int {
			form := s.ann.signed("approve", s.id)
			change(s, form)
			return s.ann.post("/act/approve", form).Code
		}
	}
	before := func(change func(s scene)) func(scene) int {
		return func(s scene) int { change(s); return spoil(func(scene, url.Values) {})(s) }
	}
	for name, c := range map[string]struct {
		try  func(scene) int
		want int
	}{
		"just in time":         {spoil(func(scene, url.Values) { time.Sleep(2*time.Minute - time.Second) }), 200},
		"late":                 {spoil(func(scene, url.Values) { time.Sleep(2 * time.Minute) }), 403},
		"none":                 {spoil(func(_ scene, form url.Values) { form.Del("credential") }), 403},
		"another reason":       {spoil(func(_ scene, form url.Values) { form.Set("why", "other") }), 403},
		"another approval":     {spoil(func(s scene, form url.Values) { form.Set("of", s.ask("2.2").ID) }), 403},
		"another login of her": {spoil(func(s scene, form url.Values) { s.ann.ok(s.ann.login()); form.Set("csrf", s.ann.loggedIn().csrf) }), 403},
		"a no as a yes":        {func(s scene) int { return s.ann.post("/act/approve", s.ann.signed("deny", s.id)).Code }, 403},
		"that of a login": {spoil(func(s scene, form url.Values) {
			form.Set("credential", s.ann.assert(s.ann.ok(s.ann.post("/login/challenge", url.Values{}))))
		}), 403},
		"at a leader in doubt": {spoil(func(s scene, _ url.Values) { s.failing = api.ErrNoLeader }), 502},
		"without a PIN":        {before(func(s scene) { s.ann.flags = present }), 403},
		"from another site":    {before(func(s scene) { s.ann.origin = "https://console.example.org" }), 403},
		"by another key":       {before(func(s scene) { s.ann.key = s.ben.key }), 403},
		"by ben's passkey":     {before(func(s scene) { s.ann.key, s.ann.id, s.ann.handle = s.ben.key, s.ben.id, s.ben.handle }), 403},
		"by a copy":            {before(func(s scene) { s.ann.counter = 0 }), 403},
		"by a passkey that is gone": {spoil(func(s scene, _ url.Values) {
			_, err := s.Service.RemoveCredentials(s.t.Context(), root, "ann")
			must(s.t, err)
		}), 401},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, folder(t), approver("ann", ""), approver("ben", ""))
				got := c.try(scene{w, w.invited("ann"), w.invited("ben"), w.ask("1.1").ID})
				if kept := len(w.entries(ledger.Asserted, ledger.Answered)); got != c.want || kept != map[int]int{200: 2}[c.want] {
					t.Errorf("status %d, want %d; the ledger has %d entries of it", got, c.want, kept)
				}
			})
		})
	}
}

// A passkey that is synced has no counter, so only the challenge stands against a replay.
func TestAProofWorksOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t, folder(t), approver("ann", ""))
	ann := w.browser()
	ann.counter = 1<<32 - 1
	ann.ok(ann.register(w.invitation("ann")))
	ann.loggedIn().counter = 1<<32 - 1
	form := ann.signed("halt", "")
	if first, second := ann.post("/act/halt", form).Code, ann.post("/act/halt", form).Code; first != 200 || second != 403 {
		t.Errorf("%d, then %d", first, second)
	}
	entries := w.entries(ledger.Asserted, ledger.Halted)
	if len(entries) != 2 || gjson.GetBytes(entries[0].Assertion.Statement, "act").Str != "halt" {
		t.Errorf("the proof is to come before the act: %+v", entries)
	}
}

func TestNobodySignsWhatTheyWereNotShown(t *testing.T) {
	t.Parallel()
	w := newWorld(t, folder(t), approver("ann", ""))
	ann := w.invited("ann")
	form := ann.read("approve", w.ask("1.1").ID)
	form.Set("of", w.ask("2.2").ID)
	if answer := ann.post("/act/approve/challenge", form); answer.Code != http.StatusConflict {
		t.Errorf("%d %s", answer.Code, answer.Body)
	}
}

func TestTwoApproversAreTwoPeople(t *testing.T) {
	t.Parallel()
	people := []config.ConsolePerson{
		approver("ann", "1001"), approver("ben", ""), {Group: "on-call", Approve: "seal"}, {Subject: "ann", User: "1001"},
		{Subject: "cy", User: "1003"},
	}
	for _, c := range []struct {
		first, second string
		two           bool
	}{
		{"ann", "ben", true}, {"ann", "ann", false}, {"sso cy", "sso di", true},
		{"ann", "sso ann", false}, {"ann", "sso cy", true}, {"ben", "sso di", false},
		{"ann", "uid 1001", false}, {"uid 1002", "ann", true}, {"uid 1002", "ben", false}, {"sso ann", "uid 1001", false},
	} {
		w := newWorld(t, folder(t), people...)
		id := w.ask("1.1").ID
		for _, who := range []string{c.first, c.second} {
			var uid uint32
			var subject string
			var b *browser
			if _, err := fmt.Sscanf(who, "uid %d", &uid); err == nil {
				user := access.Table{{ID: uid, Approve: escalation.Seal}}.Principal(access.UnixUser{UID: uid, Login: uid}, func(uint32) string { return who })
				_, _ = w.Service.Answer(t.Context(), user, service.Answer{ID: id, Yes: true})
				continue
			} else if _, err := fmt.Sscanf(who, "sso %s", &subject); err == nil {
				b = w.fromProvider(subject, "on-call")
				b.ok(b.register(""))
			} else {
				b = w.invited(who)
			}
			b.post("/act/approve", b.signed("approve", id))
		}
		answers := w.entries(ledger.Answered)
		if approved := answers[len(answers)-1].Outcome == string(approval.Approved); approved != c.two {
			t.Errorf("%s, then %s: approved is %t", c.first, c.second, approved)
		}
	}
}

func TestAnInvitationWorksOnceAndForADay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, folder(t), approver("ann", ""))
		replaced, secret, first, second := w.invitation("ann"), w.invitation("ann"), w.browser(), w.browser()
		begun := second.ok(second.post("/register/challenge", url.Values{"invitation": {secret}}))
		first.ok(first.register(secret))
		old := w.invitation("ann")
		codes := []int{
			second.post("/register", url.Values{"credential": {second.create(begun)}}).Code, second.register(secret).Code,
			second.register(replaced).Code, second.register("").Code,
		}
		time.Sleep(24 * time.Hour)
		for i, code := range append(codes, second.register(old).Code) {
			if code != http.StatusForbidden {
				t.Errorf("try %d: %d", i, code)
			}
		}
		if _, err := w.Service.Invite(t.Context(), root, service.Inviting{Name: "eve"}); !errors.Is(err, service.ErrHeld) {
			t.Errorf("somebody whom the configuration does not name: %v", err)
		}
	})
}

func TestAStolenSessionGetsNoPasskey(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, folder(t), config.ConsolePerson{Group: "on-call"})
		ann, ben := w.fromProvider("ann", "on-call"), w.fromProvider("ben", "on-call")
		ann.ok(ann.register(""))
		thief := w.browser()
		thief.cookie = ann.cookie
		second, login := thief.register("").Code, ann.login().Code
		time.Sleep(5*time.Minute + time.Second)
		if late := ben.register("").Code; second != 403 || late != 403 || login != 403 {
			t.Errorf("a second passkey: %d; a first one, late: %d; a login past the provider: %d", second, late, login)
		}
	})
}

func TestALoginEnds(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*world, *browser){
		"after an hour": func(*world, *browser) { time.Sleep(time.Hour) },
		"by logging out": func(_ *world, b *browser) {
			cookie := b.cookie
			b.ok(b.post("/logout", url.Values{}))
			b.cookie = cookie
		},
		"with its grant": func(w *world, _ *browser) { w.deps.Config.Console.People = nil; w.reload(w.Memory) },
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, folder(t), approver("ann", ""))
			ann := w.invited("ann")
			w.reload(w.Memory)
			ann.ok(ann.get("/"))
			if end(w, ann); ann.get("/").Code != http.StatusUnauthorized {
				t.Errorf("not %s", name)
			}
		})
	}
}

// noDatabase is the shared halt while PostgreSQL is away.
type noDatabase struct{ service.SharedHalt }

func (noDatabase) Sync(context.Context) error { return errors.New("connection refused") }

func TestAHaltSaysWhenItCountsOnThisManagerAlone(t *testing.T) {
	t.Parallel()
	var pages [2]string
	for i, shared := range []service.SharedHalt{nil, noDatabase{}} {
		w := newWorld(t, folder(t), approver("ann", ""))
		w.deps.SharedHalt = shared
		w.reload(new(Memory))
		ann := w.browser()
		ann.ok(ann.register(w.invitation("ann")))
		ann.ok(ann.post("/act/halt", ann.loggedIn().signed("halt", "")))
		ann.header.Del("X-Console") // the browser goes there, not the script
		pages[i] = ann.ok(ann.get("/"))
	}
	golden.CheckLines(t, "alone", pages[0], `class="notice good"`)
	golden.CheckLines(t, "without the database", pages[1], `class="notice good"`)
}

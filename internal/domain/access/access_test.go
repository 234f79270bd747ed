package access

import (
	"errors"
	"testing"

	"custom-vault/internal/domain/escalation"
	"custom-vault/test/golden"
)

const (
	alice, bob, carol  = 1000, 1001, 1002
	oncall, developers = 500, 501
)

var table = Table{
	{ID: alice, May: []Right{Halt, Resume}, Approve: escalation.Seal},
	{ID: oncall, Group: true, May: []Right{Close}, Approve: escalation.Revoke},
}

func user(uid uint32, groups ...uint32) UnixUser {
	return UnixUser{UID: uid, Groups: groups, Login: uid}
}

func TestWhoMayDoWhat(t *testing.T) {
	t.Parallel()
	approve := Approving
	for name, c := range map[string]struct {
		who UnixUser
		may []Right
		not []Right
	}{
		"root": {user(0), append(Rights(), Look, approve(escalation.Seal)), nil},
		"a user": {user(alice), []Right{Halt, Resume, Look, approve(escalation.Revoke), approve(escalation.Disable),
			approve(escalation.Seal)}, []Right{Close, Silence, Seal, Revoke, Drill}},
		"a group": {user(bob, 7, oncall), []Right{Close, Look, approve(escalation.Revoke)}, []Right{Halt,
			approve(escalation.Disable), approve(escalation.Seal)}},
		"another group":        {user(bob, developers), nil, []Right{Look, Close, Halt, approve(escalation.Revoke)}},
		"a user of its number": {user(oncall), nil, []Right{Look, Close}},
		"a group of a user's":  {user(carol, alice), nil, []Right{Look, Halt}},
		"root has become bob":  {UnixUser{UID: bob, Login: 0}, nil, []Right{Look, Halt}},
		"alice has become bob": {UnixUser{UID: bob, Login: alice}, nil, []Right{Look, Halt}},
		"nothing is an act":    {user(alice), nil, []Right{approve(escalation.Notify), approve(escalation.Record), ""}},
	} {
		for _, right := range c.may {
			if err := table.Principal(c.who, nameOf).Check(right); err != nil {
				t.Errorf("%s may not %s: %v", name, right, err)
			}
		}
		for _, right := range c.not {
			var refused *Refused
			if err := table.Principal(c.who, nameOf).Check(right); !errors.As(err, &refused) {
				t.Errorf("%s may %q: %v", name, right, err)
			}
		}
	}
}

func TestByDefaultOnlyRootMay(t *testing.T) {
	t.Parallel()
	for _, right := range append(Rights(), Look, Approving(escalation.Seal)) {
		if Table(nil).Principal(user(0), nameOf).Check(right) != nil || Table(nil).Principal(user(alice, 0), nameOf).Check(right) == nil {
			t.Errorf("%s: root may not, or another one may", right)
		}
	}
}

// Everybody whom the kernel cannot name has this number, and a configuration must not let them all in.
func TestWhoCannotBeNamedHasNoRight(t *testing.T) {
	t.Parallel()
	all := Table{{ID: Nobody, May: Rights()}, {ID: oncall, Group: true, May: Rights()}}
	if all.Principal(user(Nobody, oncall), nameOf).Check(Halt) == nil {
		t.Error("nobody may halt")
	}
}

func TestWhoIsOnePerson(t *testing.T) {
	t.Parallel()
	aliceHerself, sudo := UnixUser.person(user(alice)), UnixUser.person(UnixUser{UID: 0, Login: alice})
	asBob, container := UnixUser.person(UnixUser{UID: bob, Login: alice}), UnixUser.person(UnixUser{UID: alice, Login: alice})
	for name, same := range map[string]Person{"by sudo": sudo, "as bob": asBob, "without a login": container} {
		if same.Differs(aliceHerself) {
			t.Errorf("alice %s is somebody else: %+v", name, same)
		}
	}
	if !UnixUser.person(user(bob)).Differs(aliceHerself) {
		t.Error("bob is alice")
	}
	// A process without a login can give itself any, once.
	forged, again := UnixUser.person(UnixUser{UID: alice, Login: 4242}), UnixUser.person(UnixUser{UID: alice, Login: 4243})
	if forged.Differs(container) || forged.Differs(again) {
		t.Error("alice is another person by a login that she has made up")
	}
	if hidden := UnixUser.person(UnixUser{UID: bob, Login: bob, Hidden: true}); hidden.Differs(aliceHerself) {
		t.Error("bob is surely not alice, though nobody has seen who logged in")
	}
	for name, root := range map[string]UnixUser{"root's login": user(0), "become alice": {UID: alice, Login: 0}} {
		if who := UnixUser.person(root); who.Known || who.Differs(aliceHerself) || aliceHerself.Differs(who) {
			t.Errorf("root (%s) is surely not alice: %+v", name, who)
		}
	}
}

// Nobody acts in the name of another user alone, whatever login he gives himself.
func TestAPersonIsNamedByAllUsersThatHeWas(t *testing.T) {
	t.Parallel()
	for want, who := range map[string]UnixUser{
		"alice": {UID: 0, Login: alice},
		"bob":   {UID: bob, Login: bob},
		"root":  {UID: 0, Login: 0},
	} {
		if got := table.Principal(who, nameOf).Name; got != want {
			t.Errorf("%+v is called %q, want %q", who, got, want)
		}
	}
	golden.CheckLines(t, "bob has become alice", table.Principal(UnixUser{UID: alice, Login: bob}, nameOf).Name, "bob")
}

func nameOf(uid uint32) string { return map[uint32]string{0: "root", alice: "alice", bob: "bob"}[uid] }

func TestAnAccountIsAnotherPersonOnlyWhereThatIsSure(t *testing.T) {
	t.Parallel()
	ann := Person{Account: "ann", Known: true}
	for name, c := range map[string]struct {
		one, other  Person
		is, differs bool
	}{
		"the same account":                {ann, ann, true, false},
		"another account":                 {ann, Person{Account: "ben", Known: true}, false, true},
		"a shared account":                {ann, Person{Account: "oncall"}, false, false},
		"a Unix user":                     {ann, user(alice).person(), false, false},
		"an account of that Unix user":    {Person{Account: "ann", UID: alice, Known: true}, user(alice).person(), true, false},
		"an account of another Unix user": {Person{Account: "ann", UID: bob, Known: true}, user(alice).person(), false, true},
	} {
		if c.one.Is(c.other) != c.is || c.one.Differs(c.other) != c.differs || c.other.Differs(c.one) != c.differs {
			t.Errorf("%s: is %t, differs %t", name, c.one.Is(c.other), c.one.Differs(c.other))
		}
	}
}

func TestOnAnotherManagerAPersonMayHaveAnotherNumber(t *testing.T) {
	t.Parallel()
	there := func(name string) Person {
		return table.Principal(user(4242), func(uint32) string { return name }).Person
	}
	if here := table.Principal(user(alice), nameOf).Person; there("alice").Differs(here) || !there("bob").Differs(here) {
		t.Errorf("%+v beside %+v", here, there("alice"))
	}
	grants := AccountGrants{{Name: "ann", UID: alice, User: "alice"}}
	if console := grants.Principal(Account{Method: ByPasskey, ID: "ann"}).Person; there("alice").Differs(console) {
		t.Errorf("%+v in the console is somebody else", console)
	}
}

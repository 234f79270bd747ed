package access

import (
	"errors"
	"testing"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/unixhttp"
)

const (
	alice, bob, carol  = 1000, 1001, 1002
	oncall, developers = 500, 501
)

var table = Table{
	{ID: alice, May: []Right{Halt, Resume}, Approve: escalation.Seal},
	{ID: oncall, Group: true, May: []Right{Close}, Approve: escalation.Revoke},
}

func user(uid uint32, groups ...uint32) unixhttp.Peer {
	return unixhttp.Peer{UID: uid, Groups: groups, Login: uid}
}

func TestWhoMayDoWhat(t *testing.T) {
	t.Parallel()
	approve := Approving
	for name, c := range map[string]struct {
		who unixhttp.Peer
		may []Right
		not []Right
	}{
		"root":                 {user(0), append(Rights(), Look, approve(escalation.Seal)), nil},
		"a user":               {user(alice), []Right{Halt, Resume, Look, approve(escalation.Revoke), approve(escalation.Disable), approve(escalation.Seal)}, []Right{Close, Silence, Seal, Revoke, Drill}},
		"a group":              {user(bob, 7, oncall), []Right{Close, Look, approve(escalation.Revoke)}, []Right{Halt, approve(escalation.Disable), approve(escalation.Seal)}},
		"another group":        {user(bob, developers), nil, []Right{Look, Close, Halt, approve(escalation.Revoke)}},
		"a user of its number": {user(oncall), nil, []Right{Look, Close}},
		"a group of a user's":  {user(carol, alice), nil, []Right{Look, Halt}},
		"root has become bob":  {unixhttp.Peer{UID: bob, Login: 0}, nil, []Right{Look, Halt}},
		"alice has become bob": {unixhttp.Peer{UID: bob, Login: alice}, nil, []Right{Look, Halt}},
		"nothing is an act":    {user(alice), nil, []Right{approve(escalation.Notify), approve(escalation.Record), ""}},
	} {
		for _, right := range c.may {
			if err := table.Check(c.who, right); err != nil {
				t.Errorf("%s may not %s: %v", name, right, err)
			}
		}
		for _, right := range c.not {
			var refused *Refused
			if err := table.Check(c.who, right); !errors.As(err, &refused) {
				t.Errorf("%s may %q: %v", name, right, err)
			}
		}
	}
}

func TestByDefaultOnlyRootMay(t *testing.T) {
	t.Parallel()
	for _, right := range append(Rights(), Look, Approving(escalation.Seal)) {
		if Table(nil).Check(user(0), right) != nil || Table(nil).Check(user(alice, 0), right) == nil {
			t.Errorf("%s: root may not, or another one may", right)
		}
	}
}

// Everybody whom the kernel cannot name has this number, and a configuration must not let them all in.
func TestWhoCannotBeNamedHasNoRight(t *testing.T) {
	t.Parallel()
	all := Table{{ID: Nobody, May: Rights()}, {ID: oncall, Group: true, May: Rights()}}
	if all.Check(user(Nobody, oncall), Halt) == nil {
		t.Error("nobody may halt")
	}
}

func TestWhoIsOnePerson(t *testing.T) {
	t.Parallel()
	none := uint32(unixhttp.NoLogin)
	aliceHerself, sudo := PersonOf(user(alice)), PersonOf(unixhttp.Peer{UID: 0, Login: alice})
	asBob, container := PersonOf(unixhttp.Peer{UID: bob, Login: alice}), PersonOf(unixhttp.Peer{UID: alice, Login: none})
	for name, same := range map[string]Person{"by sudo": sudo, "as bob": asBob, "without a login": container} {
		if same.Differs(aliceHerself) {
			t.Errorf("alice %s is somebody else: %+v", name, same)
		}
	}
	if !PersonOf(user(bob)).Differs(aliceHerself) {
		t.Error("bob is alice")
	}
	// A process without a login can give itself any, once.
	forged, again := PersonOf(unixhttp.Peer{UID: alice, Login: 4242}), PersonOf(unixhttp.Peer{UID: alice, Login: 4243})
	if forged.Differs(container) || forged.Differs(again) {
		t.Error("alice is another person by a login that she has made up")
	}
	if hidden := PersonOf(unixhttp.Peer{UID: bob, Login: none, Hidden: true}); hidden.Differs(aliceHerself) {
		t.Error("bob is surely not alice, though nobody has seen who logged in")
	}
	for name, root := range map[string]unixhttp.Peer{"no login": {UID: 0, Login: none}, "root's login": user(0), "become alice": {UID: alice, Login: 0}} {
		if who := PersonOf(root); who.Known || who.Differs(aliceHerself) || aliceHerself.Differs(who) {
			t.Errorf("root (%s) is surely not alice: %+v", name, who)
		}
	}
}

// Nobody acts in the name of another user alone, whatever login he gives himself.
func TestAPersonIsNamedByAllUsersThatHeWas(t *testing.T) {
	t.Parallel()
	names := map[uint32]string{0: "root", alice: "alice", bob: "bob"}
	for want, who := range map[string]unixhttp.Peer{
		"alice":                    {UID: 0, Login: alice},
		"bob":                      {UID: bob, Login: unixhttp.NoLogin},
		"root":                     {UID: 0, Login: unixhttp.NoLogin},
		"alice (logged in as bob)": {UID: alice, Login: bob},
	} {
		if got := PersonOf(who).Name(func(uid uint32) string { return names[uid] }); got != want {
			t.Errorf("%+v is called %q, want %q", who, got, want)
		}
	}
}

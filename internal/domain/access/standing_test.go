package access

import (
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
)

// A follower authenticates the voter, and the leader counts the vote. Their users and groups can have other numbers.
func TestAVoteFollowsItsGrantToAnotherManager(t *testing.T) {
	t.Parallel()
	grant := func(name string, id uint32, group bool) Grant {
		return Grant{Name: name, ID: id, Group: group, Approve: escalation.Seal}
	}
	follower := Table{grant("ann", 1001, false), grant("ops", 50, true)}
	ann := follower.Principal(UnixUser{UID: 1001, Login: 1001}, func(uint32) string { return "ann" })
	bob := follower.Principal(UnixUser{UID: 1002, Login: 1002, Groups: []uint32{50}}, func(uint32) string { return "bob" })
	for name, c := range map[string]struct {
		leader Table
		counts bool
	}{
		"the same numbers":          {follower, true},
		"other numbers":             {Table{grant("ann", 2001, false), grant("ops", 60, true)}, true},
		"others have their numbers": {Table{grant("eve", 1001, false), grant("dev", 50, true)}, false},
		"the right was taken":       {Table{{Name: "ann", ID: 1001}, {Name: "ops", ID: 50, Group: true}}, false},
	} {
		for _, who := range []Principal{ann, bob} {
			if got := (Roster{Users: c.leader}).StillMay(Approving(escalation.Seal), who.Person, who.Basis, time.Now()); got != c.counts {
				t.Errorf("%s: the vote of %s counts: %t", name, who.Name, got)
			}
		}
	}
}

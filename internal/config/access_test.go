package config

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/test/golden"
)

func TestPeopleBecomeTheirNumbers(t *testing.T) {
	t.Parallel()
	cfg, err := parse([]byte(`
access:
  people:
    - {user: root, may: [halt, resume]}
    - {user: "1234", approve: seal}
    - {group: root, may: [close], approve: revoke}
`), nil)
	if err != nil {
		t.Fatal(err)
	}
	table, wrong := cfg.Permissions()
	want := access.Table{
		{ID: 0, Name: "root", May: []access.Right{access.Halt, access.Resume}},
		{ID: 1234, Name: "1234", Approve: escalation.Seal},
		{ID: 0, Name: "root", Group: true, May: []access.Right{access.Close}, Approve: escalation.Revoke},
	}
	if d := cmp.Diff(want, table); d != "" || wrong != nil {
		t.Errorf("%v; -want +got:\n%s", wrong, d)
	}
}

func TestWhoIsNotThereIsNamed(t *testing.T) {
	t.Parallel()
	cfg := Default()
	cfg.Access.People = []Person{{User: "no-such-user"}, {Group: "no-such-group"}, {User: fmt.Sprint(access.Nobody)}}
	table, wrong := cfg.Permissions()
	if len(table) != 0 || len(wrong) != 3 {
		t.Fatalf("%v, %v", table, wrong)
	}
	for i, want := range []string{"access.people[0].user", "access.people[1].group", "access.people[2]"} {
		golden.CheckError(t, want, wrong[i])
		if !strings.Contains(wrong[i].Error(), want) {
			t.Errorf("%v does not say %s", wrong[i], want)
		}
	}
}

func TestWhatNobodyMayDoIsRefused(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"people: [{may: [halt]}]",
		"people: [{user: a, group: b}]",
		"people: [{user: a, may: [approve]}]",
		"people: [{user: a, approve: notify}]",
		"people: [{user: a, approves: seal}]",
		"approvers: {seal: 0}",
		"approve_within: 48h",
		"people: [{user: a, may: halt, approve: x}]",
		"people: [{user: [a], may: [halt]}, {user: b, may: [hlt]}]",
	} {
		_, err := parse([]byte("access: {"+text+"}"), nil)
		golden.CheckError(t, text, err)
	}
}

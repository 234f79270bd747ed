package observe

import (
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

// story adds records one after the other, and tells what the last one shows.
type story struct {
	w  *Windows
	at time.Time
	n  int
}

func newStory() *story { return &story{w: New(100), at: start} }

// does adds a record some time after the one before it.
func (s *story) does(after time.Duration, subject, network string, record alert.Record) Observations {
	s.n++
	s.at = s.at.Add(after)
	if record.RequestID == "" {
		record.RequestID = fmt.Sprint("r", s.n)
	}
	record.Time = s.at
	return s.w.Add(Doing{
		Cluster: "prod", Subject: subject, Record: &record, Network: network, Outside: network == "", Accepted: Accepted(s.at, 15*time.Minute),
	})
}

func by(accessor, remote, client string) alert.Record {
	return alert.Record{
		Type: "response", Operation: "read", Path: "secret/data/x", MountPoint: "secret/", MountType: "kv", RemoteAddress: remote, UserAgent: client,
		HasAuth: true, Auth: alert.Auth{Accessor: accessor, Policies: []string{"default"}},
	}
}

func TestATokenInTwoNetworks(t *testing.T) {
	t.Parallel()
	type use struct {
		after                          time.Duration
		accessor, remote, network, app string
	}
	home := use{time.Minute, "t1", "10.20.0.1", "datacentre", "Java/17"}
	thief := use{time.Minute, "t1", "198.51.100.7", "", "curl/8"}
	change := func(u use, with func(*use)) use { with(&u); return u }
	sameClient := change(thief, func(u *use) { u.app = home.app })
	office := change(home, func(u *use) { u.remote, u.network = "10.40.0.1", "office" })
	for name, c := range map[string]struct {
		uses []use
		want bool
	}{
		"by turns, with two clients":                {[]use{home, thief, home}, true},
		"two clients on a laptop that is away once": {[]use{home, change(home, func(u *use) { u.app = "vault/1" }), change(thief, func(u *use) { u.app = "vault/1" }), home}, false},
		"it moves":                                      {[]use{home, home, thief, thief}, false},
		"a connection that breaks once":                 {[]use{home, sameClient, home}, false},
		"by turns, with one client":                     {[]use{home, sameClient, home, sameClient, home, sameClient}, true},
		"a laptop that changes its network three times": {[]use{home, sameClient, home, sameClient}, false},
		"one client that leaves by two known networks":  {[]use{home, office, home, office, home}, false},
		"two clients in two known networks":             {[]use{home, change(office, func(u *use) { u.app = "curl/8" }), home}, true},
		"two tokens of one entity":                      {[]use{home, change(thief, func(u *use) { u.accessor = "t2" }), home}, false},
		"the other use was long ago":                    {[]use{home, thief, change(home, func(u *use) { u.after = 10 * time.Minute })}, false},
		"another address of the same unknown network":   {[]use{thief, change(thief, func(u *use) { u.remote = "198.51.7.7" }), thief}, false},
		"another version of the client is no other one": {[]use{home, change(sameClient, func(u *use) { u.app = "Java/21" }), home}, false},
	} {
		s := newStory()
		var seen Observations
		for _, u := range c.uses {
			seen = s.does(u.after, "entity:app", u.network, by(u.accessor, u.remote, u.app))
		}
		if seen.Pattern.TwoNetworks != c.want {
			t.Errorf("%s: %t", name, seen.Pattern.TwoNetworks)
		}
	}
}

// folders are listed with five secrets each, and so many of them are read.
func TestListThenRead(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		folders, keys, reads int
		pause                time.Duration
		want                 bool
	}{
		"most of what is there":    {4, 5, 12, time.Second, true},
		"less than most":           {4, 5, 11, time.Second, false},
		"a few of a small mount":   {3, 3, 9, time.Second, false},
		"the service's own folder": {1, 20, 20, time.Second, false},
		"fifty of a large mount":   {10, 250, 50, time.Second, true},
		"slower, and too few":      {4, 5, 19, time.Minute, false},
		"slower, and many":         {6, 5, 20, time.Minute, true},
		"slower than an hour":      {6, 5, 20, 5 * time.Minute, false},
	} {
		s := newStory()
		list := by("t", "10.0.0.1", "vault")
		list.Operation, list.Path, list.Response.Keys = "list", "secret/metadata/", c.folders
		s.does(0, "entity:eve", "office", list)
		for i := range c.folders {
			list.Path, list.Response.Keys = fmt.Sprintf("secret/metadata/f%d/", i), c.keys
			s.does(time.Second, "entity:eve", "office", list)
		}
		var seen Observations
		for i := range c.reads {
			record := by("t", "10.0.0.1", "vault")
			record.Path = fmt.Sprintf("secret/data/f%d/s%d", i%c.folders, i/c.folders)
			seen = s.does(c.pause, "entity:eve", "office", record)
		}
		if seen.Pattern.ListThenRead != c.want {
			t.Errorf("%s: %t", name, seen.Pattern.ListThenRead)
		}
	}
}

func login(name, remote string, ok bool) alert.Record {
	record := alert.Record{Type: "response", Operation: "update", Path: "auth/userpass/login/" + name, MountPoint: "auth/userpass/", MountType: "userpass", RemoteAddress: remote}
	if record.Error = "invalid credentials"; ok {
		record.Error, record.HasAuth, record.Auth = "", true, alert.Auth{Accessor: "new-" + name + remote, Policies: []string{"default"}}
	}
	return record
}

func TestAGuessedPassword(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		failures int
		spray    int // other names from the same address
		network  string
		pause    time.Duration
		want     bool
	}{
		"five failures":                         {5, 0, "office", time.Second, true},
		"four wrong passwords":                  {4, 0, "", time.Second, false},
		"five failures long ago":                {5, 0, "", time.Hour, false},
		"one of many names, from outside":       {1, 10, "", time.Second, true},
		"one of many people behind one address": {1, 10, "office", time.Second, false},
		"many names, and this one never failed": {0, 10, "", time.Second, true},
	} {
		s := newStory()
		for i := range c.spray {
			s.does(time.Second, atAddress("192.0.2.1"), c.network, login(fmt.Sprint("user", i), "192.0.2.1", false))
		}
		for i := range c.failures { // upper case and blanks make no difference
			s.does(time.Second, atAddress("192.0.2.1"), c.network, login([]string{"bob", "Bob", "bob "}[i%3], "192.0.2.1", false))
		}
		if seen := s.does(c.pause, "entity:bob", c.network, login("bob", "192.0.2.1", true)); seen.Pattern.Guessed != c.want {
			t.Errorf("%s: %t", name, seen.Pattern.Guessed)
		}
	}
}

// Anybody can fail with the name of somebody else, and a user can mistype a password, or have forgotten it.
func TestAnInnocentUserHasNotGuessed(t *testing.T) {
	t.Parallel()
	const home, elsewhere = "203.0.113.7", "192.0.2.1"
	for name, c := range map[string]struct {
		failures, login string // addresses
		reset           bool
		want            bool
	}{
		"somebody else has failed with the name":       {elsewhere, home, false, false},
		"the user has mistyped it at home":             {home, home, false, false},
		"the user has another address of the provider": {elsewhere, "203.0.113.8", false, false},
		"the login comes from where the failures did":  {elsewhere, elsewhere, false, true},
		"the guesser logs in from a third network":     {elsewhere, "198.51.100.1", false, true},
		"the help desk has set a new password":         {elsewhere, elsewhere, true, false},
	} {
		s := newStory()
		s.does(0, "entity:bob", "", login("bob", home, true))
		for range 12 {
			s.does(time.Minute, atAddress(c.failures), "", login("bob", c.failures, false))
		}
		if c.reset {
			set := by("admin", "10.40.0.9", "vault")
			set.Operation, set.Path, set.MountPoint, set.MountType = "update", "auth/userpass/users/bob/password", "auth/userpass/", "userpass"
			s.does(time.Minute, "entity:desk", "office", set)
		}
		if seen := s.does(time.Minute, "entity:bob", "", login("bob", c.login, true)); seen.Pattern.Guessed != c.want {
			t.Errorf("%s: %t", name, seen.Pattern.Guessed)
		}
	}
}

func TestSinceWhenSomebodyComesFromANetwork(t *testing.T) {
	t.Parallel()
	s := newStory()
	for _, step := range []struct {
		what    string
		after   time.Duration
		address string
		want    bool
	}{
		{"the first network is new", 0, "203.0.113.7", true},
		{"and after an hour it is not", time.Hour, "203.0.113.7", false},
		{"the next one is new", time.Hour, "192.0.2.1", true},
		{"still on the third day", 71 * time.Hour, "192.0.2.1", true},
		{"and then not", time.Hour, "192.0.2.1", false},
		{"others come", time.Minute, "198.51.100.1", true},
		{"others come", time.Minute, "198.52.100.1", true},
		{"others come", time.Minute, "198.53.100.1", true},
		{"and the first one stays known", time.Minute, "203.0.113.7", false},
		{"after a month it is new again", 31 * 24 * time.Hour, "203.0.113.7", true},
	} {
		if seen := s.does(step.after, "entity:bob", "", by("t", step.address, "vault")); seen.New.Lately != step.want {
			t.Errorf("%s: %t", step.what, seen.New.Lately)
		}
	}
}

// atAddress names the subject of a login that failed.
func atAddress(remote string) string { return address + remote }

func TestAnAccountThatSomebodyElseHasTaken(t *testing.T) {
	t.Parallel()
	set := func(remote, operation string) alert.Record {
		record := by("admin", remote, "vault")
		record.Operation, record.Path, record.MountPoint, record.MountType = operation, "auth/userpass/users/bob/password", "auth/userpass/", "userpass"
		return record
	}
	for name, c := range map[string]struct {
		setter, operation string
		wait              time.Duration
		from              string
		want              bool
	}{
		"from a new network":             {"entity:eve", "update", time.Minute, "192.0.2.1", true},
		"from the address of the setter": {"entity:eve", "update", time.Minute, "10.40.0.9", true},
		"from where he always comes":     {"entity:eve", "update", time.Minute, "10.50.0.1", false},
		"he has set it himself":          {"entity:bob", "update", time.Minute, "192.0.2.1", false},
		"a new account":                  {"entity:eve", "create", time.Minute, "192.0.2.1", false},
		"hours later":                    {"entity:eve", "update", 2 * time.Hour, "192.0.2.1", false},
	} {
		s := newStory()
		s.does(0, "entity:bob", "", login("bob", "10.50.0.1", true))
		s.does(time.Minute, c.setter, "", set("10.40.0.9", c.operation))
		if seen := s.does(c.wait, "entity:bob", "", login("bob", c.from, true)); seen.Pattern.TakenOver != c.want {
			t.Errorf("%s: %t", name, seen.Pattern.TakenOver)
		}
	}
}

func TestWhoeverGrantsHimselfSomething(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		user, remote, policy string
		declared             bool
		wait                 time.Duration
		want                 bool
	}{
		"and uses it":                            {"entity:eve", "10.0.0.1", "mine", false, time.Minute, true},
		"by another account at the same address": {"entity:app", "10.0.0.1", "mine", false, time.Minute, true},
		"somebody else uses it":                  {"entity:app", "10.0.0.2", "mine", false, time.Minute, false},
		"it was another policy":                  {"entity:eve", "10.0.0.1", "old", false, time.Minute, false},
		"a declared job has written it":          {"entity:eve", "10.0.0.1", "mine", true, time.Minute, false},
		"much later":                             {"entity:eve", "10.0.0.1", "mine", false, time.Hour, false},
	} {
		s := newStory()
		write := by("t", "10.0.0.1", "vault")
		write.Operation, write.Path, write.MountPoint, write.MountType = "update", "sys/policy/mine", "sys/", "system"
		write.Time = s.at
		s.w.Add(Doing{Cluster: "prod", Subject: "entity:eve", Record: &write, Declared: c.declared, Accepted: always})
		read := by("t", c.remote, "vault")
		read.Auth.GrantingPolicies = []string{"default", c.policy}
		if seen := s.does(c.wait, c.user, "", read); seen.Pattern.SelfGranted != c.want {
			t.Errorf("%s: %t", name, seen.Pattern.SelfGranted)
		}
	}
}

func TestATokenThatWakes(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		watched, silent, age time.Duration
		want                 bool
	}{
		"after a month":                    {40 * day, 31 * day, 100 * day, true},
		"of which nobody has heard before": {20 * day, 0, 100 * day, true},
		"the daemon is new":                {5 * day, 0, 100 * day, false},
		"it was used last week":            {40 * day, 7 * day, 100 * day, false},
		"a new token":                      {40 * day, 0, day, false},
	} {
		s := newStory()
		s.does(0, "entity:app", "", by("first", "10.0.0.1", "vault"))
		if c.silent > 0 {
			s.does(c.watched-c.silent, "accessor:old", "", by("old", "10.0.0.1", "vault"))
			s.at = s.at.Add(c.silent)
		} else {
			s.at = s.at.Add(c.watched)
		}
		record := by("old", "10.0.0.1", "vault")
		record.Auth.IssueTime = s.at.Add(-c.age)
		if seen := s.does(0, "accessor:old", "", record); seen.Pattern.Woke != c.want {
			t.Errorf("%s: %t", name, seen.Pattern.Woke)
		}
	}
}

func TestWhatIsNewIsNewInBothRecordsAndThenForAMonth(t *testing.T) {
	t.Parallel()
	s := newStory()
	record := by("t", "10.0.0.1", "vault/1.0")
	record.RequestID = "r"
	for i, want := range []Novelty{
		{Actor: true, Path: true, Mount: true, Address: true, Network: true, Lately: true, Client: true, Secrets: 1},
		{Actor: true, Path: true, Mount: true, Address: true, Network: true, Lately: true, Client: true, Secrets: 1},
	} {
		if seen := s.does(time.Millisecond, "entity:app", "", record); seen.New != want {
			t.Errorf("record %d: %+v", i+1, seen.New)
		}
	}
	record.RequestID = "" // another one
	if seen := s.does(29*24*time.Hour, "entity:app", "", record); seen.New != (Novelty{Learned: true}) {
		t.Errorf("within the month: %+v", seen.New)
	}
	record.RemoteAddress, record.UserAgent = "10.0.9.9", "vault/2.0"
	if seen := s.does(time.Minute, "entity:app", "", record); seen.New != (Novelty{Learned: true, Address: true}) {
		t.Errorf("a neighbour's address: %+v", seen.New)
	}
	if seen := s.does(31*24*time.Hour, "entity:app", "", record); !seen.New.Path || !seen.New.Network || seen.New.Actor {
		t.Errorf("after the month: %+v", seen.New)
	}
}

// Who has had to be forgotten is nobody new.
func TestWhoMayHaveBeenForgottenIsNotNew(t *testing.T) {
	t.Parallel()
	w := New(1)
	add(w, "bob", read("1", "a", start), always)
	add(w, "eve", read("2", "a", start), always)
	if seen := add(w, "bob", read("3", "a", start), always); seen.New != (Novelty{}) {
		t.Errorf("%+v", seen.New)
	}
}

func TestAnOrdinaryDay(t *testing.T) {
	t.Parallel()
	s := newStory()
	var seen Observations
	for day, paths := range []int{10, 40, 12, 11, 1} {
		for i := range paths {
			record := by("t", "10.0.0.1", "vault")
			record.Path = fmt.Sprint("secret/data/", i)
			seen = s.does(time.Second, "entity:app", "", record)
		}
		if want := []int{0, 0, 0, 12, 12}[day]; seen.Usual != (Usual{ReadPaths: want, Hourly: want}) {
			t.Errorf("day %d: %+v, want %d", day+1, seen.Usual, want)
		}
		s.at = s.at.Add(24 * time.Hour)
	}
}

// What was found of somebody goes over to the tokens that he makes.
func TestTheMakerOfATokenIsKnown(t *testing.T) {
	t.Parallel()
	s := newStory()
	record := by("root", "10.0.0.1", "vault")
	record.Operation, record.Path, record.MountPoint, record.MountType = "update", "auth/token/create-orphan", "auth/token/", "token"
	record.Response.AuthAccessor = "child"
	s.does(0, "accessor:root", "", record)
	if seen := s.does(time.Minute, "accessor:child", "", by("child", "10.0.0.2", "vault")); seen.Maker != "accessor:root" {
		t.Errorf("%q", seen.Maker)
	}
	if seen := s.does(time.Minute, "accessor:root", "", by("root", "10.0.0.2", "vault")); seen.Maker != "" {
		t.Errorf("his own: %q", seen.Maker)
	}
}

func TestNewSecretsAreCountedForADay(t *testing.T) {
	t.Parallel()
	s := newStory()
	s.at = s.at.Truncate(24 * time.Hour)
	for i, c := range []struct {
		after           time.Duration
		id, path, mount string
		want            int
	}{
		{time.Hour, "a", "secret/data/a", "kv", 1}, {0, "a", "secret/data/a", "kv", 1}, {5 * time.Hour, "b", "secret/data/b", "kv", 2},
		{time.Hour, "c", "secret/data/a", "kv", 2}, {time.Hour, "d", "sys/mounts", "system", 2},
		{24 * time.Hour, "e", "secret/data/b", "kv", 0}, {0, "f", "secret/data/c", "kv", 1},
	} {
		record := by("t", "10.0.0.1", "vault")
		record.RequestID, record.Path, record.MountType = c.id, c.path, c.mount
		if got := s.does(c.after, "entity:bob", "", record).New.Secrets; got != c.want {
			t.Errorf("record %d: %d, want %d", i, got, c.want)
		}
	}
}

package declared

import (
	"net/netip"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

var now = time.Date(2026, 11, 24, 2, 30, 0, 0, time.UTC)

func backup() identity.Identity {
	return identity.Identity{
		Rung: identity.RungAccessor, Confidence: identity.Confirmed, Accessor: "AbCd",
		Token:  identity.Token{Path: "auth/approle/login", Metadata: map[string]string{"role_name": "backup"}},
		Entity: &identity.Entity{ID: "e-1", Name: "svc-backup"},
	}
}

func declaration() *Declared {
	return &Declared{
		Networks: []Network{
			{"datacentre", []Addresses{Addresses(netip.MustParsePrefix("10.20.0.0/16"))}}, {"backup", []Addresses{Addresses(netip.MustParsePrefix("10.20.0.40/32"))}},
			{"office", []Addresses{Addresses(netip.MustParsePrefix("10.40.0.0/16")), Addresses(netip.MustParsePrefix("2001:db8::/32"))}},
		},
		Jobs:       []Job{{Name: "nightly", Role: "approle/backup", Networks: []string{"backup"}, Paths: []Path{"secret/+/*"}, Hours: "02:00-03:00"}},
		Protected:  []Who{"e-9"},
		Responders: []Who{"svc-backup"},
		Ceremonies: []Ceremony{{From: now, Until: now.Add(time.Hour), Who: []Who{"greta"}, Networks: []string{"office"}}},
		HoneyPaths: []Path{"secret/aws/root"},
	}
}

func request(path, address string, at time.Time) *alert.Record {
	return &alert.Record{Operation: "read", Path: path, RemoteAddress: address, Time: at}
}

// A job is quiet as long as it does what was declared, and no longer.
func TestAJobFitsOnlyAsItWasDeclared(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change       func(*identity.Identity)
		path, from   string
		after        time.Duration
		job, strayed bool
	}{
		"as declared":            {nil, "secret/data/x", "10.20.0.40", 0, true, false},
		"on an unclean path":     {nil, "secret/data/../../sys/mounts", "10.20.0.40", 0, false, true},
		"from elsewhere":         {nil, "secret/data/x", "10.20.0.41", 0, false, true},
		"something else":         {nil, "sys/storage/raft/snapshot", "10.20.0.40", 0, false, true},
		"at another time":        {nil, "secret/data/x", "10.20.0.40", time.Hour, false, true},
		"somebody else":          {func(id *identity.Identity) { id.Token.Metadata = nil }, "secret/data/x", "10.20.0.40", 0, false, false},
		"a child that claims it": {func(id *identity.Identity) { id.Token.Path = "auth/token/create" }, "secret/data/x", "10.20.0.40", 0, false, false},
		"by the record of its login": {func(id *identity.Identity) {
			id.Token, id.Login = identity.Token{}, &identity.Login{Mount: "approle", Role: "backup"}
		}, "secret/data/x", "10.20.0.40", 0, true, false},
	} {
		who := backup()
		if c.change != nil {
			c.change(&who)
		}
		got := declaration().Of(who, request(c.path, c.from, now.Add(c.after)))
		if (got.Job == "nightly") != c.job || got.Strayed != c.strayed {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestOnlyWhatVaultVouchesForNamesSomebody(t *testing.T) {
	t.Parallel()
	d := declaration()
	who := backup()
	who.Token.DisplayName, who.Token.Metadata = "token-greta", map[string]string{"username": "greta"}
	if got := d.Of(who, request("x", "10.20.0.1", now)); got.Ceremony || got.Protected || !got.Responder {
		t.Errorf("%+v", got)
	}
	who.Entity.ID, who.Entity.Name = "e-9", "greta"
	if got := d.Of(who, request("x", "10.20.0.1", now)); !got.Ceremony || !got.Protected || got.Responder {
		t.Errorf("%+v", got)
	}
	if got := d.Of(identity.Identity{}, request("sys/generate-root/update", "10.40.2.60", now.Add(time.Minute))); !got.Ceremony {
		t.Errorf("a custodian at the office: %+v", got)
	}
	colleague := identity.Identity{Entity: &identity.Entity{ID: "e-7", Name: "eve"}}
	if got := d.Of(colleague, request("x", "10.40.2.60", now.Add(time.Minute))); got.Ceremony {
		t.Errorf("a colleague at the same office: %+v", got)
	}
	if got := d.Of(who, request("x", "10.40.2.60", now.Add(time.Hour))); got.Ceremony {
		t.Errorf("afterwards: %+v", got)
	}
}

func TestACeremonyWithoutNetworksHasItsKeysAndRootTokens(t *testing.T) {
	t.Parallel()
	d := declaration()
	d.Ceremonies[0].Networks = nil
	for _, c := range []struct {
		path, policy, from string
		want               bool
	}{
		{"sys/generate-root/update", "", "10.40.2.60", true}, {"sys/audit/old", "root", "10.20.0.1", true},
		{"sys/generate-root/update", "", "203.0.113.7", false}, {"sys/audit/old", "root", "203.0.113.7", false}, {"sys/audit/old", "admin", "10.40.2.60", false},
		{"sys/generate-root-token/update", "", "10.40.2.60", true}, {"sys/rekey-recovery-key/init", "", "10.40.2.60", true},
		{"sys/generate-recovery-token/attempt", "", "10.40.2.60", true}, {"sys/namespaces/a/generate-root/update", "", "10.40.2.60", true},
		{"sys/replication/dr/secondary/generate-operation-token/update", "", "10.40.2.60", true},
		{"sys/rotate/recovery/update", "", "10.40.2.60", true}, {"sys/rotate/config", "", "10.40.2.60", false},
	} {
		record := request(c.path, c.from, now)
		record.Auth.Policies = []string{c.policy}
		if got := d.Of(identity.Identity{}, record); got.Ceremony != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestACeremonyWithoutNetworksHasNoOlderRootToken(t *testing.T) {
	t.Parallel()
	d := declaration()
	d.Ceremonies[0].Networks = nil
	for after, want := range map[time.Duration]bool{0: true, -time.Second: false} {
		record := request("sys/audit/old", "10.20.0.1", now)
		record.Auth.Policies, record.Auth.IssueTime = []string{"root"}, d.Ceremonies[0].From.Add(after)
		if got := d.Of(identity.Identity{}, record); got.Ceremony != want {
			t.Errorf("made %v after the beginning: %+v", after, got)
		}
	}
}

func TestPlaces(t *testing.T) {
	t.Parallel()
	d := declaration()
	for address, want := range map[string]Place{
		"10.20.0.40": {Network: "backup"}, "10.20.1.1": {Network: "datacentre"}, "2001:db8::1": {Network: "office"}, "::ffff:10.40.1.1": {Network: "office"},
		"203.0.113.7": {Outside: true}, "127.0.0.1": {}, "": {}, "nonsense": {},
	} {
		if got := d.PlaceOf(request("x", address, now)); got != want {
			t.Errorf("%s: %+v", address, got)
		}
	}
	if got := new(Declared).PlaceOf(request("x", "203.0.113.7", now)); got.Outside {
		t.Error("without networks everybody is a stranger")
	}
	for path, honey := range map[string]bool{
		"secret/data/aws/root": true, "secret/metadata/aws/root": true, "secret/aws/root": true, "secret/destroy/aws/root": true,
		"secret/data/x/../aws/root": true, "secret/data/aws/rooted": false, "secret/data/aws": false, "secret/metadata/aws/": false, "other/data/aws/root": false,
	} {
		if got := d.PlaceOf(request(path, "", now)); got.Honey != honey {
			t.Errorf("%s: %t", path, got.Honey)
		}
	}
}

func TestPathsAreThoseOfPolicies(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		pattern, path string
		want          bool
	}{
		{"secret/data/a", "secret/data/a", true}, {"secret/data/a", "secret/data/a/", true}, {"secret/data/a", "secret/data/ab", false},
		{"secret/data/a*", "secret/data/ab/c", true}, {"secret/*", "secret/", true}, {"secret/*", "secrets/x", false},
		{"secret/+/a", "secret/data/a", true}, {"secret/+/a", "secret/data/x/a", false}, {"secret/+", "secret/x", true}, {"+/data/*", "kv/data/x", true},
	} {
		if got := Path(c.pattern).has(c.path); got != c.want {
			t.Errorf("%s, %s: %t", c.pattern, c.path, got)
		}
	}
	for text, good := range map[string]bool{"secret/*": true, "": false, "*": false, "a/*/b": false, "/sys/seal": true} {
		if err := new(Path).UnmarshalText([]byte(text)); (err == nil) != good {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestWindowsOpenInTheirZone(t *testing.T) {
	t.Parallel()
	var berlin Zone
	if err := berlin.UnmarshalText([]byte("Europe/Berlin")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		cron   string
		length time.Duration
		at     string
		open   bool
	}{
		{"0 22 * * sat", 4 * time.Hour, "2026-11-28T21:00:00Z", true}, // 22:00 in winter
		{"0 22 * * sat", 4 * time.Hour, "2026-11-28T20:59:59Z", false},
		{"0 22 * * sat", 4 * time.Hour, "2026-11-29T00:59:59Z", true},
		{"0 22 * * 6", 4 * time.Hour, "2026-11-29T01:00:00Z", false},
		{"0 22 * * 6", time.Hour, "2026-07-04T20:30:00Z", true},  // 22:30 in summer
		{"30 2 * * *", time.Hour, "2026-03-29T01:00:00Z", true},  // there is no 2:30 in that night, so it opens at the jump
		{"0 0 1 * mon", time.Hour, "2026-11-29T23:30:00Z", true}, // a Monday, and not the first
		{"*/15 8-10 * jan-mar 0-7", 90 * time.Second, "2026-02-03T08:16:29Z", true},
		{"*/15 8-10 * jan-mar 0-7", 90 * time.Second, "2026-02-03T08:16:30Z", false},
		{"0 3 * * 7", time.Hour, "2026-11-29T02:10:00Z", true},
	} {
		var cron Cron
		if err := cron.UnmarshalText([]byte(c.cron)); err != nil {
			t.Fatal(err)
		}
		at, err := time.Parse(time.RFC3339, c.at)
		if err != nil {
			t.Fatal(err)
		}
		d := Declared{Windows: []Window{{Name: "w", Cron: cron, Zone: berlin, Length: c.length}}}
		if open := d.Open(at) == "w"; open != c.open {
			t.Errorf("%s for %s at %s: %t", c.cron, c.length, c.at, open)
		}
	}
	for _, bad := range []string{"", "* * * *", "60 * * * *", "* 24 * * *", "* * 0 * *", "* * * foo *", "5-1 * * * *", "*/0 * * * *", "* * * * * *"} {
		if err := new(Cron).UnmarshalText([]byte(bad)); err == nil {
			t.Errorf("%q was taken", bad)
		}
	}
}

func TestAChangeOfTheClocksNeitherDropsNorRepeatsAWindow(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		zone   string
		cron   Cron
		length int    // minutes
		from   string // the first of two days, in UTC
		first  string
		times  int
	}{
		{"Europe/Berlin", "0 2 * * sun", 30, "2027-03-27", "01:00", 1},
		{"Europe/Berlin", "0 2 * * sun", 30, "2027-10-30", "00:00", 1},
		{"Europe/Berlin", "59 2 * * sun", 10, "2027-03-27", "01:00", 1},
		{"Europe/Berlin", "59 2 * * sun", 10, "2027-10-30", "00:59", 1},
		{"Europe/Berlin", "1 3 * * sun", 10, "2027-03-27", "01:01", 1},
		{"Europe/Berlin", "0 3 * * sun", 10, "2027-10-30", "02:00", 1},
		{"Europe/Berlin", "30 * * * *", 10, "2027-03-27", "00:30", 48},
		{"Europe/Berlin", "30 * * * *", 10, "2027-10-30", "00:30", 48},
		{"Europe/Berlin", "30 0-23 * * *", 10, "2027-10-30", "00:30", 48},
		{"Europe/Berlin", "30 */2 * * sun", 10, "2027-10-30", "22:30", 12},
		{"America/Santiago", "0 0 * * sun", 10, "2023-09-02", "04:00", 1},     // skips midnight
		{"Australia/Lord_Howe", "45 1 * * sun", 10, "2023-04-01", "14:45", 1}, // repeats half an hour
		{"Etc/GMT+5", "0 2 * * sun", 10, "2027-03-27", "07:00", 1},            // never changes
	} {
		var zone Zone
		if err := zone.UnmarshalText([]byte(c.zone)); err != nil {
			t.Fatal(err)
		}
		from, err := time.Parse(time.DateOnly, c.from)
		if err != nil {
			t.Fatal(err)
		}
		d := Declared{Windows: []Window{{Name: "w", Cron: c.cron, Zone: zone, Length: time.Duration(c.length) * time.Minute}}}
		var open []string
		for at := from; at.Sub(from) < 48*time.Hour; at = at.Add(time.Minute) {
			if d.Open(at) != "" {
				open = append(open, at.Format(clock))
			}
		}
		if len(open) != c.times*c.length || open[0] != c.first {
			t.Errorf("%+v: minutes open: %d, from %v", c, len(open), open[:min(1, len(open))])
		}
	}
}

func TestAClockIsReadInItsZone(t *testing.T) {
	t.Parallel()
	var berlin Zone
	if err := berlin.UnmarshalText([]byte("Europe/Berlin")); err != nil {
		t.Fatal(err)
	}
	sunday := time.Date(2026, 7, 5, 22, 30, 0, 0, time.UTC)
	for _, c := range []struct {
		zone Zone
		hour int
		day  string
	}{{Zone{}, 22, "sun"}, {berlin, 0, "mon"}} {
		if hour, day := c.zone.Clock(sunday); hour != c.hour || day != c.day {
			t.Errorf("%q: %d %s", c.zone, hour, day)
		}
	}
}

func TestHoursMayGoOverMidnight(t *testing.T) {
	t.Parallel()
	for hours, want := range map[Hours][3]bool{"": {true, true, true}, "08:00-12:00": {false, true, false}, "22:00-02:00": {true, false, true}} {
		for i, hour := range []int{1, 8, 23} {
			if got := hours.hold(time.Date(2026, 1, 1, hour, 0, 0, 0, time.UTC)); got != want[i] {
				t.Errorf("%q at %d: %t", hours, hour, got)
			}
		}
	}
	for _, bad := range []string{"8-12", "08:00", "25:00-26:00", "08:00 12:00"} {
		if err := new(Hours).UnmarshalText([]byte(bad)); err == nil {
			t.Errorf("%q was taken", bad)
		}
	}
}

func TestANarrowerNetworkTakesNoAddressFromAJobOrACeremony(t *testing.T) {
	t.Parallel()
	d := declaration()
	d.Jobs[0].Networks, d.Ceremonies[0].Networks, d.Ceremonies[0].Who = []string{"datacentre"}, []string{"datacentre"}, nil
	if got := d.Of(backup(), request("secret/data/x", "10.20.0.40", now)); got.Job == "" || !got.Ceremony {
		t.Errorf("%+v", got)
	}
}

func TestAJobOnTheNextHostIsNotElsewhere(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]bool{"10.20.0.40": false, "10.20.0.41": false, "": false, "10.40.0.1": true, "192.0.2.1": true} {
		if got := declaration().Of(backup(), request("secret/data/x", address, now)); got.Elsewhere != want {
			t.Errorf("%q: %+v", address, got)
		}
	}
}

func TestAJobThatOnlyReadsMayRenewItsToken(t *testing.T) {
	t.Parallel()
	d := declaration()
	d.Jobs[0].ReadOnly = true
	for path, strays := range map[string]bool{"auth/token/renew-self": false, "secret/data/x": true} {
		record := request(path, "10.20.0.40", now)
		record.Operation = "update"
		if got := d.Of(backup(), record); got.Strayed != strays {
			t.Errorf("%s: %+v", path, got)
		}
	}
}

func TestADeclaredHostIsInTheNetworkAroundIt(t *testing.T) {
	t.Parallel()
	d := declaration()
	d.Networks = append(d.Networks, Network{"partner", []Addresses{Addresses(netip.MustParsePrefix("192.0.2.1/32"))}})
	for address, want := range map[string]string{"10.20.0.40": "datacentre", "10.20.0.41": "datacentre", "192.0.2.1": "partner", "192.0.2.2": "", "": ""} {
		if got := d.SiteOf(request("x", address, now)); got != want {
			t.Errorf("%q: %q, want %q", address, got, want)
		}
	}
}

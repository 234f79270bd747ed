package config

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/declared"
)

const declarations = `declared:
  balancers: [10.20.0.5, 10.20.1.0/24]
  networks:
    - {name: datacentre, cidrs: [10.20.0.0/16, "2001:db8::/48"]}
  jobs:
    - {name: nightly, role: approle/backup, networks: [datacentre], paths: ["secret/*"], hours: 02:00-03:30, zone: Europe/Berlin}
  protected: [break-glass]
  ceremonies:
    - {from: 2026-12-24T09:00:00+01:00, until: 2026-12-24T11:00:00+01:00, who: [greta], networks: [datacentre], why: yearly}
  honey_paths: [secret/aws/root]
  windows:
    - {name: patches, cron: 0 22 * * sat, zone: Europe/Berlin, length: 4h}
`

func TestWhatOperatorsDeclareIsRead(t *testing.T) {
	t.Parallel()
	cfg, err := Parse([]byte(declarations))
	if err != nil {
		t.Fatal(err)
	}
	d := cfg.Declared
	if d.Networks[0].CIDRs[1] != declared.Addresses(netip.MustParsePrefix("2001:db8::/48")) || d.Jobs[0].Zone.String() != "Europe/Berlin" ||
		!d.Ceremonies[0].From.Equal(time.Date(2026, 12, 24, 8, 0, 0, 0, time.UTC)) || d.Windows[0].Length != 4*time.Hour || d.Protected[0] != "break-glass" {
		t.Errorf("%+v", d)
	}
}

func TestDeclarationsThatCannotHoldAreRefused(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ old, by, says string }{
		"no address":           {"10.20.0.0/16", "10.20.0", `4:34: declared.networks[0].cidrs[0]: `},
		"everybody's balancer": {"10.20.1.0/24", "0.0.0.0/0", `declared.balancers[1]: `},
		"no balancer":          {"10.20.1.0/24", "lb.example", `2:26: declared.balancers[1]: "lb.example" is no address`},
		"an unknown network":   {"networks: [datacentre], paths", "networks: [office], paths", `6:56: declared.jobs[0].networks[0]: "office" is none of declared.networks`},
		"everybody's job":      {"role: approle/backup, ", "", `declared.jobs[0]: wants either entity or role`},
		"a path for all":       {`"secret/*"`, `"*"`, `is no path as in a policy`},
		"no hours":             {"02:00-03:30", "2-3", `"2-3" are no hours such as 08:00-18:30`},
		"no zone":              {"03:30, zone: Europe/Berlin", "03:30, zone: Berlin", `"Berlin" is no time zone`},
		"no end":               {"until: 2026-12-24", "until: 2027-12-24", `a ceremony that never ends hides an attack`},
		"no cron":              {"0 22 * * sat", "saturday", `and not the five of crontab(5)`},
		"a long window":        {"length: 4h", "length: 48h", `declared.windows[0].length: 48h0m0s is not between`},
	} {
		if strings.Count(declarations, c.old) != 1 {
			t.Fatalf("%s: %q is not there once", name, c.old)
		}
		if _, err := Parse([]byte(strings.Replace(declarations, c.old, c.by, 1))); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

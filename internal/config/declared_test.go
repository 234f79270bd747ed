package config

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/declared"
	"custom-vault/test/golden"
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
	for name, c := range map[string]struct{ old, by string }{
		"no address":           {"10.20.0.0/16", "10.20.0"},
		"everybody's balancer": {"10.20.1.0/24", "0.0.0.0/0"},
		"no balancer":          {"10.20.1.0/24", "lb.example"},
		"an unknown network":   {"networks: [datacentre], paths", "networks: [office], paths"},
		"everybody's job":      {"role: approle/backup, ", ""},
		"a path for all":       {`"secret/*"`, `"*"`},
		"no hours":             {"02:00-03:30", "2-3"},
		"no zone":              {"03:30, zone: Europe/Berlin", "03:30, zone: Berlin"},
		"no end":               {"until: 2026-12-24", "until: 2027-12-24"},
		"no cron":              {"0 22 * * sat", "saturday"},
		"a long window":        {"length: 4h", "length: 48h"},
	} {
		if strings.Count(declarations, c.old) != 1 {
			t.Fatalf("%s: %q is not there once", name, c.old)
		}
		_, err := Parse([]byte(strings.Replace(declarations, c.old, c.by, 1)))
		golden.CheckError(t, name, err)
	}
}

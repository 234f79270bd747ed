package config

import (
	"net/netip"
	"testing"
	"time"

	"custom-vault/internal/domain/declared"
)

func TestDeclarationsAreReadAsPeopleWriteThem(t *testing.T) {
	t.Parallel()
	cfg, err := parse([]byte(`declared:
  networks:
    - {name: backup-host, cidrs: [10.20.0.5]}
  jobs:
    - {name: backup, role: auth/approle/role/backup, hours: 2:00-4:00}
  ceremonies:
    - {from: "2026-12-24 09:00:00+01:00", until: "2026-12-24T11:00+01:00"}
`), nil)
	if err != nil {
		t.Fatal(err)
	}
	d, from := cfg.Declared, time.Date(2026, 12, 24, 8, 0, 0, 0, time.UTC)
	if d.Networks[0].CIDRs[0] != declared.Addresses(netip.MustParsePrefix("10.20.0.5/32")) || d.Jobs[0].Role != "approle/backup" || d.Jobs[0].Hours != "02:00-04:00" ||
		!d.Ceremonies[0].From.Equal(from) || !d.Ceremonies[0].Until.Equal(from.Add(2*time.Hour)) {
		t.Errorf("%+v", d)
	}
}

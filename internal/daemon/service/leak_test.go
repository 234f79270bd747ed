package service_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/leak"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/respond/ledger"
)

type sealedVault struct{}

func (sealedVault) AuditDevices() []string { return []string{"file"} }

func (sealedVault) AuditHash(context.Context, string, string) (string, error) {
	return "", errors.New("sealed")
}

func TestLookupsAreLimitedAndEachIsInTheLedger(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		kept := new(memoryStore)
		svc := service.New(service.Deps{
			Config: config.Config{Clusters: []config.Cluster{{Name: "prod", TokenFile: "token"}}}, Store: kept, Committed: func() {},
			LeakLimit:  new(leak.Limit),
			LeakSearch: func(string) (*leak.Search, error) { return &leak.Search{Vault: sealedVault{}}, nil },
		})
		lookUp := func(value string, want error) {
			t.Helper()
			if _, err := svc.Leak(t.Context(), consoleUser("ann", access.Secrets), service.Leaked{Value: value}); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		lookUp(strings.Repeat("x", 64<<10+1), service.ErrInvalid)
		lookUp("\n", service.ErrInvalid)
		for range leak.Burst {
			lookUp("guess", service.ErrHeld)
		}
		for range 5 {
			lookUp("guess", service.ErrRateLimited)
		}
		time.Sleep(leak.Every + time.Second)
		lookUp("guess", service.ErrHeld)
		lookUp("guess", service.ErrRateLimited)
		if len(kept.entries) != leak.Burst+1 || kept.entries[0].Kind != ledger.Searched || kept.entries[0].Outcome != "failed" {
			t.Errorf("%+v", kept.entries)
		}
	})
}

func TestAPlaceThatCannotBeShownOrPlantedIsRejected(t *testing.T) {
	t.Parallel()
	for _, asked := range []service.NewDecoy{
		{Place: " "}, {Place: "a\nb"}, {Place: "\x1b[2J"}, {Place: strings.Repeat("x", decoy.MaxPlace+1)}, {Place: "x", Kind: "password"},
		{Place: "secret", Kind: decoy.Secret}, {Place: "secret/*", Kind: decoy.Secret}, {Place: "-format/x", Kind: decoy.Secret},
	} {
		if asked.Normalize() == nil {
			t.Errorf("%+v is accepted", asked)
		}
	}
}

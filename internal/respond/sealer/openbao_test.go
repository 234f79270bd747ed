package sealer

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/vault/vaultclient"
)

type openBaoPeer struct{ peer }

func (p *openBaoPeer) SealStatus(ctx context.Context) (vaultclient.SealStatus, error) {
	status, err := p.peer.SealStatus(ctx)
	status.OpenBao = true
	return status, err
}

func TestTheLastStandbyOfOpenBaoIsSealedToo(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		last := &openBaoPeer{peer{sealedAfter: -1, storage: raft}}
		c := cluster{others: []member{last}, begun: time.Now(), onStep: func(string) {}}
		ctx, cancel := context.WithTimeout(t.Context(), othersTime)
		defer cancel()
		if c.closeOthers(ctx, 3); last.told != 1 {
			t.Errorf("it was told to seal %d times", last.told)
		}
	})
}

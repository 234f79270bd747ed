package audit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// WriteHead writes the signed head of the ledger in a store, whose folder has the key.
func WriteHead(ctx context.Context, w io.Writer, kept *store.Reader, dir string) error {
	key, err := ledger.ReadKey(ledger.KeyFile(dir))
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%w: the daemon makes the key when it first starts", err)
	}
	if err != nil {
		return err
	}
	head, err := kept.LedgerHead(ctx, key)
	if err == nil {
		_, err = fmt.Fprint(w, head.Checkpoint())
	}
	return err
}

package audit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// Show writes the entries of a ledger from one on, or only those about an incident.
func Show(ctx context.Context, w io.Writer, kept *store.Reader, incident string, from int64, asJSON bool) error {
	var wrong error
	show := func(row ledger.Row) bool {
		if asJSON {
			_, wrong = fmt.Fprintln(w, display.Visible(row.Entry))
		} else {
			wrong = row.Write(w)
		}
		return wrong == nil
	}
	if incident == "" {
		return errors.Join(kept.Ledger(ctx, from, show), wrong)
	}
	rows, err := kept.LedgerOf(ctx, incident)
	for i := 0; i < len(rows) && (rows[i].Seq < from || show(rows[i])); i++ {
	}
	return errors.Join(err, wrong)
}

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

// Package audit holds a ledger against what others have of it: its heads in files of alerts.json, also of the past or
// from another machine. It checks certificates of closure, too. It must never write, and must never believe a head
// without the ledger's signature: any agent can send a line that looks like one.
package audit

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/tidwall/gjson"
	"golang.org/x/mod/sumdb/tlog"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/recorded"
)

// Verify reads the ledger in a store, and holds it against the heads in files of alerts.json (compressed or not), or in
// files as `enrich ledger head` writes them. keys are public keys that the caller knows to be this ledger's. working
// says whether a daemon is at work on the store.
func Verify(ctx context.Context, kept *store.Reader, files, keys []string, working bool) (ledger.Report, error) {
	anchors, err := read(ctx, files)
	if err != nil {
		return ledger.Report{}, err
	}
	check := ledger.NewCheck(anchors, keys...)
	if err := kept.Ledger(ctx, 0, func(row ledger.Row) bool { check.Add(row); return true }); err != nil {
		return ledger.Report{}, err
	}
	strays, err := kept.LedgerStrays(ctx)
	check.Strays(strays)
	return check.End(time.Now(), working), err
}

// KeyIn gives the public key of the ledger in a store's folder, where it can be read: a ledger of which nothing is left
// names none itself.
func KeyIn(dir string) []string {
	key, err := ledger.ReadKey(ledger.KeyFile(dir))
	if err != nil {
		return nil // a copy may have none
	}
	return []string{key.Public}
}

// read finds the heads in files, each once.
func read(ctx context.Context, files []string) ([]ledger.Anchor, error) {
	var found []ledger.Anchor
	var alerts []string
	for _, path := range files {
		anchor, err := readHead(path)
		switch {
		case err != nil:
			return nil, fmt.Errorf("read the heads of the ledger: %w", err)
		case anchor != nil:
			found = append(found, *anchor)
		default:
			alerts = append(alerts, path)
		}
	}
	lines, err := recorded.Open(ctx, alerts, 0)
	if err != nil {
		return nil, fmt.Errorf("read the heads of the ledger: %w", err)
	}
	defer lines.Close()
	known := make(map[ledger.Signed]bool)
	for {
		next, err := lines.Next(1000)
		if err != nil {
			return nil, fmt.Errorf("read the heads of the ledger: %w", err)
		}
		for _, line := range next {
			if anchor, ok := anchorOf(line.Text); ok && !known[anchor.Signed] {
				known[anchor.Signed] = true
				found = append(found, anchor)
			}
		}
		if len(next) == 0 {
			return found, nil
		}
	}
}

// maxHead is the longest file that may hold a single head, in bytes.
const maxHead = 4096

// readHead reads a file with one head; nil: it is another file.
func readHead(path string) (*ledger.Anchor, error) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxHead {
		return nil, err
	}
	text, info, err := smallfile.ReadInfo(path, smallfile.Want{What: "head of the ledger", Most: maxHead})
	if err != nil {
		return nil, err
	}
	head, err := ledger.ParseCheckpoint(string(text))
	if err != nil {
		return nil, nil // it has lines of alerts.json
	}
	return &ledger.Anchor{Signed: head, At: info.ModTime(), Place: path}, nil
}

// anchorOf reads the head in an alert about an event of ours.
func anchorOf(line []byte) (ledger.Anchor, bool) {
	if !bytes.Contains(line, []byte(`"ledger"`)) {
		return ledger.Anchor{}, false
	}
	a, err := alert.Parse(line)
	if err != nil || a.Kind != alert.KindOwn {
		return ledger.Anchor{}, false
	}
	head := gjson.GetBytes(line, "data.custom_vault.ledger")
	root, err := tlog.ParseHash(head.Get("root").String())
	if err != nil {
		return ledger.Anchor{}, false
	}
	return ledger.Anchor{
		Signed: ledger.Signed{Head: ledger.Head{Name: head.Get("name").String(), Size: head.Get("size").Int(), Root: root}, Signature: head.Get("signature").String()},
		At:     a.Timestamp, Place: "alert " + display.Word(a.ID, 64),
	}, true
}

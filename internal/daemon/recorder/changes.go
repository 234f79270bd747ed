package recorder

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"strings"
	"syscall"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/ledger"
)

// recordConfiguration writes down under which configuration and rules the daemon decides from now on, if they are
// others than before.
func (r *Recorder) recordConfiguration(ctx context.Context, cfg config.Config, ruleHash string) error {
	decide := cfg.Decide
	modes := fmt.Sprintf("seal %s, revoke %s, disable %s", decide.Seal, decide.Revoke, decide.Disable)
	if decide.ObserveOnly {
		modes = "observe only"
	}
	now := ledger.Entry{
		Kind: ledger.Configured, At: time.Now(), Outcome: modes, Sums: map[string]string{"configuration": cfg.Sum, "rules": ruleHash},
		Text: fmt.Sprintf("From now on the daemon uses this configuration. Modes: %s. Rules: %s", modes, decide.Rules),
	}
	last, ok, err := r.store.LastEntry(ctx, ledger.Configured)
	if err != nil || ok && last.Text == now.Text && maps.Equal(last.Sums, now.Sums) {
		return err
	}
	entries := []ledger.Entry{now}
	if last.Outcome != modes && (ok || strings.Contains(modes, string(config.ModeArmed))) {
		before := cmp.Or(last.Outcome, "nothing was armed")
		entries = append(entries, ledger.Entry{
			Kind: ledger.Armed, At: now.At, Outcome: modes,
			Text: fmt.Sprintf("The modes were changed. Now: %s. Before: %s", modes, before),
		})
	}
	return r.store.Record(ctx, entries...)
}

// recordHalt writes down that the halt file has come or gone. Who made it is known by its owner.
func (r *Recorder) recordHalt(ctx context.Context, cfg config.Config) error {
	r.HaltLock.Lock()
	defer r.HaltLock.Unlock()
	path := cfg.Decide.HaltFile
	halted, err := halt.On(cfg.HaltFiles()...)
	if err != nil || r.haltKnown && halted == r.halted {
		return nil // that it cannot be seen is a fault of its own
	}
	last, ok, err := r.store.LastEntry(ctx, ledger.Halted, ledger.Resumed)
	if err != nil {
		return err
	}
	if was := ok && last.Kind == ledger.Halted; was != halted {
		e := ledger.Entry{
			Kind: ledger.Resumed, At: time.Now(), Text: "custom-vault carries out responses again: the halt file " + path + " is gone",
		}
		if halted {
			for _, file := range cfg.HaltFiles() { // either may be there
				if there, _ := halt.On(file); there {
					path = file
				}
			}
			why, _ := smallfile.Read(path, smallfile.Want{What: "halt file", Most: 1000}) // that there is one is enough
			e.Kind, e.By = ledger.Halted, ownerOf(path)
			e.Text = "custom-vault carries out no responses from now on: the halt file " + path + " exists. It says: " +
				display.Word(strings.TrimSpace(string(why)), 500)
		}
		if err := r.store.Record(ctx, e); err != nil {
			return err
		}
		r.headDue.Store(true)
	}
	r.halted, r.haltKnown = halted, true
	return nil
}

func ownerOf(path string) string {
	info, err := os.Lstat(path)
	if err != nil {
		return ""
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return ""
	}
	return fmt.Sprintf("user id %d, who owns the file", stat.Uid)
}

package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// openLedger takes up the key that the ledger's heads are signed with, or makes one. replaced says that the store is
// another one than before, if it is: what the key has signed may contradict this ledger, so that it gets another one.
// Without a key the daemon goes on, and no head goes out.
func (s *sharedState) openLedger(ctx context.Context, replaced string, log logrus.FieldLogger) error {
	path := ledger.KeyFile(s.dir)
	key, err := ledger.ReadKey(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && replaced != "" {
		key, err = ledger.NewKey(path)
	}
	if err != nil {
		log.WithError(err).Error("ledger: its key cannot be read or written, so nobody can prove later that somebody deleted the last entries")
		return nil
	}
	s.ledgerKey = key
	last, ok, err := s.store.LastEntry(ctx, ledger.Began)
	if err != nil || ok && last.Key == key.Public {
		return err
	}
	text := "The ledger begins"
	if ok {
		text = "From here on the ledger has another key"
	}
	if replaced != "" {
		text += ". " + replaced
	}
	return s.store.Record(ctx, ledger.Entry{Kind: ledger.Began, At: time.Now(), Text: text, Key: key.Public})
}

// recordConfiguration writes down under which configuration and rules the daemon decides from now on, if they are
// others than before.
func (inst *instance) recordConfiguration(ctx context.Context) error {
	decide := inst.cfg.Decide
	modes := fmt.Sprintf("seal %s, revoke %s, disable %s", decide.Seal, decide.Revoke, decide.Disable)
	if decide.ObserveOnly {
		modes = "observe only"
	}
	now := ledger.Entry{
		Kind: ledger.Configured, At: time.Now(), Outcome: modes, Sums: map[string]string{"configuration": inst.cfg.Sum, "rules": inst.ruleHash},
		Text: fmt.Sprintf("From now on the daemon uses this configuration. Modes: %s. Rules: %s", modes, decide.Rules),
	}
	last, ok, err := inst.store.LastEntry(ctx, ledger.Configured)
	if err != nil || ok && last.Text == now.Text && maps.Equal(last.Sums, now.Sums) {
		return err
	}
	entries := []ledger.Entry{now}
	if before := cmp.Or(last.Outcome, "nothing was armed"); last.Outcome != modes && (ok || strings.Contains(modes, string(config.ModeArmed))) {
		entries = append(entries, ledger.Entry{Kind: ledger.Armed, At: now.At, Outcome: modes, Text: fmt.Sprintf("Somebody has changed the modes. Now: %s. Before: %s", modes, before)})
	}
	return inst.store.Record(ctx, entries...)
}

// Paces of the ledger's worker.
const (
	haltLookEvery = time.Second
	headEvery     = time.Minute
)

// runLedger writes down when acting is halted and resumed, and lets the ledger's head go out when it has grown: a
// minute later at most, and at once with each step of a response.
func (inst *instance) runLedger(ctx context.Context) error {
	if err := inst.recordConfiguration(ctx); err != nil && ctx.Err() == nil {
		inst.log.WithError(err).Error("ledger: it has no entry about the new configuration")
	}
	next := time.Now().Add(headEvery)
	inst.heads.Work(ctx, func(ctx context.Context) time.Duration { // woken by responses
		err := inst.recordHalt(ctx)
		if woken := inst.headDue.Swap(false); woken || !time.Now().Before(next) {
			err = errors.Join(err, inst.publishHead(ctx), inst.certify(ctx))
			next = time.Now().Add(headEvery)
		}
		if err != nil && ctx.Err() == nil {
			inst.log.WithError(err).Warn("ledger: a new entry or its head could not be written; the daemon tries again")
			return headEvery
		}
		return haltLookEvery
	})
	return nil
}

// stepWritten says that a step of a response is kept, with its events.
func (inst *instance) stepWritten() {
	inst.wakePublishers()
	inst.headDue.Store(true)
	inst.heads.Give()
}

// recordHalt writes down that the halt file has come or gone. Who made it is known by its owner.
func (inst *instance) recordHalt(ctx context.Context) error {
	inst.halting.Lock()
	defer inst.halting.Unlock()
	path := inst.cfg.Decide.HaltFile
	halted, err := halt.On(inst.cfg.HaltFiles()...)
	if err != nil || inst.haltKnown && halted == inst.halted {
		return nil // that it cannot be seen is a fault of its own
	}
	last, ok, err := inst.store.LastEntry(ctx, ledger.Halted, ledger.Resumed)
	if err != nil {
		return err
	}
	if was := ok && last.Kind == ledger.Halted; was != halted {
		e := ledger.Entry{Kind: ledger.Resumed, At: time.Now(), Text: "custom-vault carries out responses again: the halt file " + path + " is gone"}
		if halted {
			for _, file := range inst.cfg.HaltFiles() { // either may be there
				if there, _ := halt.On(file); there {
					path = file
				}
			}
			why, _ := smallfile.Read(path, smallfile.Want{What: "halt file", Most: 1000}) // that there is one is enough
			e.Kind, e.By = ledger.Halted, ownerOf(path)
			e.Text = "custom-vault carries out no responses from now on: the halt file " + path + " exists. It says: " + display.Word(strings.TrimSpace(string(why)), 500)
		}
		if err := inst.store.Record(ctx, e); err != nil {
			return err
		}
		inst.headDue.Store(true)
	}
	inst.halted, inst.haltKnown = halted, true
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

// publishHead lets the head of the ledger go out, unless it went out before.
func (inst *instance) publishHead(ctx context.Context) error {
	if inst.ledgerKey.Public == "" {
		return nil
	}
	head, err := inst.store.LedgerHead(ctx, inst.ledgerKey)
	if err != nil || head.Size == inst.headSize {
		return err
	}
	message, err := event.MessageFor(event.Analysisd, event.LedgerHead(event.Ledger{Name: head.Name, Size: head.Size, Root: head.Root.String(), Signature: head.Signature}))
	if err != nil {
		return err
	}
	if err := inst.store.Commit(ctx, store.Commit{At: time.Now(), Events: []event.Message{message}}); err != nil {
		return err
	}
	inst.headSize = head.Size
	inst.wakePublishers()
	return nil
}

// certifyWithin is how long after a seal it is certified: the daemon may have been stopped meanwhile.
const certifyWithin = 24 * time.Hour

// certify signs for each cluster that was closed how that is known.
func (inst *instance) certify(ctx context.Context) error {
	if inst.ledgerKey.Public == "" {
		return nil
	}
	plans, err := inst.store.Uncertified(ctx, time.Now().Add(-certifyWithin))
	if err != nil || len(plans) == 0 {
		return err
	}
	head, err := inst.store.LedgerHead(ctx, inst.ledgerKey)
	if err != nil {
		return err
	}
	for _, plan := range plans {
		certificate, err := response.Certificate(plan, head)
		if err != nil {
			return err
		}
		if plan.Ended.After(inst.started) { // else the reads may be from after an unseal
			certificate.LastRead = inst.lastReads.of(plan.Cluster)
		}
		certificate.Incomplete = inst.memory.Losses.Between(plan.Cluster, plan.Started.Add(-certifiedLookBack), plan.Ended)
		text, err := certificate.Sign(inst.ledgerKey)
		if errors.Is(err, ledger.ErrOpen) { // an earlier release has not kept when each node was proved
			continue
		}
		if err == nil {
			err = inst.store.KeepCertificate(ctx, plan, text, time.Now())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

package arming

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

var armed = config.Decide{Revoke: config.ModeArmed, Disable: config.ModeArmed}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newStore(t *testing.T) *store.Store {
	dir := t.TempDir()
	must(t, os.Chmod(dir, 0o700))
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

func load(t *testing.T, own string) *rules.Set {
	set, err := rules.Load(func(string) ([]byte, error) { return []byte("rules: [" + own + "]"), nil }, rules.Default, "/own.yml")
	must(t, err)
	return set
}

// start does what a daemon does when it starts.
func start(t *testing.T, s *store.Store, decide config.Decide, own string) *Rules {
	set := load(t, own)
	record, err := Open(t.Context(), s, set, decide)
	must(t, err)
	r, err := record.For(set, decide)
	must(t, err)
	must(t, r.Adopt(t.Context()))
	return r
}

func expect(t *testing.T, r *Rules, unaccepted, kept string) {
	t.Helper()
	var responding []string
	for _, rule := range r.Set.Restored {
		if escalation.Carries(rule.Action) {
			responding = append(responding, rule.Name)
		}
	}
	if strings.Join(r.Unaccepted(), " ") != unaccepted || strings.Join(responding, " ") != kept {
		t.Errorf("unaccepted %q, kept %q; want %q and %q", r.Unaccepted(), responding, unaccepted, kept)
	}
}

// released is the store of a release that kept no acceptance.
func released(t *testing.T, modes string, had []escalation.Rule) *store.Store {
	set, err := escalation.Compile("default", had)
	must(t, err)
	text, err := escalation.Written(set)
	must(t, err)
	s, now := newStore(t), time.Now()
	must(t, s.Commit(t.Context(), store.Commit{
		At: now, Memories: []store.Memory{{Kind: "rules", Subject: set.Hash(), Last: now, Detail: text}},
		Entries: []ledger.Entry{{Kind: ledger.Configured, At: now, Outcome: modes, Sums: map[string]string{"rules": set.Hash()}}},
	}))
	return s
}

func TestAnUpgradeArmsNothingNew(t *testing.T) {
	t.Parallel()
	const (
		modes    = "seal observe, revoke armed, disable armed"
		general  = "stolen-credential returns-after-revocation second-holder"
		old      = "machine-in-other-hands patient-thief patient-thief-in-batches " + general
		revoking = "stolen-token compromised-machine audit-sabotage secret-harvesting"
		fresh    = revoking + " stolen-password attacker-returns"
	)
	first := load(t, "").OfFirstRelease()

	s := released(t, modes, first)
	expect(t, start(t, s, config.Decide{}, ""), "", old) // disarmed for the upgrade
	r := start(t, s, armed, "")
	expect(t, r, fresh, old)
	must(t, r.Accept(t.Context(), strings.Fields(revoking), "root"))
	expect(t, start(t, s, armed, ""), "stolen-password attacker-returns", "returns-after-revocation")

	off := "{name: patient-thief, off: true}, {name: machine-in-other-hands, off: true}"
	expect(t, start(t, released(t, modes, first), armed, off), fresh, "patient-thief-in-batches "+general)

	second := slices.Clone(load(t, "").RuleSet.Rules())[1:]
	expect(t, start(t, released(t, modes, second), armed, ""), "", "")

	observing := released(t, "observe only", first)
	start(t, observing, config.Decide{}, "")
	expect(t, start(t, observing, armed, ""), "", "")
}

func TestOnlyTheFirstArmingAcceptsByItself(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	expect(t, start(t, s, armed, "{name: mine, when: honey, action: revoke}"), "", "")
	_, err := s.Prune(t.Context(), "memories", time.Now().AddDate(10, 0, 0))
	must(t, err)
	expect(t, start(t, s, armed, "{name: mine, when: honey, action: disable, for: 1h}"), "mine", "")
	expect(t, start(t, s, armed, "{name: other, when: honey, action: revoke}, {name: third, when: honey, action: seal}"), "other", "")
}

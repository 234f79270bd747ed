package replay

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// dayAlerts is how many alerts a day has. A hundred thousand take a minute: REPLAY_ALERTS=100000 go test -run
// ServedTheDay ./internal/pipeline/replay
func dayAlerts(t testing.TB) int {
	t.Helper()
	number, err := strconv.Atoi(os.Getenv("REPLAY_ALERTS"))
	if err != nil {
		return 1000
	}
	return number
}

var (
	minutes = regexp.MustCompile(`2026-10-20T(\d\d):(\d\d)`)
	ids     = regexp.MustCompile(`[0-9a-f]{8}-([0-9a-f]{4}-){3}`)
)

// randomDay is a day on which a story happens again and again, to other people each time and at any hour. Some lines
// come late, and some are written by somebody who is not Vault.
func randomDay(t testing.TB, random *rand.Rand, number int) []string {
	t.Helper()
	story := stolen(t)
	type line struct {
		text string
		at   time.Time
	}
	day := make([]line, 0, number+len(story))
	for copied := 0; len(day) < number; copied++ {
		shift := random.IntN(21*60) - 13*60
		for _, text := range story {
			text = minutes.ReplaceAllStringFunc(text, func(at string) string {
				hour, _ := strconv.Atoi(at[11:13])
				minute, _ := strconv.Atoi(at[14:16])
				minute += 60*hour + shift
				return fmt.Sprintf("2026-10-20T%02d:%02d", minute/60, minute%60)
			})
			text = ids.ReplaceAllStringFunc(text, func(id string) string {
				sum := fnv.New32a()
				_, _ = fmt.Fprint(sum, copied, id)
				return fmt.Sprintf("%08x", sum.Sum32()) + id[8:]
			})
			if random.IntN(50) == 0 {
				text = strings.ReplaceAll(text, `"location":"/var/log/vault/audit.log"`, `"location":"/tmp/audit.log"`)
			}
			a, err := alert.Parse([]byte(text))
			must(t, err)
			at := a.Timestamp
			if random.IntN(20) == 0 {
				at = at.Add(time.Duration(random.IntN(60)) * time.Second)
			}
			day = append(day, line{text, at})
		}
	}
	slices.SortStableFunc(day, func(a, b line) int { return a.at.Compare(b.at) })
	lines := make([]string, number)
	for i := range lines {
		lines[i] = day[i].text
	}
	return lines
}

// moody is a Vault that is away now and then: who acted is found out later, or never.
type moody struct{ asked atomic.Int64 }

func (m *moody) FromCache(_ string, a *alert.Alert, _ bool) (identity.Identity, bool) {
	who := vaultlookup.FromRecord(a)
	return who, who.Rung == identity.RungRecord
}

func (m *moody) Ask(_ context.Context, _ string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	who := vaultlookup.FromRecord(a)
	if m.asked.Add(1)%5 == 0 {
		who.Why, who.Confidence = identity.ReasonUnreachable, identity.Unconfirmed
		return who
	}
	return Confirmed(who, true)
}

// feed gives the lines of a day in batches, at the time of their last one.
type feed struct {
	source.Source // Run calls only Next
	lines         []string
	random        *rand.Rand
	now           *atomic.Int64
	retry         chan<- struct{}
}

var errOver = errors.New("the process ends")

func (f *feed) Next(context.Context) (source.Batch, error) {
	if len(f.lines) == 0 {
		return source.Batch{}, errOver
	}
	number := min(len(f.lines), 1+f.random.IntN(300))
	var lines []source.Line
	for _, text := range f.lines[:number] {
		lines = append(lines, source.Line{Text: []byte(strings.TrimSuffix(text, "\n"))})
	}
	batch := source.Parse("alerts", lines...)
	batch.Cursor, f.lines = source.Cursor(strconv.Itoa(len(f.lines))), f.lines[number:]
	a, err := alert.Parse(lines[number-1].Text)
	f.now.Store(a.Timestamp.UnixNano())
	select {
	case f.retry <- struct{}{}:
	default:
	}
	return batch, err
}

// serve handles a day as a daemon does that is killed now and then, and gives the folder of its store.
func serve(t testing.TB, cfg config.Config, set *escalation.RuleSet, lines []string, random *rand.Rand) (dir string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "state")
	must(t, os.Mkdir(dir, 0o700))
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	var now atomic.Int64
	for len(lines) > 0 {
		number := min(len(lines), 1+random.IntN(len(lines)+1))
		memory, retry := pipeline.NewMemory(), make(chan struct{}, 1)
		waits, err := s.Waits(t.Context())
		must(t, err)
		memory.Restore(waits)
		found, err := s.Memories(t.Context(), pipeline.MemoryOfFindings, time.Time{})
		must(t, err)
		memory.RestoreFindings(found)
		self := func(string) screen.Self { return screen.Self{Accessors: []string{"our-own"}} }
		p := pipeline.New(cfg, pipeline.Deps{
			Store: s, Resolver: new(moody), Screen: screen.New(self, screen.NopRequestLog{}), Rules: set, Memory: memory,
			Now: func() time.Time { return time.Unix(0, now.Load()) }, RetryLookups: retry,
		})
		if err := p.Run(t.Context(), &feed{lines: lines[:number], random: random, now: &now, retry: retry}); !errors.Is(err, errOver) {
			t.Fatal(err)
		}
		lines = lines[number:]
	}
	must(t, s.Close())
	return dir
}

// stored counts the alerts of which the store has the decision, and those of which the daemon learnt more later.
func stored(t *testing.T, kept Kept, lines []string) (decided, again int) {
	t.Helper()
	b := batch{}
	for _, line := range lines {
		a, err := alert.Parse([]byte(line))
		must(t, err)
		b.alerts = append(b.alerts, a)
	}
	must(t, Trial{Kept: kept}.recall(t.Context(), &b))
	for _, known := range b.known {
		if known.went != nil && known.went.Again != nil {
			again++
		}
		if known.Outcome == "decided" {
			decided++
		}
	}
	return decided, again
}

// Whatever a daemon knew, forgot and learnt late: replayed from its store, the day leads to the decisions that it has
// stored.
func TestAReplayDecidesAsTheDaemonThatServedTheDay(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*config.Config){
		"nothing is armed": func(*config.Config) {},
		"all is armed":     func(cfg *config.Config) { *cfg = armed(*cfg) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seed := rand.Uint64()
			t.Log("seed", seed)
			random := rand.New(rand.NewPCG(seed, 0))
			cfg := oneCluster()
			change(&cfg)
			set := defaultRules(t)
			var lines []string
			var kept *store.Reader
			var decided, again int
			for ; again == 0; decided, again = stored(t, kept, lines) { // another day, if the daemon learnt nothing late on this one
				lines = randomDay(t, random, dayAlerts(t))
				var err error
				kept, err = sqlite.OpenReader(serve(t, cfg, set, lines, random))
				must(t, err)
				defer kept.Close()
			}
			trial := Trial{Config: cfg, Rules: []*escalation.RuleSet{set}, Kept: kept, AsSet: true}
			got := try(t, trial, lines)
			if r := got.Results[0]; r.Otherwise > 0 || r.Same != decided {
				t.Errorf("%d decisions are the same, %d are not, of %d", r.Same, r.Otherwise, decided)
			}
			trial.Rules = []*escalation.RuleSet{articleRules(t)}
			if r := try(t, trial, lines).Results[0]; r.Otherwise == 0 {
				t.Error("other rules have decided the same")
			}
		})
	}
}

func oneCluster() config.Config {
	cfg := config.Default()
	cfg.Clusters = []config.Cluster{{
		Name: "prod", Nodes: []config.Node{{Name: "vault-1", Agent: "001"}}, Sources: []config.Source{{Agent: "001", Location: "/var/log/vault/audit.log", Kind: config.SourceAudit}},
	}}
	return cfg
}

// The same holds for any part of a day, with any modes, batches and kills.
func TestSlowAReplayDecidesAsTheDaemonInAnyMode(t *testing.T) {
	t.Parallel()
	day, set := randomDay(t, rand.New(rand.NewPCG(1, 0)), 600), defaultRules(t)
	mode := rapid.SampledFrom([]config.Mode{config.ModeArmed, config.ModeApprove, config.ModeObserve})
	rapid.Check(t, func(r *rapid.T) {
		cfg := armed(oneCluster())
		cfg.Decide.Revoke, cfg.Decide.Disable, cfg.Decide.Seal = mode.Draw(r, "revoke"), mode.Draw(r, "disable"), mode.Draw(r, "seal")
		const most = 120
		lines := day[rapid.IntRange(0, len(day)-most).Draw(r, "from"):][:rapid.IntRange(most/4, most).Draw(r, "lines")]
		kept, err := sqlite.OpenReader(serve(t, cfg, set, lines, rand.New(rand.NewPCG(rapid.Uint64().Draw(r, "batches and kills"), 0))))
		must(t, err)
		defer kept.Close()
		got := try(t, Trial{Config: cfg, Rules: []*escalation.RuleSet{set}, Kept: kept, AsSet: true}, lines).Results[0]
		if decided, _ := stored(t, kept, lines); got.Otherwise > 0 || got.Same != decided || decided == 0 {
			r.Fatalf("%d decisions are the same, %d are not, of %d alerts", got.Same, got.Otherwise, len(lines))
		}
	})
}

// servedUnarmed is the store of a daemon that has only observed the story of the stolen token.
func servedUnarmed(t *testing.T, set *escalation.RuleSet) Kept {
	t.Helper()
	kept, err := sqlite.OpenReader(serve(t, oneCluster(), set, stolen(t), rand.New(rand.NewPCG(1, 0))))
	must(t, err)
	t.Cleanup(func() { _ = kept.Close() })
	return kept
}

// A daemon that only observed has used no budget and begun no cooldown. An armed one would have.
func TestWhatWouldHaveBeenDoneUsesBudgetsAndCooldowns(t *testing.T) {
	t.Parallel()
	set := defaultRules(t)
	got := try(t, Trial{Config: oneCluster(), Rules: []*escalation.RuleSet{set}, Kept: servedUnarmed(t, set)}, stolen(t)).Results[0]
	if first := got.Done[0]; first.Action != escalation.Revoke || first.Times != 1 {
		t.Errorf("one token: %s, %d times", first.Action, first.Times)
	}
}

// The daemon has kept what its own rules had found before the files begin. That is no difference between two sets.
func TestARuleThatNeverMatchesMakesNoDifference(t *testing.T) {
	t.Parallel()
	set := defaultRules(t)
	more, err := escalation.Compile("more", append(set.Rules(), escalation.Rule{Name: "never", When: "false"}))
	must(t, err)
	trial, lines := Trial{Config: oneCluster(), Rules: []*escalation.RuleSet{set, more}, Kept: servedUnarmed(t, set)}, stolen(t)
	for _, trial.AsSet = range []bool{false, true} {
		for _, from := range []int{0, 200, 240, 260} {
			if got := try(t, trial, lines[from:]).Difference; len(got.First)+len(got.Second) > 0 {
				t.Errorf("from line %d, as set %t: %+v", from, trial.AsSet, got)
			}
		}
	}
}

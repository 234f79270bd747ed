// Package arming keeps track of the responding rules that a site has accepted. It must never accept a rule for an
// action that was armed before, unless an operator asks for that.
package arming

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// Record is the site's acceptance. It outlives a reload, and is safe for concurrent use.
type Record struct {
	store *store.Store

	writing  sync.Mutex // held while the store is written, so that decisions never wait for it
	mu       sync.Mutex
	accepted rules.Acceptance
}

// Open reads the record. For the store of a release that kept none, it accepts the rules that this release had armed.
func Open(ctx context.Context, s *store.Store, set *rules.Set, decide config.Decide) (*Record, error) {
	r := &Record{store: s}
	text, found, err := s.AcceptedRules(ctx)
	if err != nil {
		return nil, err
	}
	if found {
		r.accepted, err = rules.DecodeAcceptance(text)
		return r, err
	}
	last, upgraded, err := s.LastEntry(ctx, ledger.Configured)
	if err != nil {
		return nil, err
	}
	accepted := rules.Acceptance{}
	if upgraded {
		earlier, err := earlierRules(ctx, s.Reader(), last.Sums["rules"], set)
		if err != nil {
			return nil, fmt.Errorf("read the rules from before the upgrade: %w", err)
		}
		accepted = accepted.Adopt(earlier, slices.Concat(armedIn(last), decide.Armed()))
	}
	return r, r.save(ctx, accepted)
}

// armedIn reads the modes of a ledger entry, as 0.1.0 and 0.2.0 wrote them: "seal armed, revoke observe, disable observe".
func armedIn(entry ledger.Entry) (armed []escalation.Action) {
	for action := escalation.Revoke; action <= escalation.Seal; action++ {
		if slices.Contains(strings.Split(entry.Outcome, ", "), action.String()+" armed") {
			armed = append(armed, action)
		}
	}
	return armed
}

// earlierRules finds the rules with a hash. A daemon stores them only when it decides about an alert.
func earlierRules(ctx context.Context, kept *store.Reader, hash string, today *rules.Set) ([]escalation.Rule, error) {
	if earlier, found := today.WithHash(hash); found {
		return earlier, nil
	}
	text, found, err := kept.RuleSet(ctx, hash)
	if err == nil && !found {
		text, found, err = kept.LastRuleSet(ctx)
	}
	if err != nil || !found {
		return today.OfFirstRelease(), err
	}
	earlier, err := escalation.Read(text)
	if err != nil {
		return nil, err
	}
	return earlier.Rules(), nil
}

func (r *Record) current() rules.Acceptance {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.accepted
}

func (r *Record) save(ctx context.Context, accepted rules.Acceptance, entries ...ledger.Entry) error {
	text, err := accepted.Encode()
	if err != nil {
		return err
	}
	if err := r.store.KeepAcceptedRules(ctx, text, entries...); err != nil {
		return fmt.Errorf("store the accepted rules: %w", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.accepted = accepted
	return nil
}

// Rules is the rule set of one configuration, with the retired rules that the site keeps.
type Rules struct {
	Set *rules.Set

	record *Record
	armed  []escalation.Action
	all    []escalation.Rule
}

// For returns the rules that decide under a configuration. It stores nothing.
func (r *Record) For(set *rules.Set, decide config.Decide) (*Rules, error) {
	kept, err := set.Keeping(r.current())
	if err != nil {
		return nil, err
	}
	return &Rules{Set: kept, record: r, armed: decide.Armed(), all: kept.RuleSet.Rules()}, nil
}

// Adopt accepts the rules of each action that is armed for the first time. Call it when the configuration takes effect.
func (r *Rules) Adopt(ctx context.Context) error {
	r.record.writing.Lock()
	defer r.record.writing.Unlock()
	before := r.record.current()
	after := before.Adopt(r.all, r.armed)
	if maps.EqualFunc(before, after, slices.Equal) {
		return nil
	}
	return r.record.save(ctx, after)
}

// Unaccepted names the rules that would respond if they were accepted.
func (r *Rules) Unaccepted() []string {
	var names []string
	for _, rule := range r.pending() {
		names = append(names, rule.Name)
	}
	return names
}

func (r *Rules) pending() []escalation.Rule {
	live := rules.Acceptance{}.Adopt(nil, r.armed)
	return live.Pending(r.record.current().Pending(r.all))
}

// Accept lets some unaccepted rules respond from now on.
func (r *Rules) Accept(ctx context.Context, names []string, by string) error {
	r.record.writing.Lock()
	defer r.record.writing.Unlock()
	chosen := slices.DeleteFunc(r.pending(), func(rule escalation.Rule) bool { return !slices.Contains(names, rule.Name) })
	entry := ledger.Entry{
		Kind: ledger.Armed, At: time.Now(), By: by, Sums: map[string]string{"rules": r.Set.Hash()},
		Text: by + " accepted these responding rules: " + strings.Join(names, ", "),
	}
	return r.record.save(ctx, r.record.current().Accept(chosen), entry)
}

// Report adds the unaccepted rules, and the references that can never match.
func (r *Rules) Report(report *catalog.Report) {
	if names := r.Unaccepted(); len(names) > 0 {
		report.Add(catalog.RulesNotAccepted, "", "these responding rules are new, and only page: %s", strings.Join(names, ", "))
	}
	if dead := r.Set.DeadReferences(); len(dead) > 0 {
		report.Add(catalog.RuleReferenceDead, "", "%s, line %d: %s", dead[0].File, dead[0].Line, dead[0].Text)
	}
}

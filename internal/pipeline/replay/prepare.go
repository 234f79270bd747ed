package replay

import (
	"context"
	"errors"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/store"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/wazuh/manager"
)

// NewTrial reads the rules to try: those of the configuration, or else each of some lists of sets and files, with
// commas between them.
func NewTrial(cfg config.Config, lists []string) (Trial, error) {
	t := Trial{Config: cfg}
	if installed, err := manager.RulesAt(cfg.Wazuh.Home); err == nil {
		t.Meaning = installed.Base.Meaning
	}
	wanted := [][]string{cfg.Decide.Rules}
	if len(lists) > 0 {
		wanted = nil
	}
	for _, list := range lists {
		wanted = append(wanted, strings.Split(list, ","))
	}
	for _, names := range wanted {
		set, err := rules.Load(rules.ReadFile, names...)
		if err != nil {
			return t, err
		}
		t.Rules = append(t.Rules, set.RuleSet)
	}
	return t, nil
}

// AskStore has the store of a daemon, which may run, tell who acted, until it is closed. Where there is no store, or
// none that this user may read, the records alone tell it. That there is none is no error.
func (t *Trial) AskStore(ctx context.Context) (done func(), err error) {
	kept, err := engines.OpenReader(ctx, t.Config.Store)
	switch {
	case errors.Is(err, store.ErrNone):
		return func() {}, nil
	case err != nil:
		return func() {}, err
	}
	t.Kept = kept
	return func() { _ = kept.Close() }, nil // it was only read
}

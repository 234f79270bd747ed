package pipeline

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vaultlookup"
)

// staff is a Vault in which entity e-NAME has the name NAME. The tokens of admin and root are root-equivalent.
type staff struct {
	away, onlyEntities bool
	surname            string // follows each name, which then differs from the accessor
}

func (v *staff) FromCache(_ string, a *alert.Alert, _ bool) (identity.Identity, bool) {
	return vaultlookup.FromRecord(a), a.Record != nil
}

func (v *staff) Ask(_ context.Context, _ string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	who := vaultlookup.FromRecord(a)
	if who.Why = identity.ReasonTimeout; v.away {
		return who
	}
	who.Rung, who.Confidence = identity.RungEntity, identity.Confirmed
	if who.Entity.Name, who.Entity.Confirmed = strings.TrimPrefix(who.Entity.ID, "e-")+v.surname, true; v.onlyEntities {
		return who
	}
	who.Rung, who.Why = identity.RungAccessor, identity.ReasonNone
	if who.Accessor == "admin" || who.Accessor == "root" {
		who.Reach = &identity.Reach{Powers: []string{identity.PowerRoot}}
	}
	return who
}

// detection is a request with the alert that it raises.
type detection struct {
	rule, row       string
	level           int
	operation, path string
}

var (
	removesAudit  = detection{"100700", "a1", 14, "delete", "sys/audit/old"}
	addsPlugin    = detection{"100775", "c11", 14, "update", "sys/plugins/catalog/secret/x"}
	takesSnapshot = detection{"100755", "b9", 8, "read", "sys/storage/raft/snapshot"}
	generatesRoot = detection{"100736", "b3", 15, "update", "sys/generate-root/update"}
	readsAsRoot   = detection{"100730", "b1", 12, "read", "secret/data/x"}
)

// doing is a request that comes after a pause. Its record is dated ahead by so much.
type doing struct {
	after time.Duration
	who   string // accessor, policy and name of the entity
	what  detection
	ahead time.Duration
}

func (d doing) line(w *world) string {
	w.clock.pass(d.after)
	at := w.clock.now().Add(d.ahead)
	id := fmt.Sprint(d.who, d.what.row, at.Unix())
	record := fmt.Sprintf(`{"auth":{"accessor":%[1]q,"entity_id":"e-%[1]s","policies":[%[1]q],"token_policies":[%[1]q]},`+
		`"request":{"id":%q,"operation":%q,"path":%q,"remote_address":"10.0.0.9"},"time":%q,"type":"response"}`,
		d.who, id, d.what.operation, d.what.path, at.Format(time.RFC3339Nano))
	return fmt.Sprintf(`{"timestamp":%q,"rule":{"level":%d,"description":"d","id":%q,"groups":["vault","vault_%s"]},"agent":{"id":"001","name":"vault-1"},`+
		`"manager":{"name":"m"},"id":"1.%s","full_log":%q,"decoder":{"name":"vault-audit"},"location":"/var/log/vault_audit.log"}`,
		w.clock.now().Format("2006-01-02T15:04:05.000-0700"), d.what.level, d.what.rule, d.what.row, id, record)
}

func TestWhichPairsOfSignalsSeal(t *testing.T) {
	t.Parallel()
	var nothing declared.Declared
	ending := declared.Declared{Windows: []declared.Window{{Name: "m", Cron: "0 14 * * *", Length: 40 * time.Minute}}} // within 20 s
	protected := declared.Declared{Protected: []declared.Who{"admin"}}
	elsewhere := declared.Declared{Networks: []declared.Network{{Name: "dc", CIDRs: []declared.Addresses{declared.Addresses(netip.MustParsePrefix("10.20.0.0/16"))}}}}
	blinds, takesPower := doing{0, "admin", removesAudit, 0}, doing{0, "admin", addsPlugin, 0}
	for name, c := range map[string]struct {
		declared declared.Declared
		story    []doing
		seals    int
	}{
		"one actor, hours apart":          {nothing, []doing{blinds, {6 * time.Hour, "admin", addsPlugin, 0}}, 1},
		"two actors, minutes apart":       {nothing, []doing{blinds, {time.Minute, "ci", addsPlugin, 0}}, 1},
		"an old copy in between":          {nothing, []doing{blinds, {0, "admin", removesAudit, -48 * time.Hour}, takesPower}, 1},
		"a new root token from outside":   {elsewhere, []doing{{0, "holder", generatesRoot, 0}, {time.Minute, "root", readsAsRoot, 0}}, 1},
		"both after maintenance":          {ending, []doing{{time.Minute, "admin", removesAudit, 0}, takesPower}, 1},
		"a root token from outside alone": {elsewhere, []doing{{0, "root", readsAsRoot, 0}}, 0},
		"the day after maintenance":       {ending, []doing{blinds, takesPower, {18 * time.Hour, "admin", takesSnapshot, 0}}, 0},
		"root from home after maintenance": {
			declared.Declared{Windows: ending.Windows, Networks: elsewhere.Networks},
			[]doing{{0, "root", removesAudit, 0}, {0, "root", addsPlugin, 0}, {time.Hour, "root", readsAsRoot, 0}}, 0,
		},
		"maintenance that is read late":        {ending, []doing{{time.Minute, "admin", removesAudit, -time.Minute}, {0, "admin", addsPlugin, -time.Minute}}, 0},
		"the first is dated ahead":             {nothing, []doing{{0, "other", removesAudit, 8 * time.Hour}, {6 * time.Hour, "admin", addsPlugin, 0}}, 0},
		"the first is a protected actor's":     {protected, []doing{blinds, {time.Minute, "ci", addsPlugin, 0}}, 0},
		"one channel, and last night's backup": {nothing, []doing{{0, "admin", takesSnapshot, 0}, {20 * time.Hour, "ops", removesAudit, 0}, {0, "ops", addsPlugin, 0}}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, func(cfg *config.Config) {
				cfg.Decide.Rules, cfg.Decide.StaleAfter, cfg.Declared = config.RuleSets{"default"}, config.Default().Decide.StaleAfter, c.declared
			})
			w.deps.Resolver = new(staff)
			var last escalation.Decision
			for _, d := range c.story {
				last = w.handle(t, d.line(w)).Decided[0].Decision
			}
			if n := len(w.intents(t)); n != c.seals {
				t.Errorf("seals: %d, want %d; the last decision: %+v", n, c.seals, last)
			}
		})
	}
}

// The server's log tells of the same removal as the audit record, and names nobody.
func TestTheServersLineAboutExcusedWorkIsNoSign(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		declared declared.Declared
		apart    time.Duration // of the record and the line
		seals    int
	}{
		"nothing is declared": {declared.Declared{}, 0, 1},
		"a protected actor":   {declared.Declared{Protected: []declared.Who{"admin"}}, 0, 0},
		"a job":               {declared.Declared{Jobs: []declared.Job{{Name: "terraform", Entity: "admin"}}}, 0, 0},
		"a ceremony":          {declared.Declared{Ceremonies: []declared.Ceremony{{Until: recordedAt.Add(time.Hour), Who: []declared.Who{"admin"}}}}, 0, 0},
		"another removal":     {declared.Declared{Protected: []declared.Who{"admin"}}, 2 * time.Minute, 1},
	} {
		for _, lineFirst := range []bool{false, true} {
			w := newWorld(t, func(cfg *config.Config) { cfg.Decide.Rules, cfg.Declared = config.RuleSets{"default"}, c.declared })
			w.deps.Resolver = new(staff)
			lines := []string{doing{who: "admin", what: removesAudit}.line(w)}
			w.clock.pass(c.apart)
			at := w.clock.now().Format("2006-01-02T15:04:05.000-0700")
			lines = append(lines, fmt.Sprintf(`{"timestamp":%[1]q,"rule":{"level":14,"description":"d","id":"100701","groups":["vault","vault_a1"]},`+
				`"agent":{"id":"001","name":"vault-1"},"manager":{"name":"m"},"id":"1.1","decoder":{"name":"vault-operational"},"location":"/var/log/vault/vault.log",`+
				`"full_log":"%[1]s [INFO]  core: disabled audit backend: path=old/"}`, at))
			if lineFirst {
				slices.Reverse(lines)
			}
			for _, line := range lines {
				w.handle(t, line)
			}
			w.handle(t, doing{time.Minute, "root", addsPlugin, 0}.line(w))
			if n := len(w.intents(t)); n != c.seals {
				t.Errorf("%s, the line first: %t: seals: %d, want %d", name, lineFirst, n, c.seals)
			}
		}
	}
}

// logged is the alert about a line that the server's log has now.
func logged(w *world, what detection, message string) string {
	return fmt.Sprintf(`{"timestamp":%[1]q,"rule":{"level":%d,"description":"d","id":%q,"groups":["vault","vault_%s"]},`+
		`"agent":{"id":"001","name":"vault-1"},"manager":{"name":"m"},"id":"1.1","decoder":{"name":"vault-operational"},"location":"/var/log/vault/vault.log",`+
		`"full_log":"%[1]s [INFO]  core: %[5]s"}`, w.clock.now().Format(alert.TimeLayout), what.level, what.rule, what.row, message)
}

// Vault allows the removal of a device that is gone, and its log says nothing then.
func TestTheServersLineStaysExcusedWhenTheWorkIsRepeated(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(cfg *config.Config) {
		cfg.Decide.Rules, cfg.Declared.Jobs = config.RuleSets{"default"}, []declared.Job{{Name: "terraform", Entity: "admin"}}
	})
	w.deps.Resolver = new(staff)
	w.handle(t, doing{who: "admin", what: removesAudit}.line(w))
	w.handle(t, logged(w, detection{rule: "100701", row: "a1", level: 14}, "disabled audit backend: path=old/"))
	w.handle(t, doing{2 * time.Minute, "admin", removesAudit, 0}.line(w))
	w.handle(t, doing{time.Minute, "root", addsPlugin, 0}.line(w))
	if n := len(w.intents(t)); n != 0 {
		t.Errorf("seals: %d", n)
	}
}

func TestARefusedAuditDeviceIsNoPairWithAnOldPlugin(t *testing.T) {
	t.Parallel()
	for apart, seals := range map[time.Duration]int{5 * time.Minute: 1, 8 * time.Hour: 0} {
		w := newWorld(t, func(cfg *config.Config) { cfg.Decide.Rules = config.RuleSets{"default"} })
		w.deps.Resolver = new(staff)
		w.handle(t, doing{who: "root", what: addsPlugin}.line(w))
		w.clock.pass(apart)
		w.handle(t, logged(w, detection{rule: "100704", row: "a3", level: 13}, "enable audit mount failed"))
		w.handle(t, doing{time.Minute, "root", readsAsRoot, 0}.line(w))
		if n := len(w.intents(t)); n != seals {
			t.Errorf("%v apart: seals: %d, want %d", apart, n, seals)
		}
	}
}

func TestWorkIsExcusedWhenVaultNamesAProtectedActorLate(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(cfg *config.Config) {
		cfg.Decide.Rules, cfg.Declared.Protected = config.RuleSets{"default"}, []declared.Who{"admin smith"}
	})
	vault := &staff{away: true, surname: " smith"}
	w.deps.Resolver = vault
	w.handle(t, doing{who: "admin", what: removesAudit}.line(w))
	vault.away = false
	w.again(t, true)
	w.handle(t, doing{time.Minute, "root", addsPlugin, 0}.line(w))
	if n := len(w.intents(t)); n != 0 {
		t.Errorf("seals: %d", n)
	}
}

func TestASealWaitsForTheNameOfAnActorWhoMayBeProtected(t *testing.T) {
	t.Parallel()
	for protected, want := range map[declared.Who][2]int{"admin": {0, 0}, "other": {0, 1}, "11111111-2222-3333-4444-555555555555": {1, 0}} {
		w := armedWith(t, "rules: [{name: mine, when: 'rule.level >= 14', action: seal, alone: true}]", func(cfg *config.Config) {
			cfg.Declared.Protected = []declared.Who{protected}
		})
		vault := &staff{away: true}
		w.deps.Resolver = vault
		w.handle(t, doing{who: "admin", what: removesAudit}.line(w))
		atOnce := len(w.intents(t))
		vault.away = false
		w.again(t, true)
		if got := [2]int{atOnce, len(w.intents(t))}; got != want {
			t.Errorf("%s is protected: seals at once and later: %v, want %v", protected, got, want)
		}
	}
}

func TestALateIdentityRaisesADisableToASeal(t *testing.T) {
	t.Parallel()
	w := armedWith(t, `rules:
  - {name: first, when: 'rule.level >= 14', action: disable, for: 1h}
  - {name: then, when: 'rule.level >= 14 and actor.kind == "root"', action: seal, alone: true}`,
		func(cfg *config.Config) { cfg.Clusters[0].Responder = "/token" })
	vault := &staff{onlyEntities: true}
	w.deps.Resolver = vault
	w.handle(t, doing{who: "admin", what: removesAudit}.line(w))
	vault.onlyEntities = false
	w.again(t, true)
	if disables, seals := len(w.intentsTo(t, escalation.Disable)), len(w.intents(t)); disables != 1 || seals != 1 {
		t.Errorf("intents to disable: %d, to seal: %d", disables, seals)
	}
}

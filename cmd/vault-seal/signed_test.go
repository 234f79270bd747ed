package main

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/platform/exit"
	signing "custom-vault/internal/respond/order"
)

func keyOf(letter string) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed([]byte(strings.Repeat(letter, ed25519.SeedSize)))
}

// trust gives the host the public keys of a manager, and the id 001.
func (a *agent) trust(t *testing.T, settings string, keys ...ed25519.PrivateKey) {
	t.Helper()
	var text []byte
	for _, key := range keys {
		public, err := signing.PublicText(key.Public().(ed25519.PublicKey))
		if err != nil {
			t.Fatal(err)
		}
		text = append(text, public...)
	}
	a.write(t, "order.pub", string(text), 0o644)
	if err := os.MkdirAll(filepath.Join(a.home, "etc"), 0o750); err != nil {
		t.Fatal(err)
	}
	a.write(t, "etc/client.keys", "001 vault-1 any 0123456789abcdef\n", 0o640)
	a.reconfigure(t, "timeout: 5s", "timeout: 5s\norder_keys: "+a.home+"/order.pub\n"+settings)
}

// signed is an order as enrich makes it.
func signed(t *testing.T, key ed25519.PrivateKey, change ...func(*signing.Order)) string {
	t.Helper()
	now := time.Now()
	o := signing.Order{Plan: "plan-1", Step: 1, Cluster: "production", Agent: "001", Action: signing.Seal, Expires: now.Add(time.Minute), Fence: now.UnixMilli()}
	for _, f := range change {
		f(&o)
	}
	text, err := o.Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// lineOf is what execd writes for it.
func lineOf(arguments ...string) string {
	list, _ := json.Marshal(arguments)
	return fmt.Sprintf(`{"version":1,"origin":{"name":null,"module":"wazuh-execd"},"command":"add","parameters":{"extra_args":%s,"alert":{},"program":"active-response/bin/vault-seal"}}`+"\n", list)
}

func (a *agent) remove(t *testing.T, name string) {
	t.Helper()
	if err := os.Remove(filepath.Join(a.home, name)); err != nil {
		t.Fatal(err)
	}
}

func (a *agent) lastReport(t *testing.T) string {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(a.report(t)), "\n")
	return lines[len(lines)-1]
}

func TestASignedOrderIsObeyedOnce(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.trust(t, "unsigned: refuse\ncluster: production", keyOf("a"))
	order := signed(t, keyOf("a"))
	if code := a.run(t, lineOf("plan=plan-1", "order="+order)); code != 0 {
		t.Fatalf("exit code %d: %s", code, a.report(t))
	}
	a.wantReport(t, "SUCCESS", " - sealed plan=plan-1 node=vault-1 ms=", "")
	a.vault.Seal(false) // the key holders have unsealed it
	if code := a.run(t, lineOf("plan=plan-1", "order="+order)); code != exit.Held {
		t.Errorf("the same line again: exit code %d", code)
	}
	if last := a.lastReport(t); !strings.Contains(last, "REFUSED - the order does nothing: this host has had it before") || !strings.Contains(last, "plan=plan-1 node=none") {
		t.Errorf("the report ends with %q", last)
	}
	repeated := signed(t, keyOf("a"), func(o *signing.Order) { o.Step, o.Fence = 2, o.Fence+1000 })
	if code := a.run(t, lineOf("plan=plan-1", "order="+repeated)); code != 0 || !strings.Contains(a.lastReport(t), "INFO - nothing to do: this plan was obeyed before") {
		t.Errorf("the plan's next order: exit code %d, %s", code, a.lastReport(t))
	}
	if n := a.vault.Count("sys/seal"); n != 1 {
		t.Errorf("%d requests to seal", n)
	}
}

func TestOrdersThatDoNothing(t *testing.T) {
	t.Parallel()
	with := func(change func(*signing.Order)) func(*testing.T) []string {
		return func(t *testing.T) []string {
			t.Helper()
			return []string{"plan=plan-1", "order=" + signed(t, keyOf("a"), change)}
		}
	}
	for name, c := range map[string]struct {
		arguments func(*testing.T) []string
		text      string
		fields    string
	}{
		"forged": {func(t *testing.T) []string { return []string{"plan=plan-1", "order=" + signed(t, keyOf("x"))} }, "no key of this host has signed it", "plan=none"},
		"changed in one byte": {func(t *testing.T) []string {
			return []string{"order=" + strings.Replace(signed(t, keyOf("a")), "production", "Production", 1)}
		}, "no key of this host has signed it", "plan=none"},
		"not an order":        {func(*testing.T) []string { return []string{"order=x"} }, "not written as a signed order", "plan=none"},
		"expired":             {with(func(o *signing.Order) { o.Expires = time.Now().Add(-time.Minute) }), "it expired 1m", "plan=plan-1"},
		"for another agent":   {with(func(o *signing.Order) { o.Agent = "002" }), "it is for agent 002", "plan=plan-1"},
		"for another cluster": {with(func(o *signing.Order) { o.Cluster = "test" }), "it is for cluster test", "plan=plan-1"},
		"unsigned":            {func(*testing.T) []string { return []string{"plan=plan-1"} }, "nobody has signed it", "plan=plan-1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			a.trust(t, "unsigned: refuse\ncluster: production", keyOf("a"))
			if code := a.run(t, lineOf(c.arguments(t)...)); code != exit.Held {
				t.Errorf("exit code %d", code)
			}
			a.wantReport(t, "REFUSED", c.text, c.fields)
			if got := a.vault.Requests(); len(got) != 0 {
				t.Errorf("Vault was asked: %+v", got)
			}
		})
	}
}

// An order that waited in execd's queue while a later plan was carried out.
func TestAnOrderOfAnEarlierPlanDoesNothing(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.trust(t, "", keyOf("a"))
	earlier := signed(t, keyOf("a"))
	if code := a.run(t, lineOf("order="+signed(t, keyOf("a"), func(o *signing.Order) { o.Plan, o.Fence = "plan-2", o.Fence+1 }))); code != 0 {
		t.Fatalf("exit code %d: %s", code, a.report(t))
	}
	a.vault.Seal(false)
	if code := a.run(t, lineOf("order="+earlier)); code != exit.Held || !strings.Contains(a.lastReport(t), "a later plan has reached this host before") {
		t.Errorf("exit code %d, %s", code, a.lastReport(t))
	}
}

func TestAnOrderThatFailedIsObeyedWhenTheManagerRepeatsIt(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.trust(t, "", keyOf("a"))
	a.write(t, "token", "hvs.wrong\n", 0o600)
	first := signed(t, keyOf("a"))
	if code := a.run(t, lineOf("order="+first)); code == 0 {
		t.Fatal("it succeeded with a wrong token")
	}
	a.write(t, "token", ownToken+"\n", 0o600)
	o, _, err := signing.Verify(first, []ed25519.PublicKey{keyOf("a").Public().(ed25519.PublicKey)})
	if err != nil {
		t.Fatal(err)
	}
	second := signed(t, keyOf("a"), func(next *signing.Order) { next.Fence, next.Step = o.Fence, 2 })
	if code := a.run(t, lineOf("order="+second)); code != 0 || !strings.Contains(a.lastReport(t), "SUCCESS - sealed plan=plan-1") {
		t.Errorf("exit code %d, %s", code, a.lastReport(t))
	}
}

func TestDuringARotationBothKeysCount(t *testing.T) {
	t.Parallel()
	for _, letter := range []string{"a", "b"} {
		a := newAgent(t)
		a.trust(t, "unsigned: refuse", keyOf("a"), keyOf("b"))
		if code := a.run(t, lineOf("order="+signed(t, keyOf(letter)))); code != 0 {
			t.Errorf("key %s: exit code %d, %s", letter, code, a.report(t))
		}
	}
}

func TestUnsignedOrders(t *testing.T) {
	t.Parallel()
	const told = "UNSIGNED - the order was obeyed although nobody has signed it plan=none"
	for name, c := range map[string]struct {
		settings string
		without  bool // order.pub is not there
		code     int
		told     bool
	}{
		"by default they are obeyed and told": {"", false, 0, true},
		"warn":                                {"unsigned: warn", false, 0, true},
		"accept":                              {"unsigned: accept", false, 0, false},
		"refuse":                              {"unsigned: refuse", false, exit.Held, false},
		"without keys all is as before":       {"", true, 0, false},
		"refuse, though nothing could be checked": {"unsigned: refuse", true, exit.Held, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			a.trust(t, c.settings, keyOf("a"))
			if c.without {
				if err := os.Remove(filepath.Join(a.home, "order.pub")); err != nil {
					t.Fatal(err)
				}
			}
			if code := a.run(t, lineOf()); code != c.code || strings.Contains(a.report(t), told) != c.told {
				t.Errorf("exit code %d, %s", code, a.report(t))
			}
			if sealed := a.vault.Count("sys/seal") == 1; sealed != (c.code == 0) {
				t.Errorf("sealed: %t", sealed)
			}
		})
	}
}

// The manager was upgraded and signs, the node has no order.pub yet.
func TestWithoutAPublicKeyASignedOrderIsObeyedAsBefore(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	if code := a.run(t, lineOf("plan=plan-1", "order="+signed(t, keyOf("a")))); code != 0 {
		t.Errorf("exit code %d", code)
	}
	a.wantReport(t, "SUCCESS", " - sealed plan=plan-1 node=vault-1 ms=", "")
}

func TestAFileOfKeysThatCannotBeUsedKeepsNoVaultOpen(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		content string
		mode    os.FileMode
		why     string
	}{"that others can change": {"", 0o666, "0666"}, "without a key": {"", 0o644, "holds no public key"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			a.trust(t, "", keyOf("a"))
			a.write(t, "order.pub", c.content, c.mode)
			if code := a.run(t, lineOf("plan=plan-1", "order="+signed(t, keyOf("a")))); code != exit.Failed {
				t.Errorf("exit code %d", code)
			}
			for _, part := range []string{"SUCCESS - sealed", "UNSIGNED - the order was obeyed although its signature could not be checked", "ERROR - signatures of orders cannot be checked: ", c.why} {
				if !strings.Contains(a.report(t), part) {
					t.Errorf("no %q in %s", part, a.report(t))
				}
			}
		})
	}
}

func TestAHostThatDoesNotKnowItsAgentObeysNoSignedOrder(t *testing.T) {
	t.Parallel()
	for name, content := range map[string]string{"empty": "", "of a removed agent": "!001 vault-1 any 0123456789abcdef\n"} {
		a := newAgent(t)
		a.trust(t, "", keyOf("a"))
		a.write(t, "etc/client.keys", content, 0o640)
		if code := a.run(t, lineOf("order="+signed(t, keyOf("a")))); code != exit.Held {
			t.Errorf("%s: exit code %d", name, code)
		}
		a.wantReport(t, "REFUSED", "which agent this host has is not known", "plan=plan-1")
		if strings.Contains(a.report(t), "0123456789abcdef") {
			t.Errorf("the report tells the agent's key")
		}
	}
}

func asDrill(o *signing.Order) { o.Action = signing.Drill }

func TestADrillDoesAllButTheSeal(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(*testing.T, *agent)
		code    int
		level   string
		text    string
	}{
		"ready":                       {func(*testing.T, *agent) {}, 0, "DRILL", "would have sealed this node"},
		"without a key to check with": {func(t *testing.T, a *agent) { a.remove(t, "order.pub") }, 0, "DRILL", "would have sealed this node"},
		"a token that is not valid": {func(_ *testing.T, a *agent) { a.vault.RevokeOwn(ownToken) }, 1, "UNREADY",
			"would not have sealed this node: token: the sealer's token is not valid"},
		"a token that may not seal": {func(_ *testing.T, a *agent) { a.vault.Reach(ownAccessor, "sys/seal", "update") }, 1, "UNREADY",
			"permission: the sealer's token may not seal: its policy needs update and sudo on sys/seal"},
		"a token that others can read": {func(t *testing.T, a *agent) { a.write(t, "token", ownToken, 0o644) }, 1, "UNREADY", "0644"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			a.trust(t, "", keyOf("a"))
			a.vault.Reach(ownAccessor, "sys/seal", "sudo", "update")
			c.prepare(t, a)
			if code := a.run(t, lineOf("plan=plan-1", "order="+signed(t, keyOf("a"), asDrill))); code != c.code {
				t.Errorf("exit code %d", code)
			}
			a.wantReport(t, c.level, c.text, "plan=plan-1 node=vault-1")
			if n := a.vault.Count("sys/seal"); n != 0 {
				t.Errorf("%d requests to seal", n)
			}
		})
	}
}

// After a drill the host obeys the same plan's order, and an earlier one's: a drill is no step of a seal.
func TestADrillIsNotRemembered(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.trust(t, "unsigned: refuse", keyOf("a"))
	seal := signed(t, keyOf("a"))
	rehearsal := signed(t, keyOf("a"), asDrill, func(o *signing.Order) { o.Fence += 1000 })
	for range 2 {
		a.run(t, lineOf("order="+rehearsal))
	}
	if code := a.run(t, lineOf("order="+seal)); code != 0 || !strings.Contains(a.lastReport(t), "SUCCESS - sealed plan=plan-1") {
		t.Errorf("exit code %d, %s", code, a.lastReport(t))
	}
	if code := a.run(t, lineOf("order="+signed(t, keyOf("x"), asDrill))); code != exit.Held {
		t.Errorf("a forged drill: exit code %d", code)
	}
}

func TestADrillWithoutASignatureSealsNothing(t *testing.T) {
	t.Parallel()
	for _, argument := range []string{"check", "drill", "order=v1:::::drill"} {
		for _, policy := range []string{"", "warn", "refuse"} {
			a := newAgent(t)
			if policy != "" {
				a.trust(t, "unsigned: "+policy, keyOf("a"))
			}
			code := a.run(t, lineOf("plan=plan-1", argument))
			if a.vault.Count("sys/seal") > 0 || (code == exit.Held) != (policy == "refuse") {
				t.Errorf("%s, policy %q: exit code %d, %s", argument, policy, code, a.report(t))
			}
		}
	}
}

// A clock that is ahead refuses every order. One that is behind seals, and accepts old orders for too long.
func TestADrillFindsAClockThatIsOff(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.trust(t, "", keyOf("a"))
	by := func(off time.Duration) func(*signing.Order) {
		return func(o *signing.Order) { o.Expires = o.Expires.Add(off) }
	}
	for _, off := range []time.Duration{-time.Hour, time.Hour} {
		if code := a.run(t, lineOf("order="+signed(t, keyOf("a"), asDrill, by(off)))); code != exit.Held || !strings.Contains(a.lastReport(t), "clock") {
			t.Errorf("%s: exit code %d, %s", off, code, a.lastReport(t))
		}
	}
	if code := a.run(t, lineOf("order="+signed(t, keyOf("a"), by(time.Hour)))); code == exit.Held {
		t.Errorf("a clock that is behind keeps Vault open: %s", a.lastReport(t))
	}
}

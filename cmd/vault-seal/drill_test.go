package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"custom-vault/internal/respond/sealer"
	"custom-vault/test/testbed"
)

func (s *serving) useAppRole(t *testing.T) {
	s.write(t, "secret-id", "secret-1\n", 0o600)
	s.reconfigure(t, "timeout: 5s", "timeout: 5s\napprole: {role_id: role-1, secret_id_file: "+s.home+"/secret-id}")
}

func (s *serving) acceptLogin(capabilities ...string) {
	s.vault.Own("hvs.FRESHtokenFRESHtoken", "FreshAccessor", map[string]any{"ttl": 864000, "period": 864000})
	s.vault.Role("role-1", "secret-1", "hvs.FRESHtokenFRESHtoken")
	s.vault.Reach("FreshAccessor", "sys/seal", capabilities...)
}

// holdLock takes the lock of orders as another process would.
func (s *serving) holdLock(t *testing.T, how int) {
	dir := filepath.Join(s.home, sealer.DefaultMemoryDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	file, err := os.Create(filepath.Join(dir, "lock"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	if err := syscall.Flock(int(file.Fd()), how); err != nil {
		t.Fatal(err)
	}
}

func TestADrillPassesOnlyWhereASealSucceeds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(*testing.T, *serving)
		seals   bool
	}{
		"all is well": {func(*testing.T, *serving) {}, true},
		"a login replaces a dead token": {func(t *testing.T, s *serving) {
			s.vault.RevokeOwn(ownToken)
			s.useAppRole(t)
			s.acceptLogin("sudo", "update")
		}, true},
		"another drill hangs":    {func(t *testing.T, s *serving) { s.holdLock(t, syscall.LOCK_SH) }, true},
		"an earlier order hangs": {func(t *testing.T, s *serving) { s.holdLock(t, syscall.LOCK_EX) }, false},
		"a dead token and a destroyed secret id": {func(t *testing.T, s *serving) {
			s.vault.RevokeOwn(ownToken)
			s.useAppRole(t)
		}, false},
		"neither a token nor a secret id": {func(t *testing.T, s *serving) {
			s.useAppRole(t)
			s.remove(t, "token")
			s.remove(t, "secret-id")
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newServing(t)
			s.vault.Reach(ownAccessor, "sys/seal", "sudo", "update")
			c.prepare(t, s)
			s.start(t)
			want := map[bool]string{true: "DRILL", false: "UNREADY"}[c.seals]
			s.run(t, lineOf("order="+signed(t, keyOf("a"), asDrill)))
			wantWord(t, "a drill by Wazuh", s.lastReport(t), want)
			wantWord(t, "a direct drill", s.send(t, signed(t, keyOf("a"), asDrill, forNode)), want)
			s.wantSeals(t, 0)
			if said := s.send(t, signed(t, keyOf("a"), forNode)); strings.Contains(said, "SUCCESS - ") != c.seals {
				t.Errorf("the seal: %s", said)
			}
		})
	}
}

func TestADrillFailsForATokenThatWillNotSeal(t *testing.T) {
	t.Parallel()
	for says, prepare := range map[string]func(*testing.T, *serving){
		"may not seal": func(t *testing.T, s *serving) {
			s.vault.RevokeOwn(ownToken)
			s.useAppRole(t)
			s.acceptLogin("read")
		},
		"limited number of uses": func(_ *testing.T, s *serving) {
			s.vault.Token(ownAccessor, map[string]any{"ttl": 864000, "num_uses": 1})
		},
	} {
		s := newServing(t)
		s.vault.Reach(ownAccessor, "sys/seal", "sudo", "update")
		prepare(t, s)
		s.run(t, lineOf("order="+signed(t, keyOf("a"), asDrill)))
		if report := s.lastReport(t); !strings.Contains(report, "UNREADY - ") || !strings.Contains(report, says) {
			t.Errorf("want %q, got %s", says, report)
		}
	}
}

func TestReportsHaveReasonCodes(t *testing.T) {
	t.Parallel()
	s := newServing(t)
	wantReason := func(reason, line string) {
		t.Helper()
		s.run(t, line)
		testbed.Until(t, "no process goes on", func() bool { return !s.goesOn() })
		if report := s.lastReport(t); !strings.Contains(report, " reason="+reason+" ") {
			t.Errorf("want %s, got %s", reason, report)
		}
	}
	s.vault.Seal(true)
	first := lineOf("order=" + signed(t, keyOf("a")))
	wantReason("already-sealed", first)
	wantReason("repeated", first)
	wantReason("overtaken", lineOf("order="+signed(t, keyOf("a"), fenced("plan-0", 1))))
	wantReason("other", lineOf("order="+signed(t, keyOf("b"))))
	s.write(t, "halt", "", 0o644)
	wantReason("halted", first)
	wantReason("halted", order)
	wantReason("halted", lineOf("drill"))
}

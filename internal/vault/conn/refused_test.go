package conn

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/vault/vaultclient"
)

// process runs a keeper as a process of its own does, which knows only what the one before has left in dir.
func process(t *testing.T, dir string, vault *memory, source Source, span time.Duration) State {
	t.Helper()
	own, err := LoadMemory(dir, false, func(what any) { t.Error(what) })
	if err != nil {
		t.Fatal(err)
	}
	k := newKeeper(keeperOptions{Vault: vault, Source: source, Cluster: "prod", Memory: own})
	ctx, end := context.WithTimeout(context.Background(), span)
	defer end()
	k.Run(ctx)
	return k.State()
}

// Vault's records do not say whose a dead token is. Each request with it is an alarm about an unknown caller.
func TestADeadTokenIsSentOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.dead")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.good": periodic(time.Hour)}}
		for restart := range 4 {
			own := process(t, dir, vault, Source{File: file}, time.Minute)
			if n := len(vault.calls); n != 1 || own.Valid || !own.Tried || !strings.Contains(own.Problem, "invalid") {
				t.Fatalf("start %d: %d calls, %+v", restart, n, own)
			}
		}
		if err := os.Chtimes(file, time.Time{}, time.Unix(1, 0)); err != nil { // whoever writes it anew wants it to be tried
			t.Fatal(err)
		}
		for range 2 {
			if process(t, dir, vault, Source{File: file}, time.Minute); len(vault.calls) != 2 {
				t.Errorf("%d calls after the file was touched", len(vault.calls))
			}
		}
		write(t, file, "hvs.good")
		if own := process(t, dir, vault, Source{File: file}, time.Minute); !own.Valid || own.Problem != "" {
			t.Errorf("with another token: %+v", own)
		}
	})
}

func TestATokenThatHasEndedIsNotSent(t *testing.T) {
	t.Parallel()
	for name, away := range map[string]func(t *testing.T, dir string, vault *memory, source Source){
		"while the daemon was down": func(*testing.T, string, *memory, Source) { time.Sleep(2 * time.Hour) },
		"while Vault was away": func(t *testing.T, dir string, vault *memory, source Source) {
			vault.fail(vaultclient.Unreachable)
			process(t, dir, vault, source, 2*time.Hour)
			vault.fail(vaultclient.None)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, file := t.TempDir(), filepath.Join(t.TempDir(), "token")
			write(t, file, "hvs.one")
			synctest.Test(t, func(t *testing.T) {
				vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour)}}
				source := Source{File: file}
				if own := process(t, dir, vault, source, 3*time.Hour); !own.Valid {
					t.Fatalf("%+v", own)
				}
				away(t, dir, vault, source)
				calls := len(vault.calls)
				own := process(t, dir, vault, source, time.Hour)
				if n := len(vault.calls) - calls; n != 0 || own.Valid || !strings.Contains(own.Problem, "ended") {
					t.Errorf("%d calls with a token that has ended: %+v", n, own)
				}
			})
		})
	}
}

// One process that finds Vault again after its token has ended does not try it either.
func TestATokenThatEndsInAnOutageIsNotSentAfterIt(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "token")
	write(t, file, "hvs.one")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.one": periodic(time.Hour)}}
		k, _ := keep(t, vault, Source{File: file})
		time.Sleep(time.Minute)
		vault.fail(vaultclient.Unreachable)
		time.Sleep(2 * time.Hour)
		vault.fail(vaultclient.None)
		calls := len(vault.calls)
		time.Sleep(time.Hour)
		if own := k.State(); len(vault.calls) != calls || own.Valid || !strings.Contains(own.Problem, "ended") {
			t.Errorf("%d calls, %+v", len(vault.calls)-calls, own)
		}
	})
}

// Rule 100851 counts five failed logins from one address within five minutes, whoever restarts the daemon, and however
// many secret ids are tried.
func TestFailedLoginsNeverRaiseAnAlarm(t *testing.T) {
	t.Parallel()
	dir, file := t.TempDir(), filepath.Join(t.TempDir(), "secret-id")
	write(t, file, "wrong")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.a": periodic(100 * time.Hour)}, logins: map[string]string{"right": "hvs.a"}}
		source := Source{AppRole: &AppRole{Mount: "approle", RoleID: "r", SecretIDFile: file}}
		var logins []int // in each minute
		for minute := range 60 {
			if minute > 30 && minute < 45 {
				write(t, file, fmt.Sprint("wrong", minute))
			}
			before := vault.count("auth/approle/login")
			if own := process(t, dir, vault, source, time.Minute); own.Valid || own.Problem == "" {
				t.Fatalf("%+v", own)
			}
			logins = append(logins, vault.count("auth/approle/login")-before)
			within := 0
			for _, n := range logins[max(0, len(logins)-6):] {
				within += n
			}
			if within >= 5 {
				t.Fatalf("%d failed logins within six minutes: %v", within, logins)
			}
		}
		write(t, file, "right")
		time.Sleep(refusedFor)
		if own := process(t, dir, vault, source, time.Minute); !own.Valid || own.Problem != "" {
			t.Errorf("with a good secret id: %+v", own)
		}
	})
}

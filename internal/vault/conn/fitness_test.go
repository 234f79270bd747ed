package conn

import (
	"context"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/golden"
)

// forgetful is a Vault whose AppRole role makes a new token at each login, all alike.
type forgetful struct {
	*memory
	make func() *leased
}

func (f *forgetful) Call(ctx context.Context, operation vaultcluster.Operation, path string, body map[string]any) (vaultcluster.Answer, vaultclient.Failure) {
	if path == "auth/approle/login" {
		f.mu.Lock()
		f.tokens["hvs.a"] = f.make()
		f.mu.Unlock()
	}
	return f.memory.Call(ctx, operation, path, body)
}

func TestATokenForAFewRequestsIsNotAskedForAgainAndAgain(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "secret-id")
	write(t, file, "secret")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{}, logins: map[string]string{"secret": "hvs.a"}}
		unfit := &forgetful{memory: vault, make: func() *leased {
			return &leased{accessor: "a", uses: 1, says: map[string]any{"num_uses": json.Number("-1"), "type": "service", "renewable": true}}
		}}
		k, _ := keep(t, unfit, Source{AppRole: &AppRole{Mount: "approle", RoleID: "r", SecretIDFile: file}}, "file")
		time.Sleep(time.Hour)
		synctest.Wait()
		if n := vault.count("auth/approle/login"); n < 50 || n > 80 {
			t.Errorf("%d logins within an hour, want about one a minute", n)
		}
		if own := k.State(); !strings.Contains(own.Unfit, "token_num_uses=0") {
			t.Errorf("State = %+v", own)
		}
		vault.mu.Lock()
		unfit.make = func() *leased { return periodic(24 * time.Hour) }
		vault.mu.Unlock()
		time.Sleep(2 * maxBackoff)
		synctest.Wait()
		if own := k.State(); own.Unfit != "" || !own.Valid {
			t.Errorf("once the role is mended: %+v", own)
		}
	})
}

func TestASecretIDThatWasGoodBeforeIsUsedUp(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "secret-id")
	write(t, file, "once")
	synctest.Test(t, func(t *testing.T) {
		vault := &memory{tokens: map[string]*leased{"hvs.a": periodic(time.Hour)}, logins: map[string]string{"once": "hvs.a"}}
		k, _ := keep(t, vault, Source{AppRole: &AppRole{Mount: "approle", RoleID: "r", SecretIDFile: file}})
		synctest.Wait()
		if own := k.State(); !own.Valid || own.Unfit != "" {
			t.Fatalf("State = %+v", own)
		}
		vault.mu.Lock()
		vault.tokens["hvs.a"].dead, vault.logins = true, nil
		vault.mu.Unlock()
		time.Sleep(time.Hour)
		synctest.Wait()
		if own := k.State(); own.Valid || !strings.Contains(own.Unfit, "secret_id_num_uses=0") {
			t.Errorf("State = %+v", own)
		}
	})
}

// The answers are those of a real Vault to tokens of such roles.
func TestWhatMakesATokenUnfit(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		data  string
		file  bool // the token is from a file
		unfit bool
	}{
		"as the documentation has it": {data: `{"num_uses":0,"type":"service","renewable":true,"creation_ttl":86400,"period":86400,"explicit_max_ttl":0}`},
		"vault's defaults":            {data: `{"num_uses":0,"type":"service","renewable":true,"creation_ttl":2764800,"explicit_max_ttl":0}`},
		"token_num_uses=1":            {data: `{"num_uses":-1,"type":"service","renewable":true,"creation_ttl":2764800}`, unfit: true},
		"token_num_uses=3":            {data: `{"num_uses":2,"type":"service","renewable":true,"creation_ttl":2764800}`, unfit: true},
		"token_type=batch":            {data: `{"num_uses":0,"type":"batch","renewable":false,"creation_ttl":2764800}`, unfit: true},
		"token_ttl=5s":                {data: `{"num_uses":0,"type":"service","renewable":true,"creation_ttl":5}`, unfit: true},
		"token_period=10s":            {data: `{"num_uses":0,"type":"service","renewable":true,"creation_ttl":10,"period":10}`, unfit: true},
		"token_explicit_max_ttl=20s": {
			data: `{"num_uses":0,"type":"service","renewable":true,"creation_ttl":2764800,"period":2764800,"explicit_max_ttl":20}`, unfit: true,
		},
		"not renewable":            {data: `{"num_uses":0,"type":"service","renewable":false,"creation_ttl":2764800}`, unfit: true},
		"a root token from a file": {data: `{"num_uses":0,"type":"service","creation_ttl":0}`, file: true},
		"a file's with few uses": {
			data: `{"num_uses":100,"type":"service","renewable":true,"creation_ttl":3600,"period":3600}`, file: true, unfit: true,
		},
		"a vault that says nothing": {data: `{}`},
	} {
		decoder := json.NewDecoder(strings.NewReader(c.data))
		decoder.UseNumber() // as vault/api reads it
		data := vaultcluster.Fields{}
		if err := decoder.Decode((*map[string]any)(&data)); err != nil {
			t.Fatal(err)
		}
		got := unfitFor(data, !c.file)
		if c.unfit != (got != "") {
			t.Errorf("%s: %q", name, got)
		}
		if got != "" {
			golden.Check(t, name, got)
		}
	}
}

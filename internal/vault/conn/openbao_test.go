package conn

import (
	"path/filepath"
	"slices"
	"testing"

	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/testbed"
)

func TestADeadTokenOnOpenBaoLeadsToANewLogin(t *testing.T) {
	t.Parallel()
	fake, cluster := server(t, vaultcluster.Options{})
	fake.OpenBao()
	fake.Own("s.first", "first", map[string]any{"period": 3600})
	fake.Own("s.second", "second", map[string]any{"period": 3600})
	fake.Role("role", "sekret", "s.first")
	file := filepath.Join(t.TempDir(), "secret-id")
	write(t, file, "sekret")
	k, _ := keep(t, cluster, Source{AppRole: &AppRole{Mount: "approle", RoleID: "role", SecretIDFile: file}})
	testbed.Until(t, "the first login", func() bool { return k.State().Period > 0 })
	fake.Role("role", "sekret", "s.second")
	fake.RevokeOwn("s.first")
	testbed.Until(t, "the second login", func() bool {
		_, _ = cluster.Read(t.Context(), vaultcluster.LookupSelf) // its refusal is what tells the keeper
		return slices.Contains(k.State().Accessors, "second")
	})
}

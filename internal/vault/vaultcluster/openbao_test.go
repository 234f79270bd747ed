package vaultcluster_test

import (
	"testing"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func openBao(t *testing.T, namespaces ...string) (*vaultfake.Server, *vaultcluster.Cluster) {
	t.Helper()
	fake := vaultfake.ForTest(t, vaultfake.Good)
	fake.OpenBao()
	cluster := vaultcluster.New(vaultcluster.Options{Nodes: []*vaultclient.Client{testbed.Client(t, fake)}, Namespaces: namespaces})
	t.Cleanup(cluster.Close)
	return fake, cluster
}

func TestOpenBaoIsAskedInTheNamespaceOfTheToken(t *testing.T) {
	t.Parallel()
	fake, cluster := openBao(t, "closed/", "team1/", "team1/dev/")
	fake.Namespace("t6akRG", "team1/dev/")
	fake.Namespace("other1", "other/")
	fake.Token("bob.t6akRG", map[string]any{})
	ask := func(accessor string, want vaultclient.Failure, requests int) {
		t.Helper()
		before := fake.Count(vaultcluster.LookupAccessor)
		_, failure := cluster.Write(t.Context(), vaultcluster.LookupAccessor, map[string]any{"accessor": accessor})
		if sent := fake.Count(vaultcluster.LookupAccessor) - before; failure != want || sent != requests {
			t.Errorf("%s: %q after %d requests, want %q after %d", accessor, failure, sent, want, requests)
		}
	}
	ask("eve.other1", vaultclient.OtherNamespace, 4)
	ask("eve.other1", vaultclient.OtherNamespace, 0)
	fake.Deny("closed/")
	ask("bob.t6akRG", vaultclient.None, 4)
	ask("bob.t6akRG", vaultclient.None, 1)
	ask("gone.t6akRG", vaultclient.Gone, 1)
}

func TestOpenBaoTellsADeadTokenFromAWeakOne(t *testing.T) {
	t.Parallel()
	fake, cluster := openBao(t)
	told := 0
	cluster.OnInvalidToken(func() { told++ })
	fake.Deny(vaultcluster.HAStatus)
	if _, failure := cluster.Read(t.Context(), vaultcluster.HAStatus); failure != vaultclient.NotPermitted || told != 0 {
		t.Errorf("without the right: %q, told %d times", failure, told)
	}
	fake.RevokeOwn(vaultfake.OwnToken)
	if _, failure := cluster.Read(t.Context(), vaultcluster.LookupSelf); failure != vaultclient.OwnTokenInvalid || told != 1 {
		t.Errorf("revoked: %q, told %d times", failure, told)
	}
}

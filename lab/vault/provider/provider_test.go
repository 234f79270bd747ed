package provider_test

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/vault"
	"custom-vault/lab/vault/provider"
	"custom-vault/lab/vault/vaulttest"
)

func start(t *testing.T) (*vault.Client, *provider.Providers) {
	t.Helper()
	root := vaulttest.StartUnsealed(t, vault.Config{}).Root()
	providers, err := provider.New(root)
	must(t, err)
	t.Cleanup(providers.Close)
	return root, providers
}

func needsCompleteVault(t *testing.T) {
	t.Helper()
	if os.Getenv(vault.BinaryVariable) == "" {
		t.Skip("vaultserver lacks the plugin: make test-vault runs this test")
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEachMethodLogsInUnderTheNameThatVaultGives(t *testing.T) {
	t.Parallel()
	root, providers := start(t)
	const uuid = `^[0-9a-f-]{36}$`
	for method, want := range map[provider.Method]struct{ alias, roleKey, email string }{
		provider.AppRole:    {uuid, "role_name", ""},
		provider.Cert:       {"^carla$", "cert_name", ""},
		provider.JWT:        {"^carla$", "role", "carla@example.com"},
		provider.Kubernetes: {uuid, "role", ""},
		provider.OIDC:       {"^carla$", "role", "carla@example.com"},
	} {
		t.Run(string(method), func(t *testing.T) {
			if method == provider.Kubernetes {
				needsCompleteVault(t)
			}
			account, err := providers.Enroll(t.Context(), provider.Principal{
				Method: method, Name: "carla", Role: "backup", Policies: []string{"reader"}, Claims: map[string]string{"email": "carla@example.com"},
			})
			must(t, err)
			first, err := account.Login(t.Context())
			must(t, err)
			second, err := account.Login(t.Context())
			must(t, err)
			if first.EntityID != second.EntityID || first.Accessor == second.Accessor {
				t.Errorf("two logins have entities %s, %s and accessors %s, %s", first.EntityID, second.EntityID, first.Accessor, second.Accessor)
			}
			if first.Metadata[want.roleKey] != "backup" || first.Metadata["email"] != want.email || !slices.Contains(first.Policies, "reader") {
				t.Errorf("metadata %v, policies %v", first.Metadata, first.Policies)
			}
			entity, err := root.Entity(t.Context(), first.EntityID)
			must(t, err)
			if !regexp.MustCompile(`^entity_[0-9a-f]{8}$`).MatchString(entity.Name) || len(entity.Aliases) != 1 ||
				entity.Aliases[0].MountType != string(method) || !regexp.MustCompile(want.alias).MatchString(entity.Aliases[0].Name) {
				t.Errorf("entity %+v", entity)
			}
		})
	}
}

func TestEnginesServe(t *testing.T) {
	t.Parallel()
	needsCompleteVault(t)
	root, providers := start(t)
	write := func(ctx context.Context, path, field string, body map[string]any) string {
		data, err := root.Write(ctx, path, body)
		must(t, err)
		return gjson.GetBytes(data, field).String()
	}
	for _, engine := range []provider.Engine{provider.PKI, provider.Transit, provider.Database} {
		must(t, providers.Mount(t.Context(), engine))
	}

	block, _ := pem.Decode([]byte(write(t.Context(), "pki/issue/app", "certificate", map[string]any{"common_name": "web.example.com"})))
	if block == nil {
		t.Fatal("the PKI has issued no certificate")
	}
	if certificate, err := x509.ParseCertificate(block.Bytes); err != nil || certificate.VerifyHostname("web.example.com") != nil {
		t.Errorf("the certificate is not for web.example.com: %v", err)
	}

	cipher := write(t.Context(), "transit/encrypt/app", "ciphertext", map[string]any{"plaintext": "aGVsbG8="})
	if plain := write(t.Context(), "transit/decrypt/app", "plaintext", map[string]any{"ciphertext": cipher}); plain != "aGVsbG8=" {
		t.Errorf("%q is decrypted to %q", cipher, plain)
	}

	credentials, err := root.Read(t.Context(), "database/creds/app")
	must(t, err)
	if user := gjson.GetBytes(credentials, "username").String(); !slices.Equal(providers.DatabaseUsers(), []string{user}) {
		t.Errorf("Vault gave out %q, the database has %q", user, providers.DatabaseUsers())
	}
	write(t.Context(), "sys/leases/revoke-prefix/database/creds/app", "", map[string]any{"sync": true})
	if users := providers.DatabaseUsers(); len(users) > 0 {
		t.Errorf("after the lease was revoked the database has %q", users)
	}
}

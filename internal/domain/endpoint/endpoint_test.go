package endpoint_test

import (
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	. "custom-vault/internal/domain/endpoint" //nolint:staticcheck,revive // the table is read as the package's own
)

func TestWhatARequestIs(t *testing.T) {
	for request, want := range map[string]Request{ // operation, type of the mount, mount, path below it
		"read kv secret/ data/app/db":             {Verb: Take, Kind: "secrets", Asset: "secret/app/db", Folder: "secret/app/"},
		"read kv team/kv/ app/db":                 {Verb: Take, Kind: "secrets", Asset: "team/kv/app/db", Folder: "team/kv/app/"},
		"read kv secret/ data/x/../app/db/":       {Verb: Take, Kind: "secrets", Asset: "secret/app/db", Folder: "secret/app/"},
		"update kv secret/ destroy/app/db":        {Verb: Destroy, Kind: "secrets", Asset: "secret/app/db", Folder: "secret/app/"},
		"list kv secret/ metadata/app/":           {Verb: List, Kind: "secrets", Asset: "secret/app/", Folder: "secret/app/"},
		"list kv secret/ metadata/":               {Verb: List, Kind: "secrets", Asset: "secret/", Folder: "secret/"},
		"read kv secret/ metadata/app/db":         {Kind: "metadata"},
		"read system sys/ internal/ui/mounts/a":   {},
		"read system sys/ policies/acl/admin":     {Verb: Survey, Kind: "settings"},
		"update system sys/ policy/admin":         {Verb: Grant, Kind: "policies"},
		"delete system sys/ audit/file":           {Verb: Hide, Kind: "audit settings"},
		"read system sys/ storage/raft/snapshot":  {Verb: Take, Kind: "snapshots", Grave: true},
		"read database db/ creds/app":             {Verb: Mint, Kind: "credentials", Asset: "db/creds/app", Folder: "db/creds/app"},
		"read my-plugin x/ creds/app":             {Verb: Mint, Kind: "credentials"},
		"read database db/ roles/app":             {Verb: Survey, Kind: "settings"},
		"update pki pki/ issuer/default/issue/a":  {Verb: Mint, Kind: "certificates"},
		"update pki pki/ roles/issue":             {Verb: Grant, Kind: "roles of engines"},
		"update transit t/ decrypt/k":             {Verb: Use, Kind: "decryptions"},
		"update transit t/ encrypt/k":             {},
		"read transit t/ export/encryption-key/k": {Verb: Take, Kind: "keys", Grave: true},
		"read transit t/ export/public-key/k":     {},
		"update approle auth/a/ login":            {Verb: Login, Kind: "logins"},
		"update approle auth/a/ role/x/secret-id": {Verb: Grant, Kind: "secret ids"},
		"update token auth/token/ create-orphan":  {Verb: Grant, Kind: "orphan tokens"},
		"update token auth/token/ renew-self":     {},
	} {
		words := strings.Fields(request)
		got := Of(&alert.Record{Operation: words[0], MountType: words[1], MountPoint: words[2], Path: words[2] + words[3]})
		if want.Asset == "" {
			got.Asset, got.Folder = "", ""
		}
		if got != want {
			t.Errorf("%s is %+v, want %+v", request, got, want)
		}
	}
}

func TestWhereARequestGoes(t *testing.T) {
	for request, want := range map[string]struct { // type of the mount, mount, path
		name Name
		rest string
	}{
		"kv team/kv/ team/kv/data/x/../app/db":            {Data, "app/db"},
		"kv ns/secret/ secret/destroy/app":                {DestroyVersions, "app"},
		"kv kv/ kv/database":                              {Unnamed, "database"},
		"kv kv/ kv/sys/audit/file":                        {Unnamed, "sys/audit/file"},
		"system sys/ sys/policy/admin":                    {Policy, "admin"},
		"system sys/ sys/seal-status":                     {Unnamed, "seal-status"},
		"system sys/ sys/storage/raft/snapshot-force":     {Snapshot, ""},
		"system sys/ sys/generate-root/update":            {SendRootKey, ""},
		"token auth/token/ auth/token/revoke-self":        {RevokeOwnToken, ""},
		"approle auth/a/b/ auth/a/b/role/r/secret-id":     {SecretID, ""},
		"identity identity/ identity/entity/id/e-1":       {EntityByID, "e-1"},
		"identity identity/ identity/entity-alias/id/a-1": {Alias, "id/a-1"},
	} {
		words := strings.Fields(request)
		got := RouteOf(&alert.Record{MountType: words[0], MountPoint: words[1], Path: words[2]})
		if got.Name != want.name || got.Rest != want.rest {
			t.Errorf("%s goes to %+v, want %+v", request, got, want)
		}
	}
}

func FuzzOf(f *testing.F) {
	f.Add("list", "kv", "secret/", "secret/metadata/a//")
	f.Fuzz(func(t *testing.T, operation, mountType, mount, path string) {
		if r := RouteOf(&alert.Record{MountType: mountType, MountPoint: mount, Path: path}); r.Name != Unnamed && r.Prefix == "" {
			t.Errorf("%+v", r)
		}
		if r := Of(&alert.Record{Operation: operation, MountType: mountType, MountPoint: mount, Path: path}); !strings.HasPrefix(r.Asset, r.Folder) {
			t.Errorf("%q is not in %q", r.Asset, r.Folder)
		}
	})
}

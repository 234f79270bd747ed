package alert

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestOnePlaceHasOnePath(t *testing.T) {
	t.Parallel()
	for written, want := range map[string]string{
		"":                                     "",
		"secret/data/app":                      "secret/data/app",
		"secret/metadata/":                     "secret/metadata/",
		"/secret//data/./app":                  "secret/data/app",
		"secret/metadata/x/../app/key":         "secret/metadata/app/key",
		"secret/metadata/x/..":                 "secret/metadata/",
		"../../sys/seal":                       "sys/seal",
		"secret/data/.hidden":                  "secret/data/.hidden",
		"secret/data/a..b":                     "secret/data/a..b",
		"sys/policy":                           "sys/policies/acl",
		"sys/policy/admin":                     "sys/policies/acl/admin",
		"sys/policyholder":                     "sys/policyholder",
		"sys/x/../policy/admin":                "sys/policies/acl/admin",
		"sys/revoke-prefix/aws/":               "sys/leases/revoke-prefix/aws/",
		"sys/revoke/aws/creds/x":               "sys/leases/revoke/aws/creds/x",
		"sys/mounts/auth/userpass/tune":        "sys/auth/userpass/tune",
		"sys/mounts/secret/tune":               "sys/mounts/secret/tune",
		"secret/data/sys/policy/is/not/policy": "secret/data/sys/policy/is/not/policy",
	} {
		if got := CleanPath(written); got != want {
			t.Errorf("%q is %q, want %q", written, got, want)
		}
	}
}

// What a real Vault 1.21.4 did with these paths. The request had the dots and slashes encoded.
func TestVaultUsesAnotherPathThanItChecks(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		operation, path, used string
		unclean               bool
	}{
		{"read", "secret/metadata/x/../app/key", "secret/metadata/app/key", true},
		{"delete", "secret/metadata/x/../app/key", "secret/metadata/app/key", true},
		{"read", "secret/metadata/x//own", "secret/metadata/x/own", true},
		{"read", "secret/metadata/x/./own", "secret/metadata/x/own", true},
		{"delete", "secret/metadata/z/app/", "secret/metadata/z/app", true}, // though z/app was denied
		{"list", "secret/metadata/x/../app/", "secret/metadata/app/", true},
		{"list", "secret/metadata/x/", "secret/metadata/x/", false},
		{"read", "secret/metadata/x/own", "secret/metadata/x/own", false},              // also with an encoded slash
		{"read", "secret/metadata/x/%2e%2e/app", "secret/metadata/x/%2e%2e/app", true}, // encoded twice: a name, and an attempt
		{"read", "secret/data/a%2Fb", "secret/data/a%2Fb", false},
		{"read", "secret/data/v1..v2/.hidden", "secret/data/v1..v2/.hidden", false},
		{"read", "secret/", "secret/", false},
	} {
		r := Record{Operation: c.operation, Path: c.path, MountType: "kv", MountPoint: "secret/"}
		if used, unclean := r.UsedPath(); used != c.used || unclean != c.unclean {
			t.Errorf("%s %s uses %s, unclean %t; want %s, %t", c.operation, c.path, used, unclean, c.used, c.unclean)
		}
	}
}

func TestACleanPathStaysAsItIs(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		parts := rapid.SliceOf(rapid.SampledFrom([]string{"", ".", "..", "a", ".b", "sys", "policy", "auth", "mounts", "tune", "revoke"})).Draw(t, "parts")
		once := CleanPath(strings.Join(parts, "/"))
		if twice := CleanPath(once); twice != once {
			t.Errorf("%q becomes %q", once, twice)
		}
	})
}

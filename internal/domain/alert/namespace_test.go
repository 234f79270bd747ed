package alert

import (
	"fmt"
	"testing"
)

func TestAPlaceInANamespaceIsWhatItIsInTheRootOne(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		path, mount, kind             string
		wantPath, wantMount, wantKind string
		login                         bool
	}{
		{"auth/userpass/login/bob", "team1/auth/userpass/", "userpass", "auth/userpass/login/bob", "auth/userpass/", "userpass", true},
		{"auth/token/create", "team1/auth/token/", "ns_token", "auth/token/create", "auth/token/", "token", false},
		{"team1/auth/userpass/login/bob", "team1/auth/userpass/", "userpass", "auth/userpass/login/bob", "auth/userpass/", "userpass", true},
		{"team1/data/x", "team1/team1/", "kv", "team1/data/x", "team1/", "kv", false}, // an engine that is called as its namespace
		{"secret/data/x", "secret/", "kv", "secret/data/x", "secret/", "kv", false},
	} {
		r := newRecord(objectOf(value(fmt.Sprintf(
			`{"request":{"mount_point":%q,"mount_type":%q,"namespace":{"id":"x7Kp2","path":"team1/"},"operation":"update","path":%q}}`, c.mount, c.kind, c.path))))
		if r.Path != c.wantPath || r.MountPoint != c.wantMount || r.MountType != c.wantKind || r.Login() != c.login {
			t.Errorf("%s on %s: %s on %s, %s, Login() = %t", c.path, c.mount, r.Path, r.MountPoint, r.MountType, r.Login())
		}
	}
}

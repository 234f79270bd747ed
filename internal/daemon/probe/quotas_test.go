package probe

import (
	"encoding/json"
	"slices"
	"testing"

	"custom-vault/internal/vault/vaultcluster"
)

func TestAQuotaThatCoversAResponseIsFound(t *testing.T) {
	t.Parallel()
	const seal, revoke = "sys/seal", vaultcluster.RevokeAccessor
	for _, c := range []struct {
		path, role string
		exempt     string
		covered    []string
	}{
		{path: "", exempt: "sys/seal-status", covered: []string{seal, revoke}},
		{path: "", exempt: "sys/*", covered: []string{revoke}},
		{path: "", exempt: "!sys/seal", covered: []string{seal, revoke}},
		{path: "sys/", exempt: seal},
		{path: seal, covered: []string{seal}},
		{path: "auth/token/", covered: []string{revoke}},
		{path: "auth/token/rev*", covered: []string{revoke}},
		{path: "auth/token/revoke"},
		{path: "auth/token/", role: "web"},
		{path: "secret/"},
	} {
		settings := vaultcluster.Fields{exemptPaths: []any{c.exempt}, "enable_rate_limit_audit_logging": true}
		limits := map[string]vaultcluster.Fields{"one": {"path": c.path, "role": c.role}}
		found, err := judgeQuotas("prod", []string{seal, revoke}, settings, limits)
		if err != nil || len(found) != min(len(c.covered), 1) {
			t.Fatalf("%+v: %+v, %v", c, found, err)
		}
		for _, f := range found {
			var mended vaultcluster.Fields
			err := json.Unmarshal([]byte(f.With["quotas"]), &mended)
			added := slices.DeleteFunc(mended.List(exemptPaths), func(path string) bool { return path == c.exempt })
			if err != nil || !slices.Equal(added, c.covered) || len(mended[exemptPaths].([]any)) != len(added)+1 ||
				len(mended) != len(settings) {
				t.Errorf("%+v: %s, %v", c, f.With["quotas"], err)
			}
		}
	}
}

func TestATokenThatMayNotSeeQuotasDoesNotAsk(t *testing.T) {
	t.Parallel()
	rights := vaultcluster.Fields{quotaConfig: []any{"deny"}}
	if found, err := quotas(t.Context(), "prod", []string{"sys/seal"}, nil, rights); found != nil || err != nil {
		t.Errorf("%+v, %v", found, err)
	}
}

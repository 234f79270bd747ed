package revoke

import (
	"strings"
	"testing"

	"custom-vault/internal/respond/response"
)

func TestAccessIsTakenAwayInANamespaceOfOpenBao(t *testing.T) {
	t.Parallel()
	const entity, accessor, lease = bobsEntity + ".t6akRG", "bobs.t6akRG", "database/creds/app/1.t6akRG"
	w := newWorld(t, "team1/", "team1/dev/")
	w.fake.OpenBao()
	w.fake.Namespace("t6akRG", "team1/dev/")
	w.fake.Namespace("other1", "other/")
	w.fake.Entity(entity, map[string]any{"name": "bob", "disabled": false, "namespace": "team1/dev/"})
	w.fake.Token(accessor, map[string]any{"entity_id": entity, "namespace_path": "team1/dev/"})
	w.fake.Lease(lease, accessor)
	trigger := bobs(accessor)
	trigger.Whom.Entity = entity
	if now := w.disable("plan-1", trigger); !done(now) || !w.fake.Disabled(entity) {
		t.Errorf("disable: %+v", now)
	}
	if gone, err := w.desk().LeaseGone(t.Context(), "prod", lease); gone || err != nil {
		t.Errorf("a live lease: gone %t, %v", gone, err)
	}
	if now, err := w.does(Revoke{w.desk()}, "plan-2", trigger, response.Progress{}); err != nil || !done(now) || !now.Things[0].Tried {
		t.Errorf("revoke: %+v, %v", now, err)
	}
	if gone, err := w.desk().LeaseGone(t.Context(), "prod", lease); !gone || err != nil {
		t.Errorf("the lease of a revoked token: gone %t, %v", gone, err)
	}
	now, err := w.does(Revoke{w.desk()}, "plan-3", bobs("eves.other1"), response.Progress{})
	if err != nil || !now.Final || !strings.Contains(now.Why, "clusters[].namespaces") {
		t.Errorf("in a namespace that is not configured: %+v, %v", now, err)
	}
}

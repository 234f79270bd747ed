package revoke

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/respond/response"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// The token ends with all that was made with it: Vault ends its children, and its orphans are looked for.
func TestATokenEndsWithAllThatWasMadeWithIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	w.fake.Child("bobs", "child", map[string]any{})
	w.fake.Child("child", "grandchild", map[string]any{})
	w.fake.Token("orphan", map[string]any{"path": "auth/token/create-orphan"})
	w.fake.Token("orphans-orphan", map[string]any{"path": "auth/token/create-orphan"})
	w.fake.Token("carols", map[string]any{"path": "auth/userpass/login/carol"}) // a forged line says that bob has made it
	w.fake.Token("spared", map[string]any{"path": "auth/token/create-orphan"})
	w.fake.Lease("database/creds/app/1", "bobs")
	w.spares["spared"] = "it is protected"
	for child, parent := range map[string]string{"child": "bobs", "grandchild": "child", "orphan": "bobs", "orphans-orphan": "orphan", "carols": "bobs", "spared": "bobs", "bobs": "grandchild"} {
		w.offspring = append(w.offspring, Offspring{Cluster: "prod", Parent: parent, Child: child})
	}
	w.offspring = append(w.offspring, Offspring{Cluster: "prod", Parent: "bobs", Child: "database/creds/app/1", Lease: true})
	now, err := w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), response.Progress{})
	if err != nil || !done(now) || now.Final {
		t.Fatalf("%+v, %v", now, err)
	}
	var things []string
	for _, thing := range now.Things {
		things = append(things, thing.Name)
	}
	slices.Sort(things[1:])
	if want := []string{"token bobs", "token orphan", "token orphans-orphan"}; !slices.Equal(things, want) {
		t.Errorf("acted on %q, want %q", things, want)
	}
	if now.Things[0].Detail != "of userpass-bob" {
		t.Errorf("the token is %q", now.Things[0].Detail)
	}
	if w.count("auth/token/revoke-accessor") != 3 {
		t.Errorf("%d revocations", w.count("auth/token/revoke-accessor"))
	}
	if last := w.took[len(w.took)-1]; last.Failed || last.Subject != "entity:bob" || last.Accessors[0] != "bobs" || !slices.Contains(last.Accessors, "orphans-orphan") {
		t.Errorf("told that %+v", last)
	}
}

// Vault answers 200 with a warning where it finds no token. That proves nothing: only its next answer does.
func TestAnAnswerIsNoProof(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	nothing := vaultfake.Raw(200, `{"request_id":"x","data":null,"warnings":["No token found with this accessor"]}`)
	w.fake.Always("auth/token/revoke-accessor", nothing)
	now, err := w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), response.Progress{})
	if err != nil || done(now) || !now.Things[0].Tried || !w.took[0].Failed {
		t.Errorf("%+v, %v", now, err)
	}
	w.fake.Always("auth/token/revoke-accessor", nil)
	if now, err = w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), now); err != nil || !done(now) || w.took[len(w.took)-1].Failed {
		t.Errorf("%+v, %v", now, err)
	}
}

func TestWhatCannotBeRevokedSaysWhy(t *testing.T) {
	t.Parallel()
	denied := vaultfake.Status(403, "1 error occurred:\n\t* permission denied\n\n")
	for name, c := range map[string]struct {
		change func(*world)
		whom   response.Whom
		says   string
		done   bool
	}{
		"one that is gone":      {func(w *world) { w.fake.Token("bobs", nil) }, response.Whom{Accessor: "bobs"}, "", true},
		"never was":             {nil, response.Whom{Accessor: "nobodys"}, "", true},
		"only a hash":           {nil, response.Whom{AccessorHash: "hmac-sha256:00"}, "disable the entity instead", false},
		"our own":               {func(w *world) { w.spares["bobs"] = "it is ours" }, response.Whom{Accessor: "bobs"}, "it is ours", false},
		"a protected entity's":  {func(w *world) { w.spares[bobsEntity] = "protected" }, response.Whom{Accessor: "bobs"}, "protected", false},
		"the maker of our own":  {func(w *world) { w.madeOurs(false) }, response.Whom{Accessor: "bobs"}, "make that one an orphan", false},
		"without a permission":  {func(w *world) { w.fake.Always("auth/token/revoke-accessor", denied) }, response.Whom{Accessor: "bobs"}, "wazuh-respond.hcl", false},
		"without a token of it": {func(w *world) { w.ready = errors.New("there is no token") }, response.Whom{Accessor: "bobs"}, "there is no token", false},
	} {
		w := newWorld(t)
		w.bob()
		if c.change != nil {
			c.change(w)
		}
		trigger := bobs("")
		trigger.Whom = c.whom
		now, err := w.does(Revoke{w.desk()}, "plan-1", trigger, response.Progress{})
		if err != nil || done(now) != c.done || now.Final == c.done || !strings.Contains(now.Why, c.says) {
			t.Errorf("%s: %+v, %v", name, now, err)
		}
		if asked := w.count("auth/token/revoke-accessor") > 0; asked != (name == "without a permission") {
			t.Errorf("%s: Vault was asked to revoke: %t", name, asked)
		}
	}
}

// As long as Vault does not say whose token it is, it may be one of ours.
func TestNobodyIsRevokedUnseen(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	w.fake.Always("auth/token/lookup-accessor", vaultfake.Status(http.StatusForbidden, "permission denied"))
	if now, err := w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), response.Progress{}); err == nil || w.count("auth/token/revoke-accessor") > 0 {
		t.Errorf("%+v, %v", now, err)
	}
}

// A lease can outlive its token for a while, if the database does not answer Vault.
func TestALeaseThatIsLeftIsNamed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	w.fake.Lease("database/creds/app/1", "")
	w.offspring = []Offspring{{Cluster: "prod", Parent: "bobs", Child: "database/creds/app/1", Lease: true}}
	now, err := w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), response.Progress{})
	if err != nil || done(now) || len(now.Things) != 2 || now.Things[1].Name != "lease database/creds/app/1" {
		t.Fatalf("%+v, %v", now, err)
	}
	w.fake.Lease("database/creds/app/1", "bobs")
	w.fake.Always("sys/leases/lookup", vaultfake.Status(400, "invalid lease"))
	if now, err = w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), now); err != nil || !done(now) {
		t.Errorf("%+v, %v", now, err)
	}
}

// Somebody makes an orphan right before he loses his token, and the audit log tells of it after that.
func TestAnOrphanThatIsToldOfLateIsFound(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	now, err := w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), response.Progress{})
	if err != nil || !done(now) {
		t.Fatal(now, err)
	}
	detail, err := json.Marshal(response.Work{Trigger: bobs("bobs"), Acted: &now})
	if err != nil {
		t.Fatal(err)
	}
	w.plans = []response.Plan{{ID: "plan-1", Cluster: "prod", State: response.PlanClosed, Ended: w.now, Detail: string(detail)}}
	w.fake.Token("login", map[string]any{"path": "auth/userpass/login/carol"})
	w.offspring = []Offspring{{Cluster: "prod", Parent: "bobs", Child: "dead"}, {Cluster: "prod", Parent: "bobs", Child: "login"}}
	desk := w.desk()
	look := func(want int) {
		t.Helper()
		if err := desk.revokeLateOrphans(t.Context()); err != nil || len(w.again) != want {
			t.Errorf("to be repeated: %q, %v", w.again, err)
		}
	}
	look(0)
	w.fake.Token("orphan", map[string]any{"path": "auth/token/create-orphan"})
	w.offspring = append(w.offspring, Offspring{Cluster: "prod", Parent: "dead", Child: "orphan"})
	w.fake.Seal(true)
	if err := desk.revokeLateOrphans(t.Context()); err == nil {
		t.Error("a sealed Vault says nothing, and that is no error")
	}
	w.fake.Seal(false)
	testbed.Until(t, "Vault is asked again", func() bool { return desk.revokeLateOrphans(t.Context()) == nil })
	look(1)
	look(1)
	if remembered := Remembered(w.plans); len(remembered) != 1 || remembered[0].Accessors[0] != "bobs" || remembered[0].Subject != "entity:bob" || remembered[0].Failed {
		t.Errorf("%+v", remembered)
	}
}

// Whenever the process dies, the next one carries it through.
func TestARevocationOutlivesTheProcess(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for life := 1; ; life++ {
		w.bob()
		w.fake.Token("orphan", map[string]any{"path": "auth/token/create-orphan"})
		w.offspring = []Offspring{{Cluster: "prod", Parent: "bobs", Child: "orphan"}}
		w.life = life
		first, err := w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), response.Progress{})
		if survived := w.life != 0; survived {
			if err != nil || !done(first) {
				t.Errorf("it was not killed, and: %+v, %v", first, err)
			}
			break
		}
		w.life = -1
		if now, err := w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), response.Progress{}); err != nil || !done(now) {
			t.Errorf("killed after %d operations: %+v, %v", life, now, err)
		}
		for _, accessor := range []string{"bobs", "orphan"} {
			if _, err := w.who.Lookup(t.Context(), accessor); err == nil {
				t.Errorf("killed after %d operations: token %s lives on", life, accessor)
			}
		}
	}
}

// madeOurs says that bob's token has made the daemon's.
func (w *world) madeOurs(orphan bool) {
	w.fake.Token(vaultfake.OwnAccessor, map[string]any{"orphan": orphan})
	w.spares[vaultfake.OwnAccessor] = "it is ours"
	w.offspring = []Offspring{{Cluster: "prod", Parent: "bobs", Child: vaultfake.OwnAccessor}}
}

// The token of the administrator who has installed custom-vault can be stolen, too.
func TestTheMakerOfOurOrphanIsRevoked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	w.madeOurs(true)
	if now, err := w.does(Revoke{w.desk()}, "plan-1", bobs("bobs"), response.Progress{}); err != nil || !done(now) || w.count("auth/token/revoke-accessor") != 1 {
		t.Errorf("%+v, %v", now, err)
	}
}

// A thief hides an orphan behind more descendants than one revocation looks at.
func TestARevocationThatCannotSeeAllDescendantsIsNotProved(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.bob()
	for i := range maxOffspring {
		w.offspring = append(w.offspring, Offspring{Cluster: "prod", Parent: "bobs", Child: fmt.Sprint("child-", i)})
	}
	w.fake.Token("hidden", map[string]any{"path": "auth/token/create-orphan"})
	w.offspring = append(w.offspring, Offspring{Cluster: "prod", Parent: "child-0", Child: "hidden"})
	now, err := Revoke{w.desk()}.Step(t.Context(), response.Task{Plan: "plan-1", Cluster: "prod", Trigger: bobs("bobs")})
	if err != nil || done(now) || now.Things[0].Proved.IsZero() {
		t.Errorf("%+v, %v", now, err)
	}
}

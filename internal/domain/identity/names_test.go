package identity

import (
	"strings"
	"testing"
)

const someEntity = "0744875d-fd1e-037a-f8ef-bc4767061d8f"

// loggedIn is an identity as Vault answers about the token of a login.
func loggedIn(method, mount, alias, display string, metadata map[string]string) Identity {
	return Identity{
		Token:  Token{Path: "auth/" + mount + "/login", DisplayName: display, Metadata: metadata},
		Entity: &Entity{ID: someEntity, Name: "entity_52ed1c3d", Aliases: []Alias{NewAlias(alias, "auth/"+mount+"/", method, metadata)}},
	}
}

func TestTheNameThatEventsShowFitsAndSoDoItsOtherForms(t *testing.T) {
	t.Parallel()
	for shown, c := range map[string]struct {
		who         Identity
		fit, misfit string
	}{
		"break-glass": {
			loggedIn("userpass", "userpass", "break-glass", "userpass-break-glass", map[string]string{"username": "break-glass"}),
			"Break-Glass userpass/break-glass auth/userpass/users/break-glass entity_52ed1c3d entity:" + someEntity, "glass ldap/break-glass userpass",
		},
		"svc-pay": {
			loggedIn("approle", "team/approle", "the-role-id", "team-approle", map[string]string{"role_name": "svc-pay", "role": "chosen", "username": "root"}),
			"team/approle/svc-pay auth/team/approle/role/svc-pay", "approle/svc-pay the-role-id chosen root team-approle",
		},
		"vault/snapshot": {
			loggedIn("kubernetes", "k8s", someEntity[1:]+"0", "k8s-vault-snapshot", map[string]string{"role": "backup", "service_account_name": "snapshot", "service_account_namespace": "vault"}),
			"backup k8s/backup k8s/vault/snapshot", "kubernetes/backup snapshot",
		},
		"web01.example.com": {loggedIn("cert", "cert", "web01.example.com", "cert-web", map[string]string{"cert_name": "web"}), "cert/web auth/cert/certs/web", "cert"},
		"carla@example.com": {
			loggedIn("oidc", "oidc", "00u1a2b3c4D5e6F7g8h9", "oidc-00u1a2b3c4D5e6F7g8h9", map[string]string{"role": "staff", "email": "carla@example.com"}),
			"oidc/carla@example.com 00u1a2b3c4D5e6F7g8h9 oidc/staff", "carla",
		},
		"ivo": {loggedIn("oidc", "oidc", "ivo", "oidc-ivo", map[string]string{"email": "boss@example.com"}), "oidc/ivo", "boss@example.com"},
		"aws-billing": {
			loggedIn("aws", "aws", "29d6c5cd-c532-dc0a-dc7f-ba6c875597ce", "aws-billing", map[string]string{"role_id": "29d6c5cd-c532-dc0a-dc7f-ba6c875597ce"}),
			"aws/29d6c5cd-c532-dc0a-dc7f-ba6c875597ce", "29d6c5cd-c532-dc0a-dc7f-ba6c875597ce",
		},
		"root": {Identity{Token: Token{DisplayName: "root"}, Policies: Policies{All: []string{"root"}}}, "root", "token"},
	} {
		if got := c.who.Name(); got != shown {
			t.Errorf("%s is shown as %s", shown, got)
		}
		for _, name := range append(strings.Fields(c.fit), shown) {
			if !ParseRef(name).Fits(c.who) {
				t.Errorf("%s does not fit %s", name, shown)
			}
		}
		for name := range strings.FieldsSeq(c.misfit) {
			if ParseRef(name).Fits(c.who) {
				t.Errorf("%s fits %s", name, shown)
			}
		}
	}
}

func TestWhatTheMakerOfATokenChoseNamesNobody(t *testing.T) {
	t.Parallel()
	chosen := map[string]string{"username": "break-glass", "role_name": "backup", "role": "backup", "email": "break-glass"}
	for _, token := range []Token{{DisplayName: "token-break-glass", Metadata: chosen}, {DisplayName: "token", Path: "auth/token/create/login", Metadata: chosen}} {
		who := loggedIn("userpass", "userpass", "mallory", "", nil)
		who.Token = token
		for _, name := range []Ref{"break-glass", "token-break-glass", "backup", "userpass/backup", "token/backup"} {
			if name.Fits(who) || name.FitsRole(who) {
				t.Errorf("%s fits mallory's token %+v", name, token)
			}
		}
	}
}

func TestARoleFitsAGoneTokenByTheLongestMountThatItsDisplayNameBeginsWith(t *testing.T) {
	t.Parallel()
	who := loggedIn("kubernetes", "k8s", "uid", "k8s-dev-vault-snapshot", map[string]string{"role": "backup"})
	who.Token.Path = ""
	who.Entity.Aliases = append(who.Entity.Aliases, NewAlias("uid", "auth/k8s-dev/", "kubernetes", nil))
	if !Ref("k8s-dev/backup").FitsRole(who) || Ref("k8s/backup").FitsRole(who) {
		t.Errorf("its login is %+v", who.OwnLogin())
	}
}

func FuzzParseRef(f *testing.F) {
	for _, seed := range []string{"bob", "“break-glass”", "auth/approle/role/x", "entity:" + someEntity, "auth//"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		ref := ParseRef(text)
		if len(ref) > len(text) || ref.Fits(Identity{}) {
			t.Errorf("%q became %q, or fits an identity without a name", text, ref)
		}
	})
}

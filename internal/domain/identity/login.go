package identity

import (
	"cmp"
	"regexp"
	"strings"
)

// Login is what an auth method wrote when it issued a token. Unlike the display name and metadata of a child token, the
// token's holder cannot choose any of it.
type Login struct {
	Namespace string `json:"namespace,omitempty"` // team1/; empty: the root one
	Mount     string `json:"mount"`               // without auth/ and the last slash: userpass, team/approle
	Method    string `json:"method,omitempty"`    // type of the mount; empty: not known
	Name      string `json:"name,omitempty"`      // the user name, or a label: see LabelOf
	Role      string `json:"role,omitempty"`      // of an AWS IAM login: the id of the role, since Vault writes no name
	// Inherited says that the login issued an ancestor of the token, and not the token itself.
	Inherited bool `json:"inherited,omitempty"`
}

// NewLogin reads the display name and the metadata that an auth method gave to a token. mount may have auth/ before it
// and a slash behind.
func NewLogin(namespace, mount, method, displayName string, metadata map[string]string) Login {
	login := Login{Namespace: namespace, Mount: MountName(mount), Method: method, Role: RoleOf(method, metadata)}
	switch method {
	case "userpass", "ldap", "okta", "radius", "github":
		login.Name = metadata["username"]
	case "cert":
		login.Name = metadata["common_name"]
	case "oidc", "jwt", "saml":
		_, login.Name, _ = strings.Cut(displayName, displayPrefix(login.Mount)+"-")
		if Opaque(login.Name) {
			login.Name = cmp.Or(LabelOf(method, metadata), login.Name)
		}
	default:
		login.Name = LabelOf(method, metadata)
	}
	return login
}

// Kinds of identities.
const (
	Person  = "person"
	Machine = "machine"
)

// KindOfMethod says who logs in by a type of auth method; empty: it can be either, as with jwt.
func KindOfMethod(method string) string {
	switch method {
	case "userpass", "ldap", "oidc", "okta", "github", "radius", "saml":
		return Person
	case "approle", "kubernetes", "aws", "azure", "gcp", "alicloud", "oci", "cf", "cert", "kerberos", "spiffe":
		return Machine
	}
	return ""
}

// MountName is an auth mount as people name it: userpass for auth/userpass/.
func MountName(path string) string { return strings.TrimPrefix(strings.Trim(path, "/"), "auth/") }

// RoleOf reads the role from the metadata of a login. AppRole comes first, because whoever makes a secret id can add
// any key to its metadata but role_name.
func RoleOf(method string, metadata map[string]string) string {
	switch method {
	case "approle":
		return metadata["role_name"]
	case "cert":
		return metadata["cert_name"]
	case "":
		return cmp.Or(metadata["role_name"], metadata["cert_name"], metadata["role"], metadata["role_id"])
	}
	return cmp.Or(metadata["role"], metadata["role_name"], metadata["role_id"])
}

// LabelOf reads a readable name from the metadata of a login, for methods that name the alias by an id. It is empty if
// there is none.
func LabelOf(method string, metadata map[string]string) string {
	switch method {
	case "oidc", "jwt", "saml": // claim_mappings; the keys are the administrator's, and these are the usual ones
		return cmp.Or(metadata["email"], metadata["preferred_username"], metadata["username"], metadata["upn"], metadata["name"], metadata["project_path"], metadata["repository"])
	case "aws":
		arn := metadata["canonical_arn"]
		return arn[strings.LastIndexByte(arn, '/')+1:]
	case "gcp":
		return metadata["service_account_email"]
	}
	if role := metadata["role_name"]; role != "" {
		return role
	}
	if account := metadata["service_account_name"]; account != "" {
		return metadata["service_account_namespace"] + "/" + account
	}
	return ""
}

// NewAlias reads an alias of Vault's identity store. A name that people can read needs no label.
func NewAlias(name, mount, method string, metadata map[string]string) Alias {
	alias := Alias{Name: name, Mount: mount, MountType: method, Role: RoleOf(method, metadata)}
	if label := LabelOf(method, metadata); label != name && (method == "approle" || method == "kubernetes" || Opaque(name)) {
		alias.Label = label
	}
	return alias
}

// opaque fits the subjects of identity providers: a UUID, a long number, a long word with digits in several places, and
// each of these behind a provider's name (auth0|…).
var opaque = regexp.MustCompile(`^([\w-]+\|)?([0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}|\d{5,}|[\w=+-]*\d[\w=+-]*[A-Za-z][\w=+-]*\d[\w=+-]*)$`)

// shortestOpaque is less than Okta's 20 characters, the shortest random subject of the common providers.
const shortestOpaque = 16

// Opaque reports whether a name is an id that says nothing to people.
func Opaque(name string) bool {
	return opaque.MatchString(name) && (len(name) >= shortestOpaque || strings.Trim(name, "0123456789") == "")
}

// IssuedByLogin reports whether an auth method gave the token its display name and metadata. Vault begins the display
// name of every other token with "token" (vault: token_store.go), and that of a login with its mount.
func (t Token) IssuedByLogin() bool {
	made := strings.HasPrefix(t.Path, "auth/token/") || t.DisplayName == "token" || strings.HasPrefix(t.DisplayName, "token-")
	return !made && t.DisplayName != Root
}

// Root is the display name of the tokens that Vault makes at its initialisation and from unseal keys.
const Root = "root"

// displayPrefix begins the display names of a mount's logins (vault: request_handling.go).
func displayPrefix(mount string) string { return strings.ReplaceAll(mount, "/", "-") }

// loginPath finds the mount in the path by which a token came to be.
var loginPath = regexp.MustCompile(`^auth/(.+?)/(login(/.*)?|oidc/callback|oidc/poll|token)$`)

// OwnLogin is the login that issued the token, as far as the token and its entity show it; nil for a child token, and
// where the mount is not known. Vault says the path of a live token. Of one that is gone, the display name and the
// entity's aliases give the mount.
func (id Identity) OwnLogin() *Login {
	if id.JWT != nil || !id.Token.IssuedByLogin() {
		return nil
	}
	var mount, method string
	if found := loginPath.FindStringSubmatch(id.Token.Path); found != nil {
		mount = found[1]
	}
	fromPath := mount != ""
	for _, alias := range id.aliases() {
		at := MountName(alias.Mount)
		displayed := strings.HasPrefix(id.Token.DisplayName+"-", displayPrefix(id.Token.Namespace+"auth/"+at)+"-") ||
			strings.HasPrefix(id.Token.DisplayName+"-", displayPrefix(at)+"-")
		if fromPath && at == mount || !fromPath && displayed && len(at) > len(mount) {
			mount, method = at, alias.MountType
		}
	}
	if mount == "" {
		return nil
	}
	login := NewLogin(id.Token.Namespace, mount, method, id.Token.DisplayName, id.Token.Metadata)
	return &login
}

func (id Identity) aliases() []Alias {
	if id.Entity == nil {
		return nil
	}
	return id.Entity.Aliases
}

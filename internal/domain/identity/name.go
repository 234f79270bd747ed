package identity

import (
	"cmp"
	"slices"
	"strings"
)

// Name is what to call the actor in a few words: the login name if there is one, else the best there is.
func (id Identity) Name() string {
	if id.JWT == nil {
		return id.name()
	}
	if id.Entity == nil && id.JWT.Agent == "" {
		return strings.TrimSpace("JWT " + cmp.Or(id.JWT.ID, id.Token.DisplayName))
	}
	id.Token.DisplayName = "" // the JWT's id
	if id.JWT.Agent != "" {
		return id.JWT.Agent + " for " + id.name()
	}
	return id.name()
}

func (id Identity) name() string {
	login := id.Login
	if login == nil {
		login = id.OwnLogin()
	}
	if alias, ok := id.aliasOf(login); ok {
		return alias.calledBy(id.Token, login)
	}
	switch gone := id.Entity != nil && id.Entity.Gone; {
	case login != nil && !login.Inherited && login.Name != "" && (gone || !strings.HasSuffix(id.Token.DisplayName, "-"+login.Name) && login.labelled()):
		return login.Name
	case gone: // whose token it is now, its display name does not say
		return "entity " + id.Entity.ID
	case id.Token.appRole() != "":
		return id.Token.appRole()
	case id.Token.DisplayName != "":
		return id.Token.DisplayName
	case id.Entity != nil && id.Entity.Name != "":
		return id.Entity.Name
	case id.Entity != nil && id.Entity.ID != "":
		return id.Entity.ID
	case id.Accessor != "":
		return id.Accessor
	case id.AccessorHash != "":
		return id.AccessorHash
	case id.Rung == RungNobody && id.Why == ReasonNoAccessor: // a good token was refused before the record could name it
		return "unknown"
	case id.Why != ReasonNone && id.Rung == RungNobody:
		return "nobody (" + string(id.Why) + ")"
	}
	return "unknown"
}

// Called is the name by which people know the alias.
func (a Alias) Called() string {
	if a.Label != "" {
		return a.Label
	}
	return a.Name
}

// labelled reports whether the display name of such a login may be an id.
func (l *Login) labelled() bool { return l.Method != "kubernetes" && l.Method != "cert" }

// aliasOf chooses the alias by which the token was issued, else the entity's first one.
func (id Identity) aliasOf(login *Login) (Alias, bool) {
	aliases := id.aliases()
	if len(aliases) == 0 || aliases[0].Name == "" || id.Entity.Gone {
		return Alias{}, false
	}
	at := slices.IndexFunc(aliases, func(a Alias) bool { return login != nil && MountName(a.Mount) == login.Mount })
	return aliases[max(at, 0)], true
}

// calledBy is Called, helped out by a token of the same entity where the alias has an id and no label.
func (a Alias) calledBy(token Token, login *Login) string {
	switch {
	case a.Label != "":
		return a.Label
	case a.MountType == "approle" && login != nil && login.Role != "":
		return login.Role
	case a.MountType == "approle":
		return cmp.Or(token.appRole(), "a role of "+a.Mount)
	case a.MountType == "aws" && Opaque(a.Name) && token.IssuedByLogin():
		return cmp.Or(token.DisplayName, a.Name) // aws-NAME_OF_THE_IAM_ROLE
	case Opaque(a.Name) && login != nil && login.Mount == MountName(a.Mount):
		return cmp.Or(login.Name, a.Name)
	}
	return a.Name
}

// appRole is the role that a token's own login names. The metadata of a child token its maker has chosen: it counts for
// nothing.
func (t Token) appRole() string {
	if !t.IssuedByLogin() {
		return ""
	}
	return t.Metadata["role_name"]
}

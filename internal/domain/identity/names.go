package identity

import (
	"iter"
	"regexp"
	"slices"
	"strings"
)

// The forms in which Vault makes ids. The id of a namespace may follow.
var (
	entityIDForm = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(\.\w+)?$`)
	accessorForm = regexp.MustCompile(`^[0-9A-Za-z]{24}(\.\w+)?$`)
)

// Ref names an identity as operators write it, in the configuration and in commands: an entity's id or name, an
// accessor, a login name or a role. The last two may have their mount before them, and that its namespace.
type Ref string

// apiPath is a role or a user as Vault's API names it.
var apiPath = regexp.MustCompile(`^auth/(.+?)/(?:(?:roles?|users|certs|login)/)?([^/]+)$`)

// ParseRef brings a name into its usual form. It takes quotation marks, the subject of an incident (entity:ID), and the
// path of a role or a user (auth/approle/role/backup).
func ParseRef(text string) Ref {
	text = strings.Trim(text, " \t\r\n\u00a0\"'`“”„‘’")
	for _, kind := range []string{"entity:", "entity ", "accessor:"} {
		if id, ok := strings.CutPrefix(text, kind); ok && Ref(id).IsID() {
			return Ref(id)
		}
	}
	if found := apiPath.FindStringSubmatch(text); found != nil {
		return Ref(found[1] + "/" + found[2])
	}
	return Ref(text)
}

// UnmarshalText is ParseRef.
func (r *Ref) UnmarshalText(text []byte) error {
	*r = ParseRef(string(text))
	return nil
}

// IsEntityID reports whether it has the form of an entity's id, which each audit record shows.
func (r Ref) IsEntityID() bool { return len(r) >= 36 && entityIDForm.MatchString(string(r)) }

// IsAccessor reports whether it has the form of an accessor.
func (r Ref) IsAccessor() bool { return len(r) >= 24 && accessorForm.MatchString(string(r)) }

// IsID reports whether it has one of these two forms.
func (r Ref) IsID() bool { return r.IsEntityID() || r.IsAccessor() }

// Handle is one name that Vault vouches for.
type Handle struct {
	Namespace, Mount string // both empty for the name of an entity
	Name             string
	Role             bool // many entities may share it
}

// String is the longest form, which tells it from the same name at another mount.
func (h Handle) String() string {
	if h.Mount == "" {
		return h.Name
	}
	return h.Namespace + h.Mount + "/" + h.Name
}

// Is reports whether a reference names the handle. Like Vault, it ignores case.
func (h Handle) Is(ref Ref) bool {
	cut := len(ref) - len(h.Name)
	if h.Name == "" || cut < 0 || !strings.EqualFold(string(ref[cut:]), h.Name) {
		return false
	}
	before := string(ref[:cut])
	return before == "" || h.Mount != "" && (before == h.Mount+"/" || before == h.Namespace+h.Mount+"/" || before == displayPrefix(h.Mount)+"-")
}

// Handles lists the names of the alias. The role of an alias is that of its last login, so it is listed apart.
func (a Alias) Handles(namespace string) []Handle {
	named := Handle{Namespace: namespace, Mount: MountName(a.Mount), Name: a.Name}
	if a.Label == "" {
		return []Handle{named}
	}
	labelled := named
	labelled.Name = a.Label
	if a.MountType == "approle" { // its name is the role id, which is half of the credential
		return []Handle{labelled}
	}
	return []Handle{labelled, named}
}

// Handles yields the names that Vault vouches for. The display name and metadata of a child token are never among them.
func (id Identity) Handles() iter.Seq[Handle] {
	return func(yield func(Handle) bool) {
		var all []Handle
		if id.Entity != nil {
			all = append(all, Handle{Name: id.Entity.Name})
		}
		login := id.Login
		if login == nil {
			login = id.OwnLogin()
		}
		namespace := id.Token.Namespace
		if login != nil {
			namespace = login.Namespace
			all = append(all, Handle{namespace, login.Mount, login.Role, true})
			if !login.Inherited && len(id.aliases()) == 0 {
				all = append(all, Handle{namespace, login.Mount, login.Name, false})
			}
		}
		for _, alias := range id.aliases() {
			all = append(all, alias.Handles(namespace)...)
			if login == nil {
				all = append(all, Handle{namespace, MountName(alias.Mount), alias.Role, true})
			}
		}
		if token := id.Token; token.IssuedByLogin() && id.JWT == nil && strings.Contains(token.DisplayName, "-") && token.Metadata["role_name"] == "" ||
			token.DisplayName == Root && slices.Contains(id.Policies.All, Root) {
			all = append(all, Handle{Name: token.DisplayName}) // events show it while Vault cannot be asked
		}
		for _, handle := range all {
			if handle.Name != "" && !yield(handle) {
				return
			}
		}
	}
}

// Fits reports whether a reference names the identity. One in the form of an id fits no login name: a user may be able
// to choose that at the identity provider.
func (r Ref) Fits(id Identity) bool {
	name := string(r)
	if name == "" {
		return false
	}
	if name == id.Accessor || name == id.AccessorHash || id.Entity != nil && (name == id.Entity.ID || name == id.Entity.Name) {
		return true
	}
	for handle := range id.Handles() {
		if handle.Is(r) && !r.IsID() {
			return true
		}
	}
	return false
}

// FitsRole reports whether a reference names the role by which the identity has logged in.
func (r Ref) FitsRole(id Identity) bool {
	for handle := range id.Handles() {
		if handle.Role && handle.Is(r) {
			return true
		}
	}
	return false
}

// Match is one identity that Vault has for a reference. Pins store its JSON form.
type Match struct {
	Form   string `json:"form"`             // the name with its mount, else as it was given
	Entity string `json:"entity,omitempty"` // id; empty for a shared role, a token without an entity, a user who has never logged in
	Role   bool   `json:"role,omitempty"`
	// Keys are other references to the same identity, which audit records show: the entity's id, the hashes of an
	// accessor, the id of an AWS role.
	Keys   []Ref    `json:"keys,omitempty"`
	Logins []string `json:"logins,omitempty"` // the entity's aliases that the reference fits, with their mounts

	// Directory.WithPins sets these.
	Pinned bool `json:"-"`
	Stale  bool `json:"stale,omitempty"` // it is pinned, and the reference no longer fits it
}

// String gives the forms that tell it from other matches.
func (m Match) String() string {
	switch {
	case m.Entity != "" && m.Entity != m.Form:
		return m.Form + " (entity " + m.Entity + ")"
	case m.Role:
		return m.Form + " (a role)"
	}
	return m.Form
}

// Directory is what Vault has answered about references. One that is missing was not answered; one without matches fits
// nobody. It is never changed once it is shared.
type Directory map[Ref][]Match

// Fits is Ref.Fits, helped by Vault's answer.
func (d Directory) Fits(ref Ref, id Identity) bool {
	return ref.Fits(id) || d.anyKey(ref, func(key Ref) bool { return key.Fits(id) })
}

// FitsRole is Ref.FitsRole, helped by Vault's answer.
func (d Directory) FitsRole(ref Ref, id Identity) bool {
	return ref.FitsRole(id) || d.anyKey(ref, func(key Ref) bool { return key.FitsRole(id) })
}

// Names reports whether a reference stands for an entity id or an accessor.
func (d Directory) Names(ref Ref, id string) bool {
	return string(ref) == id || d.anyKey(ref, func(key Ref) bool { return string(key) == id })
}

func (d Directory) anyKey(ref Ref, fits func(Ref) bool) bool {
	return slices.ContainsFunc(d[ref], func(m Match) bool { return slices.ContainsFunc(m.Keys, fits) })
}

// FitsNobody reports whether Vault has answered, and has no identity for the reference.
func (d Directory) FitsNobody(ref Ref) bool {
	matches, answered := d[ref]
	return answered && len(matches) == 0
}

package baseline

import (
	"cmp"
	"container/list"
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

// entry is a profile in its place. Its JSON is the stored row.
type entry struct {
	V int `json:"v"`
	profile
	// Of an identity.
	Name     string    `json:"name,omitempty"`
	Role     string    `json:"role,omitempty"`   // the subject of its role's entry
	Method   string    `json:"method,omitempty"` // likewise, of its auth method's
	Kind     string    `json:"kind,omitempty"`   // person or machine; empty: no login has told
	Alarms   []alarm   `json:"alarms,omitempty"`
	Verdicts []verdict `json:"verdicts,omitempty"`
	Routine  bool      `json:"routine,omitempty"` // its last request was
	// OutOfScope are the secrets that a person has read outside their usual folders in the last week, the oldest first.
	OutOfScope []outOfScopeRead `json:"strays,omitempty"`
	// Weeks is, for the site, how many such secrets people had at the end of their last active days.
	Weeks []uint16 `json:"weeks,omitempty"`

	cluster, subject string
	idle             *list.Element
	lastRequest      int64 // Unix seconds, by Vault's clock
	weight           int   // as counted in Baselines.weight
}

// Kinds of identities.
const (
	Person  = identity.Person
	Machine = identity.Machine
)

// Beginnings of subjects.
const (
	aRole   = "role:"
	aMethod = "method:"
	theSite = "site"
)

// describe takes from a record who an identity is. Only a login is believed over what is known: the maker of a child token chooses
// its name and metadata.
func (e *entry) describe(record *alert.Record, actor alert.Actor) {
	auth := record.Credentials()
	loggedIn := actor.Acting == alert.ActingLoggedIn
	if !loggedIn && e.Role != "" {
		return
	}
	mount, _, _ := strings.Cut(auth.DisplayName, "-")
	method := mount
	if loggedIn {
		mount, method = identity.MountName(record.MountPoint), record.MountType
	}
	e.Name = clip(cmp.Or(identity.LabelOf(method, auth.Metadata), auth.DisplayName))
	e.Method, e.Kind = clip(aMethod+record.Namespace+mount), identity.KindOfMethod(method)
	if loggedIn && (e.Kind == "" || method == "oidc") { // jwt and oidc are one method, and only people come by a browser
		if e.Kind = Machine; strings.Contains(record.Path, "/oidc/") {
			e.Kind = Person
		}
	}
	policies := strings.Join(slices.Compact(slices.Sorted(slices.Values(auth.Policies))), ",")
	if len(policies) > maxName {
		policies = fmt.Sprintf("%s %x", clip(policies), sumOf(policies))
	}
	e.Role = aRole + strings.TrimPrefix(e.Method, aMethod) + ":" + policies
}

// machine reports whether an identity is a program. Where no login has told, it is one that works on weekends, too.
func (e *entry) machine() bool {
	return e.Kind == Machine || e.Kind == "" && e.Days > siteFirstDays && int(e.Days)*10 >= int(e.Last-e.First+1)*9
}

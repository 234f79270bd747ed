package baseline

import (
	"cmp"
	"container/list"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

// entry is a profile in its place. Its JSON is the stored row.
type entry struct {
	V int `json:"v"`
	profile
	// Of an identity.
	Name   string `json:"name,omitempty"`
	Role   string `json:"role,omitempty"`   // the subject of its role's entry
	Method string `json:"method,omitempty"` // likewise, of its auth method's
	Kind   string `json:"kind,omitempty"`   // person or machine; empty: no login has told
	Alarm  alarm  `json:"alarm,omitzero"`
	// Strays are the secrets that a person has taken outside the usual folders in the last week, the oldest first.
	Strays []stray `json:"strays,omitempty"`
	// Weeks is, of the site, how many strays people had at the end of their last active days.
	Weeks []uint16 `json:"weeks,omitempty"`

	cluster, subject string
	visits           []*visit
	sessions         []*sessionVisit
	routine          bool   // its last request was
	lastRequest      uint64 // the sum of its id
	idle             *list.Element
	weight           int // as counted in Baselines.weight
}

// alarm is the last time that an identity was out of its baseline.
type alarm struct {
	Began day `json:"began"` // from this origin, at about this size
	Last  day `json:"last"`
	Place key `json:"place"`
	Size  int `json:"size"`
}

type stray struct {
	Asset key `json:"k"`
	Day   day `json:"d"`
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

// token is where a token is at home: where it was first seen.
type token struct {
	subject string // of its maker, if it has no entity
	place   key
	public  bool
	client  key
	atHome  time.Time // when it was last used there
	minted  bool
	risk    *risk // of whoever made the credential that it, or its ancestor, logged in with
}

// tokens keeps those that were used lately, in two generations.
type tokens struct{ young, old map[uint64]*token }

const maxTokens = 100_000 // of a generation

func (t *tokens) get(id uint64) *token {
	found := t.young[id]
	if found == nil {
		if found = t.old[id]; found != nil {
			t.put(id, found)
		}
	}
	return found
}

func (t *tokens) put(id uint64, next *token) {
	if t.young == nil || len(t.young) >= maxTokens {
		t.old, t.young = t.young, make(map[uint64]*token)
	}
	t.young[id] = next
}

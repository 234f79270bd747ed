package casefile

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
)

// family finds out which token was made with which.
type family struct {
	raw    map[string]string // accessor by its hash
	tokens []Token
}

const maxTokens = 200

// newFamily knows the raw accessors of requests, and no token yet.
func newFamily(requests []request) *family {
	f := &family{raw: make(map[string]string)}
	for i := range requests {
		if who := &requests[i].in.Identity; who.Accessor != "" && who.AccessorHash != "" {
			f.raw[who.AccessorHash] = who.Accessor
		}
	}
	return f
}

func familyOf(requests []request) []Token {
	f := newFamily(requests)
	for i := range requests {
		f.add(&requests[i])
	}
	return f.tokens
}

func (f *family) known(accessor string) string { return cmp.Or(f.raw[accessor], accessor) }

// at finds a token, or adds it; nil: there are too many.
func (f *family) at(key string) *Token {
	i := slices.IndexFunc(f.tokens, func(t Token) bool { return t.Key == key })
	if i < 0 {
		if len(f.tokens) == maxTokens {
			return nil
		}
		i = len(f.tokens)
		f.tokens = append(f.tokens, Token{Key: key})
		if !strings.HasPrefix(key, "batch:") {
			f.tokens[i].Accessor = key
		}
	}
	return &f.tokens[i]
}

func (f *family) add(r *request) {
	record, who := r.in.Alert.Record, r.in.Identity
	actor := record.Actor()
	user := f.known(actor.Accessor)
	if user == "" && who.Token.Mark != "" {
		user = "batch:" + who.Token.Mark
	}
	if user != "" {
		f.use(user, r, who)
	}
	if r.Ended != event.CallAllowed {
		return
	}
	for _, made := range []string{record.Response.AuthAccessor, record.Response.WrappedAccessor} {
		if made = f.known(made); made == "" || made == user || record.Login() || strings.Contains(record.Path, "/renew") {
			continue
		}
		if t := f.at(made); t != nil && t.Parent == "" {
			t.Parent, t.Path, t.Created = user, r.Path, r.at()
			t.Name, t.Policies = cmp.Or(t.Name, record.Response.AuthDisplayName), record.Response.AuthPolicies
			t.Orphan = t.Orphan || r.Route.Name == endpoint.CreateOrphan
		}
	}
}

// use enters what a request tells of the token that was sent, or issued.
func (f *family) use(key string, r *request, who identity.Identity) {
	t := f.at(key)
	if t == nil {
		return
	}
	if t.First.IsZero() {
		t.First = r.at()
	}
	t.Requests++
	t.Name, t.Type, t.Path = cmp.Or(who.Token.DisplayName, t.Name), cmp.Or(who.Token.Type, t.Type), cmp.Or(who.Token.Path, t.Path)
	t.Created, t.Expires = earliest(who.Token.Created, t.Created), latest(who.Token.Expires, t.Expires)
	t.Orphan = t.Orphan || who.Token.Orphan && t.Parent != ""
	if len(who.Policies.All) > 0 {
		t.Policies = who.Policies.All
	}
	if r.in.Alert.Record.Actor().Acting == alert.ActingLoggedIn && t.Path == "" {
		t.Path = r.Path
	}
}

func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

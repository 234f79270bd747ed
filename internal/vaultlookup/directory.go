package vaultlookup

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// MaxAnswer is the size in bytes up to which the list of all aliases is read: about 45,000 of them.
const MaxAnswer = 16 << 20

// Finder asks Vault whom names fit. It only reads.
type Finder struct {
	Vault      *vaultcluster.Cluster
	Namespaces []string // besides the root one, as the audit log has them: team1/
	Devices    []string // audit devices that hash accessors
}

// Found is the result of Find.
type Found struct {
	Directory identity.Directory
	Partial   map[identity.Ref]bool // references that may fit more than Directory says: a request failed that can succeed later
	Aliases   int                   // how many Vault has listed: the cost of asking again
	Failure   vaultclient.Failure   // why references are missing in Directory
}

// accountPaths says below which path of its mount an auth method keeps what can be named before its first login.
var accountPaths = map[string]string{
	"approle": "role", "kubernetes": "role", "jwt": "role", "oidc": "role", "aws": "role", "gcp": "role", "azure": "role", "alicloud": "role",
	"oci": "role", "saml": "role", "cert": "certs", "userpass": "users", "ldap": "users", "okta": "users", "radius": "users",
}

// search is one call of Find. It lists the aliases and the mounts of each namespace at most once.
type search struct {
	Finder
	listed  map[string]listing
	failure vaultclient.Failure // the first one about the present reference
}

type listing struct {
	aliases, mounts vaultcluster.Fields
	failure         vaultclient.Failure
}

// Find resolves references. A reference counts as fitting nobody only if Vault has answered every question about it.
func (f Finder) Find(ctx context.Context, refs ...identity.Ref) Found {
	s := search{Finder: f, listed: make(map[string]listing)}
	found := Found{Directory: make(identity.Directory), Partial: make(map[identity.Ref]bool)}
	for _, ref := range refs {
		if _, done := found.Directory[ref]; done || alert.Hashed(string(ref)) {
			continue
		}
		s.failure = vaultclient.None
		if matches := s.matches(ctx, ref); len(matches) > 0 || s.failure == vaultclient.None {
			found.Directory[ref] = matches
			found.Partial[ref] = s.failure != vaultclient.None && s.failure != vaultclient.NotPermitted
		} else {
			found.Failure = firstOf(found.Failure, s.failure)
		}
	}
	for _, l := range s.listed {
		found.Aliases += len(l.aliases)
	}
	return found
}

// got reports whether Vault has what was asked for, and notes a failure other than "there is none".
func (s *search) got(failure vaultclient.Failure) bool {
	if failure != vaultclient.NotFound && failure != vaultclient.Gone {
		s.failure = firstOf(s.failure, failure)
	}
	return failure == vaultclient.None
}

func (s *search) matches(ctx context.Context, ref identity.Ref) (matches []identity.Match) {
	if ref.IsAccessor() {
		if match, ok := s.token(ctx, ref); ok {
			return []identity.Match{match}
		}
	}
	if ref == identity.Root {
		matches = append(matches, identity.Match{Form: identity.RootTokens})
	}
	namespaces := append([]string{""}, s.Namespaces...)
	for _, namespace := range namespaces {
		if ref.IsEntityID() {
			if match, ok := s.entity(ctx, namespace, vaultcluster.EntityByID, ref); ok {
				return []identity.Match{match}
			}
		} else if match, ok := s.entity(ctx, namespace, vaultcluster.EntityByName, ref); ok {
			matches = append(matches, match)
		}
	}
	for _, namespace := range namespaces {
		if s.failure.AnswersNothing() { // the next question would fare the same
			break
		}
		l := s.list(ctx, namespace)
		s.got(l.failure)
		logins := aliasMatches(l.aliases, namespace, ref)
		matches = slices.Concat(matches, logins, s.accounts(ctx, l.mounts, namespace, ref, logins))
	}
	return byEntity(matches)
}

func (s *search) token(ctx context.Context, accessor identity.Ref) (identity.Match, bool) {
	match := identity.Match{Form: string(accessor)}
	if _, failure := s.Vault.Write(ctx, vaultcluster.LookupAccessor, map[string]any{"accessor": string(accessor)}); !s.got(failure) {
		return match, false
	}
	for _, device := range s.Devices {
		if hash, failure := s.Vault.Hash(ctx, device, string(accessor)); s.got(failure) {
			match.Keys = append(match.Keys, identity.Ref(hash))
		}
	}
	return match, true
}

func (s *search) entity(ctx context.Context, namespace, below string, ref identity.Ref) (identity.Match, bool) {
	if !inPath(string(ref)) {
		return identity.Match{}, false
	}
	data, failure := s.Vault.ReadIn(ctx, namespace, below+"/"+string(ref))
	return entityMatch(string(ref), data.Text("id")), s.got(failure) && data.Text("id") != ""
}

func entityMatch(form, id string) identity.Match {
	return identity.Match{Form: form, Entity: id, Keys: []identity.Ref{identity.Ref(id)}}
}

// inPath reports whether a name can end a path without leading our token to another one.
func inPath(name string) bool {
	return path.Clean("/"+name) == "/"+name && !strings.ContainsAny(name, "?#%")
}

func (s *search) list(ctx context.Context, namespace string) listing {
	l, done := s.listed[namespace]
	if done {
		return l
	}
	if l.mounts, l.failure = s.Vault.ReadIn(ctx, namespace, vaultcluster.AuthMounts); l.failure == vaultclient.None {
		var answer vaultcluster.Fields
		answer, l.failure = s.Vault.ListIn(ctx, namespace, vaultcluster.Aliases) // NotFound: there are none
		l.aliases = objectIn(answer, "key_info")
	}
	s.listed[namespace] = l
	return l
}

func objectIn(fields vaultcluster.Fields, key string) vaultcluster.Fields {
	object, _ := fields[key].(map[string]any)
	return object
}

func aliasMatches(aliases vaultcluster.Fields, namespace string, ref identity.Ref) (matches []identity.Match) {
	for id := range aliases {
		data := objectIn(aliases, id)
		alias := aliasOf(data)
		handles := alias.Handles(namespace)
		if slices.ContainsFunc(handles, func(h identity.Handle) bool { return h.Is(ref) }) {
			match := entityMatch(handles[0].String(), data.Text("canonical_id"))
			match.Logins = []string{match.Form}
			match.Role = alias.MountType == "approle" // each role has an alias of its own
			matches = append(matches, match)
		}
	}
	slices.SortFunc(matches, func(a, b identity.Match) int {
		return cmp.Or(cmp.Compare(a.Form, b.Form), cmp.Compare(a.Entity, b.Entity))
	})
	return matches
}

// accounts asks each mount that the reference could mean for a role or a user, unless an alias has shown it.
func (s *search) accounts(ctx context.Context, mounts vaultcluster.Fields, namespace string, ref identity.Ref, known []identity.Match) (matches []identity.Match) {
	for _, mount := range slices.Sorted(maps.Keys(mounts)) {
		method := objectIn(mounts, mount).Text("type")
		below := accountPaths[method]
		handle := identity.Handle{Namespace: namespace, Mount: identity.MountName(mount), Name: path.Base(string(ref)), Role: below != "users"}
		shown := slices.ContainsFunc(known, func(m identity.Match) bool {
			return m.Role == handle.Role && strings.EqualFold(m.Form, handle.String())
		})
		if below == "" || shown || ref.IsID() || !handle.Is(ref) || !inPath(handle.Name) || !plainID(handle.Name) && handle.Role {
			continue
		}
		data, failure := s.Vault.ReadIn(ctx, namespace, "auth/"+handle.Mount+"/"+below+"/"+handle.Name)
		if !s.got(failure) {
			continue
		}
		match := identity.Match{Form: handle.String(), Role: handle.Role}
		if handle.Name = data.Text("role_id"); handle.Name != "" && method != "approle" { // what the token of an IAM login has
			match.Keys = []identity.Ref{identity.Ref(handle.String())}
		}
		matches = append(matches, match)
	}
	return matches
}

// byEntity merges the matches of one entity: a person may have the same name at two mounts.
func byEntity(all []identity.Match) (merged []identity.Match) {
	for _, match := range all {
		at := slices.IndexFunc(merged, func(m identity.Match) bool { return m.Entity != "" && m.Entity == match.Entity })
		if at < 0 {
			merged = append(merged, match)
			continue
		}
		logins := slices.Concat(merged[at].Logins, match.Logins)
		if match.Role {
			merged[at] = match
		}
		merged[at].Logins = logins
	}
	return merged
}

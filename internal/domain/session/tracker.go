package session

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
)

// Tracker assigns requests to sessions. The zero value is ready for use, and is not safe for concurrent use.
//
// It is stored with encoding/gob, so its fields are exported and must keep their names. A token that it has forgotten, or
// never saw created, has a session of its own.
type Tracker struct {
	Tokens    cache[token]       // by their ids in the credential graph
	Latest    cache[key]         // by subject: the session of its latest request
	Ends      cache[int64]       // by subject, and by session: when an operator ended it, in Unix microseconds
	Logins    cache[int]         // by login credential and address: how many sessions have started there
	Passwords cache[int64]       // by login credential: when it was last set, in Unix microseconds
	Creators  cache[key]         // by session: the address from which it first created a token that stays in the session
	SecretIDs cache[secretIDUse] // by subject
}

// token is what Vault's record about the creation of a token shows.
type token struct {
	Address key // where it was created
	Session key // that it belongs to when it is used from that address; 0: one of its own
	Login   key // session of the login that it descends from
	Owner   key // subject of that login, or of its oldest known ancestor

	// These are set only for a token that the holder of the login credential has kept.
	Credential key
	BySecretID bool
	Client     key
	LoggedIn   int64 // Unix microseconds
}

// loginPlace stands for the login credential at the address of the login.
func (t token) loginPlace() key { return t.Credential ^ t.Address }

// Clone returns a copy that can be encoded while the tracker is in use.
func (t *Tracker) Clone() Tracker {
	return Tracker{
		Tokens: t.Tokens.clone(), Latest: t.Latest.clone(), Ends: t.Ends.clone(),
		Logins: t.Logins.clone(), Passwords: t.Passwords.clone(),
		Creators: t.Creators.clone(), SecretIDs: t.SecretIDs.clone(),
	}
}

// Observe returns the session of a record, and notes the token that the record creates. A request that Vault has denied
// because its token is revoked, or its entity is disabled, belongs to no session: it is an effect of a response.
func (t *Tracker) Observe(cluster, subject string, record *alert.Record, revocations []Revocation) Session {
	r, ok := requestOf(cluster, subject, record)
	if !ok {
		return Session{}
	}
	if r.loggedIn {
		t.noteLogin(r, revocations)
	}
	tokenKey := keyOf(cluster, r.token)
	used, known := t.Tokens.get(tokenKey)
	if !known {
		used.Owner = r.subject
	}
	if used.BySecretID && used.Credential != 0 {
		t.noteSecretID(r, used.Credential)
	}
	if used.Credential != 0 && !record.Cut && used.Client != keyOf(r.client) { // it has left the client that logged in
		used.Credential = 0
		t.Tokens.put(tokenKey, used)
	}
	current := t.sessionOfToken(used, cluster, r.token, r.address)
	t.Latest.put(r.subject, current)
	t.noteChild(r, used, current)
	if r.passwordSet != 0 {
		before, _ := t.Passwords.get(r.passwordSet)
		t.Passwords.put(r.passwordSet, max(before, r.at.UnixMicro()))
	}

	ended := t.lastEnd(r.subject, used.Owner, current)
	s := Session{ID: idOf(current, ended), Derived: r.derived}
	if used.Login != 0 {
		s.Login = idOf(used.Login, t.lastEnd(r.subject, used.Owner, used.Login))
	}
	if ended != 0 {
		s.Reset = time.UnixMicro(ended)
	}
	// Unless its login has resumed a session, a token shares one only with its own descendants. It is older than their revocation,
	// whatever the clocks and the whole seconds of its issue time say.
	if !r.derived && used.Session == 0 {
		return s
	}
	revokedAt := t.firstRevocation(r, current, ended, revocations)
	s.Reminted = !revokedAt.IsZero()
	if s.Reminted && !r.derived {
		s.Returned = !used.BySecretID || t.onlyDisablingHelps(r, revokedAt)
	}
	return s
}

// End ends the sessions of a subject. Its later requests start new ones, which inherit nothing. Repeating a call has no effect.
func (t *Tracker) End(cluster, subject string, at time.Time) {
	owner := keyOf(cluster, subject)
	if t.lastEnd(owner) >= at.UnixMicro() {
		return
	}
	t.Ends.put(owner, at.UnixMicro())
	// A token without an entity is a subject of its own, but may share its session with its parent and its siblings.
	if latest, known := t.Latest.get(owner); known {
		t.Ends.put(latest, max(t.lastEnd(latest), at.UnixMicro()))
	}
}

// sessionOf returns the session to which a token's requests from an address belong.
func (t *Tracker) sessionOf(cluster, name, address string) key {
	known, _ := t.Tokens.get(keyOf(cluster, name))
	return t.sessionOfToken(known, cluster, name, address)
}

// sessionOfToken is sessionOf for a token that was looked up already.
func (t *Tracker) sessionOfToken(known token, cluster, name, address string) key {
	if known.Session != 0 && known.Address == keyOf(address) {
		return known.Session
	}
	inSubnet := keyOf(cluster, name, originOf(address))
	// The tokens that were created at one address must not inherit what a copy of their parent does at the next one.
	if creator, found := t.Creators.get(inSubnet); found && creator != keyOf(address) {
		return keyOf(cluster, name, "address", address)
	}
	return inSubnet
}

// idOf gives a session another ID each time that an operator ends it.
func idOf(session key, ended int64) ID { return ID(session) + ID(ended) }

// lastEnd returns when one of the subjects or sessions was last ended, in Unix microseconds; 0 if none was.
func (t *Tracker) lastEnd(keys ...key) int64 {
	var last int64
	for _, k := range keys {
		at, _ := t.Ends.get(k)
		last = max(last, at)
	}
	return last
}

func (t *Tracker) noteLogin(r request, revocations []Revocation) {
	name := keyOf(r.cluster, r.token)
	if _, known := t.Tokens.get(name); known { // a second audit device repeats the record
		return
	}
	issued := token{
		Address: keyOf(r.address), Owner: r.subject,
		Credential: r.credential, BySecretID: r.bySecretID, Client: keyOf(r.client), LoggedIn: r.at.UnixMicro(),
	}
	issued.Session = t.resumedBy(r, issued, revocations)
	issued.Login = issued.Session
	if issued.Login == 0 {
		issued.Login = t.sessionOf(r.cluster, r.token, r.address)
		started, _ := t.Logins.get(issued.loginPlace())
		t.Logins.put(issued.loginPlace(), started+1)
	}
	t.Tokens.put(name, issued)
}

// resumedBy returns the revoked session that a login continues, or 0.
//
// If a token was revoked for what it did where it had logged in, the attacker holds the login credential, not just the token.
// The next login with that credential, from there and with the same client, descends from a compromised credential. That does
// not hold where several sessions have started with it, as behind the NAT of a service's instances.
func (t *Tracker) resumedBy(r request, login token, revocations []Revocation) key {
	started, _ := t.Logins.get(login.loginPlace())
	if login.Credential == 0 || r.address == "" || started > 1 {
		return 0
	}
	changed, _ := t.Passwords.get(login.Credential)
	for _, revocation := range revocations {
		if revocation.From != r.address || !t.isOpen(revocation, r, 0) {
			continue
		}
		for _, accessor := range revocation.Accessors {
			revoked, _ := t.Tokens.get(keyOf(r.cluster, accessor))
			sameHolder := revoked.Credential == login.Credential && revoked.Address == login.Address && revoked.Client == login.Client
			if sameHolder && changed < revoked.LoggedIn {
				return revoked.Login
			}
		}
	}
	return 0
}

// noteChild notes a token that a request creates.
func (t *Tracker) noteChild(r request, parent token, current key) {
	if r.child == "" {
		return
	}
	child := token{Address: keyOf(r.address), Login: parent.Login, Owner: parent.Owner}
	if !r.childIsHandedOver {
		child.Session = current
		t.Creators.put(current, child.Address)
	}
	if child.Session == parent.Login && child.Address == parent.Address {
		child.Credential = parent.Credential
		child.Client = parent.Client
		child.LoggedIn = parent.LoggedIn
	}
	t.Tokens.put(keyOf(r.cluster, r.child), child)
}

// firstRevocation returns when a token of the session was first revoked shortly before the request's token was issued, or the
// zero time. Only a revocation for what was done at the request's own address counts. The oldest is the first in the list.
func (t *Tracker) firstRevocation(r request, current key, ended int64, revocations []Revocation) time.Time {
	for _, revocation := range revocations {
		if revocation.From != r.address || !t.isOpen(revocation, r, ended) {
			continue
		}
		if slices.Contains(revocation.Accessors, r.token) { // a late record of a revoked token
			continue
		}
		for _, accessor := range revocation.Accessors {
			if t.sessionOf(r.cluster, accessor, revocation.From) == current {
				return revocation.At
			}
		}
	}
	return time.Time{}
}

// isOpen reports whether a revocation came shortly before the request's token, and no operator has ended its session since.
func (t *Tracker) isOpen(revocation Revocation, r request, ended int64) bool {
	if revocation.Cluster != r.cluster || !revocation.ShortlyPrecedes(r.issued) {
		return false
	}
	ended = max(ended, t.lastEnd(r.subject, keyOf(r.cluster, revocation.Subject)))
	return revocation.At.UnixMicro() > ended
}

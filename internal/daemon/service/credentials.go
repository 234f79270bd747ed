package service

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// CredentialStore keeps passkeys, invitations and tokens. A change and its ledger entry are one transaction.
type CredentialStore interface {
	ChangeCredentials(ctx context.Context, remove []string, add []access.Credential, entry ledger.Entry, events ...event.Message) error
	EndAccess(ctx context.Context, accounts []string, at time.Time) error
	Removals(ctx context.Context) (access.Removals, error)
	Credentials(ctx context.Context, account string, now time.Time) ([]access.Credential, error)
}

// Inviting is who is to register a passkey.
type Inviting struct {
	Name string `json:"name"` // as console.people has it
}

// Issuing is a token that is wanted.
type Issuing struct {
	Name  string         `json:"name"`
	May   []access.Right `json:"may"`
	Until time.Time      `json:"until"`
}

// Issued is a new invitation or token. Only here is its secret ever shown.
type Issued struct {
	ID      string    `json:"id"`
	Secret  string    `json:"secret"` // the link, or the token
	Expires time.Time `json:"expires"`
}

// TokenPrefix begins each token, so that scanners for secrets can know one.
const TokenPrefix = "cvt_"

const (
	invitationLife = 24 * time.Hour
	ownLinkLife    = 10 * time.Minute
	longestToken   = 366 * 24 * time.Hour
)

// Invite makes a link that registers one passkey. It takes the place of an earlier one for the same name.
func (s *Service) Invite(ctx context.Context, who access.Principal, asked Inviting) (Issued, error) {
	if err := who.Check(access.Invite); err != nil {
		return Issued{}, err
	}
	isNamed := func(p config.ConsolePerson) bool { return strings.EqualFold(p.Name, asked.Name) }
	if asked.Name == "" || !slices.ContainsFunc(s.deps.Config.Console.People, isNamed) {
		return Issued{}, held(fmt.Errorf("console.people does not list %s: add {name: NAME} with their permissions, and "+
			"reload the daemon",
			display.Word(asked.Name, maxWhy)))
	}
	return s.invite(ctx, who, access.Account{Method: access.ByPasskey, ID: asked.Name, Name: asked.Name}, invitationLife)
}

// InviteSelf makes a link with which somebody registers a further passkey of their own.
func (s *Service) InviteSelf(ctx context.Context, who access.Principal, self access.Account) (Issued, error) {
	if err := who.Check(access.Read); err != nil {
		return Issued{}, err
	}
	if who.Person.Account != self.Key() {
		return Issued{}, &access.Refused{ID: who.ID, Method: who.Method, Right: access.Invite}
	}
	return s.invite(ctx, who, self, ownLinkLife)
}

func (s *Service) invite(ctx context.Context, who access.Principal, account access.Account, life time.Duration) (Issued, error) {
	if s.deps.Config.Console.URL == "" {
		return Issued{}, held(errors.New("console.url is empty: there is no console to invite to"))
	}
	now, secret := time.Now(), rand.Text()
	before, err := s.deps.Credentials.Credentials(ctx, "", now)
	if err != nil {
		return Issued{}, err
	}
	var replaced []string
	for _, c := range before {
		if c.Kind == access.Invitation && access.CanonicalKey(c.Account.Key()) == access.CanonicalKey(account.Key()) {
			replaced = append(replaced, c.ID)
		}
	}
	c := newCredential(access.Invitation, secret, account, who, now, now.Add(life))
	// A fragment reaches no server: no log has it, and no preview of the link uses it up.
	link := s.deps.Config.Console.Origin() + "/invite#" + secret
	return Issued{c.Short(), link, c.Expires}, s.changeCredentials(ctx, who, replaced, &c, "has invited "+account.Key()+" to register a passkey")
}

var tokenName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

// IssueToken makes a token for the JSON API.
func (s *Service) IssueToken(ctx context.Context, who access.Principal, asked Issuing) (Issued, error) {
	if err := who.Check(access.Invite); err != nil {
		return Issued{}, err
	}
	now := time.Now()
	switch {
	case !tokenName.MatchString(asked.Name):
		return Issued{}, held(errors.New("the name of a token has up to 64 letters, digits and . _ -"))
	case len(asked.May) == 0 || slices.ContainsFunc(asked.May, func(r access.Right) bool { return !slices.Contains(access.TokenRights(), r) }):
		return Issued{}, held(fmt.Errorf("a token may do some of %v", access.TokenRights()))
	case !asked.Until.After(now) || asked.Until.Sub(now) > longestToken:
		return Issued{}, held(errors.New("a token ends in the future, and within a year"))
	}
	secret := TokenPrefix + rand.Text()
	c := newCredential(access.Token, secret, access.Account{Method: access.ByToken, ID: asked.Name, Name: asked.Name}, who, now, asked.Until)
	c.May = slices.Compact(slices.Sorted(slices.Values(asked.May)))
	did := fmt.Sprintf("has issued token %s, which may %v", asked.Name, c.May)
	return Issued{c.Short(), secret, c.Expires}, s.changeCredentials(ctx, who, nil, &c, did)
}

func newCredential(kind access.CredentialKind, secret string, of access.Account, by access.Principal, now, expires time.Time) access.Credential {
	return access.Credential{
		V: access.CredentialVersion, ID: access.CredentialID(kind, []byte(secret)), Kind: kind, Account: of, By: by.Name, Created: now,
		Expires: expires,
	}
}

// Credentials lists all passkeys, invitations and tokens.
func (s *Service) Credentials(ctx context.Context, who access.Principal) ([]access.Credential, error) {
	if err := who.Check(access.Invite); err != nil {
		return nil, err
	}
	all, err := s.deps.Credentials.Credentials(ctx, "", time.Now())
	for i := range all {
		all[i].Key = nil
	}
	return all, err
}

// RemoveCredentials removes one by its id, or all of an account or a name. The sessions and open votes of these accounts end.
func (s *Service) RemoveCredentials(ctx context.Context, who access.Principal, which string) (Said, error) {
	all, err := s.Credentials(ctx, who)
	if err != nil {
		return Said{}, err
	}
	var ids, named []string
	accounts := slices.Concat(s.accountsCalled(which), s.sessionsCalled(which))
	for _, c := range all {
		if which != c.Short() && which != c.ID && !isCalled(c.Account, which) {
			continue
		}
		ids = append(ids, c.ID)
		named = append(named, fmt.Sprintf("%s %s of %s", c.Kind, c.Short(), c.Account.Key()))
		if c.Kind == access.Passkey {
			accounts = append(accounts, c.Account.Key())
		}
	}
	accounts = slices.Compact(slices.Sorted(slices.Values(accounts)))
	if len(ids)+len(accounts) == 0 {
		return Said{}, store.ErrNoCredential
	}
	if len(ids) == 0 {
		named = []string{"the sessions and votes of " + strings.Join(accounts, ", ")}
	}
	// Sessions end first: otherwise one could register a new first passkey in between.
	if err := s.deps.Credentials.EndAccess(ctx, accounts, time.Now()); err != nil {
		return Said{}, err
	}
	list := display.Visible(strings.Join(named, ", "))
	said := "removed " + list
	if slices.ContainsFunc(accounts, func(key string) bool { return strings.HasPrefix(key, providerPrefix) }) {
		said += "\nto prevent a new login, also remove the user at the provider or from console.people"
	}
	for _, c := range s.issuedBy(accounts, all) {
		if !slices.Contains(ids, c.ID) {
			said += fmt.Sprintf("\n%s issued the %s of %s, which stays valid; to remove it: enrich console remove %s",
				display.Visible(c.By), c.Kind, display.Visible(c.Account.Key()), c.Short())
		}
	}
	return Said{said}, s.changeCredentials(ctx, who, ids, nil, "has removed "+list)
}

// issuedBy returns the credentials that the Unix users behind some accounts have issued to others. Programs and
// colleagues depend on those, so they are named and not removed.
func (s *Service) issuedBy(accounts []string, all []access.Credential) []access.Credential {
	var users []string
	for _, p := range s.deps.Config.Console.People {
		key := providerPrefix + p.Subject
		if p.Name != "" {
			key = access.CanonicalKey(access.Account{Method: access.ByPasskey, ID: p.Name}.Key())
		}
		if slices.ContainsFunc(accounts, func(account string) bool { return access.CanonicalKey(account) == key }) {
			users = append(users, cmp.Or(p.User, p.Name))
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(c access.Credential) bool {
		isIssuer := func(user string) bool { return strings.EqualFold(user, c.By) }
		return slices.Contains(accounts, c.Account.Key()) || !slices.ContainsFunc(users, isIssuer)
	})
}

// sessionsCalled finds the accounts that are logged in. A member of a provider's group is known by nothing else.
func (s *Service) sessionsCalled(which string) (keys []string) {
	if s.deps.LoggedIn == nil {
		return nil
	}
	for _, account := range s.deps.LoggedIn() {
		if isCalled(account, which) {
			keys = append(keys, account.Key())
		}
	}
	return keys
}

const providerPrefix = string(access.ByOIDC) + ":"

// accountsCalled finds a provider's account by its key or configured subject. It can have a session without any credential.
func (s *Service) accountsCalled(which string) []string {
	if strings.HasPrefix(which, providerPrefix) && which != providerPrefix {
		return []string{which}
	}
	if which != "" && slices.ContainsFunc(s.deps.Config.Console.People, func(p config.ConsolePerson) bool { return p.Subject == which }) {
		return []string{providerPrefix + which}
	}
	return nil
}

func isCalled(a access.Account, which string) bool {
	key := access.CanonicalKey(a.Key())
	return which == a.Name || key == access.CanonicalKey(which) || key == access.CanonicalKey(string(a.Method)+":"+which)
}

func (s *Service) changeCredentials(ctx context.Context, who access.Principal, remove []string, add *access.Credential, did string) error {
	entry := ledger.Entry{Kind: ledger.Credentialed, At: time.Now(), By: who.Name, Text: who.Name + " " + did}
	var added []access.Credential
	if add != nil {
		added, entry.Sums = []access.Credential{*add}, map[string]string{string(add.Kind): add.ID}
	}
	message, err := event.MessageFor(event.Analysisd, event.Credentialed(entry.Text, entry.At))
	if err != nil {
		return err
	}
	defer s.deps.Committed()
	return s.deps.Credentials.ChangeCredentials(ctx, remove, added, entry, message)
}

// Signature is a person's proof for the act that follows.
type Signature struct {
	Act       string // in words
	Cluster   string
	Incident  string
	Assertion ledger.Assertion
}

// RecordSignature writes a proof into the ledger. The ledger keeps nobody from acting: if it cannot be written, the log gets the entry.
func (s *Service) RecordSignature(ctx context.Context, who access.Principal, signed Signature) error {
	if err := who.Check(access.Read); err != nil {
		return err
	}
	entry := ledger.Entry{
		Kind: ledger.Asserted, At: time.Now(), By: who.Name + " (" + who.ID + ")", Cluster: signed.Cluster, Incident: signed.Incident,
		Text: who.Name + " has signed with a passkey: " + signed.Act, Assertion: &signed.Assertion,
	}
	if err := s.commit(ctx, store.Commit{At: entry.At, Entries: []ledger.Entry{entry}}); err != nil {
		text, _ := entry.Encode() // nothing in it fails to encode
		s.deps.Report(report.Failure("ledger: the proof of a person cannot be written", err, report.Fields{"entry": text}))
	}
	return nil
}

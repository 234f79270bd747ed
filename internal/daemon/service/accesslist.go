package service

import (
	"context"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/access"
)

// AccessList says who can use the console and its API. It holds no secret and no key.
type AccessList struct {
	Grants                        []config.ConsolePerson
	Passkeys, Invitations, Tokens []access.Credential
}

// AccessList needs only the right to read, since the ledger shows the same. Credentials have their short ids.
func (s *Service) AccessList(ctx context.Context, who access.Principal) (AccessList, error) {
	if err := who.Check(access.Read); err != nil {
		return AccessList{}, err
	}
	credentials, err := s.deps.Credentials.Credentials(ctx, "", time.Now())
	list := AccessList{Grants: s.deps.Config.Console.People}
	for _, c := range credentials {
		c.ID = c.Short()
		c.Key = nil
		switch c.Kind {
		case access.Passkey:
			list.Passkeys = append(list.Passkeys, c)
		case access.Invitation:
			list.Invitations = append(list.Invitations, c)
		case access.Token:
			list.Tokens = append(list.Tokens, c)
		}
	}
	return list, err
}

package vaultcluster

import (
	"errors"
	"fmt"

	"custom-vault/internal/vault/vaultclient"
)

// What a failure means to whoever asked. Commands turn them into exit codes.
var (
	ErrGone         = errors.New("token is gone: revoked, expired, used up, or never was")
	ErrUnknown      = errors.New("not known")
	ErrNamespace    = errors.New("the token belongs to a namespace that clusters[].namespaces does not name")
	ErrUnreachable  = errors.New("vault does not answer")
	ErrSealed       = errors.New(string(vaultclient.Sealed)) // always beside ErrUnreachable
	ErrNotPermitted = errors.New("the daemon's token may not ask")
)

// ErrorOf says what a failure means; it wraps one of the above, and is nil for None.
func ErrorOf(failure vaultclient.Failure) error {
	switch failure {
	case vaultclient.None:
		return nil
	case vaultclient.Gone:
		return ErrGone
	case vaultclient.NotPermitted:
		return fmt.Errorf("%w: its policy lacks the path, its entity is disabled, or its addresses are bound", ErrNotPermitted)
	case vaultclient.OwnTokenInvalid:
		return fmt.Errorf("%w: it is revoked, expired or wrong", ErrNotPermitted)
	case vaultclient.OwnTokenTooLong:
		return fmt.Errorf("%w: it is longer than the server takes: use a service token", ErrNotPermitted)
	case vaultclient.Unanswerable:
		return fmt.Errorf("%w: vault answers other questions, and has no answer to this one: the namespace or the path does not exist, is sealed or locked, "+
			"or what vault keeps about it is damaged; its server log may say more", ErrUnknown)
	case vaultclient.OtherNamespace:
		return fmt.Errorf("%w: %w", ErrUnknown, ErrNamespace)
	case vaultclient.NotFound, vaultclient.Rejected:
		return fmt.Errorf("%w: %s", ErrUnknown, failure)
	case vaultclient.Sealed:
		return fmt.Errorf("%w: %w: %s", ErrUnreachable, ErrSealed, failure.Hint())
	default:
		return fmt.Errorf("%w: %s: %s", ErrUnreachable, failure, failure.Hint())
	}
}

package vaults

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/conn"
)

// Responder is a cluster's connection with the token that revokes and disables. It asks nothing until somebody has made
// one.
type Responder struct {
	*conn.Conn
	file string
}

// tokenPollEvery is how often the daemon checks whether somebody has made the token.
const tokenPollEvery = 5 * time.Second

// run keeps the token alive until ctx ends, once there is one.
func (s *Responder) run(ctx context.Context) {
	for !s.offered() {
		if !wait.For(ctx, tokenPollEvery) {
			return
		}
	}
	s.Run(ctx)
}

// offered says whether there is a token. Whoever takes the file away wants nobody to be revoked any more.
func (s *Responder) offered() bool {
	_, err := os.Stat(s.file)
	return !errors.Is(err, fs.ErrNotExist)
}

// Ready says why nothing can be asked with the token now. It is revoke.ErrNotYet where that may pass by itself.
func (s *Responder) Ready() error {
	if s == nil {
		return revoke.ErrNoToken
	}
	if !s.offered() {
		return fmt.Errorf("%w: there is no file %s", revoke.ErrNoToken, s.file)
	}
	switch own := s.Token.State(); {
	case own.Tried && own.Valid:
		return nil
	case own.Tried:
		return fmt.Errorf("the token in %s is not accepted by Vault: %s", s.file, own.Problem)
	}
	if _, err := secret.ReadFile(s.file); err != nil {
		return fmt.Errorf("the responder's Vault token cannot be read: %w", err)
	}
	return revoke.ErrNotYet
}

// Unable says why custom-vault cannot revoke tokens and disable entities of a cluster; empty: it can, or is about to.
func (s *Set) Unable(cluster string) string {
	var responder *Responder
	if v := s.Clusters[cluster]; v != nil {
		responder = v.Responder
	}
	if err := responder.Ready(); err != nil && !errors.Is(err, revoke.ErrNotYet) {
		return err.Error()
	}
	return ""
}

// report adds a token that does not work, where that matters: it is there, or the configuration wants it.
func (s *Responder) report(r *catalog.Report, cluster string, decide config.Decide) {
	wanted := decide.Revoke != config.ModeObserve || decide.Disable != config.ModeObserve
	switch err := s.Ready(); {
	case err == nil, errors.Is(err, revoke.ErrNoToken) && !wanted:
	case !errors.Is(err, revoke.ErrNotYet):
		r.Add(catalog.ResponderToken, cluster, "cluster %s: tokens cannot be revoked, nor entities disabled: %s", cluster, err)
	case r.Early():
		r.Checking(cluster, catalog.ResponderToken)
	}
}

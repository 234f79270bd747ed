package login

import (
	"context"
	"errors"
	"slices"
	"time"

	"custom-vault/internal/domain/access"
)

// SessionInfo describes a session without its secrets.
type SessionInfo struct {
	Account        access.Account
	Began, Expires time.Time
	IsCurrent      bool
}

// Sessions lists the sessions that are still valid, the newest first.
func (g *Gate) Sessions(ctx context.Context, current *Session) ([]SessionInfo, error) {
	var valid []SessionInfo
	for _, s := range g.cfg.Memory.sessions.values() {
		_, err := g.Principal(ctx, s)
		if errors.Is(err, ErrNobody) {
			continue
		}
		if err != nil {
			return nil, err
		}
		valid = append(valid, SessionInfo{Account: s.Account, Began: s.began, Expires: s.Expires, IsCurrent: s == current})
	}
	slices.SortFunc(valid, func(a, b SessionInfo) int { return b.Began.Compare(a.Began) })
	return valid, nil
}

// LogoutOthers ends all sessions of an account but the current one.
func (g *Gate) LogoutOthers(current *Session) {
	g.cfg.Memory.sessions.deleteFunc(func(s *Session) bool { return s != current && s.Account.Key() == current.Account.Key() })
}

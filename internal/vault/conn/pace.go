package conn

import (
	"time"

	"custom-vault/internal/platform/wait"
)

// maxBackoff is the longest time between logins that are refused, or that give tokens which do not last.
const maxBackoff = time.Minute

// loginPace spaces logins apart. A token that ended soon after it was given is as bad as a refusal: a role whose tokens
// are good for one request would otherwise have us log in for each.
type loginPace struct {
	next time.Time // not before
	wait time.Duration
	last time.Time // when a login gave a token
}

func (p *loginPace) due(now time.Time) bool { return !now.Before(p.next) }

func (p *loginPace) refused(now time.Time) {
	p.wait = wait.Pace{First: time.Second, Most: maxBackoff}.Next(p.wait)
	p.next = now.Add(jitter(p.wait))
}

func (p *loginPace) given(now time.Time) {
	if p.last.IsZero() || now.Sub(p.last) > 2*maxBackoff {
		p.wait, p.next = 0, now
	} else {
		p.refused(now)
	}
	p.last = now
}

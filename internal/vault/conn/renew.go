package conn

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// learn asks Vault what our token is.
func (k *Keeper) learn(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	answer, failure := k.vault.Call(ctx, vaultcluster.Read, vaultcluster.LookupSelf, nil)
	k.mu.Lock()
	defer k.mu.Unlock()
	switch failure {
	case vaultclient.None:
	case vaultclient.OwnTokenInvalid:
		return // reportInvalid has been told
	case vaultclient.NotPermitted:
		k.known = true      // asking again helps nobody
		k.renewAt = k.now() // a renewal tells how long it is good for, too
		k.own.Expires = time.Time{}
		k.problem.Set(k.name + " may not look itself up: its policy lacks auth/token/lookup-self, its entity is disabled, or it may not be used from this address")
		return
	default:
		k.problem.Set("Vault could not look up " + k.name + ": " + string(failure))
		return
	}
	data, ttl := answer.Data, answer.Data.Seconds("ttl")
	first := !k.known
	k.known = true
	k.own.EntityID, k.own.Policies = data.Text("entity_id"), data.List("policies")
	k.own.Expires, k.own.Period, k.own.Renewable = data.Time("expire_time"), data.Seconds("period"), data.Yes("renewable")
	if k.own.ChildSince = (time.Time{}); !data.Yes("orphan") {
		k.own.ChildSince = time.Unix(data.Number("creation_time"), 0)
	}
	k.addAccessor(data.Text("accessor"))
	k.lives(ttl)
	k.problem.Set("")
	k.unfit.Set(unfitFor(data, k.source.AppRole != nil))
	if first {
		k.schedule(ttl)
		k.report(report.Entry{Text: k.describe(ttl), Fields: report.Fields{"token_ttl_s": int64(ttl.Seconds())}})
	}
}

func (k *Keeper) describe(ttl time.Duration) string {
	text := k.name + " has the policies " + strings.Join(k.own.Policies, ", ")
	switch {
	case k.own.Expires.IsZero():
		return text + "; it never expires"
	case k.renewAt.IsZero():
		return fmt.Sprintf("%s; good for %v, and cannot be renewed: replace it before", text, ttl)
	}
	return fmt.Sprintf("%s; good for %v, renewed in %v", text, ttl, k.renewAt.Sub(k.now()).Round(time.Second))
}

// schedule sets the next renewal at a third of the time that the token has. k.mu is held.
func (k *Keeper) schedule(ttl time.Duration) {
	k.renewAt = time.Time{}
	if k.own.Renewable && ttl > 0 {
		k.renewAt = k.now().Add(jitter(ttl / 3))
	}
}

func (k *Keeper) renew(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	answer, failure := k.vault.Call(ctx, vaultcluster.Update, vaultcluster.RenewSelf, map[string]any{})
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case failure == vaultclient.OwnTokenInvalid:
		k.renewAt = time.Time{}
	case k.own.Expires.IsZero() && failure == vaultclient.NotPermitted:
		k.renewAt = time.Time{} // it may neither look itself up nor renew itself: said already
	case failure != vaultclient.None || answer.Auth == nil:
		// A tenth of what is left, so that several tries remain.
		left := k.own.Expires.Sub(k.now())
		k.renewAt = k.now().Add(jitter(min(max(left/10, time.Second), maxBackoff)))
		k.problem.Set(fmt.Sprintf("%s could not be renewed (%s), and ends at %s", k.name, failure, k.own.Expires.UTC().Format(time.RFC3339)))
	default:
		k.own.Expires = k.now().Add(answer.Auth.TTL)
		k.own.Renewable = answer.Auth.Renewable
		k.schedule(answer.Auth.TTL)
		k.lives(answer.Auth.TTL)
		k.addAccessor(answer.Auth.Accessor) // the only way to learn it for a token that may not look itself up
		k.problem.Set("")
	}
}

// jitter varies a time by a tenth, so that several of us do not come at once.
func jitter(d time.Duration) time.Duration {
	return time.Duration(float64(d) * (0.9 + 0.2*rand.Float64())) //nolint:gosec // spread, not secrecy
}

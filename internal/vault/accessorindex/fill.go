package accessorindex

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// pass is the work of filling: what is left to hash, the newest on top.
type pass struct {
	x       *Index
	pending []string // accessors, the last is next
	listed  time.Time
	failure vaultclient.Failure // that ended the last fill
	missing string              // a namespace whose accessors Vault does not list for us, and why
}

// fill lists all accessors and hashes those that are new, within the budget. A hash that comes to be wanted meanwhile
// has the list made again, so that its accessor, which must be a young one, is hashed before all others.
func (p *pass) fill(ctx context.Context) {
	x := p.x
	for {
		if next := x.every - time.Since(p.listed); next > 0 && !p.listed.IsZero() && !wait.For(ctx, next) {
			return
		}
		began := x.now()
		p.listed, p.failure = time.Now(), vaultclient.None
		if !p.checkCanaries(ctx) || !p.list(ctx) {
			return
		}
		finished, ok := p.hash(ctx)
		x.save() // also what was done until it ended
		if !ok {
			return
		}
		x.trouble.Set(p.missing)
		if finished {
			x.settle(began)
			if !x.hasWork() {
				return
			}
		}
	}
}

// checkCanaries drops what is known of devices that were enabled anew.
func (p *pass) checkCanaries(ctx context.Context) bool {
	x := p.x
	x.mu.Lock()
	x.doubted = false
	x.mu.Unlock()
	for _, device := range x.devices {
		hash, ok := p.ask(ctx, device, canary)
		if !ok {
			x.mu.Lock()
			x.doubted = true
			x.mu.Unlock()
			return false
		}
		x.mu.Lock()
		if x.canaries[device] != hash {
			if x.canaries[device] != "" {
				x.report(report.Entry{Text: fmt.Sprintf("audit device %s was enabled again: its earlier hashes are invalid (%d)",
					device, len(x.known[device]))})
			}
			for _, old := range x.known[device] {
				delete(x.byHash, old)
			}
			x.known[device] = make(map[string]string)
			x.canaries[device] = hash
		}
		x.mu.Unlock()
	}
	return true
}

// list asks for all accessors, forgets the dead ones and puts the new ones on top of what is pending. Those of the
// other namespaces are indexed, too, where we may not list those of one.
func (p *pass) list(ctx context.Context) bool {
	x := p.x
	alive := make(map[string]bool)
	p.missing = ""
	for _, namespace := range x.spaces {
		failure := p.listIn(ctx, namespace, alive)
		switch {
		case failure == vaultclient.None, failure == vaultclient.NotFound && namespace != "": // it has no tokens
		case namespace == "", failure.AnswersNothing(), failure == vaultclient.Canceled, failure == vaultclient.OwnTokenInvalid:
			p.failure = failure
			x.trouble.Set(fmt.Sprintf("Vault does not give the list of accessors (%s), so the daemon cannot find out who owns a hashed accessor", failure))
			return false
		default:
			p.missing = fmt.Sprintf("Vault does not give the list of accessors of namespace %s (%s), so the daemon cannot find out who owns a hashed accessor there", namespace, failure)
		}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.whole = p.missing == "" && len(alive) < maxIndexed
	x.prune(alive)
	p.pending = slices.DeleteFunc(p.pending, func(accessor string) bool { return !alive[accessor] })
	waiting := make(map[string]bool, len(p.pending))
	for _, accessor := range p.pending {
		waiting[accessor] = true
	}
	for accessor := range alive {
		if !waiting[accessor] && !x.complete(accessor) {
			p.pending = append(p.pending, accessor)
		}
	}
	return true
}

// listIn adds the accessors of a namespace to those that are alive.
func (p *pass) listIn(ctx context.Context, namespace string, alive map[string]bool) vaultclient.Failure {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	answer, failure := p.x.vault.ListIn(ctx, namespace, vaultcluster.Accessors)
	keys, _ := answer["keys"].([]any)
	for _, key := range keys {
		if accessor, ok := key.(string); ok && accessor != "" && len(accessor) <= vaultcluster.MaxText && len(alive) < maxIndexed {
			alive[accessor] = true
		}
	}
	return failure
}

// hash hashes what is pending. It stops early, not finished, when another hash is wanted and a new list is due.
func (p *pass) hash(ctx context.Context) (finished, ok bool) {
	x := p.x
	for len(p.pending) > 0 {
		if time.Since(p.listed) > x.every && x.wantedSince(p.listed) {
			return false, true
		}
		accessor := p.pending[len(p.pending)-1]
		for _, device := range x.devices {
			x.mu.Lock()
			_, have := x.known[device][accessor]
			x.mu.Unlock()
			if have {
				continue
			}
			hash, ok := p.ask(ctx, device, accessor)
			if !ok {
				return false, false
			}
			x.learn(device, accessor, hash)
		}
		p.pending = p.pending[:len(p.pending)-1]
	}
	return true, true
}

// wantedSince reports whether a hash has come to be wanted after a time.
func (x *Index) wantedSince(listed time.Time) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, since := range x.wanted {
		if since.After(listed) {
			return true
		}
	}
	return false
}

// ask has a device hash a value, within the budget.
func (p *pass) ask(ctx context.Context, device, value string) (string, bool) {
	if p.x.limit.Wait(ctx) != nil {
		return "", false
	}
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	hash, failure := p.x.vault.Hash(ctx, device, value)
	if p.failure = failure; failure != vaultclient.None {
		if failure != vaultclient.Canceled {
			p.x.trouble.Set(fmt.Sprintf("audit device %s does not hash for us (%s): hashed accessors stay unknown", device, failure))
		}
		return "", false
	}
	return hash, true
}

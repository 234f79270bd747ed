package conn

import (
	"context"
	"fmt"
	"slices"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// maxShown bounds the forms of one accessor: a device that is enabled anew has another hash.
const maxShown = 16

// hashOwn learns how our accessor shows on devices that hash it.
func (k *Keeper) hashOwn(ctx context.Context) {
	k.mu.Lock()
	own := slices.Clone(k.own.Accessors)
	k.mu.Unlock()
	if len(own) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(vaultcluster.Needed(ctx), callTime)
	defer cancel()
	for _, device := range k.devices {
		hash, failure := k.vault.Hash(ctx, device, own[0])
		if failure != vaultclient.None {
			k.mu.Lock()
			k.unhashed.Set(fmt.Sprintf("Vault does not say how the daemon's accessor appears on audit device %s (%s), so the daemon cannot recognise its own requests there", device, failure))
			k.mu.Unlock()
			return
		}
		k.mu.Lock()
		k.addAccessor(hash)
		k.mu.Unlock()
	}
	k.mu.Lock()
	k.hashed = true
	k.unhashed.Set("")
	k.mu.Unlock()
}

// addAccessor notes how the present token shows: first its raw accessor, then hashes. k.mu is held.
func (k *Keeper) addAccessor(accessor string) {
	if accessor == "" || slices.Contains(k.own.Accessors, accessor) {
		return
	}
	k.own.Accessors = withAccessor(k.own.Accessors, accessor)
	k.memory.use(k.cluster, k.holder, k.own.Accessors, k.now())
}

// withAccessor returns the forms of an accessor with one more. Where they are too many, the oldest hash goes.
func withAccessor(shown []string, one string) []string {
	switch {
	case slices.Contains(shown, one):
		return shown
	case len(shown) >= maxShown:
		return slices.Concat(shown[:1], shown[2:], []string{one})
	}
	return append(slices.Clip(shown), one)
}

package conn

import (
	"context"
	"fmt"
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// maxFormer bounds the accessors of ours that are remembered as ours.
const maxFormer = 16

// hashOwn learns how our accessor shows on devices that hash it.
func (k *Keeper) hashOwn(ctx context.Context) {
	k.mu.Lock()
	own := slices.Clone(k.own.Accessors)
	k.mu.Unlock()
	i := slices.IndexFunc(own, func(accessor string) bool { return !alert.Hashed(accessor) })
	if i < 0 {
		return
	}
	ctx, cancel := context.WithTimeout(vaultcluster.Needed(ctx), callTime)
	defer cancel()
	for _, device := range k.devices {
		hash, failure := k.vault.Hash(ctx, device, own[i])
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

// addAccessor puts one more accessor, raw or hashed, in front. k.mu is held.
func (k *Keeper) addAccessor(accessor string) {
	if accessor == "" || slices.Contains(k.own.Accessors, accessor) {
		return
	}
	k.own.Accessors = slices.Insert(k.own.Accessors, 0, accessor)
	if len(k.own.Accessors) > maxFormer {
		k.own.Accessors = k.own.Accessors[:maxFormer]
	}
}

package accessorindex

import "time"

func (x *Index) learn(device, accessor, hash string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.known[device][accessor] = hash
	x.byHash[hash] = accessor
	if _, waits := x.wanted[hash]; waits {
		delete(x.wanted, hash)
		x.onFound()
	}
}

// complete reports whether all devices' hashes of an accessor are known. x.mu is held.
func (x *Index) complete(accessor string) bool {
	for _, device := range x.devices {
		if _, ok := x.known[device][accessor]; !ok {
			return false
		}
	}
	return true
}

// prune forgets accessors that Vault does not list any more. x.mu is held.
func (x *Index) prune(alive map[string]bool) {
	for _, byAccessor := range x.known {
		for accessor, hash := range byAccessor {
			if !alive[accessor] {
				delete(byAccessor, accessor)
				delete(x.byHash, hash)
			}
		}
	}
}

// settle gives up hashes that were wanted before a pass began which hashed everything alive.
func (x *Index) settle(began time.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	now := x.now()
	for hash, since := range x.notFound {
		if now.Sub(since) >= retryNotFound {
			delete(x.notFound, hash)
		}
	}
	for hash, since := range x.wanted {
		if !since.After(began) {
			delete(x.wanted, hash)
			if len(x.notFound) < maxWanted {
				x.notFound[hash] = now
			}
		}
	}
}

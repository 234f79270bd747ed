package company

import (
	"encoding/binary"
	"hash/fnv"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"
)

// dice are the only source of chance in a story. Each actor has its own, so that a new kind leaves the others' draws
// alone.
type dice struct{ *rand.Rand }

func newDice(seed uint64, purpose string) dice {
	h := fnv.New64a()
	_, _ = h.Write([]byte(purpose)) // never fails
	return dice{rand.New(rand.NewPCG(seed, h.Sum64()))}
}

func (d dice) chance(p float64) bool { return d.Float64() < p }

// between includes both ends.
func (d dice) between(low, high int) int { return low + d.IntN(high-low+1) }

func (d dice) span(low, high time.Duration) time.Duration {
	return low + time.Duration(d.Int64N(int64(high-low)+1))
}

// gap is the time until the next of independent arrivals.
func (d dice) gap(mean time.Duration) time.Duration {
	return time.Duration(d.ExpFloat64() * float64(mean))
}

func (d dice) host(network netip.Prefix) string {
	base := network.Addr().As4()
	offset := d.IntN(1<<(24-network.Bits()))<<8 | d.between(2, 253)
	binary.BigEndian.PutUint32(base[:], binary.BigEndian.Uint32(base[:])+uint32(offset))
	return netip.AddrFrom4(base).String()
}

// hosts draws n different addresses.
func (d dice) hosts(network netip.Prefix, n int) (addresses []string) {
	for len(addresses) < n {
		addresses = include(addresses, d.host(network))
	}
	return addresses
}

func pick[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

// some draws n without repeats, or all if there are fewer.
func some[T any](d dice, n int, from []T) []T {
	from = slices.Clone(from)
	d.Shuffle(len(from), func(i, j int) { from[i], from[j] = from[j], from[i] })
	return from[:min(n, len(from))]
}

func where[T any](from []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(from), func(item T) bool { return !keep(item) })
}

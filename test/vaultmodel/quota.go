package vaultmodel

import "time"

// Addresses is the number of client addresses that a quota tells apart.
const Addresses = 4

// quota is a global rate limit. Each address has a fixed window, which begins with its first request.
type quota struct {
	rate     int
	interval time.Duration
	windows  [Addresses]window
}

type window struct {
	ends time.Duration
	used int
}

// SetQuota allows each address rate requests in each interval, on every path but sys/unseal and the status of a node.
// A rate of 0 deletes the quota.
func (v *Vault) SetQuota(c Caller, rate int, interval time.Duration) Answer {
	operation := OpUpdate
	if rate == 0 {
		operation = OpDelete
	}
	return v.serve(c, operation, "sys/quotas/rate-limit/all", func(*Exchange) Answer {
		v.quota = quota{rate: rate, interval: interval}
		return OK
	})
}

// RetryAfter is how long an address that was answered Limited has to wait.
func (v *Vault) RetryAfter(address int) time.Duration { return v.quota.windows[address].ends - v.Now }

func (q *quota) refill() { q.windows = [Addresses]window{} }

func (q *quota) take(address int, now time.Duration) bool {
	if q.rate == 0 || address == None {
		return true
	}
	w := &q.windows[address]
	switch {
	case w.ends == 0:
		w.ends = now + q.interval
	case now >= w.ends:
		*w = window{ends: now + q.interval - (now-w.ends)%q.interval}
	}
	w.used++
	return w.used <= q.rate
}

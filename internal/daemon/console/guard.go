package console

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/platform/report"
)

const (
	requestTime = 15 * time.Second
	maxBody     = 16 << 10 // bytes

	perSecond  = 10 // requests of one account, or else of one address
	burst      = 100
	maxClients = 8192
)

// headers are on every answer.
var headers = map[string]string{
	"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
		"form-action 'self'; frame-ancestors 'none'; base-uri 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
	"Strict-Transport-Security":    "max-age=31536000",
	"X-Content-Type-Options":       "nosniff",
	"X-Frame-Options":              "DENY",
	"Referrer-Policy":              "same-origin", // with no-referrer a form would send Origin: null
	"Cross-Origin-Opener-Policy":   "same-origin",
	"Cross-Origin-Resource-Policy": "same-origin",
	"Permissions-Policy":           "camera=(), microphone=(), geolocation=()",
	"Cache-Control":                "no-store",
}

// ServeHTTP implements http.Handler. What it checks holds for every route.
func (c *Console) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	for name, value := range headers {
		w.Header().Set(name, value)
	}
	defer func() {
		if cause := recover(); cause != nil {
			c.Report(report.Failure("console: a request has failed", fmt.Errorf("%v\n%s", cause, debug.Stack()), nil))
			api.WriteError(w, r, http.StatusInternalServerError, "the console has failed: the daemon's log says why")
		}
	}()
	viaProxy := c.isProxy(peerOf(r.RemoteAddr))
	secure := r.TLS != nil || viaProxy && r.Header.Get("X-Forwarded-Proto") == "https"
	if !secure || len(c.proxies) > 0 && !viaProxy {
		api.WriteError(w, r, http.StatusForbidden, "the console is served at "+c.origin)
		return
	}
	client := clientNetwork(c.clientOf(r)).String()
	if s := c.gate.Session(cookie(r, sessionCookie)); s != nil { // strangers behind the same address cannot lock it out
		client = s.Account.Key()
	}
	if !strings.HasPrefix(r.URL.Path, "/static/") && !c.Memory.limits.allow(client) {
		w.Header().Set("Retry-After", "1")
		api.WriteError(w, r, http.StatusTooManyRequests, "too many requests: wait a moment")
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), requestTime)
	defer cancel()
	r = r.WithContext(ctx)
	r.Body = http.MaxBytesReader(w, r.Body, maxBody)
	c.mux.ServeHTTP(w, r)
}

func peerOf(remote string) netip.Addr {
	at, _ := netip.ParseAddrPort(remote) // one that is none is nobody's proxy
	return at.Addr().Unmap().WithZone("")
}

func (c *Console) isProxy(peer netip.Addr) bool {
	return slices.ContainsFunc(c.proxies, func(network netip.Prefix) bool { return network.Contains(peer) })
}

// clientOf is the last address before our proxies. What stands before it in X-Forwarded-For is the client's own word.
func (c *Console) clientOf(r *http.Request) netip.Addr {
	client := peerOf(r.RemoteAddr)
	for _, hop := range slices.Backward(strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")) {
		before, err := netip.ParseAddr(strings.TrimSpace(hop))
		if err != nil || !c.isProxy(client) {
			break
		}
		client = before.Unmap().WithZone("")
	}
	return client
}

// clientNetwork is what one client can be expected to hold: an IPv4 address, or a /64.
func clientNetwork(client netip.Addr) netip.Prefix {
	return netip.PrefixFrom(client, min(client.BitLen(), 64)).Masked()
}

// limiter has a token bucket for each client. The zero value is ready.
type limiter struct {
	mu      sync.Mutex
	buckets map[string]*rate.Limiter
}

func (l *limiter) allow(client string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.buckets[client] == nil {
		if l.buckets == nil || len(l.buckets) == maxClients { // to forget them all locks nobody out
			l.buckets = make(map[string]*rate.Limiter)
		}
		l.buckets[client] = rate.NewLimiter(perSecond, burst)
	}
	return l.buckets[client].Allow()
}

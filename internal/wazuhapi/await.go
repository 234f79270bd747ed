package wazuhapi

import (
	"context"
	"net"
	"net/url"
	"time"

	"custom-vault/internal/platform/wait"
)

// AwaitListening reports whether the API accepts a connection before a deadline. wazuh-control restart returns up to 10
// s before it does.
func AwaitListening(ctx context.Context, address string, deadline time.Time) bool {
	parsed, err := url.Parse(address)
	if err != nil {
		return false
	}
	if parsed.Port() == "" {
		parsed.Host += ":443"
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	for ctx.Err() == nil {
		if conn, err := new(net.Dialer).DialContext(ctx, "tcp", parsed.Host); err == nil {
			return conn.Close() == nil
		}
		wait.For(ctx, 200*time.Millisecond)
	}
	return false
}

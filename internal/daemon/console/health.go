package console

import (
	"context"
	"fmt"
	"net/http"

	"custom-vault/internal/daemon/api"
)

const databaseDown = "the database is unavailable, so no alerts are processed. enrich status, halt and seal still work on each manager"

func (c *Console) isDatabaseDown(ctx context.Context) bool {
	return c.Ping != nil && c.Ping(ctx) != nil
}

// serveHealth tells a load balancer whether this console can serve its pages.
func (c *Console) serveHealth(w http.ResponseWriter, r *http.Request) {
	if c.isDatabaseDown(r.Context()) {
		api.WriteError(w, r, http.StatusServiceUnavailable, "the database is unavailable")
		return
	}
	fmt.Fprintln(w, "ok")
}

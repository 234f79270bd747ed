package postgres

import (
	"io"
	"testing"

	"custom-vault/test/postgrestest"
)

func TestPostgresClosingSucceedsAfterTheServerHasGone(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	cfg := server.Database()
	for _, end := range []func(){server.Crash, server.Stop} {
		db, _ := openAs(t, cfg, "a")
		_, err := db.Size(t.Context()) // leaves an idle connection in the readers' pool
		must(t, err)
		reader, err := OpenReader(t.Context(), cfg)
		must(t, err)
		shared, err := Connect(cfg, "a")
		must(t, err)
		must(t, shared.Ping(t.Context()))

		end()
		for name, pools := range map[string]io.Closer{"store": db, "reader": reader, "shared tables": shared} {
			if err := pools.Close(); err != nil {
				t.Errorf("close the %s: %v", name, err)
			}
		}
		server.Up()
	}
}

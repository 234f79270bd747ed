package provider

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sync"
)

// Engine is the type of a secrets engine.
type Engine string

// The engines that Mount knows. Each is mounted under its own name, and has one role or key that is called "app".
const (
	Database Engine = "database" // GET database/creds/app
	PKI      Engine = "pki"      // POST pki/issue/app, for names below example.com
	Transit  Engine = "transit"  // POST transit/encrypt/app
)

type write struct {
	path string
	body map[string]any
}

// Mount mounts an engine, and prepares it for use.
func (p *Providers) Mount(ctx context.Context, engine Engine) error {
	writes := []write{{"sys/mounts/" + string(engine), map[string]any{"type": engine}}}
	switch engine {
	case Database:
		writes = append(writes, p.startDatabase()...)
	case PKI:
		writes = append(writes,
			write{"pki/root/generate/internal", map[string]any{"common_name": "example.com", "key_type": "ec", "ttl": "720h"}},
			write{"pki/roles/app", map[string]any{"allowed_domains": "example.com", "allow_subdomains": true, "key_type": "ec", "ttl": "1h"}})
	case Transit:
		writes = append(writes, write{"transit/keys/app", map[string]any{}})
	default:
		return fmt.Errorf("engine %q is none of database, pki, transit", engine)
	}
	for _, w := range writes {
		if _, err := p.root.Write(ctx, w.path, w.body); err != nil {
			return explainMissing(err)
		}
	}
	return nil
}

// database is as much of InfluxDB 1 as Vault's plugin uses: of the databases that Vault knows, it has the simplest
// protocol. It keeps the names of its users.
type database struct {
	mu    sync.Mutex
	users map[string]bool
}

const databaseAdmin = "vault"

func (p *Providers) startDatabase() []write {
	p.database = &database{users: make(map[string]bool)}
	server := httptest.NewServer(p.database)
	p.servers = append(p.servers, server)
	host, port, _ := net.SplitHostPort(server.Listener.Addr().String()) // of a TCP listener
	return []write{
		{"database/config/metrics", map[string]any{
			"plugin_name": "influxdb-database-plugin", "host": host, "port": port, "tls": false,
			"username": databaseAdmin, "password": rand.Text(), "allowed_roles": "*",
		}},
		{"database/roles/app", map[string]any{"db_name": "metrics", "default_ttl": "1h"}},
	}
}

var userStatement = regexp.MustCompile(`^(CREATE|DROP) USER "([^"]+)"`)

func (d *database) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Influxdb-Version", "1.8.10")
	if r.URL.Path == "/ping" {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	result := map[string]any{"statement_id": 0}
	switch found := userStatement.FindStringSubmatch(r.FormValue("q")); {
	case r.FormValue("q") == "SHOW USERS":
		result["series"] = []map[string]any{{"columns": []string{"user", "admin"}, "values": [][]any{{databaseAdmin, true}}}}
	case found == nil:
		result["error"] = "the lab's database knows only SHOW USERS, CREATE USER and DROP USER"
	case found[1] == "CREATE":
		d.users[found[2]] = true
	default:
		delete(d.users, found[2])
	}
	reply(w, http.StatusOK, map[string]any{"results": []map[string]any{result}})
}

// DatabaseUsers are the users that Vault has made and not dropped yet, sorted. The engine has to be mounted.
func (p *Providers) DatabaseUsers() []string {
	p.database.mu.Lock()
	defer p.database.mu.Unlock()
	return slices.Sorted(maps.Keys(p.database.users))
}

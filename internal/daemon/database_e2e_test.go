package daemon_test

import (
	"strings"
	"testing"

	"custom-vault/internal/domain/catalog"
)

// Case 74.
func TestPostgresStatusNamesTheFirstCause(t *testing.T) {
	t.Parallel()
	a, _ := twoManagers(t)
	a.server.SQL("store1", `ALTER DATABASE store1 OWNER TO postgres; REVOKE CREATE ON SCHEMA public FROM PUBLIC`)
	a.start()
	a.awaits("the fault", has(catalog.StoreFailing))
	if _, said := a.statusSays(); !strings.Contains(said, "permission denied for schema public") || strings.Contains(said, "df -h") {
		t.Errorf("status says\n%s", said)
	}
	a.server.SQL("store1", `GRANT CREATE ON SCHEMA public TO wazuh`)
	a.awaits("a leader", leads("a"))
	must(t, a.end())
}

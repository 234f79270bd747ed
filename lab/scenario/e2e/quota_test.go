package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"
)

// Lookups about 30 new actors would use up a quota of 15 requests in two seconds for a long time. They back off, and the
// thief's token dies. enrich check names the quota, and its command exempts the responses.
func TestARateLimitIsLeftToResponses(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "")
	w.stops(t)
	must(t, write(w.root, t, "secret/data/bait", map[string]any{"data": map[string]string{"a": "b"}}))
	var lines [][]byte
	for i := range 30 {
		token := w.create(t, w.admin, "auth/token/create-orphan", map[string]any{"policies": []string{"readonly"}})
		lines = append(lines, w.record(t, "raw", "response", w.read(t, token.ClientToken, fmt.Sprint("of-", i))).Line)
	}
	bob := w.user(t, "bob", "readonly")
	s := serve(t, w)
	if out, _ := w.run(t, "check", "--json"); strings.Contains(out, "quota") || strings.Contains(out, "rate limit") {
		t.Errorf("without a quota: %s", out)
	}
	must(t, write(w.root, t, "sys/quotas/config", map[string]any{"enable_rate_limit_response_headers": true}))
	must(t, write(w.root, t, "sys/quotas/rate-limit/tokens", map[string]any{"path": "auth/token/", "rate": 15, "interval": "2s"}))
	for _, line := range lines {
		s.raise(t, line)
	}
	await(t, "the quota is used up", func() bool { return s.saidOf("vault rate limit") })
	begun := time.Now()
	s.raise(t, w.record(t, "raw", "response", w.read(t, bob.ClientToken, "bait")).Line)
	awaitFor(t, 20*time.Second, "bob's token dies", func() bool { return !w.works(t, bob.ClientToken) })
	t.Log("the revocation took", time.Since(begun))
	s.stop(t)
	defer s.start(t)

	must(t, write(w.root, t, "sys/quotas/rate-limit/tokens", map[string]any{"path": "auth/token/", "rate": 1000}))
	out, _ := w.run(t, "check", "--json")
	printed := regexp.MustCompile(`"echo '(.*?)' \| vault write sys/quotas/config -"`).FindStringSubmatch(out)
	if printed == nil {
		t.Fatal(out)
	}
	var settings map[string]any
	must(t, json.Unmarshal([]byte(strings.ReplaceAll(printed[1], `\"`, `"`)), &settings))
	must(t, write(w.root, t, "sys/quotas/config", settings))
	if out, _ := w.run(t, "check", "--json"); strings.Contains(out, "vault-quota-covers-responses") {
		t.Errorf("after the command: %s", out)
	}
	must(t, write(w.root, t, "sys/quotas/rate-limit/tokens", map[string]any{"path": "auth/token/", "rate": 1, "interval": "1h"}))
	for range 3 {
		answer, err := w.root.Do(t.Context(), http.MethodPost, "auth/token/revoke-accessor", map[string]string{"accessor": bob.Accessor})
		if err != nil || answer.Status != http.StatusOK {
			t.Errorf("a revocation after the command: %d, %v", answer.Status, err)
		}
	}
}

// One request a second may pass, and sys/seal-status counts too: a write to sys/quotas/config drops Vault's own exemptions.
func TestVaultSealOutlastsARateLimit(t *testing.T) {
	t.Parallel()
	h := newSealHost(t)
	must(t, write(h.vault.Root(), t, "sys/quotas/config", map[string]any{"enable_rate_limit_response_headers": true}))
	must(t, write(h.vault.Root(), t, "sys/quotas/rate-limit/all", map[string]any{"rate": 1}))
	h.order(t, "plan-1")
	h.wantReport(t, "SUCCESS", "sealed", "plan-1")
}

package company

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
)

// playUntidy returns the requests of a tiny untidy company, after it has checked the labels against them.
func playUntidy(t *testing.T, o Options) (requests []request, log string) {
	t.Helper()
	o.Untidy = true
	truth, dir := playTiny(t, o)
	log = filepath.Join(dir, RawLog)
	requests = requestsOf(t, truth, log)
	if want := len(kinds(o)); len(truth.Events) != want {
		t.Errorf("%d of %d kinds have played", len(truth.Events), want)
	}
	for i, e := range truth.Events { // by number: a failure is not to give away the names
		var covered []string
		for _, r := range where(requests, e.covers) {
			covered = append(covered, r.id)
		}
		missing := where(e.RequestIDs, func(id string) bool { return !slices.Contains(covered, id) })
		if e.Story == "" || len(missing) > 0 {
			t.Errorf("event %d has no story, or a score would not count %d of its requests", i, len(missing))
		}
	}
	return requests, log
}

func TestTokensRoamInAnUntidyCompany(t *testing.T) {
	t.Parallel()
	requests, _ := playUntidy(t, Options{Network: Network{NAT: true, Roaming: true}})
	families := map[string][]string{} // by accessor
	for _, r := range requests {
		if !strings.HasPrefix(r.what, "oidc-") {
			continue
		}
		family := "IPv4"
		if strings.Contains(r.address, ":") {
			family = "IPv6"
		}
		families[r.accessor] = include(families[r.accessor], family)
		if len(families[r.accessor]) == 2 {
			return
		}
	}
	t.Error("no person's token is used by both IPv4 and IPv6")
}

func TestSlowBalancerLeavesNoOriginInTheLog(t *testing.T) {
	t.Parallel()
	requests, log := playUntidy(t, Options{Network: Network{Balancer: true}, NoUserAgent: true})
	var addresses []string
	for _, r := range requests {
		addresses = include(addresses, r.address)
	}
	if len(addresses) < 2 || len(addresses) > 3 {
		t.Errorf("the log has the addresses %v", addresses)
	}
	err := readLog(log, func(record []byte) {
		if gjson.GetBytes(record, "request.headers.user-agent").Exists() {
			t.Fatalf("a User-Agent is in %s", record)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestKindsHaveDistinctNames(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for i, k := range append(attacks(), kinds(Options{Untidy: true, Unseen: true})...) {
		if seen[k.name] { // the name seeds a kind's dice
			t.Errorf("kind %d has the name of an earlier one", i)
		}
		seen[k.name] = true
	}
}

func TestScoreLeavesOutAnInvisibleAttack(t *testing.T) {
	t.Parallel()
	hidden := &Event{Kind: Attack, Min: revoke, Visible: new(bool), Addresses: []string{"far"}}
	truth := Truth{Days: 8, Events: []*Event{hidden, {Kind: Attack, Min: notify}}}
	got := score(truth, []decision{{"a", revoke}}, map[string]request{"a": {address: "far"}})
	if want := "told 0 of 1, stopped 0 of 0, wrong acts 0,"; !strings.HasPrefix(got.String(), want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

package console

import (
	"crypto/sha256"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/test/keptstory"
)

// filled has the three incidents of a recorded theft, and n more of the last 30 days, each with a copy of its last alert.
// They are of 40 identities and addresses. Three in five have asked for a response, and half of those have a verdict.
func filled(t testing.TB, n int) (b *browser, theft string) {
	dir := folder(t)
	alerts, err := keptstory.Read("../../pipeline/replay/testdata/stolen-approle.json.gz")
	must(t, err)
	must(t, keptstory.Keep(t.Context(), dir, alerts, "../casefile/testdata/rules.yml"))
	w := newWorld(t, dir, config.ConsolePerson{Name: "ann", May: []access.Right{access.Close}})
	recorded, err := w.store.Reader().NewestIncident(t.Context())
	must(t, err)
	rows, err := w.store.Reader().AlertsOf(t.Context(), recorded[0].ID, 1000)
	must(t, err)
	rows = slices.DeleteFunc(rows, func(a store.Alert) bool { return a.Decision == "" })
	now := time.Now()
	for first := 0; first < n; first += 1000 {
		commit := store.Commit{At: now}
		for i := first; i < min(n, first+1000); i++ {
			opened := now.Add(-29 * 24 * time.Hour / time.Duration(n) * time.Duration(i+1))
			one := incident.Incident{
				ID: idOf(i), Cluster: "prod", Subject: fmt.Sprint("entity:", i%40), Name: fmt.Sprint("name-", i%40), Opened: opened, Last: opened,
				Alerts: 1, Highest: escalation.Watch + escalation.Action(i%5), Rule: "r",
			}
			one.Severity = incident.SeverityOf(one.Highest, 0)
			if one.Severity > incident.Low {
				one.Grave = opened
			}
			row := rows[len(rows)-1]
			row.Key, row.At, row.Incident, row.Subject = sha256.Sum256([]byte(one.ID)), opened, one.ID, one.Subject
			row.AlertID, row.Address = fmt.Sprint(i), fmt.Sprint("192.0.2.", i%40)
			commit.Incidents, commit.Alerts = append(commit.Incidents, one), append(commit.Alerts, row)
			entry := ledger.Entry{Kind: ledger.Decided, At: opened, Incident: one.ID, By: "rule r", Action: one.Highest.String(), Outcome: "held"}
			if one.Highest > escalation.Notify {
				commit.Entries = append(commit.Entries, entry)
			}
			if entry.Kind, entry.Outcome = ledger.Closed, []string{"true", "false", "benign"}[i%3]; one.Highest > escalation.Notify && i%2 == 1 {
				commit.Entries = append(commit.Entries, entry)
			}
		}
		must(t, w.store.Commit(t.Context(), commit))
	}
	return w.invited("ann"), recorded[0].ID
}

func idOf(i int) string { return fmt.Sprintf("inc-%x", sha256.Sum256(fmt.Append(nil, i)))[:16] }

var (
	headline = regexp.MustCompile(`class="headline" href="/incidents/([\w-]+)"`)
	older    = regexp.MustCompile(`rel="next" href="([^"]+)"`)
)

func TestPagingFindsEachIncidentOnce(t *testing.T) {
	t.Parallel()
	ann, theft := filled(t, 450)
	for query, want := range map[string]int{
		"": 450 + 3, "least=seal&verdict=true": 15, "q=name-7": 12, "q=192.0.2.7": 12, "q=name-3&deep=1": 122, "cluster=prod&subject=entity:9": 12,
		"q=" + theft: 1, "q=nowhere": 0, "q=%00%ff": 0,
	} {
		var found []string
		for next := []string{"", "/incidents?" + query}; next != nil; {
			ann.w.Memory.limits = limiter{}
			page := ann.ok(ann.get(html.UnescapeString(next[1])))
			for _, link := range headline.FindAllStringSubmatch(page, -1) {
				found = append(found, link[1])
			}
			next = older.FindStringSubmatch(page)
		}
		if once := slices.Compact(slices.Sorted(slices.Values(found))); len(found) != want || len(once) != want {
			t.Errorf("%q finds %d, of which %d differ; want %d", query, len(found), len(once), want)
		}
	}
	for _, wrong := range []string{"least=most", "verdict=maybe", "before=yesterday"} {
		if code := ann.get("/incidents?" + wrong).Code; code != 409 {
			t.Errorf("%s: %d", wrong, code)
		}
	}
}

// BenchmarkPages fails if a page takes more than twice as long with 100,000 incidents as with 1,000. The two stores take turns, and
// medians are compared.
func BenchmarkPages(b *testing.B) {
	few, theft := filled(b, 1000)
	many, _ := filled(b, 100_000)
	middle := url.QueryEscape(fmt.Sprint(time.Now().AddDate(0, 0, -15).UnixMilli(), ".inc"))
	for _, page := range [][2]string{
		{"queue", "/"}, {"queue-filtered", "/?severity=medium&since=30d"}, {"status", "/status"}, {"ledger", "/ledger"},
		{"incidents", "/incidents"}, {"filtered", "/incidents?least=seal&verdict=false"}, {"older", "/incidents?before=" + middle},
		{"by-name", "/incidents?q=name-7"}, {"by-address", "/incidents?q=192.0.2.7"}, {"by-words", "/incidents?q=nowhere"},
		{"incident", "/incidents/" + idOf(3)}, {"recorded-incident", "/incidents/" + theft},
		{"identity", "/identity?cluster=prod&subject=entity:7"}, {"trust", "/trust"},
	} {
		b.Run(page[0], func(b *testing.B) {
			var took [2][]time.Duration
			for b.Loop() {
				for i, ann := range []*browser{few, many} {
					ann.w.Service, ann.w.Memory.limits = service.New(ann.w.deps), limiter{}
					began := time.Now()
					ann.ok(ann.get(page[1]))
					took[i] = append(took[i], time.Since(began))
				}
			}
			median := func(all []time.Duration) float64 { slices.Sort(all); return all[len(all)/2].Seconds() * 1000 }
			small, large := median(took[0]), median(took[1])
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(small, "ms-of-1k")
			b.ReportMetric(large, "ms-of-100k")
			if b.ReportMetric(large/small, "ratio"); large > 2*small {
				b.Errorf("%.1f ms against %.1f", large, small)
			}
		})
	}
}

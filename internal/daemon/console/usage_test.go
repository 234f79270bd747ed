package console

import (
	"fmt"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/usage"
)

// withUsage returns the browser of a user who may see an index in which each identity has read 20 secrets, and each secret has 10
// readers. An identity and its policies make 25 rows. The last identity has a hostile name.
func withUsage(t testing.TB, identities int) *browser {
	w := newWorld(t, folder(t), config.ConsolePerson{Name: "ann", May: []access.Right{access.Secrets}})
	w.deps.Config.Clusters = []config.Cluster{{Name: "prod"}}
	w.reload(new(Memory))
	index, at := usage.NewIndex(usage.DefaultMaxRows), time.Now().Add(-time.Hour).Truncate(time.Second)
	for i := range identities {
		team := i / 10
		policies := []string{fmt.Sprint("team-", team%40), "default"}
		e := usage.Event{At: at, Address: "10.0.0.1", Held: policies, Granting: policies[:1]}
		e.Actor = usage.Actor{Subject: fmt.Sprint("entity:", i), Name: fmt.Sprintf("name-%06d", i), Verified: true}
		if i == identities-1 {
			e.Actor.Name = "<script>\u202e"
		}
		for secret := range 20 {
			name := fmt.Sprintf("team-%05d/<b>&%d", team, secret)
			e.Access = usage.Access{Op: usage.OpRead, Path: "secret/" + name, Request: "secret/data/" + name}
			index.Add(&e)
		}
		e.Access, e.Granting = usage.Access{Op: usage.OpLogin, Path: "auth/approle/role/app"}, policies[1:]
		index.Add(&e)
	}
	must(t, w.store.LearnUsage(t.Context(), "prod", index.Spans(), index.All().Split()))
	must(t, w.store.FoldUsage(t.Context(), usage.DefaultMaxRows))
	return w.invited("ann")
}

var usageLink = regexp.MustCompile(`class="headline" href="([^"]+)"`)

// follow returns the links of a list's rows, through all of its pages.
func (b *browser) follow(t *testing.T, first string) (links []string) {
	t.Helper()
	for next := []string{"", first}; next != nil; {
		b.w.Memory.limits = limiter{}
		page := b.ok(b.get(html.UnescapeString(next[1])))
		if strings.Contains(page, "<b>") || strings.Contains(page, "<script>") || strings.Contains(page, "\u202e") {
			t.Errorf("%s has hostile text: %s", next[1], page)
		}
		for _, link := range usageLink.FindAllStringSubmatch(page, -1) {
			links = append(links, html.UnescapeString(link[1]))
		}
		next = older.FindStringSubmatch(page)
	}
	return links
}

func TestSecretsAndIdentitiesAreFoundAndLinkToEachOther(t *testing.T) {
	t.Parallel()
	ann := withUsage(t, 120)
	for page, want := range map[string]int{
		"/secrets": 240, "/secrets?q=/secret/team-00001/": 20, "/secrets?q=team": 0, "/identities": 120, "/identities?q=NAME-00011": 9,
		"/secret?path=secret/team-00011": 10, "/secret?path=nowhere": 0, "/identities/usage?subject=entity:none": 0,
	} {
		links := ann.follow(t, page)
		if different := slices.Compact(slices.Sorted(slices.Values(links))); len(links) != want || len(different) != want {
			t.Errorf("%s has %d links, of which %d differ; want %d", page, len(links), len(different), want)
		}
	}
	hostile := ann.follow(t, "/identities?q=<")[0]
	secrets := ann.follow(t, hostile)
	if readers := ann.follow(t, secrets[0]); len(secrets) != 20 || !slices.Contains(readers, hostile) {
		t.Errorf("%d secrets, the first read by %v", len(secrets), readers)
	}
	for page, want := range map[string]int{"/secrets?q=%00%ff": 409, "/secret": 409, "/identities?cluster=other": 404} {
		if code := ann.get(page).Code; code != want {
			t.Errorf("%s: status %d", page, code)
		}
	}
}

// BenchmarkUsagePages fails if a page takes more than twice as long with a million rows as with 10,000. The two stores take turns, and
// medians are compared. The page of a secret makes the query of enrich secret.
func BenchmarkUsagePages(b *testing.B) {
	few, many := withUsage(b, 10_000/25), withUsage(b, 1_000_000/25)
	for _, page := range [][2]string{
		{"secrets", "/secrets"}, {"secrets-found", "/secrets?q=secret/team-00020/"},
		{"secret", "/secret?path=" + url.QueryEscape("secret/team-00020/<b>&7")}, {"folder", "/secret?path=secret/team-00020/"},
		{"identities", "/identities"}, {"identities-found", "/identities?q=name-0002"}, {"identity", "/identities/usage?subject=entity:207"},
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
			b.ReportMetric(small, "ms-of-10k")
			b.ReportMetric(large, "ms-of-1M")
			b.ReportMetric(large/small, "ratio")
			if large > 2*small {
				b.Errorf("%.1f ms against %.1f", large, small)
			}
		})
	}
}

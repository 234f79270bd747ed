package console

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/respond/ledger"
)

// withToken is a client of the JSON API.
func (w *world) withToken(rights ...access.Right) *browser {
	token, err := w.Service.IssueToken(w.t.Context(), root, service.Issuing{Name: "soar", May: rights, Until: time.Now().Add(time.Hour)})
	must(w.t, err)
	client := w.browser()
	client.header.Set("Authorization", "Bearer "+token.Secret)
	return client
}

func TestTriageByTheAPIIsInTheLedger(t *testing.T) {
	t.Parallel()
	ann, theft := filled(t, 0)
	client, path := ann.w.withToken(access.Close), "/api/v1/incidents/"+theft
	client.ok(client.do("POST", path+"/acknowledge", ""))
	client.ok(client.do("POST", path+"/assign", `{"assignee":" Jürgen  Müller "}`))
	client.ok(client.do("POST", path+"/comments", `{"text":"first\nsecond"}`))
	client.ok(client.do("POST", path+"/assign", `{"assignee":""}`))
	for _, c := range []struct{ path, body string }{
		{"/comments", `{"text":" "}`},
		{"/comments", `{"text":"` + strings.Repeat("x", service.MaxComment+1) + `"}`},
		{"/assign", `{"assignee":"` + strings.Repeat("x", service.MaxAssignee+1) + `"}`},
	} {
		if code := client.do("POST", path+c.path, c.body).Code; code != http.StatusConflict {
			t.Errorf("%s with %d bytes: status %d", c.path, len(c.body), code)
		}
	}
	var got []string
	for _, e := range ann.w.entries(ledger.Acknowledged, ledger.Assigned, ledger.Commented) {
		if e.Incident != theft || e.By != "token soar" {
			t.Errorf("%+v", e)
		}
		got = append(got, string(e.Kind)+":"+e.Assignee+e.Comment)
	}
	if want := []string{"acknowledged:", "assigned:Jürgen Müller", "commented:first second", "assigned:"}; !slices.Equal(got, want) {
		t.Errorf("entries %q, want %q", got, want)
	}
}

func TestClosingSeveralClosesAllOrNone(t *testing.T) {
	t.Parallel()
	ann, _ := filled(t, 3)
	client, before := ann.w.withToken(access.Close), len(ann.w.entries(ledger.Closed))
	closeAll := func(ids ...string) (int, string) {
		answer := client.do("POST", "/api/v1/incidents/close", `{"ids":["`+strings.Join(ids, `","`)+`"],"verdict":"false","why":"a test"}`)
		return answer.Code, answer.Body.String()
	}
	for want, ids := range map[int][]string{
		http.StatusGone:     {idOf(0), "inc-unknown"},
		http.StatusConflict: slices.Repeat([]string{idOf(0)}, service.MaxClosedAtOnce+1),
	} {
		if code, _ := closeAll(ids...); code != want || len(ann.w.entries(ledger.Closed)) != before {
			t.Errorf("%d ids: status %d, want %d and no entry", len(ids), code, want)
		}
	}
	_, body := closeAll(idOf(0), idOf(1), idOf(0)[:12])
	if gjson.Get(body, "ids.#").Int() != 2 || len(ann.w.entries(ledger.Closed)) != before+2 {
		t.Errorf("two incidents, one of them named twice: %s", body)
	}
}

var queueRow = regexp.MustCompile(`<tr data-id="([\w-]+)" data-status="([\w-]+)" data-severity="\w+" data-need="([\w-]+)"`)

// queue returns the id, status and need of each row on all pages.
func (b *browser) queue() (rows [][]string) {
	for next := []string{"", "/"}; next != nil; {
		page := b.ok(b.get(html.UnescapeString(next[1])))
		for _, row := range queueRow.FindAllStringSubmatch(page, -1) {
			rows = append(rows, row[1:])
		}
		next = older.FindStringSubmatch(page)
	}
	return rows
}

func TestTheQueueFollowsTriage(t *testing.T) {
	t.Parallel()
	ann, _ := filled(t, 450)
	before := ann.queue()
	seen := make(map[string]int)
	for _, row := range before {
		seen[row[0]]++
	}
	for i := range 450 {
		want := 1
		if isObservation, isClosed := i%5 == 0, i%5 > 1 && i%2 == 1; isObservation || isClosed {
			want = 0
		}
		if seen[idOf(i)] != want {
			t.Fatalf("incident %d is listed %d times, want %d", i, seen[idOf(i)], want)
		}
	}
	first := idOf(4) // the latest critical one
	ann.ok(ann.post("/triage", url.Values{"do": {"acknowledge"}, "id": {first}}))
	ann.ok(ann.post("/close", url.Values{"id": {idOf(1), idOf(2)}, "verdict": {"false"}, "why": {"a test"}}))
	after := ann.queue()
	if want := []string{first, "acknowledged", "follow-up"}; len(after) != len(before)-2 || !slices.Equal(after[len(after)-1], want) {
		t.Errorf("%d rows of %d are left, and the last is %q; want %q", len(after), len(before), after[len(after)-1], want)
	}
}

func TestAHaltShowsOnEveryPage(t *testing.T) {
	t.Parallel()
	ann, theft := filled(t, 0)
	for _, halted := range []bool{false, true} {
		if halted {
			_, err := ann.w.Service.Halt(t.Context(), root, service.Reason{Why: "a test"})
			must(t, err)
		}
		for _, page := range []string{"/", "/incidents", "/incidents/" + theft, "/status", "/trust", "/ledger", "/access", "/account"} {
			if strings.Contains(ann.ok(ann.get(page)), "data-halted") != halted {
				t.Errorf("%s is wrong while halted is %t", page, halted)
			}
		}
	}
}

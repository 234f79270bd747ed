package console

import (
	"net/http"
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

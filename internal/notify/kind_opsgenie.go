package notify

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/wait"
)

func opsgenieKind() kind {
	k := alertAPIKind("opsgenie", "https://api.opsgenie.com/v2/alerts")
	k.Doubt = func(to config.Notify) string {
		if address, err := url.Parse(to.URL); err != nil || !strings.HasSuffix(address.Hostname(), ".opsgenie.com") {
			return ""
		}
		return "Opsgenie's API ends on 5 April 2027, and paging stops then. Move to Jira Service Management: kind jsm (docs/notify.md)"
	}
	return k
}

func jsmKind() kind {
	return alertAPIKind("jsm", "https://api.atlassian.com/jsm/ops/integration/v2/alerts")
}

// alertAPIKind speaks Opsgenie's Alert API, which Jira Service Management has taken over.
func alertAPIKind(name, address string) kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: name, Pager: true, Needs: []string{"token_file"}, DefaultURL: func(config.Notify) string { return address },
		},
		perMinute: 120, together: true, send: (*Destination).sendOpsgenie,
	}
}

func (d *Destination) sendOpsgenie(ctx context.Context, n Notice, before thread) (a answer, after thread, f *Failure) {
	requests, after, err := opsgenieRequests(n, before)
	if len(requests) == 0 {
		return answer{}, after, errNothingToSend
	}
	for i, request := range requests {
		if a, f = d.ask(ctx, "GenieKey", request, err); f != nil {
			break
		}
		if i < len(requests)-1 {
			d.awaitOpsgenie(ctx, a)
		}
	}
	// A malformed key gets 422, as a malformed alert does. The page has to wait until the key is fixed.
	if f != nil && f.Outcome == Rejected && bytes.Contains(bytes.ToLower(a.body), []byte("key format is not valid")) {
		f.Outcome = Unauthorized
	}
	return a, after, f
}

// How long a request may take to be processed before the next one is sent all the same.
const (
	opsgenieLooks = 8
	opsgeniePause = 250 * time.Millisecond
)

// awaitOpsgenie waits until an accepted request has been processed. The API is asynchronous: an alert that overtook the
// closing of its predecessor would be counted as a duplicate, and closed with it.
func (d *Destination) awaitOpsgenie(ctx context.Context, accepted answer) {
	id := gjson.GetBytes(accepted.body, "requestId").Str
	if id == "" {
		return
	}
	status := Request{Message: Message{ContentType: jsonType}, Path: "/requests/" + url.PathEscape(id), Method: http.MethodGet}
	for range opsgenieLooks {
		if _, f := d.ask(ctx, "GenieKey", status, nil); f == nil || !wait.For(ctx, opsgeniePause) {
			return
		}
	}
}

type opsgenieAlert struct {
	Message     string            `json:"message"`
	Alias       string            `json:"alias"`
	Description string            `json:"description"`
	Entity      string            `json:"entity,omitempty"`
	Source      string            `json:"source"`
	Priority    string            `json:"priority"`
	Tags        []string          `json:"tags"`
	Details     map[string]string `json:"details"`
}

// opsgenieRequests tell the Alert API of a notice. A message has at most 130 characters, and a description 15,000
// (https://docs.opsgenie.com/docs/alert-api).
//
// A second alert with the same alias only raises a count
// (https://support.atlassian.com/opsgenie/docs/what-is-alert-de-duplication), so an update is a note.
func opsgenieRequests(n Notice, before thread) (requests []Request, after thread, err error) {
	s, e := n.story(), n.main()
	text := s.plainText(plain, 2000)
	steps, after := n.pagerSteps(before)
	add := func(path string, body any) {
		m, failed := jsonMessage(body)
		if requests = append(requests, Request{Message: m, Path: path}); failed != nil {
			err = failed
		}
	}
	act := func(alias, action string) {
		add("/"+url.PathEscape(alias)+"/"+action+"?identifierType=alias", map[string]string{"source": source, "note": text})
	}
	for _, alias := range steps.resolve {
		act(alias, "close")
	}
	if steps.trigger {
		add("", opsgenieAlert{
			Message: s.shortTitle(130), Alias: after.At, Description: text, Entity: plain.write(200, words(s.cluster)), Source: source,
			Priority: scale(s.severity, "P1", "P2", "P3", "P5"), Tags: []string{source, string(e.Kind)},
			Details: map[string]string{"incident": s.incident, "level": fmt.Sprint(e.WazuhLevel()), "belongs to": plain.write(1000, s.footer...)},
		})
	}
	if steps.acknowledge {
		for _, alias := range append([]string{after.At}, after.Open...) {
			act(alias, "acknowledge")
		}
	}
	if len(requests) == 0 && !after.Over {
		act(after.At, "notes")
	}
	return requests, after, err
}

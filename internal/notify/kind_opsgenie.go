package notify

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"strings"

	"custom-vault/internal/config"
)

func opsgenieKind() kind {
	k := alertAPIKind("opsgenie", "https://api.opsgenie.com/v2/alerts")
	k.Doubt = func(to config.Notify) string {
		if address, err := url.Parse(to.URL); err != nil || !strings.HasSuffix(address.Hostname(), ".opsgenie.com") {
			return ""
		}
		return "Opsgenie's API ends on 5 April 2027, and then nobody is paged. Move to Jira Service Management: kind jsm (docs/notify.md)"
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
	for _, request := range requests {
		if a, f = d.ask(ctx, "GenieKey", request, err); f != nil {
			break
		}
	}
	// A malformed key gets 422, as a malformed alert does. The page has to wait until the key is fixed.
	if f != nil && f.Outcome == Rejected && bytes.Contains(bytes.ToLower(a.body), []byte("key format is not valid")) {
		f.Outcome = Unauthorized
	}
	return a, after, f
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
// (https://support.atlassian.com/opsgenie/docs/what-is-alert-de-duplication), so its text goes into a note. The alert
// is sent all the same: it calls people if they have closed the first one.
func opsgenieRequests(n Notice, before thread) (requests []Request, after thread, err error) {
	s := n.story()
	text := s.plainText(plain, 3000)
	alias, settle, after := n.page(before)
	if s.step == goesOn && before.Over {
		after = before // a note opens nothing
	}
	add := func(path string, body any) {
		m, failed := jsonMessage(body)
		if requests = append(requests, Request{Message: m, Path: path}); failed != nil {
			err = failed
		}
	}
	act := func(alias, action string) {
		add("/"+url.PathEscape(alias)+"/"+action+"?identifierType=alias", map[string]string{"source": source, "note": text})
	}
	if alias != "" && (s.step == calls || before.At == "") {
		add("", opsgenieAlert{
			Message: s.shortTitle(130), Alias: alias, Description: text, Entity: plain.write(200, words(s.cluster)), Source: source,
			Priority: grade(s.level, "P1", "P2", "P3", "P5"), Tags: []string{source, string(n[0].Kind)},
			Details: map[string]string{"incident": s.incident, "level": fmt.Sprint(s.level), "belongs to": plain.write(1000, s.facts()...)},
		})
	}
	if alias != "" && alias == before.At {
		act(alias, "notes")
	}
	for _, open := range settle {
		act(open, map[bool]string{true: "acknowledge", false: "close"}[s.step == acknowledged])
	}
	return requests, after, err
}

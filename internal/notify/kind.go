package notify

import (
	"context"
	"net/http"
	"time"

	"custom-vault/internal/platform/secret"
)

// kind is what one kind of destination needs.
type kind struct {
	perMinute int  // messages that it bears, if the configuration does not say
	together  bool // one message tells of several events of an incident
	// send sends a notice. thread is what an earlier message about the same incident has left, and left that of this
	// one, if it is to be kept.
	send func(d *Destination, ctx context.Context, n Notice, thread string) (a answer, left string, f *Failure)
}

var kinds = map[string]kind{
	"webhook":    {perMinute: 120_000, send: (*Destination).sendWebhook},
	"ocsf":       {perMinute: 120_000, send: (*Destination).sendWebhook},
	"slack":      {perMinute: 60, together: true, send: (*Destination).sendSlack}, // https://docs.slack.dev/apis/web-api/rate-limits
	"mattermost": {perMinute: 120, together: true, send: (*Destination).sendMattermost},
	"teams":      {perMinute: 60, together: true, send: (*Destination).sendTeams},
	"pagerduty":  {perMinute: 120, together: true, send: (*Destination).sendPagerDuty},
	"opsgenie":   {perMinute: 120, together: true, send: (*Destination).sendOpsgenie},
	"thehive":    {perMinute: 120, together: true, send: (*Destination).sendTheHive},
	"mail":       {perMinute: 30, together: true, send: (*Destination).sendMail},
	"template":   {perMinute: 600, together: true, send: (*Destination).sendTemplate},
}

// notices are the messages that tell of events.
func (k kind) notices(items []Item) []Notice {
	if k.together {
		return Together(items)
	}
	single := make([]Notice, len(items))
	for i := range items {
		single[i] = items[i : i+1]
	}
	return single
}

// sendInThread sends a notice, and returns what the destination says. If the store does not know where the incident's
// earlier messages are, or cannot keep it, people are told all the same: in a new place.
func (d *Destination) sendInThread(ctx context.Context, n Notice) (string, *Failure) {
	incident, thread := n[0].Incident, ""
	if incident != "" {
		thread, _ = d.threads.Thread(ctx, incident)
	}
	a, left, f := d.kind.send(d, ctx, n, thread)
	if thread != "" && f != nil && f.Outcome == Rejected { // what it belongs to may be gone
		a, left, f = d.kind.send(d, ctx, n, "")
	}
	if f == nil && incident != "" && left != "" && left != thread {
		_ = d.threads.KeepThread(ctx, incident, left, time.Now())
	}
	return a.said, f
}

// header is that of a request, with the token behind a word such as Bearer. It is read from its file each time, so that
// a new one needs no reload.
func (d *Destination) header(scheme string) (http.Header, *Failure) {
	header := make(http.Header)
	if d.cfg.TokenFile == "" {
		return header, nil
	}
	token, f := d.token()
	header.Set("Authorization", scheme+" "+token)
	return header, f
}

func (d *Destination) token() (string, *Failure) {
	token, err := secret.ReadFile(d.cfg.TokenFile)
	if err != nil {
		return "", failure(Misconfigured, "%v", err)
	}
	return string(token.Reveal()), nil
}

// ask sends a request with the token. err is why it could not be written.
func (d *Destination) ask(ctx context.Context, scheme string, request Request, err error) (answer, *Failure) {
	if err != nil {
		return answer{}, failure(Rejected, "the message cannot be written: %v", err)
	}
	header, f := d.header(scheme)
	if f != nil {
		return answer{}, f
	}
	return d.web.post(ctx, outgoing{Request: request, header: header})
}

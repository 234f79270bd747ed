package notify

import (
	"bytes"
	"context"
	"net/http"

	"custom-vault/internal/domain/event"
)

// resolved is the thread of an incident that was resolved at PagerDuty.
const resolved = "resolved"

// sendPagerDuty sends an event with the routing key, which stands in its body. After "resolve" each event would open a
// new incident there, so only those are sent that are worth a call.
func (d *Destination) sendPagerDuty(ctx context.Context, n Notice, thread string) (answer, string, *Failure) {
	if thread == resolved && !n.Calls() && n[0].WazuhLevel() < d.cfg.Level {
		return answer{}, thread, nil
	}
	key, f := d.token()
	if f != nil {
		return answer{}, "", f
	}
	message, err := PagerDuty(n, key)
	if err != nil {
		return answer{}, "", failure(Rejected, "the event cannot be written: %v", err)
	}
	a, f := d.web.post(ctx, outgoing{Request: Request{Message: message}, header: make(http.Header), secret: key})
	if f != nil && a.status == http.StatusBadRequest && bytes.Contains(a.body, []byte("routing")) {
		f.Outcome = Unauthorized // not this event is wrong, but the key
	}
	if n[0].Kind == event.KindClosed {
		return a, resolved, f
	}
	return a, known, f
}

// known is the thread of an alert that has no id but ours.
const known = "known"

func (d *Destination) sendOpsgenie(ctx context.Context, n Notice, thread string) (answer, string, *Failure) {
	requests, err := Opsgenie(n, thread != "")
	var a answer
	var f *Failure
	for _, request := range requests {
		if a, f = d.ask(ctx, "GenieKey", request, err); f != nil {
			break
		}
	}
	return a, known, f
}

// sendTheHive makes an alert for an incident, and comments on it later.
func (d *Destination) sendTheHive(ctx context.Context, n Notice, id string) (answer, string, *Failure) {
	if id != "" {
		return d.commentTheHive(ctx, n, id)
	}
	request, err := TheHiveAlert(n)
	a, f := d.ask(ctx, "Bearer", request, err)
	if f == nil {
		return a, TheHiveID(a.body), nil
	}
	if a.status != http.StatusBadRequest || !bytes.Contains(a.body, []byte("already exist")) {
		return a, "", f
	}
	// It was made before a crash, and nobody has noted its id.
	request, err = TheHiveSearch(n)
	if a, f = d.ask(ctx, "Bearer", request, err); f != nil {
		return a, "", f
	}
	if id = TheHiveID(a.body); id == "" {
		return a, "", failure(BadAnswer, "TheHive has an alert of incident %s, and does not find it", n.Thread())
	}
	return d.commentTheHive(ctx, n, id)
}

func (d *Destination) commentTheHive(ctx context.Context, n Notice, id string) (answer, string, *Failure) {
	request, err := TheHiveComment(n, id)
	a, f := d.ask(ctx, "Bearer", request, err)
	if f != nil && f.Outcome == NotFound { // somebody has deleted the alert
		f.Outcome = Rejected
	}
	return a, id, f
}

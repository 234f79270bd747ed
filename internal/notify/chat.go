package notify

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"regexp"
	"strconv"
	"strings"
)

// slackErrors say what an error of chat.postMessage means
// (https://docs.slack.dev/reference/methods/chat.postMessage#errors). Slack answers with status 200 all the same. What
// is not here passes by itself.
var slackErrors = map[string]Outcome{
	"ratelimited": RateLimited, "rate_limited": RateLimited,
	"not_authed": Unauthorized, "invalid_auth": Unauthorized, "access_denied": Unauthorized, "account_inactive": Unauthorized, "token_expired": Unauthorized, "token_revoked": Unauthorized,
	"no_permission": Unauthorized, "missing_scope": Unauthorized, "not_allowed_token_type": Unauthorized, "restricted_action": Unauthorized, "restricted_action_read_only_channel": Unauthorized,
	"channel_not_found": NotFound, "not_in_channel": NotFound, "is_archived": NotFound,
	"no_text": Rejected, "msg_too_long": Rejected, "invalid_blocks": Rejected, "invalid_blocks_format": Rejected, "cannot_reply_to_message": Rejected,
}

// sendSlack posts to a channel, where one is named: later messages about the same incident become replies. An incoming
// webhook does not say where its message is.
func (d *Destination) sendSlack(ctx context.Context, n Notice, thread string) (answer, string, *Failure) {
	message, err := Slack(n, Place{Channel: d.cfg.Channel, Thread: thread})
	a, f := d.ask(ctx, "Bearer", Request{Message: message}, err)
	var says struct {
		OK    bool   `json:"ok"`
		Error string `json:"error"`
		At    string `json:"ts"`
	}
	_ = json.Unmarshal(a.body, &says) // an answer that is no JSON does not say ok
	switch outcome, known := slackErrors[says.Error]; {
	case known && f != nil && a.status == http.StatusOK:
		return a, "", &Failure{Outcome: outcome, Text: "Slack refuses the message: " + a.said, After: f.After}
	case f != nil || d.cfg.Channel == "":
		return a, "", cmp.Or(f, saysOK(a))
	case !says.OK:
		return a, "", failure(BadAnswer, "this is no answer of Slack: %s", a.said)
	}
	if thread != "" {
		return a, thread, nil // a reply has a time of its own
	}
	return a, says.At, nil
}

// sendMattermost does the same with a post (https://developers.mattermost.com/api-documentation).
func (d *Destination) sendMattermost(ctx context.Context, n Notice, thread string) (answer, string, *Failure) {
	message, err := Mattermost(n, Place{Channel: d.cfg.Channel, Thread: thread})
	a, f := d.ask(ctx, "Bearer", Request{Message: message}, err)
	if f != nil || d.cfg.Channel == "" || thread != "" {
		return a, thread, cmp.Or(f, saysOK(a))
	}
	var post struct {
		ID string `json:"id"`
	}
	if json.Unmarshal(a.body, &post) != nil || post.ID == "" {
		return a, "", failure(BadAnswer, "this is no answer of Mattermost: %s", a.said)
	}
	return a, post.ID, nil
}

// saysOK checks the answer of a chat's incoming webhook, which is "ok". A wrong address gets a web page, with status
// 200.
func saysOK(a answer) *Failure {
	if text := strings.TrimSpace(string(a.body)); text == "" || strings.EqualFold(text, "ok") || text[0] == '{' {
		return nil
	}
	return failure(BadAnswer, "the chat does not answer ok: %s", a.said)
}

// teamsError is in an answer with status 200 where Teams has not taken the message
// (https://learn.microsoft.com/en-us/microsoftteams/platform/webhooks-and-connectors/how-to/connectors-using, on rate
// limiting).
var teamsError = regexp.MustCompile(`(?i)returned HTTP error (\d{3})`)

// sendTeams hands a card to a workflow, which does not say where it has put it.
func (d *Destination) sendTeams(ctx context.Context, n Notice, _ string) (answer, string, *Failure) {
	message, err := Teams(n)
	a, f := d.ask(ctx, "Bearer", Request{Message: message}, err)
	if said := teamsError.FindSubmatch(a.body); f == nil && said != nil {
		status, _ := strconv.Atoi(string(said[1]))
		if f = answered(status, ", as "+a.said+" says"); f == nil {
			f = failure(BadAnswer, "%s", a.said)
		}
	}
	return a, "", f
}

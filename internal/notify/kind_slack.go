package notify

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"custom-vault/internal/config"
)

func slackKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "slack", Keys: []config.NotifyKey{channelKey()}, Takes: []string{"token_file", "channel"}, Check: checkChannel,
			DefaultURL: func(to config.Notify) string {
				if to.Text("channel") == "" {
					return "" // an incoming webhook has an address of its own
				}
				return "https://slack.com/api/chat.postMessage"
			},
		},
		perMinute: 60, together: true, send: (*Destination).sendSlack, // https://docs.slack.dev/apis/web-api/rate-limits
	}
}

// slackErrors say what an error of chat.postMessage means
// (https://docs.slack.dev/reference/methods/chat.postMessage#errors). Slack answers with status 200 all the same. What
// is not here passes by itself.
var slackErrors = map[string]Outcome{
	"ratelimited": RateLimited, "rate_limited": RateLimited,
	"not_authed": Unauthorized, "invalid_auth": Unauthorized, "access_denied": Unauthorized, "account_inactive": Unauthorized,
	"token_expired": Unauthorized, "token_revoked": Unauthorized,
	"no_permission": Unauthorized, "missing_scope": Unauthorized, "not_allowed_token_type": Unauthorized,
	"restricted_action": Unauthorized, "restricted_action_read_only_channel": Unauthorized,
	"channel_not_found": NotFound, "not_in_channel": NotFound, "is_archived": NotFound,
	"no_text": Rejected, "msg_too_long": Rejected, "invalid_blocks": Rejected, "invalid_blocks_format": Rejected,
	"msg_blocks_too_long": Rejected, "restricted_action_thread_only_channel": Unauthorized,
	// After these the message is posted anew, outside of the thread.
	"cannot_reply_to_message": Rejected, "restricted_action_thread_locked": Rejected, "restricted_action_non_threadable_channel": Rejected,
	"thread_not_found": Rejected,
}

// sendSlack posts to a channel, where one is named: later messages about the same incident become replies. An incoming
// webhook does not say where its message is.
func (d *Destination) sendSlack(ctx context.Context, n Notice, before thread) (answer, thread, *Failure) {
	to := Place{Channel: d.cfg.Text("channel")}
	if to.Channel != "" && before.At != n.Thread() { // that is what a webhook leaves
		to.Thread, to.Broadcast = before.At, n.pagesAgain(before)
	}
	message, err := Slack(n, to)
	a, f := d.ask(ctx, "Bearer", Request{Message: message}, err)
	var says struct {
		OK    bool   `json:"ok"`
		Error string `json:"error"`
		At    string `json:"ts"`
	}
	_ = json.Unmarshal(a.body, &says) // an answer that is no JSON does not say ok
	switch outcome, known := slackErrors[says.Error]; {
	case known && f != nil && a.status == http.StatusOK:
		return a, before, &Failure{Outcome: outcome, Text: "Slack rejects the message: " + a.said, After: f.After}
	case f != nil || d.cfg.Text("channel") == "":
		return a, before, cmp.Or(f, saysOK(a))
	case !says.OK:
		return a, before, failure(BadAnswer, "the response is not from Slack: %s", a.said)
	}
	return a, thread{At: cmp.Or(to.Thread, says.At)}, nil // a reply has a time of its own
}

// Slack's text: https://docs.slack.dev/messaging/formatting-message-text
var mrkdwn = form{words: coding(slackText, slackCode), command: slackCode}

func slackCode(text string) string { return backticks(slackText(text)) }

// slackText escapes what begins a link or a mention.
func slackText(text string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(text)
}

type (
	slackMessage struct {
		Channel     string       `json:"channel,omitempty"`
		Thread      string       `json:"thread_ts,omitempty"`
		Broadcast   bool         `json:"reply_broadcast,omitempty"` // a reply alone reaches only those who follow the thread
		Text        string       `json:"text"`                      // for notifications, and for who cannot see blocks
		Styled      bool         `json:"mrkdwn"`                    // of Text
		Blocks      []slackBlock `json:"blocks"`
		UnfurlLinks bool         `json:"unfurl_links"`
		UnfurlMedia bool         `json:"unfurl_media"`
	}
	slackBlock struct {
		Type     string       `json:"type"`
		Text     *slackWords  `json:"text,omitempty"`
		Elements []slackWords `json:"elements,omitempty"`
	}
	// slackWords is a text object. verbatim: Slack makes no links and mentions of its own
	// (https://docs.slack.dev/reference/block-kit/composition-objects/text-object).
	slackWords struct {
		Type     string `json:"type"`
		Text     string `json:"text"`
		Verbatim bool   `json:"verbatim"`
	}
)

// maxSlack is the longest text object, in characters.
const maxSlack = 3000

// Slack writes a message for an incoming webhook, or for chat.postMessage where a channel is named
// (https://docs.slack.dev/reference/methods/chat.postMessage).
func Slack(n Notice, to Place) (Message, error) {
	s := n.story()
	m := slackMessage{Channel: to.Channel, Thread: to.Thread, Broadcast: to.Broadcast, Text: slackText(s.shortTitle(300))}
	section := func(text string) {
		m.Blocks = append(m.Blocks, slackBlock{Type: "section", Text: &slackWords{"mrkdwn", text, true}})
	}
	if s.title() != "" {
		section("*" + mrkdwn.write(1000, words(s.title())) + "*")
	}
	paragraphs := s.paragraphs()
	for _, paragraph := range paragraphs[:len(paragraphs)-1] {
		section(mrkdwn.write(maxSlack, paragraph...))
	}
	if s.link != "" {
		section("<" + slackText(s.link) + "|" + s.linkText() + ">")
	}
	m.Blocks = append(m.Blocks, slackBlock{Type: "context", Elements: []slackWords{{"mrkdwn", mrkdwn.write(maxSlack, s.footer...), true}}})
	return jsonMessage(m)
}

package notify

import (
	"encoding/json"
	"strings"
)

// Place is where in a chat a message goes.
type Place struct {
	Channel string // empty: the webhook knows
	Thread  string // of an earlier message, as the chat calls it; empty: the message begins one
}

const jsonType = "application/json; charset=utf-8"

func jsonMessage(value any) (Message, error) {
	body, err := json.Marshal(value)
	return Message{Body: body, ContentType: jsonType}, err
}

// Slack's text: https://docs.slack.dev/messaging/formatting-message-text
var mrkdwn = form{
	words:   func(text string) string { return slackText(inert(text)) },
	command: func(text string) string { return "`" + slackText(text) + "`" },
}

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
	text := func(most int, all ...piece) slackWords { return slackWords{"mrkdwn", mrkdwn.write(most, all...), true} }
	said := text(maxSlack, words(s.text))
	m := slackMessage{Channel: to.Channel, Thread: to.Thread, Text: mrkdwn.write(300, words(s.title)), Blocks: []slackBlock{{Type: "section", Text: &said}}}
	m.Broadcast = to.Thread != "" && n.Calls() && (n[0].Approval != nil || n[0].Response != nil)
	if next := s.whatNext(); next != nil {
		do := text(maxSlack, next...)
		m.Blocks = append(m.Blocks, slackBlock{Type: "section", Text: &do})
	}
	m.Blocks = append(m.Blocks, slackBlock{Type: "context", Elements: []slackWords{text(maxSlack, s.facts()...)}})
	return jsonMessage(m)
}

// maxMattermost is well below the longest post, of 16,383 characters
// (https://docs.mattermost.com/administration-guide/configure/environment-configuration-settings.html).
const maxMattermost = 8000

// Mattermost writes a message for an incoming webhook (https://developers.mattermost.com/integrate/webhooks/incoming),
// or a post where a channel is named (https://developers.mattermost.com/api-documentation, Create a post).
func Mattermost(n Notice, to Place) (Message, error) {
	s := n.story()
	text := []string{markdown.write(maxMattermost/2, words(s.text))}
	if next := s.whatNext(); next != nil {
		text = append(text, markdown.write(maxMattermost/3, next...))
	}
	whole := strings.Join(append(text, markdown.write(1000, s.facts()...)), "\n\n")
	if to.Channel == "" {
		return jsonMessage(map[string]string{"text": whole})
	}
	post := map[string]string{"channel_id": to.Channel, "message": whole}
	if to.Thread != "" {
		post["root_id"] = to.Thread
	}
	return jsonMessage(post)
}

type (
	teamsMessage struct {
		Type        string            `json:"type"`
		Attachments []teamsAttachment `json:"attachments"`
	}
	teamsAttachment struct {
		ContentType string    `json:"contentType"`
		ContentURL  *string   `json:"contentUrl"`
		Content     teamsCard `json:"content"`
	}
	teamsCard struct {
		Schema  string       `json:"$schema"`
		Type    string       `json:"type"`
		Version string       `json:"version"`
		Body    []teamsBlock `json:"body"`
		Teams   teamsWidth   `json:"msteams"`
	}
	teamsWidth struct {
		Width string `json:"width"`
	}
	teamsBlock struct {
		Type    string     `json:"type"`
		Inlines []teamsRun `json:"inlines"`
	}
	// teamsRun is text in which no Markdown counts
	// (https://learn.microsoft.com/en-us/adaptive-cards/schema-explorer/text-run).
	teamsRun struct {
		Type   string `json:"type"`
		Text   string `json:"text"`
		Weight string `json:"weight,omitempty"`
		Font   string `json:"fontType,omitempty"`
		Subtle bool   `json:"isSubtle,omitempty"`
	}
)

// Teams writes an adaptive card for a workflow that begins with "When a Teams webhook request is received". A message
// may have 28 KB
// (https://learn.microsoft.com/en-us/microsoftteams/platform/webhooks-and-connectors/how-to/connectors-using).
func Teams(n Notice) (Message, error) {
	s := n.story()
	block := func(style teamsRun, all ...piece) teamsBlock {
		b := teamsBlock{Type: "RichTextBlock"}
		for _, p := range all {
			run := style
			run.Type, run.Text = "TextRun", plain.write(2500, p)
			if p.command {
				run.Font = "Monospace"
			}
			b.Inlines = append(b.Inlines, run)
		}
		return b
	}
	title, rest := s.text, ""
	if s.title != s.text {
		title, rest = s.title, s.text[len(s.title):]
	}
	card := teamsCard{Schema: "http://adaptivecards.io/schemas/adaptive-card.json", Type: "AdaptiveCard", Version: "1.4", Teams: teamsWidth{"Full"}}
	card.Body = append(card.Body, block(teamsRun{Weight: "Bolder"}, words(title)))
	if rest != "" {
		card.Body = append(card.Body, block(teamsRun{}, words(strings.TrimSpace(rest))))
	}
	if next := s.whatNext(); next != nil {
		card.Body = append(card.Body, block(teamsRun{}, next[:min(len(next), 12)]...))
	}
	card.Body = append(card.Body, block(teamsRun{Subtle: true}, s.facts()...))
	return jsonMessage(teamsMessage{Type: "message", Attachments: []teamsAttachment{{ContentType: "application/vnd.microsoft.card.adaptive", Content: card}}})
}

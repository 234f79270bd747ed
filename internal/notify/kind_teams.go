package notify

import (
	"context"
	"regexp"
	"strconv"

	"custom-vault/internal/config"
)

func teamsKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "teams",
		},
		// A workflow may post 25 cards in 300 s. With the publisher's burst of 5, this pace stays within that.
		perMinute: 4, together: true, send: (*Destination).sendTeams,
	}
}

// teamsError is in an answer with status 200 where Teams has not taken the message
// (https://learn.microsoft.com/en-us/microsoftteams/platform/webhooks-and-connectors/how-to/connectors-using, on rate
// limiting).
var teamsError = regexp.MustCompile(`(?i)returned HTTP error (\d{3})`)

// sendTeams hands a card to a workflow, which does not say where it has put it.
func (d *Destination) sendTeams(ctx context.Context, n Notice, _ thread) (answer, thread, *Failure) {
	message, err := Teams(n)
	a, f := d.ask(ctx, "Bearer", Request{Message: message}, err)
	if said := teamsError.FindSubmatch(a.body); f == nil && said != nil {
		status, _ := strconv.Atoi(string(said[1]))
		if f = answered(status, ", as "+a.said+" says"); f == nil {
			f = failure(BadAnswer, "%s", a.said)
		}
	}
	return a, thread{}, f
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
		Schema  string        `json:"$schema"`
		Type    string        `json:"type"`
		Version string        `json:"version"`
		Body    []teamsBlock  `json:"body"`
		Actions []teamsAction `json:"actions,omitempty"`
		Teams   teamsWidth    `json:"msteams"`
	}
	teamsAction struct {
		Type  string `json:"type"`
		Title string `json:"title"`
		URL   string `json:"url"`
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
			run.Type, run.Text = "TextRun", plain.write(1500, p)
			if p.command {
				run.Font = "Monospace"
			}
			b.Inlines = append(b.Inlines, run)
		}
		return b
	}
	paragraphs := s.paragraphs()
	card := teamsCard{Schema: "http://adaptivecards.io/schemas/adaptive-card.json", Type: "AdaptiveCard", Version: "1.4",
		Teams: teamsWidth{"Full"}}
	if s.title() != "" {
		card.Body = append(card.Body, block(teamsRun{Weight: "Bolder"}, words(s.title())))
	}
	for i, paragraph := range paragraphs {
		if paragraph[0].text != "" {
			card.Body = append(card.Body, block(teamsRun{Subtle: i == len(paragraphs)-1}, paragraph[:min(len(paragraph), 12)]...))
		}
	}
	if s.link != "" {
		card.Actions = []teamsAction{{"Action.OpenUrl", s.linkText(), s.link}}
	}
	return jsonMessage(teamsMessage{Type: "message",
		Attachments: []teamsAttachment{{ContentType: "application/vnd.microsoft.card.adaptive", Content: card}}})
}

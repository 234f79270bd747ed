package notify

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"custom-vault/internal/config"
)

func mattermostKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "mattermost", Keys: []config.NotifyKey{channelKey()}, Takes: []string{"token_file", "channel"}, Check: checkChannel,
		},
		perMinute: 120, together: true, send: (*Destination).sendMattermost,
	}
}

// sendMattermost posts to a channel, where one is named: later messages about the same incident become replies
// (https://developers.mattermost.com/api-documentation).
func (d *Destination) sendMattermost(ctx context.Context, n Notice, thread string) (answer, string, *Failure) {
	message, err := Mattermost(n, Place{Channel: d.cfg.Text("channel"), Thread: thread})
	a, f := d.ask(ctx, "Bearer", Request{Message: message}, err)
	if f != nil || d.cfg.Text("channel") == "" || thread != "" {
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

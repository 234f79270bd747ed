package notify

import (
	"cmp"
	"context"
	"encoding/json"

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
// (https://developers.mattermost.com/api-documentation). Collapsed threads show a reply only to their followers, so what
// needs a person begins a new one.
func (d *Destination) sendMattermost(ctx context.Context, n Notice, before thread) (answer, thread, *Failure) {
	to := Place{Channel: d.cfg.Text("channel"), Thread: before.At}
	if n.pagesAgain(before) || before.At == n.Thread() { // that is what a webhook leaves
		to.Thread = ""
	}
	message, err := Mattermost(n, to)
	a, f := d.ask(ctx, "Bearer", Request{Message: message}, err)
	if f != nil || to.Channel == "" || to.Thread != "" {
		return a, before, cmp.Or(f, saysOK(a))
	}
	var post struct {
		ID string `json:"id"`
	}
	if json.Unmarshal(a.body, &post) != nil || post.ID == "" {
		return a, before, failure(BadAnswer, "the response is not from Mattermost: %s", a.said)
	}
	return a, thread{At: post.ID}, nil
}

// maxMattermost is well below the longest post, of 16,383 characters
// (https://docs.mattermost.com/administration-guide/configure/environment-configuration-settings.html).
const maxMattermost = 8000

// Mattermost writes a message for an incoming webhook (https://developers.mattermost.com/integrate/webhooks/incoming),
// or a post where a channel is named (https://developers.mattermost.com/api-documentation, Create a post).
func Mattermost(n Notice, to Place) (Message, error) {
	whole := n.story().markdownText(maxMattermost / 4)
	if to.Channel == "" {
		return jsonMessage(map[string]string{"text": whole})
	}
	post := map[string]string{"channel_id": to.Channel, "message": whole}
	if to.Thread != "" {
		post["root_id"] = to.Thread
	}
	return jsonMessage(post)
}

package notify

import (
	"strings"

	"custom-vault/internal/config"
)

// channelKey is shared by the chats that can keep an incident in one thread.
func channelKey() config.NotifyKey {
	return config.NotifyKey{
		Name: "channel", Doc: "Id of the channel, for slack and mattermost. With it and a token, messages about one incident are one thread.",
	}
}

func checkChannel(to config.Notify, fail config.FailFunc) {
	if to.Text("channel") != "" && to.TokenFile == "" {
		fail("channel", "needs token_file, too: a webhook has a channel of its own")
	}
}

// Place is where in a chat a message goes.
type Place struct {
	Channel   string // empty: the webhook knows
	Thread    string // of an earlier message, as the chat calls it; empty: the message begins one
	Broadcast bool   // a reply has to be seen in the channel
}

// saysOK checks the answer of a chat's incoming webhook, which is "ok". A wrong address gets a web page, with status
// 200.
func saysOK(a answer) *Failure {
	if text := strings.TrimSpace(string(a.body)); text == "" || strings.EqualFold(text, "ok") || text[0] == '{' {
		return nil
	}
	return failure(BadAnswer, "the chat does not answer ok: %s", a.said)
}

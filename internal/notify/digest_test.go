package notify

import (
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/digest"
	"custom-vault/internal/domain/event"
)

func TestTheDailyDigestNeverPages(t *testing.T) {
	t.Parallel()
	day := &digest.Day{Date: "2026-11-02", Entries: []digest.Entry{{Incident: "inc-1", Name: "ana", Finding: "bulk-read"}}}
	message, err := event.MessageFor(event.Analysisd, event.Daily("prod", day))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		to   config.Notify
		want bool
	}{
		{config.Notify{Kind: "slack"}, false},
		{config.Notify{Kind: "slack", DailyDigest: true}, true},
		{config.Notify{Kind: "mail", DailyDigest: true, Clusters: []string{"other"}}, false},
		{config.Notify{Kind: "webhook", Level: 1}, true},
		{config.Notify{Kind: "pagerduty", Level: 1}, false},
		{config.Notify{Kind: "jsm", Level: 1, DailyDigest: true}, false},
	} {
		if got := Routes(config.Config{Notify: []config.Notify{c.to}})[0].Takes(message, false); got != c.want {
			t.Errorf("%+v takes it: %t", c.to, got)
		}
	}
}

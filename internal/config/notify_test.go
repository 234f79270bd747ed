package config

import (
	"testing"
	"time"

	"custom-vault/test/golden"
)

func TestADestinationHasWhatItNeeds(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		`{name: siem, kind: webhook, url: "https://siem.example.com/x"}`,
		`{name: pager, kind: pagerduty, token_file: /k}`,
		`{name: chat, kind: slack, token_file: /t, channel: C1, per_minute: 10, events: [approval]}`,
		`{name: chat, kind: slack, url_file: /u, actions: [seal], level: 1}`,
		`{name: m, kind: mail, url: "smtps://mail.example.com", from: a@example.com, to: [b@example.com]}`,
		`{name: m, kind: mail, url: "smtp://mail.example.com:587", from: a@example.com, to: [b@example.com], user: a, token_file: /p}`,
	} {
		if _, err := Parse([]byte("notify: [" + text + "]\n")); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
	for _, text := range []string{
		`{name: pager, kind: pagerduty}`,
		`{name: chat, kind: slack, channel: C1}`,
		`{name: chat, kind: teams, url_file: /u, channel: C1}`,
		`{name: chat, kind: icq, url_file: /u}`,
		`{name: siem, kind: webhook}`,
		`{name: siem, kind: webhook, url: "http://siem.example.com"}`,
		`{name: siem, kind: webhook, url: "https://u:p@siem.example.com"}`,
		`{name: siem, kind: webhook, url: "https://siem.example.com", url_file: /u}`,
		`{name: siem, kind: webhook, url_file: /u, level: 16}`,
		`{name: siem, kind: webhook, url_file: /u, events: [seal]}`,
		`{name: siem, kind: webhook, url_file: /u, actions: [stop]}`,
		`{name: siem, kind: webhook, url_file: /u, clusters: [prod]}`,
		`{name: siem, kind: webhook, url_file: /u, proxy: "socks5://x:1"}`,
		`{name: siem, kind: webhook, url_file: /u, certificate_file: /c}`,
		`{name: siem, kind: webhook, url_file: /u, timeout: 2m}`,
		`{name: siem, kind: webhook, url_file: /u, sign_key_files: [/a, /b, /c]}`,
		`{name: analysisd, kind: webhook, url_file: /u}`,
		`{name: a, kind: webhook, url_file: /u}, {name: a, kind: webhook, url_file: /u}`,
		`{name: a b, kind: webhook, url_file: /u}`,
		`{name: m, kind: mail, url: "https://mail.example.com", from: a@example.com, to: [b@example.com]}`,
		`{name: m, kind: mail, url: "smtps://mail.example.com", from: a, to: [b@example.com]}`,
		`{name: m, kind: mail, url: "smtps://mail.example.com", from: a@example.com, to: [b@example.com], user: a}`,
		`{name: t, kind: template, url_file: /u}`,
	} {
		_, err := Parse([]byte("notify: [" + text + "]\n"))
		golden.CheckError(t, text, err)
	}
	cfg, err := Parse([]byte("notify: [{name: chat, kind: slack, token_file: /t, channel: C1}]"))
	if err != nil {
		t.Fatal(err)
	}
	if to := cfg.Destinations()[0]; to.URL != "https://slack.com/api/chat.postMessage" || to.Level != NotifyLevel || to.Keep != 24*time.Hour || to.Timeout != 10*time.Second {
		t.Errorf("%+v", to)
	}
}

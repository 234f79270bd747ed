package config

import (
	"strings"
	"testing"
	"time"
)

func TestADestinationHasWhatItNeeds(t *testing.T) {
	t.Parallel()
	for text, says := range map[string]string{
		"{name: siem, kind: webhook, url: \"https://siem.example.com/x\"}":                                                               "",
		"{name: pager, kind: pagerduty, token_file: /k}":                                                                                 "",
		"{name: chat, kind: slack, token_file: /t, channel: C1, per_minute: 10, events: [approval]}":                                     "",
		"{name: chat, kind: slack, url_file: /u, actions: [seal], level: 1}":                                                             "",
		"{name: pager, kind: pagerduty}":                                                                                                 "token_file: is missing: pagerduty needs it",
		"{name: chat, kind: slack, channel: C1}":                                                                                         "channel: needs token_file, too",
		"{name: chat, kind: teams, url_file: /u, channel: C1}":                                                                           "teams has no use for it",
		"{name: chat, kind: icq, url_file: /u}":                                                                                          `"icq" is none of`,
		"{name: siem, kind: webhook}":                                                                                                    "url: is missing, and so is url_file",
		"{name: siem, kind: webhook, url: \"http://siem.example.com\"}":                                                                  "plain http is never used",
		"{name: siem, kind: webhook, url: \"https://u:p@siem.example.com\"}":                                                             "holds a user",
		"{name: siem, kind: webhook, url: \"https://siem.example.com\", url_file: /u}":                                                   "one of them is wanted",
		"{name: siem, kind: webhook, url_file: /u, level: 16}":                                                                           "level",
		"{name: siem, kind: webhook, url_file: /u, events: [seal]}":                                                                      `"seal" is none of`,
		"{name: siem, kind: webhook, url_file: /u, actions: [stop]}":                                                                     `"stop" is none of`,
		"{name: siem, kind: webhook, url_file: /u, clusters: [prod]}":                                                                    `no cluster is called "prod"`,
		"{name: siem, kind: webhook, url_file: /u, proxy: \"socks5://x:1\"}":                                                             "is not an address such as http://proxy",
		"{name: siem, kind: webhook, url_file: /u, certificate_file: /c}":                                                                "needs both certificate_file and key_file",
		"{name: siem, kind: webhook, url_file: /u, timeout: 2m}":                                                                         "timeout",
		"{name: siem, kind: webhook, url_file: /u, sign_key_files: [/a, /b, /c]}":                                                        "at most two keys",
		"{name: analysisd, kind: webhook, url_file: /u}":                                                                                 "is taken",
		"{name: a, kind: webhook, url_file: /u}, {name: a, kind: webhook, url_file: /u}":                                                 "is taken",
		"{name: a b, kind: webhook, url_file: /u}":                                                                                       "name",
		"{name: m, kind: mail, url: \"smtps://mail.example.com\", from: a@example.com, to: [b@example.com]}":                             "",
		"{name: m, kind: mail, url: \"smtp://mail.example.com:587\", from: a@example.com, to: [b@example.com], user: a, token_file: /p}": "",
		"{name: m, kind: mail, url: \"https://mail.example.com\", from: a@example.com, to: [b@example.com]}":                             "is not an address such as smtps",
		"{name: m, kind: mail, url: \"smtps://mail.example.com\", from: a, to: " +
			"[b@example.com]}": "is not a mail address",
		"{name: m, kind: mail, url: \"smtps://mail.example.com\", from: a@example.com, to: " +
			"[b@example.com], user: a}": "user and token_file belong together",
		"{name: t, kind: template, url_file: /u}": "template_file: is missing",
	} {
		_, err := Parse([]byte("notify: [" + text + "]\n"))
		if says == "" && err != nil || says != "" && (err == nil || !strings.Contains(err.Error(), says)) {
			t.Errorf("%s: %v, want %q", text, err, says)
		}
	}
	cfg, err := Parse([]byte("notify: [{name: chat, kind: slack, token_file: /t, channel: C1}]"))
	if err != nil {
		t.Fatal(err)
	}
	if to := cfg.Destinations()[0]; to.URL != "https://slack.com/api/chat.postMessage" || to.Level != NotifyLevel || to.Keep != 24*time.Hour || to.Timeout != 10*time.Second {
		t.Errorf("%+v", to)
	}
}

package config

import (
	"strings"
	"testing"
)

func TestAConsoleIsNeverServedWithoutTLSOrToAnybody(t *testing.T) {
	t.Parallel()
	const served = "url: https://c.example.com, listen: '0.0.0.0:8443', "
	for section, key := range map[string]string{
		"url: https://c.example.com":                                                 "",
		served + "cert_file: /c, key_file: /k":                                       "",
		served + "proxies: [127.0.0.1/32]":                                           "",
		served + "session: 1h":                                                       "console.listen",
		served + "cert_file: /c":                                                     "console.key_file",
		served + "proxies: [0.0.0.0/0]":                                              "console.proxies[0]",
		"url: http://c.example.com":                                                  "console.url",
		"listen: '0.0.0.0:1', proxies: [127.0.0.1/32]":                               "console.url",
		"url: https://192.0.2.1, listen: '0.0.0.0:1', proxies: [192.0.2.2/32]":       "console.url",
		"session: 24h":                                                               "console.session",
		"oidc: {issuer: 'http://x', client_id: c}":                                   "console.oidc.issuer",
		"people: [{may: [seal]}]":                                                    "console.people[0]",
		"people: [{name: ann, group: ann}]":                                          "console.people[0]",
		"people: [{group: g}]":                                                       "console.people[0]",
		"people: [{name: ann, may: [invite]}]":                                       "console.people[0].may",
		"oidc: {issuer: 'https://x', client_id: c}, people: [{group: g, user: ann}]": "console.people[0].user",
	} {
		_, err := Parse([]byte("console: {" + section + "}"))
		if (err == nil) != (key == "") || err != nil && !strings.Contains(err.Error(), key+": ") {
			t.Errorf("%s: %v", section, err)
		}
	}
	if origin := (Console{URL: "https://C.example.com:443/"}).Origin(); origin != "https://c.example.com" {
		t.Error(origin)
	}
}

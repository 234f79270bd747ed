package notify

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/strictyaml"
	"custom-vault/test/golden"
)

// exchange takes no password, and only the token that is valid.
func exchange(t *testing.T, provider *service, valid *string) (*mailServer, *Destination, *[]Attempt) {
	s := serveMail(t, false, nil)
	s.mu.Lock()
	s.auth = func(line string) string {
		if line == "AUTH XOAUTH2 "+base64.StdEncoding.EncodeToString([]byte("user=custom-vault\x01auth=Bearer "+*valid+"\x01\x01")) {
			return "235 2.7.0 Authentication successful"
		}
		return "535 5.7.3 Authentication unsuccessful"
	}
	s.mu.Unlock()
	d, attempts := s.destination(t, func(cfg *config.Notify) {
		cfg.Own["oauth_url"], cfg.Own["oauth_client_id"] = &strictyaml.Value{Text: provider.URL + "/token"}, &strictyaml.Value{Text: "app"}
	})
	return s, d, attempts
}

func TestMailLogsInByOAuthAndFetchesANewTokenOnlyWhenItMust(t *testing.T) {
	t.Parallel()
	provider, valid := serve(t, nil), "token-1"
	provider.answer = func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"token_type":"Bearer","expires_in":3599,"access_token":"token-%d"}`, len(provider.requests()))
	}
	s, d, attempts := exchange(t, provider, &valid)
	send(t, d, sample)
	send(t, d, sample)
	s.mu.Lock()
	valid = "token-2"
	s.mu.Unlock()
	send(t, d, sample)
	send(t, d, sample)
	var outcomes []Outcome
	for _, a := range *attempts {
		outcomes = append(outcomes, a.Outcome)
	}
	if got := fmt.Sprint(outcomes, len(provider.requests())); got != "[delivered delivered unauthorized delivered] 2" {
		t.Errorf("outcomes and logins: %s", got)
	}
	asked := provider.requests()[0]
	want := url.Values{"grant_type": {"client_credentials"}, "client_id": {"app"}, "client_secret": {planted + "-token"}, "scope": {exchangeScope}}
	if asked.body != want.Encode() || asked.header.Get("Content-Type") != "application/x-www-form-urlencoded" {
		t.Errorf("%+v", asked)
	}
}

func TestAMailWaitsForAProviderThatGivesNoToken(t *testing.T) {
	t.Parallel()
	for _, c := range []fixture{
		{400, `{"error":"invalid_scope","error_description":"AADSTS70011"}`, Unauthorized},
		{401, `{"error":"invalid_client","error_description":"not ` + planted + `-token"}`, Unauthorized},
		{503, "", ServerError}, {200, "<html>", BadAnswer}, {200, `{"access_token":"` + planted + `\r\nQUIT"}`, BadAnswer},
	} {
		provider := serve(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(c.status); fmt.Fprint(w, c.body) })
		_, d, attempts := exchange(t, provider, new(string))
		if err := send(t, d, sample); err == nil || (*attempts)[0].Outcome != c.outcome || strings.Contains(err.Error(), planted) {
			t.Errorf("%d %s: %v, %v", c.status, c.body, *attempts, err)
		}
	}
}

func TestTheConfigurationSaysWhatEndsAndWhatOAuthLacks(t *testing.T) {
	t.Parallel()
	const mail = "kind: mail, url: 'smtp://smtp.office365.com:587', from: a@example.com, to: [b@example.com], user: a"
	for keys, objects := range map[string]bool{
		"kind: opsgenie": true, "kind: jsm": false, "kind: opsgenie, url: 'https://api.atlassian.com/jsm/ops/integration/v2/alerts'": false,
		mail: true, mail + ", oauth_url: 'https://x/token', oauth_client_id: app": false,
		mail + ", oauth_url: 'http://x/token', oauth_client_id: app": true, mail + ", oauth_url: 'https://x/token'": true,
		mail + ", oauth_client_id: app": true,
	} {
		cfg, err := config.File{Text: []byte("notify: [{name: n, token_file: /t, " + keys + "}]")}.Check(nil)
		said := strings.Join(cfg.Doubts(), "")
		if err != nil {
			said = err.Error()
		}
		if objects {
			golden.CheckLines(t, keys, said, "notify[0]")
		} else if said != "" {
			t.Errorf("%s: %q", keys, said)
		}
	}
}

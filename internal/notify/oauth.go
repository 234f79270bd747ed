package notify

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"sync"
	"time"
)

// exchangeScope asks Microsoft's identity platform for all that the application may do at Exchange Online.
const exchangeScope = "https://outlook.office365.com/.default"

// bearerToken is the form of RFC 6750, 2.1. The token goes into a line of SMTP.
var bearerToken = regexp.MustCompile(`^[\w.~+/-]+=*$`)

// accessToken is the one that was fetched last. It is safe for concurrent use.
type accessToken struct {
	mu    sync.Mutex
	text  string
	until time.Time
}

func (t *accessToken) forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.until = time.Time{}
}

// accessToken logs in by the client credentials grant (RFC 6749, 4.4), unless the last token is good for another minute.
func (d *Destination) accessToken(ctx context.Context) (string, *Failure) {
	d.access.mu.Lock()
	defer d.access.mu.Unlock()
	if time.Now().Before(d.access.until) {
		return d.access.text, nil
	}
	secret, f := d.token()
	if f != nil {
		return "", f
	}
	form := url.Values{
		"grant_type": {"client_credentials"}, "client_id": {d.cfg.Text("oauth_client_id")}, "client_secret": {secret},
		"scope": {cmp.Or(d.cfg.Text("oauth_scope"), exchangeScope)},
	}
	provider := d.web.at(d.cfg.Text("oauth_url"))
	defer provider.transport.CloseIdleConnections()
	a, f := provider.post(ctx, outgoing{
		Request: Request{Message: Message{[]byte(form.Encode()), "application/x-www-form-urlencoded"}},
		header:  make(http.Header), secret: secret + "\n" + url.QueryEscape(secret),
	})
	if f != nil {
		if f.Outcome == Rejected { // status 400 is about the client, so the mail has to wait (RFC 6749, 5.2)
			f.Outcome = Unauthorized
		}
		f.Text = "oauth_url gives no token: " + f.Text
		return "", f
	}
	var given struct {
		Token   string      `json:"access_token"`
		Seconds json.Number `json:"expires_in"`
	}
	if json.Unmarshal(a.body, &given) != nil || !bearerToken.MatchString(given.Token) {
		return "", failure(BadAnswer, "the answer of oauth_url has no token") // it is not shown: it may have one all the same
	}
	seconds, _ := given.Seconds.Int64() // without it the token is used once
	d.access.text, d.access.until = given.Token, time.Now().Add(time.Duration(min(seconds, 86_400))*time.Second-time.Minute)
	return given.Token, nil
}

package notify

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"
)

// Outcome is what became of an attempt to tell a destination. It is a label of a metric.
type Outcome string

// Every outcome there is.
const (
	Delivered     Outcome = "delivered"
	RateLimited   Outcome = "rate-limited"  // 429: later
	ServerError   Outcome = "server-error"  // 5xx, or an error in the body: later
	Unauthorized  Outcome = "unauthorized"  // 401, 403, 407: the token, the key or the address is wrong
	NotFound      Outcome = "not-found"     // 404, 405, 410: nobody takes notifications there
	Redirected    Outcome = "redirected"    // 3xx, which is never followed
	Rejected      Outcome = "rejected"      // the destination never takes this message
	BadAnswer     Outcome = "bad-answer"    // nobody can tell from the answer whether the message has arrived
	Timeout       Outcome = "timeout"       // no answer within the deadline
	TLSFailed     Outcome = "tls"           // the certificate is not trusted
	Unreachable   Outcome = "unreachable"   // no connection, or it broke
	Forbidden     Outcome = "forbidden"     // link-local, or a metadata service
	Misconfigured Outcome = "misconfigured" // a file with a secret cannot be used
)

// Outcomes is the closed set, for metrics that start at zero.
func Outcomes() []Outcome {
	return []Outcome{Delivered, RateLimited, ServerError, Unauthorized, NotFound, Redirected, Rejected, BadAnswer, Timeout, TLSFailed, Unreachable, Forbidden, Misconfigured}
}

// Failure is an attempt that did not reach its destination. Its text holds no part of the destination's address.
type Failure struct {
	Outcome Outcome
	Text    string
	After   time.Duration // that the destination wants to be left alone for; 0: it has not said

	perMessage bool // the cause may be this message, and the destination may take others
}

func (f *Failure) Error() string { return f.Text }

func failure(outcome Outcome, format string, args ...any) *Failure {
	return &Failure{Outcome: outcome, Text: fmt.Sprintf(format, args...)}
}

// failed says why a request got no answer. The errors of net and net/url name the address, which can be a secret.
func failed(err error) *Failure {
	var timeout net.Error
	var untrusted *tls.CertificateVerificationError
	var notTLS tls.RecordHeaderError
	var alert tls.AlertError
	var dns *net.DNSError
	var operation *net.OpError
	switch {
	case errors.Is(err, errForbidden):
		return failure(Forbidden, "%v", errForbidden)
	case errors.As(err, &untrusted):
		return failure(TLSFailed, "the certificate is not to be believed: %s", reasonOf(untrusted.Err))
	case errors.As(err, &notTLS):
		return failure(TLSFailed, "the server does not speak TLS there")
	case errors.As(err, &alert), strings.Contains(err.Error(), "remote error: tls:"):
		return failure(TLSFailed, "the server rejects the TLS connection: it may require a client certificate")
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		return failure(Timeout, "no answer within the deadline")
	case errors.As(err, &dns):
		return failure(Unreachable, "DNS cannot resolve the host")
	case errors.As(err, &operation) && operation.Op == "dial":
		return failure(Unreachable, "no connection: %v", innermost(operation.Err))
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &operation):
		return failure(Unreachable, "the connection ended before the answer")
	}
	return failure(Unreachable, "no answer could be read")
}

// reasonOf says what is wrong with a certificate without the names in it.
func reasonOf(err error) string {
	for _, known := range []string{"expired", "not yet valid", "unknown authority", "is not trusted"} {
		if strings.Contains(err.Error(), known) {
			return known
		}
	}
	return "it is for another name, or for another use"
}

func innermost(err error) error {
	for {
		next := errors.Unwrap(err)
		if next == nil {
			return err
		}
		err = next
	}
}

// answered says what the status of an answer means; nil: the destination has taken the message. said is what it says
// about it.
func answered(status int, said string) *Failure {
	f := failure(BadAnswer, "the answer is status %d%s", status, said)
	switch {
	case status >= 200 && status < 300:
		return nil
	case status >= 300 && status < 400:
		f.Outcome = Redirected
		f.Text += ": redirects are not followed"
	case status == http.StatusTooManyRequests:
		f.Outcome = RateLimited
	case status == http.StatusUnauthorized, status == http.StatusForbidden, status == http.StatusProxyAuthRequired:
		f.Outcome = Unauthorized
	case status == http.StatusNotFound, status == http.StatusMethodNotAllowed, status == http.StatusGone:
		f.Outcome = NotFound
	case status == http.StatusRequestTimeout, status == http.StatusTooEarly, status >= 500:
		f.Outcome, f.perMessage = ServerError, status == http.StatusInternalServerError
	case status >= 400:
		f.Outcome = Rejected
	}
	return f
}

// errorInBody finds an error behind a status that says success, in the ways that JSON APIs write one; nil: there is
// none.
func errorInBody(a answer) *Failure {
	if !bytes.HasPrefix(bytes.TrimSpace(a.body), []byte("{")) {
		return nil
	}
	good, bad := false, false
	gjson.ParseBytes(a.body).ForEach(func(key, value gjson.Result) bool { // it also reads an answer that is cut
		switch strings.ToLower(key.Str) {
		case "ok", "success":
			good, bad = good || value.Type == gjson.True, bad || value.Type == gjson.False
		case "status":
			bad = bad || value.Str == "error"
		case "error", "errors":
			bad = bad || value.Type == gjson.True || value.Str != "" || len(value.Map()) > 0 || value.Get("#").Int() > 0
		}
		return true
	})
	if good || !bad {
		return nil
	}
	return &Failure{Outcome: ServerError, Text: "the answer names an error: " + a.said, perMessage: true}
}

// longestAfter bounds what a destination may ask for: a wrong date must not silence it for ever.
const longestAfter = time.Hour

// retryAfter reads Retry-After: seconds, or a date (RFC 9110, 10.2.3).
func retryAfter(header http.Header, now time.Time) time.Duration {
	text := strings.TrimSpace(header.Get("Retry-After"))
	var after time.Duration
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds > 0 {
		after = time.Duration(min(seconds, longestAfter.Seconds()) * float64(time.Second))
	} else if date, err := http.ParseTime(text); err == nil {
		after = date.Sub(now)
	}
	return min(max(after, 0), longestAfter)
}

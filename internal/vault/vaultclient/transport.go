package vaultclient

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"
)

// boundedTransport stands between vault/api and the network. vault/api takes an answer 3xx that is not followed for
// success (with DisableRedirects, Sys().Seal() returns nil and lookups nil, nil), and reads bodies to their end,
// however long; both end here, before it can. So does a 429, whose headers its errors lack.
type boundedTransport struct {
	next      http.RoundTripper
	maxAnswer int64
	may       permit
}

// RoundTrip makes redirects and bodies that are announced too long errors, and bounds all other bodies.
func (t *boundedTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := t.may(request); err != nil {
		if request.Body != nil {
			_ = request.Body.Close() // as every transport has to
		}
		return nil, err
	}
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	var refused error
	switch {
	case response.StatusCode == http.StatusTooManyRequests:
		refused = &throttledError{retryAfter: parseRetryAfter(response.Header.Get("Retry-After"))}
		_, _ = io.CopyN(io.Discard, response.Body, 4<<10) // a connection is kept only if its answer was read
	case response.StatusCode >= 300 && response.StatusCode < 400:
		refused = &RedirectError{Status: response.StatusCode, Location: response.Header.Get("Location")}
	case response.ContentLength > t.maxAnswer:
		refused = &TooLargeError{Limit: t.maxAnswer}
	}
	if refused != nil {
		// What is not read is not wanted, and the connection is dropped with it.
		_ = response.Body.Close()
		return nil, refused
	}
	response.Body = &boundedBody{ReadCloser: response.Body, left: t.maxAnswer, limit: t.maxAnswer}
	return response, nil
}

type boundedBody struct {
	io.ReadCloser
	left, limit int64
}

func (b *boundedBody) Read(p []byte) (int, error) {
	if b.left < 0 {
		return 0, &TooLargeError{Limit: b.limit}
	}
	if int64(len(p)) > b.left+1 {
		p = p[:b.left+1] // one byte more than allowed tells too long from just long enough
	}
	n, err := b.ReadCloser.Read(p)
	if b.left -= int64(n); b.left < 0 {
		return 0, &TooLargeError{Limit: b.limit}
	}
	var operation *net.OpError
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &operation) {
		err = &brokenError{cause: err}
	}
	return n, err
}

// brokenError is a body that the connection did not bring to its end. Without it, an answer that was cut on the way
// could not be told from a whole one that ends in the middle of its JSON: both are io.ErrUnexpectedEOF.
type brokenError struct {
	cause error
}

func (e *brokenError) Error() string {
	return "the connection ended within the answer: " + e.cause.Error()
}
func (e *brokenError) Unwrap() error { return e.cause }

// throttledError is an answer 429.
type throttledError struct{ retryAfter time.Duration }

func (*throttledError) Error() string { return "429 a rate limit refuses the request" }

// maxRetryAfter bounds what a server can make us wait.
const maxRetryAfter = time.Minute

// parseRetryAfter reads a number of seconds, as Vault writes it. Anything else is 0.
func parseRetryAfter(header string) time.Duration {
	seconds, err := strconv.ParseUint(header, 10, 32)
	if err != nil {
		return 0
	}
	return min(time.Duration(seconds)*time.Second, maxRetryAfter)
}

// RetryAfter returns how long the server has asked us to wait, at most a minute; 0 if err is no 429, or does not say.
func RetryAfter(err error) time.Duration {
	var throttled *throttledError
	if errors.As(err, &throttled) {
		return throttled.retryAfter
	}
	return 0
}

// RedirectError is an answer 3xx. It is never followed: the token would go to whatever host it names.
type RedirectError struct {
	Status   int
	Location string // as the server wrote it; not to be believed
}

func (e *RedirectError) Error() string {
	return fmt.Sprintf("redirect %d to %s not followed", e.Status, clip(e.Location))
}

// TooLargeError is an answer longer than Config.MaxAnswer.
type TooLargeError struct {
	Limit int64 // bytes
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("answer is longer than %d bytes", e.Limit)
}

package vaultclient

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/vault/api"

	"custom-vault/internal/platform/display"
)

// Failure says what went wrong with a call: a closed set, fit for a metric's label.
type Failure string

// The failures. Only Gone says anything about the accessor that was asked for.
const (
	None            Failure = ""
	Gone            Failure = "gone"               // 400 invalid accessor: revoked, expired, never was, or a hash
	NotFound        Failure = "not found"          // 404: no such entity, group, policy or path
	OwnTokenInvalid Failure = "own token invalid"  // 403 with "invalid token", or OpenBao's bare one: ours is revoked, expired or wrong
	NotPermitted    Failure = "not permitted"      // 403 without: our policy, our entity disabled, wrong address
	OwnTokenTooLong Failure = "own token too long" // 431: ours is longer than the server takes a header
	Rejected        Failure = "rejected"           // any other 4xx
	Unanswerable    Failure = "unanswerable"       // the node is well, and yet has no answer to this question
	OtherNamespace  Failure = "other namespace"    // OpenBao: the token that was asked about belongs to another namespace
	Sealed          Failure = "sealed"             // 503 Vault is sealed, or not initialised
	Standby         Failure = "standby"            // a node that leads not and knows no leader, or may not seal
	Lagging         Failure = "lagging"            // 412: a standby that has not heard yet of our token
	Throttled       Failure = "throttled"          // 429, a quota, and 503 of a node that has too much to do
	ServerError     Failure = "server error"       // any other 5xx, a blocked audit device too
	Redirect        Failure = "redirect"           // 3xx, never followed
	BadAnswer       Failure = "bad answer"         // whole, and not what Vault says: no JSON, empty, too long
	TLS             Failure = "tls"                // the certificate or the handshake
	Timeout         Failure = "timeout"            // ours or the caller's deadline
	Canceled        Failure = "canceled"           // the caller gave up
	Unreachable     Failure = "unreachable"        // no connection, or it ended before the answer did
)

// Failures lists all of them but None, for metrics that start at zero.
func Failures() []Failure {
	return []Failure{Gone, NotFound, OwnTokenInvalid, NotPermitted, OwnTokenTooLong, Rejected, Unanswerable, OtherNamespace,
		Sealed, Standby, Lagging, Throttled, ServerError, Redirect, BadAnswer, TLS, Timeout, Canceled, Unreachable}
}

// AnswersNothing reports whether the failure says nothing about what was asked, so that another node, or the same one
// later, may answer.
func (f Failure) AnswersNothing() bool {
	switch f {
	case Sealed, Standby, Lagging, Throttled, ServerError, Redirect, BadAnswer, TLS, Timeout, Unreachable:
		return true
	default:
		return false
	}
}

// TurnsAway reports whether a request that has failed so surely had no effect.
func (f Failure) TurnsAway() bool {
	switch f {
	case OwnTokenInvalid, NotPermitted, OwnTokenTooLong, Rejected, OtherNamespace, Sealed, Standby, Lagging, Throttled, Redirect, TLS:
		return true
	default:
		return false
	}
}

// MayBeTheQuestion reports whether the failure may be about what was asked, and not about the node. One damaged record,
// or one answer that is too long, must not make a node count as ill: another question tells the two apart.
func (f Failure) MayBeTheQuestion() bool {
	return f == ServerError || f == BadAnswer || f == Unreachable // a handler that panics closes the connection
}

// Hint says what an operator can do about a failure that says nothing about what was asked.
func (f Failure) Hint() string {
	switch f {
	case Sealed:
		return "find out who sealed it, and why, before you unseal it"
	case Standby:
		return "it does not lead, and knows no leader: look at the cluster's other nodes"
	case Lagging:
		return "it is behind the node that leads: look at the replication between them"
	case Throttled:
		return "raise Vault's rate limit quota for the daemon's address and paths"
	case ServerError:
		return "look at its server log; an audit device may be blocked, its disk full"
	case Redirect:
		return "give the address of each node itself: redirects are not followed, since a token would go with them"
	case BadAnswer:
		return "see what answers at that address: a proxy, or another server than vault"
	case TLS:
		return "compare its certificate with ca_file (the authority that signed it, not the system's), its names with the address or server_name, " +
			"and its dates with the clock"
	default:
		return "check that it runs, and the way to it"
	}
}

// Error is the failure of one call. Its text is one line of bounded length without the token; what Vault, or whoever
// answered in its place, wrote is quoted in part.
type Error struct {
	Failure Failure
	Op      string // what was tried: "read identity/entity/id/…"
	Address string
	Status  int // HTTP status; 0 if there was no answer
	text    string
	cause   error
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s at vault %s: %s: %s", e.Op, e.Address, e.Failure, e.text)
}

// Detail is the error's text without what was tried and where.
func (e *Error) Detail() string { return e.text }

// Unwrap gives the cause as vault/api returned it. Its text may be long and of many lines: not for logs.
func (e *Error) Unwrap() error { return e.cause }

// Classify names the failure of an error that a Client or vault/api returned; None for nil.
func Classify(err error) Failure {
	var own *Error
	switch {
	case err == nil:
		return None
	case errors.As(err, &own):
		return own.Failure
	}
	var answer *api.ResponseError
	if errors.As(err, &answer) {
		return classifyAnswer(answer)
	}
	return classifyTransport(err)
}

// Status codes that net/http has no names for. Vault uses them for the health of replicas.
const (
	recoverySecondary  = 472
	performanceStandby = 473
)

// classifyAnswer judges an answer of status 4xx or 5xx. What kind of 403 it is stands in its text only.
func classifyAnswer(answer *api.ResponseError) Failure {
	text, code := strings.Join(answer.Errors, "\n"), answer.StatusCode
	if answer.RawError {
		text = "" // somebody else's page, whatever it says
	}
	switch {
	case code == http.StatusRequestHeaderFieldsTooLarge:
		return OwnTokenTooLong // no other header of ours is long
	case code == http.StatusTooManyRequests, code == http.StatusServiceUnavailable && strings.Contains(text, "overloaded"):
		return Throttled
	case answer.RawError && code < 500:
		return BadAnswer // Vault's own refusals are JSON: a proxy or another server speaks here
	case strings.Contains(text, "cannot lookup token in different namespace"):
		return OtherNamespace
	case aboutNamespace(text), code == http.StatusNotFound && text != "":
		return Unanswerable // a 404 about an object has no text: this one is about the path
	case code == recoverySecondary, code == performanceStandby, strings.Contains(text, "DR secondary"):
		return Standby
	case code == http.StatusPreconditionFailed:
		return Lagging
	case code >= 500:
		return classifyServerError(code, text)
	}
	return classifyRefusal(code, text)
}

// namespaceErrors are what Vault and OpenBao say, with 4xx or 5xx, where a namespace is gone, sealed by itself or
// locked. Others of the same node are served.
var namespaceErrors = []string{"no namespace", "namespace not found", "namespace is sealed", "access to this namespace has been locked"}

func aboutNamespace(text string) bool {
	return slices.ContainsFunc(namespaceErrors, func(known string) bool { return strings.Contains(text, known) })
}

func classifyRefusal(code int, text string) Failure {
	switch {
	case code == http.StatusBadRequest && strings.Contains(text, "invalid accessor"):
		return Gone
	case code == http.StatusForbidden && strings.Contains(text, "invalid token"):
		return OwnTokenInvalid
	case code == http.StatusForbidden:
		return NotPermitted
	case code == http.StatusNotFound:
		return NotFound
	}
	return Rejected
}

func classifyServerError(code int, text string) Failure {
	switch {
	case code == http.StatusServiceUnavailable && strings.Contains(text, "sealed"):
		return Sealed
	case strings.Contains(text, "active cluster node not found"), strings.Contains(text, "standby mode"):
		return Standby
	}
	return ServerError
}

func classifyTransport(err error) Failure {
	var (
		redirect  *RedirectError
		tooLarge  *TooLargeError
		network   net.Error
		throttled *throttledError
	)
	switch {
	case errors.As(err, &throttled):
		return Throttled
	case errors.As(err, &redirect):
		return Redirect
	case errors.As(err, &tooLarge), errors.Is(err, errNotVault):
		return BadAnswer
	case errors.Is(err, context.Canceled):
		return Canceled
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &network) && network.Timeout():
		return Timeout
	case isTLS(err):
		return TLS
	case isProtocol(err):
		return BadAnswer
	}
	return lastResort(err)
}

// lastResort tells what broke on the way (net/http wraps it in url.Error, boundedTransport in brokenError) from what
// came whole and could not be understood.
func lastResort(err error) Failure {
	var request *url.Error
	var broken *brokenError
	if errors.As(err, &request) || errors.As(err, &broken) {
		return Unreachable
	}
	return BadAnswer
}

func isTLS(err error) bool {
	var (
		verify    *tls.CertificateVerificationError
		record    tls.RecordHeaderError
		alert     tls.AlertError
		authority x509.UnknownAuthorityError
		invalid   x509.CertificateInvalidError
		hostname  x509.HostnameError
	)
	return errors.As(err, &verify) || errors.As(err, &record) || errors.As(err, &alert) || errors.As(err, &authority) ||
		errors.As(err, &invalid) || errors.As(err, &hostname) || errors.Is(err, http.ErrSchemeMismatch) ||
		// crypto/tls has no type for these: a peer's alert and a protocol version that does not fit.
		strings.Contains(err.Error(), "remote error: tls:") || strings.Contains(err.Error(), ": tls: ")
}

// isProtocol reports whether what came back is not HTTP. net/http has no exported type for it.
func isProtocol(err error) bool {
	return strings.Contains(err.Error(), "malformed HTTP") || strings.Contains(err.Error(), "server response headers exceeded")
}

// failed makes an Error of what vault/api returned. Once ctx has ended, that is the failure, whatever came back: the
// node hears that we hang up a moment before the connection is closed, and its last words (an empty 200, a 500) can
// still reach us. They say nothing about what was asked.
func (c *Client) failed(ctx context.Context, op string, err error) error {
	e := &Error{Failure: Classify(err), Op: op, Address: c.address, cause: err}
	var answer *api.ResponseError
	var request *url.Error
	switch ended := ctx.Err(); {
	case ended != nil:
		e.Failure, e.text = Classify(ended), ended.Error()
	case errors.As(err, &answer):
		if c.deadOnOpenBao(ctx, op, err) {
			e.Failure = OwnTokenInvalid
		}
		e.Status = answer.StatusCode
		e.text = strconv.Itoa(answer.StatusCode) + " " + strings.Join(answer.Errors, "; ")
		if answer.RawError {
			// Somebody else's page, perhaps with our own request in it.
			e.text = strconv.Itoa(answer.StatusCode) + " with a body that is not Vault's"
		}
	case errors.As(err, &request):
		e.text = request.Err.Error() // without method and URL, which Op and Address say better
	default:
		e.text = err.Error()
	}
	if token := c.api.Token(); token != "" {
		e.text = strings.ReplaceAll(e.text, token, "[redacted]")
	}
	e.text = clip(e.text)
	return e
}

// errNotVault is an answer that says success and yet is not what Vault answers.
var errNotVault = errors.New("answer is not what vault says")

// maxQuote bounds what of a foreign text is repeated in an error, in bytes.
const maxQuote = 300

// clip makes a foreign text fit for one line of an error.
func clip(text string) string { return display.Line(text, maxQuote) }

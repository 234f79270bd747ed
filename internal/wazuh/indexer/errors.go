package indexer

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/display"
)

// maxDetailBytes bounds text that the server chose. It may quote a document, and so an attacker.
const maxDetailBytes = 300

// ErrUnexpected says that the server differs from the release of Wazuh 5 that this client was written for.
var ErrUnexpected = errors.New("this differs from what custom-vault knows of Wazuh 5")

func unexpected(what string) error { return fmt.Errorf("%s: %w", what, ErrUnexpected) }

// Error is a request, or an item of a bulk request, that failed.
type Error struct {
	Request string
	Status  int // 0: there was no answer
	Detail  string
}

func (e *Error) Error() string {
	if e.Status == 0 {
		return e.Request + ": " + e.Detail
	}
	return fmt.Sprintf("%s: status %d: %s", e.Request, e.Status, e.Detail)
}

func hasStatus(err error, status int) bool {
	failed, ok := errors.AsType[*Error](err)
	return ok && failed.Status == status
}

// IsTemporary reports whether the indexer was unreachable or overloaded. The request may have had its effect.
func IsTemporary(err error) bool {
	failed, ok := errors.AsType[*Error](err)
	if !ok {
		return false
	}
	return failed.Status == 0 || failed.Status == http.StatusTooManyRequests || failed.Status >= http.StatusInternalServerError
}

// IsDenied reports whether the password is wrong, or the user lacks a permission.
func IsDenied(err error) bool {
	return hasStatus(err, http.StatusUnauthorized) || hasStatus(err, http.StatusForbidden)
}

// IsBadDocument reports whether the indexer rejected the content of a document.
func IsBadDocument(err error) bool { return hasStatus(err, http.StatusBadRequest) }

func transportError(request string, err error) *Error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err // it would repeat the URL
	}
	return &Error{Request: request, Detail: display.Line(err.Error(), maxDetailBytes)}
}

// statusError reads the explanation in an answer: OpenSearch has error.reason, and its plugins have message.
func statusError(request string, status int, body []byte) *Error {
	detail := cmp.Or(gjson.GetBytes(body, "error.reason").Str, gjson.GetBytes(body, "message").Str, http.StatusText(status))
	return &Error{Request: request, Status: status, Detail: display.Line(detail, maxDetailBytes)}
}

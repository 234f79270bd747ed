// Package exit has the exit codes of all programs, which are a contract: scripts go by them. It must never end a
// process itself.
package exit

import (
	"fmt"
)

// The codes. Meanings explains them.
const (
	Done         = 0
	Failed       = 1
	Usage        = 2
	Dead         = 3
	Unknown      = 4
	Unreachable  = 5
	NotPermitted = 6
	Held         = 7
	Unproved     = 8
	Interrupted  = 130
)

// Meanings says what each code means, for the reference.
var Meanings = map[int]string{
	Done:         "success, or nothing to do",
	Failed:       "the command failed, or a health check found a problem",
	Usage:        "invalid usage or configuration",
	Dead:         "the token is revoked or expired",
	Unknown:      "not found",
	Unreachable:  "Vault, the Wazuh API or the daemon is unreachable",
	NotPermitted: "permission denied, for you or for custom-vault's token",
	Held:         "held back by a guard, rejected, or superseded",
	Unproved:     "no failure, but the result is incomplete or unconfirmed",
	Interrupted:  "interrupted, for example by Ctrl-C",
}

// Error is an error with its exit code. An Err of nil says that everything was printed already.
type Error struct {
	Code int
	Err  error
}

// With gives an error its exit code; no error stays none.
func With(code int, err error) error {
	if err == nil {
		return nil
	}
	return &Error{Code: code, Err: err}
}

func (e *Error) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit status %d", e.Code)
	}
	return e.Err.Error()
}

func (e *Error) Unwrap() error { return e.Err }

// ExitCode is what the process ends with. Errors of other packages may have this method, too.
func (e *Error) ExitCode() int { return e.Code }

// Coder is an error, or the answer of a command, that knows its exit code.
type Coder interface{ ExitCode() int }

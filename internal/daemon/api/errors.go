package api

import (
	"encoding/json"
	"mime"
	"net/http"
	"strings"
)

// Failure is an error as a client gets it that asks for JSON. Fields are only ever added.
type Failure struct {
	Status  int       `json:"status" doc:"The HTTP status."`
	Code    ErrorCode `json:"code"`
	Message string    `json:"message" doc:"For people. Its wording can change."`
}

// ErrorCode is the kind of an error, for programs.
type ErrorCode string

const codeInternal ErrorCode = "internal"

// errorKinds are the errors of the API, by their HTTP status.
var errorKinds = map[int]struct {
	code    ErrorCode
	meaning string
}{
	http.StatusBadRequest:          {"invalid", "The request is incomplete."},
	http.StatusUnauthorized:        {"unauthenticated", "The token is missing, unknown or expired."},
	http.StatusForbidden:           {"forbidden", "The token lacks the right."},
	http.StatusNotFound:            {"no-such-path", "The path does not exist."},
	http.StatusMethodNotAllowed:    {"wrong-method", "The path has no such method."},
	http.StatusConflict:            {"rejected", "The request is invalid, or a guard blocks it."},
	http.StatusGone:                {"not-found", "The incident, response or other object does not exist."},
	http.StatusTooManyRequests:     {"rate-limited", "Too many requests: see Retry-After."},
	http.StatusInternalServerError: {codeInternal, "The daemon has failed: see its log."},
	http.StatusBadGateway:          {"no-leader", "No manager is the leader."},
	http.StatusServiceUnavailable:  {"unavailable", "The daemon is starting, or its store cannot be read."},
}

// WantsJSON reports whether the header Accept names JSON. A wildcard does not: released clients read errors as text.
func WantsJSON(r *http.Request) bool {
	for _, header := range r.Header.Values("Accept") {
		for item := range strings.SplitSeq(header, ",") {
			mediaType, parameters, err := mime.ParseMediaType(item)
			isExcluded := parameters["q"] != "" && strings.Trim(parameters["q"], "0.") == ""
			if err == nil && mediaType == "application/json" && !isExcluded {
				return true
			}
		}
	}
	return false
}

// WriteError answers with an error, as a Failure or as text.
func WriteError(w http.ResponseWriter, r *http.Request, status int, text string) {
	if !WantsJSON(r) {
		http.Error(w, text, status)
		return
	}
	failure := Failure{Status: status, Code: codeInternal, Message: text}
	if kind, ok := errorKinds[status]; ok {
		failure.Code = kind.code
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(failure) // a client that went away needs no answer
}

// withJSONErrors makes the mux's own answers to an unknown path or method follow WriteError.
func withJSONErrors(mux *http.ServeMux) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, pattern := mux.Handler(r); pattern != "" || !WantsJSON(r) {
			mux.ServeHTTP(w, r)
			return
		}
		answer := recorder{header: w.Header()}
		mux.ServeHTTP(&answer, r)
		WriteError(w, r, answer.status, http.StatusText(answer.status))
	})
}

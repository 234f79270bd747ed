// Package scaler takes the replicas from Vault's StatefulSet, and asks Kubernetes whether its pods are gone. It makes three
// kinds of requests, which packaging/kubernetes/scale-role.yaml allows. It must never scale to anything but zero, scale
// without an act of response, or scale a StatefulSet whose volumes would go with its pods.
package scaler

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
)

const (
	requestTime = 3 * time.Second
	maxAnswer   = 4 << 20 // bytes; etcd takes objects of 1.5 MB
	maxToken    = 16 << 10
)

// Config names one StatefulSet.
type Config struct {
	Address string // of the API server
	Roots   *x509.CertPool
	// TokenFile is read for each request: the kubelet replaces it every hour.
	TokenFile       string
	Namespace, Name string
	Pods            []string // of the cluster's nodes
}

// StatefulSet is safe for concurrent use.
type StatefulSet struct {
	cfg  Config
	http *http.Client
}

// New sends nothing. The client follows no redirect, and takes no proxy from the environment.
func New(cfg Config) *StatefulSet {
	if cfg.Roots == nil { // which would mean the system's
		cfg.Roots = x509.NewCertPool()
	}
	return &StatefulSet{cfg: cfg, http: &http.Client{
		Timeout:       requestTime,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			TLSClientConfig: &tls.Config{RootCAs: cfg.Roots, MinVersion: tls.VersionTLS12}, IdleConnTimeout: 30 * time.Second,
		},
	}}
}

// Close closes the idle connections.
func (s *StatefulSet) Close() { s.http.CloseIdleConnections() }

func (s *StatefulSet) String() string { return s.cfg.Namespace + "/" + s.cfg.Name }

// Reason is how a request has ended: one word of a closed set, for receipts and metrics.
type Reason string

// The reasons.
const (
	Taken       Reason = "kubernetes-scaled"
	NoToken     Reason = "kubernetes-no-token"
	Unreachable Reason = "kubernetes-unreachable"
	NoAnswer    Reason = "kubernetes-no-answer" // the request may have had its effect
	Forbidden   Reason = "kubernetes-forbidden"
	NotFound    Reason = "kubernetes-not-found"
	Rejected    Reason = "kubernetes-rejected"
	LosesData   Reason = "kubernetes-would-delete-volumes"
)

// Reasons are all of them, for metrics that begin at zero.
func Reasons() (words []string) {
	for _, r := range []Reason{Taken, NoToken, Unreachable, NoAnswer, Forbidden, NotFound, Rejected, LosesData} {
		words = append(words, string(r))
	}
	return words
}

// failure is each error of a request.
type failure struct {
	reason Reason
	err    error
	absent string // the name of the object that the API server itself says is not there
}

func (f *failure) Error() string { return f.err.Error() }
func (f *failure) Unwrap() error { return f.err }

// token does not judge the file's mode: the kubelet chooses that of a service account's token, 0644 in many pods.
func (s *StatefulSet) token() (string, error) {
	want := smallfile.Want{What: "token for Kubernetes", Most: maxToken, Guard: smallfile.Protected}
	text, err := smallfile.Read(s.cfg.TokenFile, want)
	token := strings.TrimSpace(string(text))
	if err == nil && (token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' })) {
		err = fmt.Errorf("%s %s: one word is wanted", want.What, s.cfg.TokenFile)
	}
	return token, err
}

// request sends a merge patch if there is one, and else gets.
func (s *StatefulSet) request(ctx context.Context, path, patch string, into *object) *failure {
	token, err := s.token()
	if err != nil {
		return &failure{reason: NoToken, err: err}
	}
	method := http.MethodGet
	if patch != "" {
		method = http.MethodPatch
	}
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(s.cfg.Address, "/")+path, strings.NewReader(patch))
	if err != nil {
		return &failure{reason: Rejected, err: err}
	}
	request.Header = http.Header{
		"Authorization": {"Bearer " + token}, "Accept": {"application/json"}, "Content-Type": {"application/merge-patch+json"},
		"User-Agent": {"custom-vault"},
	}
	answer, err := s.http.Do(request)
	if err != nil {
		return &failure{reason: unanswered(err), err: err}
	}
	defer answer.Body.Close()
	unread := json.NewDecoder(io.LimitReader(answer.Body, maxAnswer)).Decode(into)
	if answer.StatusCode == http.StatusOK && unread == nil {
		return nil
	}
	message := display.Line(strings.ReplaceAll(into.Message, token, "…"), 300)
	failed := &failure{reason: reasonOf(answer.StatusCode), err: fmt.Errorf("%s %s: status %d: %s", method, path, answer.StatusCode, message)}
	if answer.StatusCode == http.StatusOK {
		failed.err = fmt.Errorf("%s %s: the answer cannot be read: %w", method, path, unread)
	}
	if answer.StatusCode == http.StatusNotFound && into.Kind == "Status" { // and not a proxy's
		failed.absent = into.Details.Name
	}
	return failed
}

func unanswered(err error) Reason {
	operation, ok := errors.AsType[*net.OpError](err)
	if _, unbelieved := errors.AsType[*tls.CertificateVerificationError](err); unbelieved || ok && operation.Op == "dial" {
		return Unreachable
	}
	return NoAnswer
}

func reasonOf(status int) Reason {
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return Forbidden
	case status == http.StatusNotFound:
		return NotFound
	case status == http.StatusTooManyRequests, status == http.StatusConflict:
		return Unreachable
	case status == http.StatusOK, status >= http.StatusInternalServerError:
		return NoAnswer
	}
	return Rejected
}

// Package indexer is the client of Wazuh 5's indexer. It stores events as findings, writes commands for agents, and installs the
// decoder and the daemon's login.
//
// It must never follow a redirect, talk to a server that it cannot verify, or put the password into an error. It must never write a
// command that Wazuh's poller cannot read: one such document stops every active response of the site.
package indexer

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-resty/resty/v2"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
)

const (
	connectTimeout = 3 * time.Second
	requestTimeout = 15 * time.Second // for each address
	idleTimeout    = 30 * time.Second
	maxAnswerBytes = 8 << 20
)

// Config says where the indexer is, and how to log in.
type Config struct {
	Addresses    []string // https URLs of its nodes
	CAFile       string
	ServerName   string // empty: the host of each address
	User         string
	PasswordFile string // read for each request, so that a new password needs no reload
}

// Client is safe for concurrent use.
type Client struct {
	cfg       Config
	http      *resty.Client
	preferred atomic.Int64 // index of the address to try first
	commands  sync.Mutex   // see SendCommand
}

// New reads the CA file, and sends nothing.
func New(cfg Config) (*Client, error) {
	if len(cfg.Addresses) == 0 {
		return nil, errors.New("wazuh.indexer.addresses is empty")
	}
	for _, address := range cfg.Addresses {
		if !strings.HasPrefix(address, "https://") || strings.Contains(address, "@") { // it is not quoted, as it may hold a password
			return nil, errors.New("an address of the indexer is not https://HOST:PORT")
		}
	}
	ca, err := smallfile.ReadCertificates(cfg.CAFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca.PEM)
	client := resty.NewWithClient(&http.Client{
		Timeout:       requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
			TLSClientConfig:     &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots, ServerName: cfg.ServerName},
			TLSHandshakeTimeout: connectTimeout,
			IdleConnTimeout:     idleTimeout,
		},
	})
	client.SetResponseBodyLimit(maxAnswerBytes)
	client.SetHeader("User-Agent", "custom-vault")
	return &Client{cfg: cfg, http: client}, nil
}

// Close closes the idle connections. The client stays usable.
func (c *Client) Close() error {
	c.http.GetClient().CloseIdleConnections()
	return nil
}

// ndjson is the body of a bulk request. All other bodies are encoded as JSON.
type ndjson []byte

// call sends a request, and decodes a successful answer into result, which may be nil. If a node is down or overloaded, it repeats
// the request at the next address. So a request that is not idempotent needs a client with one address.
func (c *Client) call(ctx context.Context, method, path string, body, result any) error {
	password, err := secret.ReadFile(c.cfg.PasswordFile)
	if err != nil {
		return err
	}
	first := int(c.preferred.Load())
	for i := range c.cfg.Addresses {
		at := (first + i) % len(c.cfg.Addresses)
		err = c.callAt(ctx, password, method, c.cfg.Addresses[at], path, body, result)
		if !IsTemporary(err) || ctx.Err() != nil {
			break
		}
		c.preferred.Store(int64((at + 1) % len(c.cfg.Addresses)))
	}
	return err
}

func (c *Client) callAt(ctx context.Context, password secret.Text, method, base, path string, body, result any) error {
	url := strings.TrimSuffix(base, "/") + path
	request := c.http.R().SetContext(ctx).SetBasicAuth(c.cfg.User, string(password.Reveal()))
	switch body := body.(type) {
	case nil:
	case ndjson:
		request.SetHeader("Content-Type", "application/x-ndjson").SetBody([]byte(body))
	default:
		request.SetHeader("Content-Type", "application/json").SetBody(body)
	}
	name, _, _ := strings.Cut(method+" "+url, "?")
	answer, err := request.Execute(method, url)
	if err != nil {
		return transportError(name, err)
	}
	if !answer.IsSuccess() {
		return statusError(name, answer.StatusCode(), answer.Body())
	}
	if result == nil {
		return nil
	}
	if json.Unmarshal(answer.Body(), result) != nil {
		return unexpected(name + ": the answer cannot be read")
	}
	return nil
}

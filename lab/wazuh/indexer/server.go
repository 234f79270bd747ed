// Package indexer stands in for the indexer of Wazuh 5. Its documents are in a real OpenSearch, or in memory. It adds what a plain
// OpenSearch lacks: TLS, users and roles, and the content manager. Those follow Wazuh's documents and source, and were never compared
// with the real programs.
package indexer

import (
	"bytes"
	"embed"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed/pki"
)

// The streams that Start creates.
const (
	FindingsStream = "wazuh-findings-v5-security"
	CommandsStream = "wazuh-active-responses"
)

// The login that may do everything.
const (
	Admin         = "admin"
	AdminPassword = "Lab-admin-1"
)

// ownTemplates have only the fields that the product writes.
//
//go:embed templates
var ownTemplates embed.FS

// Config says what the server works with.
type Config struct {
	Dir       string // for the CA's file
	Upstream  string // URL of an OpenSearch on loopback, whose streams are replaced; empty: documents are kept in memory
	Templates string // folder with Wazuh's findings.json and active-responses.json; empty: short ones of our own
}

// Server is safe for concurrent use.
type Server struct {
	URL, CAFile string
	Content     *Content

	web      *httptest.Server
	backend  http.Handler
	security *security

	mu     sync.Mutex
	outage Outage
}

// Outage is how the indexer fails.
type Outage int

// The outages.
const (
	Up           Outage = iota
	Down                // it hangs up on each request
	LosesAnswers        // it stores documents, and then hangs up
)

// Start listens on loopback.
func Start(cfg Config) (*Server, error) {
	s := &Server{CAFile: filepath.Join(cfg.Dir, "indexer-ca.pem"), Content: newContent(), backend: newMemory(), security: newSecurity()}
	if cfg.Upstream != "" {
		upstream, err := url.Parse(cfg.Upstream)
		if err != nil {
			return nil, err
		}
		proxy := httputil.NewSingleHostReverseProxy(upstream)
		proxy.Transport = &http.Transport{DisableKeepAlives: true}
		proxy.ErrorLog = log.New(io.Discard, "", 0)
		s.backend = proxy
	}
	templates, _ := fs.Sub(ownTemplates, "templates") // the name is valid
	if cfg.Templates != "" {
		templates = os.DirFS(cfg.Templates)
	}
	for stream, file := range map[string]string{FindingsStream: "findings.json", CommandsStream: "active-responses.json"} {
		if err := s.createStream(stream, templates, file); err != nil {
			return nil, err
		}
	}
	ca, err := pki.NewCA("Lab indexer CA")
	if err != nil {
		return nil, err
	}
	certificate, err := ca.ServerConfig(pki.Options{})
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(s.CAFile, ca.PEM(), 0o644); err != nil {
		return nil, err
	}
	s.web = httptest.NewUnstartedServer(http.HandlerFunc(s.serve))
	s.web.TLS = certificate
	s.web.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.web.StartTLS()
	s.URL = s.web.URL
	return s, nil
}

// createStream loads a template without the settings that need Wazuh's plugins.
func (s *Server) createStream(stream string, templates fs.FS, file string) error {
	text, err := fs.ReadFile(templates, file)
	if err != nil {
		return err
	}
	template := gjson.GetBytes(text, "template")
	body := fmt.Sprintf(`{"index_patterns":[%q],"data_stream":{},"template":{"mappings":%s,"settings":`+
		`{"number_of_replicas":0,"mapping.total_fields.limit":3000,"refresh_interval":%s}}}`,
		stream+"*", template.Get("mappings").Raw, template.Get("settings.index.refresh_interval").Raw)
	_, _ = Call(s.backend, http.MethodDelete, "/_data_stream/"+stream, "") // an earlier run may have left it
	if _, err := Call(s.backend, http.MethodPut, "/_index_template/"+stream+"-template", body); err != nil {
		return err
	}
	_, err = Call(s.backend, http.MethodPut, "/_data_stream/"+stream, "")
	return err
}

// Stop ends the server.
func (s *Server) Stop() { s.web.Close() }

// Backend is the store of documents, without TLS, login or outages.
func (s *Server) Backend() http.Handler { return s.backend }

// SetOutage says how requests fail from now on.
func (s *Server) SetOutage(outage Outage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.outage = outage
}

// Rollover gives the findings a new backing index.
func (s *Server) Rollover() error {
	_, err := Call(s.backend, http.MethodPost, "/"+FindingsStream+"/_rollover", "")
	return err
}

// Findings returns the first 10,000 findings, the oldest first.
func (s *Server) Findings() ([]gjson.Result, error) { return s.documents(FindingsStream) }

// Commands does the same for the active responses.
func (s *Server) Commands() ([]gjson.Result, error) { return s.documents(CommandsStream) }

func (s *Server) documents(stream string) ([]gjson.Result, error) {
	if _, err := Call(s.backend, http.MethodPost, "/"+stream+"/_refresh", ""); err != nil {
		return nil, err
	}
	answer, err := Call(s.backend, http.MethodPost, "/"+stream+"/_search", `{"size":10000,"sort":[{"@timestamp":"asc"},{"_id":"asc"}]}`)
	return answer.Get("hits.hits.#._source").Array(), err
}

// Call sends a request to a handler. Any status but 2xx is an error.
func Call(handler http.Handler, method, path, body string) (gjson.Result, error) {
	request := httptest.NewRequest(method, path, strings.NewReader(body))
	request.Header.Set("Content-Type", "application/json")
	answer := httptest.NewRecorder()
	handler.ServeHTTP(answer, request)
	if answer.Code/100 != 2 {
		return gjson.Result{}, fmt.Errorf("%s %s: status %d: %.500s", method, path, answer.Code, answer.Body)
	}
	return gjson.ParseBytes(answer.Body.Bytes()), nil
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	outage := s.outage
	s.mu.Unlock()
	body, err := io.ReadAll(r.Body)
	if err != nil || outage == Down {
		panic(http.ErrAbortHandler)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	if status, reason := s.security.authorise(r, body); status != http.StatusOK {
		reply(w, status, failure("security_exception", reason))
		return
	}
	path := r.URL.Path
	isWrite := strings.HasSuffix(path, "/_bulk") || strings.Contains(path, "/_create/")
	switch {
	case strings.HasPrefix(path, securityAPI):
		s.security.ServeHTTP(w, r)
	case strings.HasPrefix(path, contentAPI), strings.HasPrefix(path, contentIndices):
		s.Content.ServeHTTP(w, r)
	case isWrite && outage == LosesAnswers:
		s.backend.ServeHTTP(httptest.NewRecorder(), r)
		panic(http.ErrAbortHandler)
	default:
		s.backend.ServeHTTP(w, r)
	}
}

type object = map[string]any

func failure(kind, reason string) object {
	return object{"error": object{"type": kind, "reason": reason}}
}

func reply(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the client may have gone
}

// router is a ServeMux whose handlers run one at a time, and return their answer.
type router struct {
	mu  sync.Mutex
	mux http.ServeMux
}

func (ro *router) ServeHTTP(w http.ResponseWriter, r *http.Request) { ro.mux.ServeHTTP(w, r) }

func (ro *router) handle(pattern string, handler func(r *http.Request, body string) (status int, answer any)) {
	ro.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // it is in memory
		ro.mu.Lock()
		defer ro.mu.Unlock()
		status, answer := handler(r, string(body))
		reply(w, status, answer)
	})
}

package indexer

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"
)

const password = "Secret-9"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serve puts a handler behind TLS, and returns the configuration of its client.
func serve(t *testing.T, handler http.Handler) Config {
	t.Helper()
	server := httptest.NewUnstartedServer(handler)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	dir := t.TempDir()
	cfg := Config{Addresses: []string{server.URL}, User: "daemon", CAFile: filepath.Join(dir, "ca"), PasswordFile: filepath.Join(dir, "pw")}
	must(t, os.WriteFile(cfg.CAFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	must(t, os.WriteFile(cfg.PasswordFile, []byte(password+"\n"), 0o600))
	return cfg
}

func connect(t *testing.T, cfg Config) *Client {
	t.Helper()
	client, err := New(cfg)
	must(t, err)
	t.Cleanup(func() { client.Close() })
	return client
}

// fake gives the answers of OpenSearch that real_test.go checks, and those that a test asks for.
type fake struct {
	mu       sync.Mutex
	indices  int               // rollovers so far
	findings map[string]int    // copies by INDEX/ID
	statuses map[string]int    // of bulk items, by id
	answers  map[string]string // by a part of the path: a status, a blank and a body
	commands []gjson.Result
	clock    int64
}

func newFake() *fake {
	return &fake{findings: map[string]int{}, statuses: map[string]int{}, answers: map[string]string{}, clock: 1_700_000_000_000}
}

func backing(n int) string { return fmt.Sprintf(".ds-%s-%06d", findingsStream, n+1) }

func (f *fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, got, _ := r.BasicAuth(); got != password {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	for part, answer := range f.answers {
		if strings.Contains(r.URL.Path, part) {
			var status int
			fmt.Sscan(answer, &status)
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(status)
			io.WriteString(w, answer[3:])
			return
		}
	}
	type object = map[string]any
	body, _ := io.ReadAll(r.Body)
	var list []object
	var answer object
	switch path := r.URL.Path; {
	case strings.HasPrefix(path, "/_data_stream/"):
		for n := range f.indices + 1 {
			list = append(list, object{"index_name": backing(n)})
		}
		answer = object{"data_streams": []object{{"indices": list}}}
	case path == "/_mget":
		for _, doc := range gjson.GetBytes(body, "docs").Array() {
			list = append(list, object{"found": f.findings[doc.Get("_index").Str+"/"+doc.Get("_id").Str] > 0})
		}
		answer = object{"docs": list}
	case strings.HasSuffix(path, "/_bulk"):
		for _, id := range gjson.GetBytes(body, "..#.create._id").Array() {
			status := f.statuses[id.Str]
			if status == 0 {
				status = http.StatusCreated
				f.findings[backing(f.indices)+"/"+id.Str]++
			}
			list = append(list, object{"create": object{"_index": backing(f.indices), "_id": id.Str, "status": status}})
		}
		answer = object{"items": list}
	case strings.HasPrefix(path, "/_nodes/"):
		f.clock++
		answer = object{"nodes": object{"n": object{"timestamp": f.clock}}}
	case strings.HasPrefix(path, "/"+commandsStream+"/_create/") && r.URL.RawQuery == "refresh=true":
		f.commands = append(f.commands, gjson.ParseBytes(body))
	default:
		w.WriteHeader(http.StatusNotFound)
	}
	json.NewEncoder(w).Encode(answer)
}

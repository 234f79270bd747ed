package probe

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	realIndexer = flag.String("indexer", "", "address of an empty OpenSearch on loopback")
	wazuhFiles  = flag.String("wazuh-files", "", "folder with Wazuh's wazuh-template.json and pipeline.json")
	alertsFile  = flag.String("alerts", "", "alerts.json with alerts about Vault and events of custom-vault")
)

const ourTemplate = "../../../ossec-snippets/indexer/custom-vault.json"

func contents(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTheIndexTemplateIsLookedFor(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status     int
		body, want string
		unseen     bool
	}{
		{200, `{"custom-vault":` + contents(t, ourTemplate) + "}", "", false}, {404, "{}", "index-template-missing", false},
		{200, `{"custom-vault":{"mappings":{}}}`, "index-template-missing", false}, {401, "", "", true}, {200, "<html>", "", true},
	} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if user, password, _ := r.BasicAuth(); user != "admin" || password != "planted" {
				t.Errorf("login of %q", user)
			}
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		t.Cleanup(server.Close)
		ca, password := filepath.Join(t.TempDir(), "ca.pem"), filepath.Join(t.TempDir(), "password")
		put(t, ca, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
		if err := os.WriteFile(password, []byte("planted\n"), 0o400); err != nil {
			t.Fatal(err)
		}
		if _, err := NewIndexer("http://127.0.0.1:1", ca, "admin", password); err == nil {
			t.Error("a password would travel in clear")
		}
		x, err := NewIndexer(server.URL, ca, "admin", password)
		if err != nil {
			t.Fatal(err)
		}
		if found, err := (&Installation{Indexer: x}).indexTemplate(t.Context()); codes(found) != c.want || (err != nil) != c.unseen {
			t.Errorf("%d %.40s: %v, %v", c.status, c.body, found, err)
		}
	}
}

// call sends a request to the real indexer, which has to accept it.
func call(t *testing.T, method, path, body string) []byte {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, *realIndexer+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: %v: %.500s", method, path, err, answer)
	}
	return answer
}

// index sends alerts as Filebeat does, and returns how many were refused.
func index(t *testing.T, prefix, alerts string) int {
	t.Helper()
	var bulk strings.Builder
	for line := range strings.Lines(alerts) {
		message, _ := json.Marshal(strings.TrimSpace(line))
		fmt.Fprintf(&bulk, "{\"index\":{\"_index\":\"x\",\"pipeline\":\"wazuh\"}}\n{\"message\":%s,\"fields\":{\"index_prefix\":%q}}\n", message, prefix)
	}
	answer := call(t, "POST", "/_bulk?refresh=true", bulk.String())
	if refusal := regexp.MustCompile(`"error":\{.{1,600}`).Find(answer); refusal != nil {
		t.Logf("the first refusal: %s", refusal)
	}
	return strings.Count(alerts, "\n") - bytes.Count(answer, []byte(`"result":"created"`))
}

// make test-indexer runs this.
func TestTheTemplateOnARealIndexer(t *testing.T) {
	if *realIndexer == "" {
		t.Skip("needs -indexer")
	}
	x, err := NewIndexer(*realIndexer, "", "", "")
	if err != nil {
		t.Fatal(err)
	}
	call(t, "PUT", "/_template/wazuh", contents(t, filepath.Join(*wazuhFiles, "wazuh-template.json")))
	call(t, "PUT", "/_ingest/pipeline/wazuh", contents(t, filepath.Join(*wazuhFiles, "pipeline.json")))
	alerts := contents(t, *alertsFile)
	for _, body := range []string{`"text"`, `{"key":"value"}`} { // two logins whose bodies disagree
		alerts += `{"timestamp":"2026-01-01T00:00:00.000+0000","data":{"request":{"data":{"policy":` + body + "}}}}\n"
	}
	const without, with = "wazuh-alerts-4.x-without-", "wazuh-alerts-4.x-with-"
	if there, err := x.hasTemplate(t.Context()); there || err != nil {
		t.Fatalf("the indexer is not empty: %v", err)
	}
	before := index(t, without, alerts)
	call(t, "PUT", "/_template/custom-vault", contents(t, ourTemplate))
	after := index(t, with, alerts)
	t.Logf("of %d alerts it refuses %d without the template, and %d with it", strings.Count(alerts, "\n"), before, after)
	if there, err := x.hasTemplate(t.Context()); !there || err != nil || before == 0 || after > 0 {
		t.Errorf("the template is found: %t, %v", there, err)
	}
	lucene := strings.NewReplacer(" and not ", " AND NOT ", " and ", " AND ", " >= ", ":>=", ": ", ":")
	for at, row := range regexp.MustCompile("(?m)\\| `(.+)` \\|$").FindAllStringSubmatch(contents(t, "../../../docs/queries.md"), -1) {
		var hits [2]struct{ Count int }
		for n, prefix := range []string{without, with} {
			answer := call(t, "POST", "/"+prefix+"*/_count", fmt.Sprintf(`{"query":{"query_string":{"query":%q}}}`, lucene.Replace(row[1])))
			if err := json.Unmarshal(answer, &hits[n]); err != nil {
				t.Fatal(err)
			}
		}
		t.Logf("%4d %s", hits[1].Count, row[1])
		if hits[1].Count < hits[0].Count || at == 0 && hits[1].Count != strings.Count(alerts, `"integration":"custom-vault"`) {
			t.Errorf("%s: %d hits, and %d without the template", row[1], hits[1].Count, hits[0].Count)
		}
	}
}

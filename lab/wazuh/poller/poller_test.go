package poller

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/wazuh/indexer"
)

// Each row was observed with Wazuh's own poller. make test-findings runs them on a real OpenSearch.
func TestDocumentsBecomeTasksAsInWazuh(t *testing.T) {
	const (
		event     = `"event":{"index":".ds-` + indexer.FindingsStream + `-000001","doc_id":"f"},`
		arguments = `,"extra_arguments":"plan=p"`
	)
	type document struct {
		ahead    time.Duration
		old, new string
	}
	tests := map[string]struct {
		documents []document // a round follows each
		tasks     int
		err       error
	}{
		"valid":                   {documents: []document{{}}, tasks: 1},
		"names the stream":        {documents: []document{{old: ".ds-" + indexer.FindingsStream + "-000001", new: indexer.FindingsStream}}},
		"arguments are a list":    {documents: []document{{old: `"plan=p"`, new: `["plan=p"]`}}},
		"arguments are missing":   {documents: []document{{old: arguments}}},
		"agent of Wazuh 4":        {documents: []document{{old: `"wazuh":{`, new: `"wazuh":{"agent":{"version":"v4.14.4"},`}}},
		"stamped before the last": {documents: []document{{ahead: 50 * time.Millisecond}, {}}, tasks: 1},
		"stamped ahead":           {documents: []document{{ahead: 50 * time.Second}, {ahead: time.Second}, {ahead: 2 * time.Second}}, tasks: 1},
		"no event":                {documents: []document{{old: event}, {ahead: time.Second}}, err: ErrNoEvent},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			server, err := indexer.Start(indexer.Config{Dir: t.TempDir(), Upstream: os.Getenv("INDEXER"), Templates: os.Getenv("WAZUH5_FILES")})
			if err != nil {
				t.Fatal(err)
			}
			defer server.Stop()
			create := func(stream, id string, at time.Time, members string) {
				body := fmt.Sprintf(`{"@timestamp":%q,%s}`, at.UTC().Format(time.RFC3339Nano), members)
				if _, err := indexer.Call(server.Backend(), http.MethodPut, "/"+stream+"/_create/"+id+"?refresh=true", body); err != nil {
					t.Fatal(err)
				}
			}
			var tasks []gjson.Result
			p := Start(Config{Indexer: server.Backend(), Every: time.Hour, Deliver: func(agent string, payload []byte) {
				if agent == "001" {
					tasks = append(tasks, gjson.ParseBytes(payload))
				}
			}})
			defer p.Stop()
			now := time.Now()
			create(indexer.FindingsStream, "f", now, `"event":{"id":"f"},"wazuh":{"space":{"name":"custom"}}`)
			for _, doc := range tt.documents {
				members := event + `"wazuh":{"active_response":{"name":"x","executable":"x","type":"stateless",` +
					`"location":"defined-agent","agent_id":"001"` + arguments + `}}`
				create(indexer.CommandsStream, rand.Text(), now.Add(doc.ahead), strings.Replace(members, doc.old, doc.new, 1))
				if err := p.Round(); !errors.Is(err, tt.err) {
					t.Fatalf("round: %v, want %v", err, tt.err)
				}
			}
			if len(tasks) != tt.tasks {
				t.Fatalf("%d tasks, want %d", len(tasks), tt.tasks)
			}
			for _, task := range tasks {
				if task.Get("event").Raw != `{"id":"f"}` || !task.Get("wazuh.space").Exists() || !task.Get("wazuh.active_response").Exists() {
					t.Errorf("the finding is not laid over the command: %s", task)
				}
			}
		})
	}
}

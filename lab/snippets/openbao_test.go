package snippets

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var openBaoDir = flag.String("openbao", "testdata/openbao", "folder with recordings of OpenBao: NAME.truth.json and NAME.*.log")

// What the client got is known for each recorded request: one that succeeded raises no alert about a failure, and a
// refused login does. "Audit device was added" needs a device that was added.
func TestOpenBaoRaisesNoFalseAlarm(t *testing.T) {
	t.Parallel()
	m, p := managerOf(t, packDir), pack(t)
	truths, err := filepath.Glob(filepath.Join(*openBaoDir, "*.truth.json"))
	if err != nil || len(truths) == 0 {
		t.Fatalf("no recordings in %s: %v", *openBaoDir, err)
	}
	responses := 0
	for _, path := range truths {
		status := statusByID(t, path)
		logs, _ := filepath.Glob(strings.TrimSuffix(path, "truth.json") + "*log")
		for _, log := range logs {
			text, err := os.ReadFile(log)
			if err != nil {
				t.Fatal(err)
			}
			if strings.HasSuffix(log, ".operational.log") {
				tally, err := m.ReplayFile(log)
				if added := strings.Count(string(text), "adding new audit device"); err != nil || tally.ByRule[100703] > added || tally.ByRule[100727] != added {
					t.Errorf("%s: %d devices were added; alerts %v, %v", log, added, tally.ByRule, err)
				}
				continue
			}
			for line := range strings.Lines(string(text)) {
				var record struct {
					Type    string
					Request struct{ ID, Path string }
				}
				if json.Unmarshal([]byte(line), &record) != nil || record.Type != "response" {
					continue
				}
				v, err := m.Session().Judge(strings.TrimSpace(line), noon)
				if err != nil {
					t.Fatal(err)
				}
				responses++
				rule, _ := p.Rule(v.Rule)
				refused := slices.Contains(rule.Groups, "authentication_failed")
				failed := refused || slices.Contains([]int{100613, 100624, 100625}, v.Rule)
				got := status[record.Request.ID]
				if got/100 == 2 && failed || got == 400 && strings.Contains(record.Request.Path, "/login") && !refused {
					t.Errorf("%s: the client got %d for %s, and rule %d says: %s", log, got, record.Request.Path, v.Rule, v.Description)
				}
			}
		}
	}
	t.Logf("%d responses of %d recordings", responses, len(truths))
}

func statusByID(t *testing.T, path string) map[string]int {
	t.Helper()
	var truth struct {
		Requests []struct {
			ID     string
			Status int `json:"http_status"`
		}
	}
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &truth)
	}
	if err != nil {
		t.Fatal(err)
	}
	status := make(map[string]int)
	for _, request := range truth.Requests {
		status[request.ID] = request.Status
	}
	return status
}

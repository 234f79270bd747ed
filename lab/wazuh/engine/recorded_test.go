package engine

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// recording is what the engine of Wazuh 5.0.0 beta 5 (58c8811b16) wrote about one line, in its standalone mode, with our
// decoder and output, and the root decoder of enrich setup.
type recording struct {
	Location string
	Text     string
	Latin1   string // in place of a text that is not UTF-8: a character for each byte
	Line     string // empty: it wrote nothing
}

func (r recording) text() string {
	text := []byte(r.Text)
	for _, character := range r.Latin1 {
		text = append(text, byte(character))
	}
	return string(text)
}

// unusualJSON marks records that Vault never writes. The stand-in fills their fields for the dashboard differently.
var unusualJSON = []string{`"path":7`, `"path":"a","path":"b"`, `\ud800`}

// fieldsOf decodes a line, without what differs in each run. It completes a line that ends within the event's text.
func fieldsOf(t *testing.T, line string, onlyWhatTheDaemonReads bool) (fields map[string]any) {
	t.Helper()
	if line == "" {
		return nil
	}
	isWhole := json.Valid([]byte(line))
	if !isWhole {
		line += `"}}`
	}
	if err := json.Unmarshal([]byte(line), &fields); err != nil {
		t.Fatalf("%v: %s", err, line)
	}
	wazuh := fields["wazuh"].(map[string]any)
	delete(wazuh, "event")
	_, hasTime := fields["@timestamp"]
	if onlyWhatTheDaemonReads {
		fields = map[string]any{"wazuh": wazuh, "original": fields["event"].(map[string]any)["original"]}
	}
	fields["@timestamp"] = hasTime
	fields["whole"] = isWhole
	return fields
}

func TestTheStandInWritesWhatTheRealEngineWrote(t *testing.T) {
	t.Parallel()
	policy := must(LoadPolicy(os.DirFS(snippets)))
	for line := range bytes.Lines(must(os.ReadFile("testdata/beta5.jsonl"))) {
		var r recording
		must(0, json.Unmarshal(line, &r))
		isUnusual := false
		for _, mark := range unusualJSON {
			isUnusual = isUnusual || strings.Contains(r.Text, mark)
		}
		got := policy.Line(Event{AgentID: "001", AgentName: "vault-1", Location: r.Location, Text: r.text()}, time.Now())
		if diff := cmp.Diff(fieldsOf(t, r.Line, isUnusual), fieldsOf(t, string(got), isUnusual)); diff != "" {
			t.Errorf("%s, %q (-engine +stand-in):\n%s", r.Location, r.text(), diff)
		}
	}
}

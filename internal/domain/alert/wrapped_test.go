package alert

import (
	"encoding/json"
	"os"
	"strconv"
	"strings"
	"testing"
)

func TestAWholeRecordIsWholeWhateverStandsAroundIt(t *testing.T) {
	t.Parallel()
	const record = `{"auth":{"accessor":"A"},"request":{"id":"1","operation":"read","path":"secret/x"},"time":"2026-12-25T10:00:00Z","type":"request"}`
	quoted := strconv.Quote(record)
	for name, line := range map[string]string{
		"a label behind it":           record + " env=prod",
		"labels as JSON behind it":    record + ` {"env":"prod"}`,
		"a label in it":               `{"@source":"vault",` + record[1:],
		"an object of a shipper":      `{"kubernetes":{"pod_name":"vault-0"},"vault":` + record + `}`,
		"an object called log":        `{"log":` + record + `,"stream":"stdout"}`,
		"a text behind other members": `{"stream":"stdout","log":` + quoted + `}`,
		"a message behind a prefix":   `[vault audit] {"host":{"name":"n1"},"message":` + quoted + `}`,
	} {
		text, err := json.Marshal(line)
		if err != nil {
			t.Fatal(err)
		}
		a, err := Parse([]byte(`{"rule":{"groups":["vault"]},"decoder":{"name":"vault-audit"},"data":{"type":"request"},"full_log":` + string(text) + `}`))
		if err != nil || a.Record.Cut || a.Record.Path != "secret/x" || a.Record.Auth.Accessor != "A" || a.Record.Undated {
			t.Errorf("%s: %+v, %v", name, a.Record, err)
		}
	}
}

// lab/snippets tries the decoders with the same forms.
func TestShippersChangeNoRecord(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/shippers.txt")
	if err != nil {
		t.Fatal(err)
	}
	const members = `"auth":{"accessor":"A","policies":["a"]},"request":{"id":"1","operation":"read","path":"secret/x"},` +
		`"response":{"data":{"keys":["a"]}},"time":"2026-12-25T10:00:00Z","type":"response"`
	fill := strings.NewReplacer("RECORD", "{"+members+"}", "MEMBERS", members, "QUOTED", strconv.Quote("{"+members+"}"))
	for form := range strings.Lines(string(text)) {
		if strings.HasPrefix(form, "#") {
			continue
		}
		for _, header := range []string{"", "Nov 30 23:20:00 vault-1 vault[812]: "} {
			line := []byte(header + fill.Replace(strings.TrimSpace(form)))
			if r := recordOf(line, noFields); r.Cut || r.Path != "secret/x" || r.Auth.Accessor != "A" || r.Time.IsZero() {
				t.Errorf("%s%s: cut %t, path %q", header, strings.TrimSpace(form), r.Cut, r.Path)
			}
		}
	}
}

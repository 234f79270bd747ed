package alert

import (
	"encoding/json"
	"strconv"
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

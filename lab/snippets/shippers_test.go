package snippets

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
)

// shippersFile has the forms in which log shippers write a record. The product's parser is tested with the same ones.
const shippersFile = "../../internal/domain/alert/testdata/shippers.txt"

func TestShippersChangeNoRule(t *testing.T) {
	t.Parallel()
	manager, err := NewManager(packFiles())
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(shippersFile)
	if err != nil {
		t.Fatal(err)
	}
	// With 30 mounts the answer has more fields than Wazuh keeps.
	var mounts []string
	for i := range 30 {
		mounts = append(mounts, fmt.Sprintf(`"team-%d/":{"a":1,"b":2,"c":3,"d":4,"e":5,"f":6,"g":7,"h":8,"i":[9],"type":"kv"}`, i))
	}
	const request = `{"auth":{"accessor":"A","display_name":"userpass-carla","policy_results":{"allowed":true}},` +
		`"request":{"id":"1","mount_type":"system","operation":"read","path":"sys/internal/ui/mounts"},`
	const end = `"time":"2026-12-25T10:00:00Z","type":`
	long := `"response":{"data":{"secret":{` + strings.Join(mounts, ",") + `}}}`
	for kind, record := range map[string]string{
		"request":                  request + end + `"request"}`,
		"response":                 request + `"response":{"data":{"a":"b"}},` + end + `"response"}`,
		"long response":            request + long + "," + end + `"response"}`,
		"long response of OpenBao": "{" + end + `"response",` + request[1:] + long + "}",
	} {
		bare, err := manager.Session().Judge(record, noon)
		if err != nil || bare.Level != 3 {
			t.Fatalf("%s: %+v, %v", kind, bare, err)
		}
		fill := strings.NewReplacer("RECORD", record, "MEMBERS", record[1:len(record)-1], "QUOTED", strconv.Quote(record))
		for form := range strings.Lines(string(text)) {
			if strings.HasPrefix(form, "#") {
				continue
			}
			for _, header := range []string{"", "Nov 30 23:20:00 vault-1 vault[812]: "} {
				got, err := manager.Session().Judge(header+fill.Replace(strings.TrimSpace(form)), noon)
				if err != nil || got.Level != bare.Level || !strings.Contains(got.Description, "userpass-carla") {
					t.Errorf("%s in %s%s: rule %d, want %d: %v", kind, header, strings.TrimSpace(form), got.Rule, bare.Rule, err)
				}
			}
		}
	}
}

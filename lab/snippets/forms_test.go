package snippets

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
)

// heard is a recorded or published audit record, the rule in which it ends, and who acted in it.
type heard struct {
	file string // below testdata/recordings
	line int
	rule int
	who  string
}

// corpus are records of all kinds: of a real Vault 1.21.4, and of the Vault of 2020 that vault-guides has published.
var corpus = []heard{
	{"public-vault-guides-2020.audit.gz", 1, 100702, "root"},
	{"public-vault-guides-2020.audit.gz", 2, 100730, "root"},
	{"public-vault-guides-2020.audit.gz", 3, 100760, "root"},
	{"public-vault-guides-2020.audit.gz", 11, 100763, "token-lab-admins"},
	{"attack-audit-device-then-plugin.audit.gz", 1, 100611, "token-wazuh-enrich"},
	{"attack-audit-device-then-plugin.audit.gz", 2, 100612, "token-wazuh-enrich"},
	{"attack-audit-device-then-plugin.audit.gz", 4, 100627, "userpass-bjorn"},
	{"vault-approle-app.audit.gz", 18, 100850, "nobody (login was refused)"},
	{"vault-approle-app.audit.gz", 26, 100613, "billing"},
	{"vault-audit-enable-disable.audit.gz", 25, 100700, "root"},
	{"vault-auth-method.audit.gz", 20, 100764, "root"},
	{"vault-denied.audit.gz", 19, 100744, "userpass-bob"},
	{"vault-entity-groups.audit.gz", 12, 100762, "root"},
	{"vault-generate-root-hashed.audit.gz", 8, 100733, "nobody (request carried no token)"},
	{"vault-ha-failover.n1.audit.gz", 11, 100745, "userpass-bob"},
	{"vault-large-kv-write.audit.gz", 6, 100870, "userpass-dave"},
	{"vault-leases-raw.audit.gz", 21, 100749, "root"},
	{"vault-orphan.audit.gz", 6, 100770, "root"},
	{"vault-own-lookups.audit.gz", 13, 100883, "token-wazuh-lookup"},
	{"vault-root-usage.audit.gz", 22, 100731, "root"},
	{"vault-seal-single.audit.gz", 12, 100887, "token"},
	{"vault-secret-deletes.audit.gz", 26, 100830, "userpass-dave"},
	{"vault-secret-deletes.audit.gz", 28, 100831, "userpass-dave"},
	{"vault-unseal-attempts.audit.gz", 3, 100757, "root"},
	{"vault-wrapped-unwrap.audit.gz", 9, 100808, "nobody (request carried an invalid token)"},
	{"walk.audit.gz", 60, 100710, "userpass-alice"},
}

// orders are the orders of keys that Vault and OpenBao write, or may one day.
var orders = []struct {
	name  string
	first []string
	back  bool // the members of the objects inside stand in the reverse order
}{
	{"Vault", []string{"auth", "error", "forwarded", "request", "response", "time", "type"}, false},
	{"time first", []string{"time", "auth", "error", "request", "response", "type"}, false},
	{"OpenBao", []string{"time", "type", "auth", "request", "response", "error"}, false},
	{"request first", []string{"request", "type", "response", "auth", "time"}, false},
	{"backwards", []string{"type", "time", "response", "request", "error", "auth"}, true},
}

// ways are what stands around a record when it arrives.
var ways = []struct {
	name string
	text func(record string) string
}{
	{"bare", func(r string) string { return r }},
	{"the article's prefix", func(r string) string { return "[vault audit] " + r }},
	{"another prefix", func(r string) string { return "prod {eu}: " + r }},
	{"byte order mark", func(r string) string { return "\ufeff" + r }},
	{"syslog", func(r string) string { return "Nov 30 23:20:00 vault-1 vault[812]: " + r }},
	{"syslog with a prefix", func(r string) string { return "Nov 30 23:20:00 vault-1 vault[812]: [vault audit] " + r }},
	{"rsyslog with ISO dates", func(r string) string { return "2026-11-30T23:20:00.123456+01:00 vault-1 vault[812]: " + r }},
	{"journal of OpenBao", func(r string) string { return "Nov 30 23:20:00 vault-1 bao[812]: " + r }},
	{"journal of a snap", func(r string) string { return "Nov 30 23:20:00 vault-1 vault.vaultd[812]: " + r }},
	{"docker's syslog driver", func(r string) string { return "Nov 30 23:20:00 host docker/vault[812]: " + r }},
	{"the same, tagged with an id", func(r string) string { return "Nov 30 23:20:00 host 3f2a1b2c3d4e[812]: " + r }},
	{"containerd", func(r string) string { return "2026-11-30T23:20:00.669794202Z stdout F " + r }},
	{"CRI-O", func(r string) string { return "2026-11-30T23:20:00.669794202+00:00 stdout F " + r }},
	{"RFC 5424", func(r string) string { return "<134>1 2026-11-30T23:20:00.669794Z vault-1 vault 812 - - " + r }},
	{"a left priority", func(r string) string { return "<38>Nov 30 23:20:00 vault-1 vault[812]: " + r }},
	{"dates with blanks", func(r string) string { return "2026-11-30 23:20:00 vault-1 vault[812]: " + r }},
	{jsonFile, inDocker},
	{"a label behind it", func(r string) string { return r + " env=prod" }},
	{"an object of a shipper", func(r string) string {
		return `{"kubernetes":{"pod_name":"vault-0"},"vault":` + r + `,"stream":"stdout"}`
	}},
	{jsonFile + " with labels first", func(r string) string {
		return `{"date":1798.5,"kubernetes":{"labels":{"app":"vault"}},` + inDocker(r)[1:]
	}},
}

// jsonFile is the way whose records are texts in a record: rules that look into their text, or into what somebody sent,
// do not fire.
const jsonFile = "docker's json-file"

func inDocker(record string) string {
	text, err := json.Marshal(record + "\n")
	if err != nil {
		panic(err) // a string has no error
	}
	return `{"log":` + string(text) + `,"stream":"stdout","time":"2026-11-30T23:20:00.669794202Z"}`
}

// reordered is the record with its members in another order; those that are not named come last.
func reordered(record string, first []string, back bool) string {
	var names, members []string
	gjson.Parse(record).ForEach(func(key, value gjson.Result) bool {
		raw := value.Raw
		if back && value.IsObject() {
			raw = reversed(raw)
		}
		names, members = append(names, key.Str), append(members, key.Raw+":"+raw)
		return true
	})
	var out []string
	for _, name := range first {
		if i := slices.Index(names, name); i >= 0 {
			out = append(out, members[i])
		}
	}
	for i, name := range names {
		if !slices.Contains(first, name) {
			out = append(out, members[i])
		}
	}
	return "{" + strings.Join(out, ",") + "}"
}

func reversed(object string) string {
	var members []string
	gjson.Parse(object).ForEach(func(key, value gjson.Result) bool {
		members = append(members, key.Raw+":"+value.Raw)
		return true
	})
	slices.Reverse(members)
	return "{" + strings.Join(members, ",") + "}"
}

// recorded reads the corpus: of each record the text from its first bracket on.
func recorded(t *testing.T) []string {
	t.Helper()
	logs := map[string][]string{}
	records := make([]string, len(corpus))
	for i, h := range corpus {
		if logs[h.file] == nil {
			logs[h.file] = linesOf(t, h.file)
		}
		line := logs[h.file][h.line-1]
		records[i] = line[strings.IndexByte(line, '{'):]
	}
	return records
}

func linesOf(t *testing.T, file string) []string {
	t.Helper()
	f, err := os.Open(filepath.Join(recordingDir, file))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	unzipped, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	scanner := bufio.NewScanner(unzipped)
	scanner.Buffer(nil, 1<<22)
	for scanner.Scan() && len(lines) < 64 {
		lines = append(lines, scanner.Text())
	}
	return lines
}

// judged is an alert of the corpus with the name of whoever acted. The product's own tests read them: formsFile.
type judged struct {
	Form  string          `json:"form"`
	Who   string          `json:"who"`
	Alert json.RawMessage `json:"alert"`
}

// formsFile is read by internal/vaultlookup, which must find the same people.
const formsFile = "../../internal/vaultlookup/testdata/forms.jsonl.gz"

// Every record ends in the same rule, in whatever order its keys stand and whatever stands around it.
func TestTheFormOfARecordChangesNothing(t *testing.T) {
	t.Parallel()
	manager, err := NewManager(packFiles())
	if err != nil {
		t.Fatal(err)
	}
	var kept []judged
	for i, record := range recorded(t) {
		for j, way := range ways {
			want := corpus[i]
			if strings.HasPrefix(way.name, jsonFile) && looksIntoText(pack(t), want.rule) {
				continue
			}
			order := orders[(i+j)%len(orders)]
			name := fmt.Sprintf("%s:%d, %s, %s", want.file, want.line, order.name, way.name)
			alert := ended(t, manager, name, way.text(reordered(record, order.first, order.back)), want.rule)
			if (i+j)%3 == 0 || strings.HasPrefix(way.name, jsonFile) {
				kept = append(kept, judged{name, want.who, alert})
			}
		}
	}
	kept = append(kept, cutRecords(t, manager)...)
	wantForms(t, kept)
}

// cutRecords are records of which the end is missing. Their rules say so, and are no lower for it.
func cutRecords(t *testing.T, manager *Manager) []judged {
	t.Helper()
	var kept []judged
	records := recorded(t)
	for i, c := range []struct {
		record, rule int // of the corpus; the rule of the rest
		before, who  string
	}{
		{9, 100711, `"operation"`, "root"}, {9, 100712, `"remote_address"`, "root"}, {9, 100711, `"display_name"`, ""}, {9, 100711, `"accessor":"`, "unknown"},
		{15, 100711, `"operation"`, "userpass-dave"}, {8, 100711, `"id"`, "billing"}, {2, 100711, `"operation"`, "root"}, {0, 100712, `"remote_address"`, "root"},
		{7, 100711, `"operation":"`, "unknown"}, {13, 100711, `"operation":"`, "unknown"}, {24, 100711, `"request"`, "unknown"},
	} {
		record := records[c.record]
		rest := record[:strings.Index(record, c.before)]
		if c.who == "unknown" { // the cut is in the middle of who it was
			rest += record[len(rest) : len(rest)+len(c.before)+2]
		}
		if c.who == "" { // nothing but the accessor is left
			c.who = gjson.Get(record, "auth.accessor").Str
		}
		for _, way := range []int{0, 4, 11 + i%5, len(ways) - 1} {
			name := fmt.Sprintf("%s:%d cut before %s, %s", corpus[c.record].file, corpus[c.record].line, c.before, ways[way].name)
			kept = append(kept, judged{name, c.who, ended(t, manager, name, ways[way].text(rest), c.rule)})
		}
	}
	return kept
}

// ended passes a line through the pack and returns the alert, without what has nothing to do with its form.
func ended(t *testing.T, manager *Manager, name, line string, rule int) json.RawMessage {
	t.Helper()
	result, err := manager.Session().process(auditFile, line, noon)
	if err != nil || result.RuleID != rule {
		t.Errorf("%s: rule %d, want %d, %v\n%.400s", name, result.RuleID, rule, err, line)
		return nil
	}
	var alert map[string]json.RawMessage
	if err := json.Unmarshal(result.Alert, &alert); err != nil {
		t.Fatal(err)
	}
	alert["rule"] = json.RawMessage(fmt.Sprintf(`{"id":"%d","groups":["vault"]}`, result.RuleID))
	text, err := json.Marshal(alert)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// looksIntoText reports whether the rule, or one above it, asks for what Docker's json-file hides.
func looksIntoText(p *Pack, id int) bool {
	r, ok := p.Rule(id)
	if !ok {
		return false
	}
	for _, c := range r.Element.Children {
		name, _ := c.Attribute("name")
		if c.Name == "regex" || strings.HasPrefix(name, "request.data.") || strings.HasPrefix(name, "response.") {
			return true
		}
	}
	return slices.ContainsFunc(r.IfSID, func(parent int) bool { return parent != 100711 && looksIntoText(p, parent) })
}

func wantForms(t *testing.T, kept []judged) {
	t.Helper()
	var text bytes.Buffer
	for _, k := range kept {
		line, err := json.Marshal(k)
		if err != nil {
			t.Fatal(err)
		}
		text.Write(append(line, '\n'))
	}
	if *update {
		writeForms(t, text.Bytes())
	}
	f, err := os.Open(formsFile)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	unzipped, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	var had bytes.Buffer
	if _, err := had.ReadFrom(unzipped); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(had.Bytes(), text.Bytes()) {
		t.Errorf("%s is not what the decoders make of the corpus now: run this test with -update, then those of internal/vaultlookup", formsFile)
	}
}

func writeForms(t *testing.T, text []byte) {
	t.Helper()
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	if _, err := w.Write(text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(formsFile, zipped.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Each pattern by which a record is known stands there twice: for lines with a program's name, and for those without.
func TestARecordIsKnownByOnePattern(t *testing.T) {
	t.Parallel()
	var patterns []string
	for _, d := range pack(t).Decoders {
		for _, c := range d.Element.Children {
			if kind, _ := c.Attribute("type"); d.Name == "vault-audit" && c.Name == "prematch" && kind == "pcre2" {
				patterns = append(patterns, c.Content)
			}
		}
	}
	if len(patterns) != 4 || patterns[0] != patterns[1] || patterns[2] != patterns[3] {
		t.Errorf("change both:\n%s", strings.Join(patterns, "\n"))
	}
}

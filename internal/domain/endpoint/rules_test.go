package endpoint_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
	. "custom-vault/internal/domain/endpoint" //nolint:staticcheck,revive // the table is read as the package's own
	"custom-vault/internal/domain/escalation"
	"custom-vault/test/keptstory"
)

// recordedAlerts gives each record of the project's recordings, and of the tests of its Wazuh rules, with the rule that it ends in.
func recordedAlerts(t *testing.T, use func(*alert.Alert)) {
	t.Helper()
	matcher := detection.NewMatcher()
	for _, top := range []string{"lab/scenario/recorded/testdata", "lab/snippets/testdata", "ossec-snippets/tests"} {
		err := filepath.WalkDir("../../../"+top, func(path string, _ fs.DirEntry, err error) error {
			read := os.ReadFile
			if strings.HasSuffix(path, ".gz") {
				read = keptstory.Read
			}
			madeUp := strings.HasSuffix(path, "vault_paths.ini") // its paths do not fit their mounts
			if err != nil || madeUp || !strings.Contains(path, ".log") && !strings.HasSuffix(path, ".ini") {
				return err
			}
			text, err := read(path)
			for line := range bytes.Lines(text) {
				var record alert.LogLine
				if at := bytes.IndexByte(line, '{'); at >= 0 && record.Read(line[at:]) {
					use(record.Alert(matcher.Match(&record), record.Time()))
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// verbsOf says what the requests do that the Wazuh rules of some rows of docs/detections.md detect. The other rows are about the token,
// the form of a record or a name in the path, whatever is done.
var verbsOf = map[string]string{
	"A1 A2 A6":                    "hide",
	"A4":                          "hide configure grant", // hashing is a setting of a mount
	"A11 C6 C13 J1":               "configure grant",
	"B3 B4 B6 B8 B10 B11 B13 C11": "configure",
	"D7 D11 E5 G1 G2 H1 H5 I2 J3": "configure",
	"J4 J5 J6 L1":                 "configure",
	"B9":                          "take",
	"B12 D8":                      "take configure",
	"C1 C4 C7 C9 G4 I3 K3":        "grant",
	"C10":                         "grant other", // a child token that lives long
	"D10":                         "mint configure",
	"E1 E2 E6":                    "destroy",
	"F10":                         "survey",
}

// levelOf is the least level of the Wazuh rule about a request that Vault has carried out.
func levelOf(record *alert.Record) int {
	switch r := Of(record); {
	case record.Writes() && strings.HasPrefix(record.Path, "sys/config/auditing/"): // Wazuh sees in the body whether the header is hashed
	case r.Grave, r.Kind == "policies", r.Kind == "orphan tokens", r.Kind == "leases of others":
		return 8
	case r.Verb == Destroy && r.Kind == "secrets", r.Verb == Hide, r.Kind == "auth methods", r.Kind == "mounts":
		return 5
	}
	return 3
}

func TestTheTableAndWazuhsRulesAgreeOnTheRecordings(t *testing.T) {
	t.Parallel()
	verbs, met := make(map[string][]string), make(map[string]bool)
	for rows, list := range verbsOf {
		for row := range strings.FieldsSeq(rows) {
			verbs[row] = strings.Fields(list)
		}
	}
	levels, done := make(map[string]int), make(map[string]*alert.Record) // of a request, over both of its records
	recordedAlerts(t, func(a *alert.Alert) {
		record, request := a.Record, Of(a.Record)
		if record.Cut || record.Outcome() == alert.Denied || record.Outcome() == alert.Failed {
			return
		}
		id := record.RequestID + record.Operation + record.Path
		if levels[id] = max(levels[id], a.Rule.Level); record.Outcome() == alert.Done {
			done[id] = record
		}
		for _, row := range escalation.RowsOf(a) {
			if met[row] = true; verbs[row] != nil && !slices.Contains(verbs[row], request.Verb.String()) {
				t.Errorf("%s %s: rule %s detects %s, and the table says %s %s",
					record.Operation, record.Path, a.Rule.ID, row, request.Verb, request.Kind)
			}
		}
	})
	for id, record := range done {
		if request := Of(record); levels[id] < levelOf(record) {
			t.Errorf("%s %s: the table says %s %s, and Wazuh's level is %d", record.Operation, record.Path, request.Verb, request.Kind, levels[id])
		}
	}
	for row := range verbs {
		if !met[row] {
			t.Errorf("no record is of row %s", row)
		}
	}
}

package casefile

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/wazuh/recorded"
)

// Test is what a test of rules is made of, beside the incident.
type Test struct {
	Alerts []string // files of alerts.json; none: those of the incident's days below Home
	Home   string   // of Wazuh
	Config string   // file with the declared networks and jobs
	To     string   // file to write; empty: one with the incident's name
}

// Under is the test for the installation of a configuration file, if that can be read.
func (t Test) Under(path string) Test {
	if cfg, err := config.Load(path); err == nil {
		t.Home, t.Config = cfg.Wazuh.Home, path
	}
	return t
}

// linesAtOnce is how many lines are read in one go.
const linesAtOnce = 1000

// WriteTest writes a file of tests for enrich rules test, and the alerts beside it: what was no attack must lead to no
// more than watch, and an attack to what rules asked for.
func WriteTest(ctx context.Context, from Store, id string, t Test) (*WrittenTest, error) {
	m, _, err := read(ctx, from, id, maxBefore)
	if err != nil {
		return nil, err
	}
	if len(t.Alerts) == 0 {
		t.Alerts = dated(filepath.Join(t.Home, "logs/alerts"), "ossec-alerts", m.alerts)
		t.Alerts = append(t.Alerts, dated(filepath.Join(t.Home, "logs/custom-vault"), "wazuh-custom-vault", m.alerts)...) // Wazuh 5
	}
	lines, missing, err := linesOf(ctx, t.Alerts, m.alerts)
	switch {
	case err != nil:
		return nil, err
	case len(lines) == 0:
		return nil, errors.New("none of the incident's alerts is in the files of alerts.json; name the right ones behind the id")
	}
	if t.To == "" {
		t.To = m.row.ID + ".yml"
	}
	alerts := strings.TrimSuffix(t.To, filepath.Ext(t.To)) + ".alerts.json"
	text, err := t.yaml(m, filepath.Base(alerts))
	if err != nil {
		return nil, err
	}
	if err := errors.Join(create(alerts, lines), create(t.To, text)); err != nil {
		return nil, err
	}
	return &WrittenTest{t.To, alerts, missing}, nil
}

// create makes a file, and never writes over one.
func create(path string, text []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	return errors.Join(err, file.Close())
}

// WrittenTest is a test that was made.
type WrittenTest struct {
	Test    string `json:"test"`
	Alerts  string `json:"alerts"`
	Missing int    `json:"missing"` // alerts that are in none of the files
}

// dated are the files in which Wazuh keeps the alerts of some days.
func dated(dir, name string, alerts []seen) []string {
	var files []string
	for i := range alerts {
		day := alerts[i].in.Alert.Timestamp.Local().Format("2006/Jan/" + name + "-02.json")
		for _, path := range []string{filepath.Join(dir, day), filepath.Join(dir, day+".gz")} {
			if _, err := os.Stat(path); err == nil && !slices.Contains(files, path) {
				files = append(files, path)
			}
		}
	}
	return files
}

// linesOf finds the lines of alerts, which are known by their sum.
func linesOf(ctx context.Context, files []string, alerts []seen) (text []byte, missing int, err error) {
	wanted := make(map[alert.Key]bool)
	for i := range alerts {
		wanted[alerts[i].Key] = true
	}
	if len(files) == 0 {
		return nil, len(wanted), nil
	}
	lines, err := recorded.Open(ctx, files, time.Minute)
	if err != nil {
		return nil, 0, err
	}
	defer lines.Close()
	for {
		some, err := lines.Next(linesAtOnce)
		if err != nil || len(some) == 0 {
			return text, len(wanted), err
		}
		for _, line := range some {
			plain := bytes.TrimRight(line.Text, "\n")
			if key := alert.KeyOf(plain); wanted[key] {
				delete(wanted, key)
				text = append(append(text, plain...), '\n')
			}
		}
	}
}

func (t Test) yaml(m material, alerts string) ([]byte, error) {
	var out bytes.Buffer
	verdict := incident.FalseAlarm
	why := "the incident is not closed"
	if v := verdictOf(m); v != nil {
		verdict, why = incident.Verdict(v.Is), v.Why
	}
	fmt.Fprintf(&out, "# %s\ntests:\n  - name: %s\n    alerts: %s\n", display.Line(why, maxWhy), quoted(m.row.ID+": "+m.row.Name), quoted(alerts))
	if verdict == incident.Attack {
		fmt.Fprintf(&out, "    reaches: %s\n", m.row.Highest)
	} else {
		fmt.Fprintf(&out, "    at_most: %s\n", escalation.Watch)
	}
	t.people(&out, m.alerts)
	if t.Config == "" {
		return out.Bytes(), nil
	}
	declared, err := section(t.Config, "declared:")
	out.Write(declared)
	return out.Bytes(), err
}

const maxWhy = 500

// quoted is a text as YAML has it, whatever stands in it.
func quoted(text string) string {
	inside, _ := json.Marshal(display.Clip(text, maxWhy)) // a text always has a form
	return string(display.VisibleJSON(inside))
}

// people are those whom Vault has named.
func (t Test) people(out *bytes.Buffer, alerts []seen) {
	known := make(map[string]bool)
	for i := range alerts {
		record, who := alerts[i].in.Alert.Record, alerts[i].in.Identity
		if record == nil || who.Entity == nil || record.Actor().Accessor == "" && who.Token.Type != "batch" {
			continue
		}
		accessor := record.Actor().Accessor
		if known[accessor] {
			continue
		}
		if len(known) == 0 {
			out.WriteString("    people:\n")
		}
		known[accessor] = true
		method := ""
		if len(who.Entity.Aliases) > 0 {
			method = who.Entity.Aliases[0].MountType
		}
		policies := make([]string, len(who.Policies.All))
		for i, policy := range who.Policies.All {
			policies[i] = quoted(policy)
		}
		fmt.Fprintf(out, "      - {accessor: %s, name: %s, entity: %s, method: %s, policies: [%s], batch: %t", quoted(accessor), quoted(who.Name()), quoted(who.Entity.ID),
			quoted(method), strings.Join(policies, ", "), who.Token.Type == "batch")
		if !who.Token.Created.IsZero() {
			fmt.Fprintf(out, ", created: %s", who.Token.Created.UTC().Format(time.RFC3339))
		}
		out.WriteString("}\n")
	}
}

// section copies a section of the configuration as people have written it, further in.
func section(path, name string) ([]byte, error) {
	text, err := smallfile.Read(path, smallfile.Want{What: "configuration", Most: 1 << 20})
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	inside := false
	for line := range bytes.Lines(text) {
		if top := len(bytes.TrimSpace(line)) > 0 && !bytes.ContainsAny(line[:1], " #-\t"); top {
			inside = bytes.HasPrefix(line, []byte(name))
		}
		if inside {
			fmt.Fprintf(&out, "    %s\n", bytes.TrimRight(line, "\r\n"))
		}
	}
	return out.Bytes(), nil
}

// Package recorded takes a recorded story of a Vault, breach or not, through the lab's analysisd, each line at the time
// at which it came. The form of a story's folder is described in README.md.
package recorded

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"custom-vault/lab/wazuh/analysisd"
	"custom-vault/lab/wazuh/engine"
)

// Where the agent of Vault's node reads its logs.
const (
	agent            = "[001] (vault-1) any->"
	secondNode       = "[002] (vault-2) any->"
	stranger         = "[099] (stranger) any->"
	AuditLocation    = "/var/log/vault/audit.log"
	ServerLocation   = "/var/log/vault/operational.log"
	collectorLimit   = 65278 // logcollector makes longer lines as long as this
	syslogStamp      = "Jan _2 15:04:05"
	serverStamp      = "2006-01-02T15:04:05.000Z0700"
	longestAuditLine = 4 << 20
)

// truth is what matters here of a story's truth.json.
type truth struct {
	Arrival []struct {
		RequestID string    `json:"request.id"`
		Arrived   time.Time `json:"arrived"`
	} `json:"arrival"`
	Replayed map[string]struct { // by device: raw, hmac
		From int       `json:"from_line"`
		To   int       `json:"to_line"`
		At   time.Time `json:"at"`
	} `json:"replayed"`
	Foreign *struct {
		File       string `json:"file"`
		FileHashed string `json:"file_hmac"`
		Location   string `json:"location"`
		Agent      string `json:"agent"`
	} `json:"foreign"`
	Doubled  any `json:"doubled"`
	Declared struct {
		Sources struct {
			Agent any `json:"agent"` // one name or several
		} `json:"sources"`
	} `json:"declared"`
}

// line is what an agent sends, and when it comes to the manager.
type line struct {
	agent, location, text string
	at                    time.Time
}

// Alerts writes what analysisd makes of a story, as lines of alerts.json.
func Alerts(w io.Writer, rules *analysisd.Ruleset, folder string, hashed bool) error {
	lines, err := read(folder, hashed)
	if err != nil {
		return fmt.Errorf("%s: %w", folder, err)
	}
	manager := analysisd.NewEngine(rules, analysisd.Options{NoArchive: true})
	out := bufio.NewWriter(w)
	for _, l := range lines {
		text := l.text
		if len(text) > collectorLimit {
			text = text[:collectorLimit]
		}
		result := manager.Process([]byte("1:"+l.agent+l.location+":"+text), l.at)
		if len(result.Alert) > 0 {
			_, _ = out.Write(result.Alert) // Flush tells
			_ = out.WriteByte('\n')
		}
	}
	return out.Flush()
}

// EngineEvents writes what the engine of Wazuh 5 makes of a story, as lines of its file.
func EngineEvents(w io.Writer, policy *engine.Policy, folder string, hashed bool) error {
	lines, err := read(folder, hashed)
	if err != nil {
		return fmt.Errorf("%s: %w", folder, err)
	}
	out := bufio.NewWriter(w)
	for _, l := range lines {
		event := engine.EventOf("1:" + l.agent + l.location + ":" + l.text[:min(len(l.text), collectorLimit)])
		if written := policy.Line(event, l.at); written != nil {
			_, _ = out.Write(written) // Flush tells
			_ = out.WriteByte('\n')
		}
	}
	return out.Flush()
}

// read gives all lines of a story in the order in which they came.
func read(folder string, hashed bool) ([]line, error) {
	var known truth
	text, err := os.ReadFile(filepath.Join(folder, "truth.json"))
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &known); err != nil {
		return nil, fmt.Errorf("truth.json: %w", err)
	}
	device := "raw"
	if hashed {
		device = "hmac"
	}
	audit, err := textLines(filepath.Join(folder, "audit."+device+".log"))
	if err != nil {
		return nil, err
	}
	lines := known.audit(audit, device)
	if len(lines) == 0 {
		return nil, errors.New("the audit log is empty")
	}
	server, err := textLines(filepath.Join(folder, "operational.log"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	at := lines[0].at
	for _, text := range server {
		stamp, _, _ := strings.Cut(text, " ")
		if written, err := time.Parse(serverStamp, stamp); err == nil {
			at = written
		}
		// As the agent's out_format has it (ossec-snippets/ossec.conf/agent.xml).
		lines = append(lines, line{agent, ServerLocation, at.Format(syslogStamp) + " vault-1 vault: " + text, at})
	}
	foreign, err := known.foreign(folder, hashed, lines[0].at)
	if err != nil {
		return nil, err
	}
	lines = append(lines, foreign...)
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at.UnixNano(), b.at.UnixNano()) })
	return lines, nil
}

// audit tells when each line of the audit log came: when it was written, unless the agent was cut off, or somebody has
// appended it later.
func (t truth) audit(texts []string, device string) []line {
	late := make(map[string]time.Time)
	for _, a := range t.Arrival {
		late[a.RequestID] = a.Arrived
	}
	replayed := t.Replayed[device]
	lines := make([]line, 0, len(texts))
	var at time.Time
	seen := make(map[[2]string]bool)
	for i, text := range texts {
		var record struct {
			Time    time.Time `json:"time"`
			Type    string    `json:"type"`
			Request struct {
				ID string `json:"id"`
			} `json:"request"`
		}
		_, body, _ := strings.Cut(text, "{")
		if json.Unmarshal([]byte("{"+body), &record) == nil { // what is no record came with the one before
			at = record.Time
		}
		if arrived, ok := late[record.Request.ID]; ok {
			at = arrived
		}
		if number := i + 1; replayed.From <= number && number <= replayed.To {
			at = replayed.At
		}
		from, key := agent, [2]string{record.Request.ID, record.Type}
		if seen[key] && t.Doubled != nil && t.Doubled != false {
			from = secondNode
		}
		seen[key] = true
		lines = append(lines, line{from, AuditLocation, text, at})
	}
	return lines
}

// foreign are the lines of a log that is no source, on Vault's host or another one. Their stamps have no year.
func (t truth) foreign(folder string, hashed bool, begin time.Time) ([]line, error) {
	if t.Foreign == nil {
		return nil, nil
	}
	name := t.Foreign.File
	if hashed && t.Foreign.FileHashed != "" {
		name = t.Foreign.FileHashed
	}
	texts, err := textLines(filepath.Join(folder, filepath.Base(name)))
	if err != nil {
		return nil, err
	}
	from := stranger
	if name := t.Foreign.Agent; name == "" || name == "vault-1" || name == t.Declared.Sources.Agent {
		from = agent
	}
	lines := truth{}.audit(texts, "") // a line without a stamp of syslog comes at the time of its record
	at := begin
	for i, text := range texts {
		if stamp, err := time.Parse(syslogStamp, text[:min(len(text), len(syslogStamp))]); err == nil {
			at = stamp.AddDate(begin.Year(), 0, 0)
		} else if !lines[i].at.IsZero() {
			at = lines[i].at
		}
		lines[i] = line{from, t.Foreign.Location, text, at}
	}
	return lines, nil
}

// textLines reads a file, gzipped or not, and leaves empty lines out.
func textLines(name string) ([]string, error) {
	file, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		file, err = os.Open(name + ".gz")
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var text io.Reader = file
	if strings.HasSuffix(file.Name(), ".gz") {
		if text, err = gzip.NewReader(file); err != nil {
			return nil, fmt.Errorf("%s: %w", file.Name(), err)
		}
	}
	var lines []string
	scanner := bufio.NewScanner(text)
	scanner.Buffer(nil, longestAuditLine)
	for scanner.Scan() {
		if line := strings.TrimRight(scanner.Text(), "\r"); line != "" {
			lines = append(lines, line)
		}
	}
	return lines, scanner.Err()
}

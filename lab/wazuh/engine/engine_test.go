package engine

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/tidwall/gjson"
)

var schemas = flag.String("schemas", "", "folder with Wazuh's wazuh-decoders.json and engine-schema.json")

const (
	snippets = "../../../ossec-snippets/wazuh5"
	auditLog = "/var/log/vault_audit.log"
	record   = `[vault audit] {"auth":{"display_name":"bob","entity_id":"e"},"error":"denied",` +
		`"request":{"id":"r","operation":"read","path":"secret/a","remote_address":"10.0.0.1"},"type":"response"}`
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestTheDecoderTakesOnlyLinesOfVault(t *testing.T) {
	t.Parallel()
	policy := must(LoadPolicy(os.DirFS(snippets)))
	for _, tt := range []struct {
		location, text string
		taken          bool
	}{
		{auditLog, "anything", true},
		{"/var/log/containers/openbao-0_ns.log", "anything", true},
		{"/srv/audit.log", `{"auth":{"client_token":"hmac-sha256:00`, true},
		{"journald", "Nov 24 15:04:05 host vault[812]: ==> Vault shutdown triggered", true},
		{"/var/ossec/logs/active-responses.log", "Nov 24 15:04:05 host vault-seal: INFO - x", true},
		{"/var/ossec/logs/active-responses.log", "2026/11/24 15:04:05 active-response/bin/block-ip: Starting", false},
		{"journald", "Nov 24 15:04:05 host sshd[1]: Accepted publickey for vault from 10.0.0.1", false},
		{"/var/log/vaultwarden.log", "anything", false},
	} {
		line := policy.Line(Event{Location: tt.location, Text: tt.text}, time.Now())
		if (line != nil) != tt.taken || (tt.taken && gjson.GetBytes(line, "event.original").Str != tt.text) {
			t.Errorf("%s, %s: %s", tt.location, tt.text, line)
		}
	}
}

func TestWhatTheStandInCannotEvaluateIsAnError(t *testing.T) {
	t.Parallel()
	for _, decoder := range []string{"parse|event.original: [x]", "check: is_ipv4($source.ip)", "check: exists($a) AND exists($b)"} {
		output := must(os.ReadFile(snippets + "/output.yml"))
		if _, err := LoadPolicy(fstest.MapFS{"decoder.yml": {Data: []byte(decoder)}, "output.yml": {Data: output}}); err == nil {
			t.Errorf("%s was loaded", decoder)
		}
	}
}

func TestTheFileTurnsWithTheFirstLineOfADay(t *testing.T) {
	t.Parallel()
	home, now := t.TempDir(), time.Date(2026, time.November, 30, 23, 59, 0, 0, time.UTC)
	e := New(home, must(LoadPolicy(os.DirFS(snippets))), func() time.Time { return now })
	event := Event{Location: auditLog, Text: record}
	err := errors.Join(e.Start(), e.Take([]Event{event}))
	now = now.Add(time.Minute)
	if err := errors.Join(err, e.KillWhileWriting(event), e.Start(), e.Take([]Event{event}), e.Stop()); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(home, "logs", "custom-vault")
	want := []string{dir + "/2026/Dec/wazuh-custom-vault-01.json", dir + "/2026/Nov/wazuh-custom-vault-30.json.gz"}
	if got := must(filepath.Glob(dir + "/*/*/*")); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("files: %v", got)
	}
	if e.File() != dir+"/custom-vault.json" || !os.SameFile(must(os.Stat(e.File())), must(os.Stat(want[0]))) {
		t.Errorf("%s is no link to the day's file", e.File())
	}
	if text := must(os.ReadFile(e.File())); bytes.Count(text, []byte("\n")) != 1 || bytes.Count(text, []byte(`{"wazuh":{`)) != 2 {
		t.Errorf("no event follows the torn one on its line: %s", text)
	}
}

func TestAnAgentKeepsFourBatchesAndDropsTheNewestEvents(t *testing.T) {
	t.Parallel()
	e := New(t.TempDir(), must(LoadPolicy(os.DirFS(snippets))), time.Now)
	b := &Batcher{To: e}
	const size, room = 1 << 16, 64
	for n := range room + 3 {
		b.Send(fmt.Appendf(nil, "1:[001] (vault-1) any->/c|:/vault.log:%0*d\x00", size, n))
	}
	b.Flush() // the engine does not run
	must(0, e.Start())
	b.Flush()
	must(0, e.Stop())
	lines := strings.Split(strings.TrimSpace(string(must(os.ReadFile(e.File())))), "\n")
	last := gjson.Parse(lines[len(lines)-1])
	if len(lines) != room || b.Dropped() != 3 || last.Get("event.original").Str != fmt.Sprintf("%0*d", size, room-1) {
		t.Errorf("%d lines, %d dropped", len(lines), b.Dropped())
	}
	if got := last.Get("[wazuh.agent.id,wazuh.agent.name,wazuh.protocol.location]").Raw; got != `["001","vault-1","/c:/vault.log"]` {
		t.Error(got)
	}
}

func TestTheDecoderFitsWazuhsSchemas(t *testing.T) {
	t.Parallel()
	if *schemas == "" {
		t.Skip("it needs Wazuh's files: -schemas DIR")
	}
	text := must(os.ReadFile(snippets + "/decoder.yml"))
	decoder := must(jsonschema.UnmarshalJSON(bytes.NewReader(must(yaml.YAMLToJSON(text))))).(map[string]any)
	decoder["id"] = newUUID() // which the content manager gives it
	if err := must(jsonschema.NewCompiler().Compile(filepath.Join(*schemas, "wazuh-decoders.json"))).Validate(decoder); err != nil {
		t.Error(err)
	}
	var schema struct {
		Fields map[string]struct{ Type string }
	}
	must(0, json.Unmarshal(must(os.ReadFile(filepath.Join(*schemas, "engine-schema.json"))), &schema))
	policy := must(LoadPolicy(os.DirFS(snippets)))
	for _, block := range policy.decoder.Normalize {
		for _, entry := range block.Map {
			for field := range entry {
				if kind := schema.Fields[field].Type; kind != "keyword" && !strings.HasPrefix(field, "_") {
					t.Errorf("%s has the type %q", field, kind)
				}
			}
		}
	}
}

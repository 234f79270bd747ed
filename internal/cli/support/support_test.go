package support

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/test/golden"
)

// The daemon is dead, the configuration is broken, and secrets stand where they do not belong.
func TestNoSecretGetsIntoTheReport(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write := func(name string, mode os.FileMode, text string) string {
		t.Helper()
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), mode); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const (
		token    = "hvs.CAESIJplantedplantedplantedplanted"
		password = "Pl4nted+pass/word"
		webhook  = "https://hooks.example.com/services/PLANTEDHOOK"
		inline   = "plantedinline"
		jwt      = "eyJhbGciOiJFUzUxMiJ9.cGxhbnRlZA.cGxhbnRlZHNpZ25hdHVyZQ"
		inURL    = "planted-in-a-url"
		key      = "UExBTlRFRFBMQU5URURQTEFOVEVE"
		own      = `time="2026-12-21T04:00:00Z" level=error msg=`
		other    = "planted-elsewhere"
	)
	basic := base64.StdEncoding.EncodeToString([]byte("vault-seal:" + password))
	write("secrets/vault-token", 0o400, token+"\n")
	write("secrets/order.key", 0o400, "-----BEGIN PRIVATE KEY-----\n"+key+"\n-----END PRIVATE KEY-----\n")
	write("secrets/exposed", 0o644, other+"\n")
	passwordFile := write("elsewhere/wazuh", 0o600, password+"\n")
	log := write("integrations.log", 0o640, "/tmp/virustotal-1.alert HIDDEN-of-another-integration debug\n"+own+strings.Join([]string{
		"signed with HIDDEN-in-a-list", `error="wrong:\n>  4 | x: \"HIDDEN-since-removed\"\n   5 | # HIDDEN"`,
		"level=error msg=\"lookup: refused\" token=" + token, "Authorization: Basic " + basic, "Authorization: Bearer " + jwt, "user=bob%3A" + strings.NewReplacer("+", "%2B", "/", "%2F").Replace(password),
		"POST " + webhook + ": 500", "get https://admin:" + inURL + "@vault:8200/v1", `{"said":"` + other + `"}`, "the last line", "-----BEGIN EC PRIVATE KEY-----", "cut" + key,
	}, "\n"+own)+"\n")
	config := write("config.yml", 0o640, fmt.Sprintf(`wazuh: {home: %[1]s/ossec, api: {password_file: %[2]s, password: %[3]s}}
store: {dir: %[1]s/state}
control: {socket: %[1]s/s}
log: {file: %[4]s} # it was HIDDEN-in-a-comment
notify:
  - name: teams
    url: https://example.logic.azure.com/workflows/HIDDEN-path?sig=HIDDEN-query
    proxy: http://me:pa@HIDDEN/word@proxy:3128
    token_file: HIDDEN-instead-of-a-path
    passwort: "two words HIDDEN"
    routing_key: |
      HIDDEN-block
    sign_key_files:
      - %[5]s
broken: [1]
`, dir, passwordFile, inline, log, write("elsewhere/readable", 0o644, "HIDDEN-in-a-list\n")))
	var out strings.Builder
	if err := Write(t.Context(), &out, config, "1.0"); err != nil {
		t.Fatal(err)
	}
	for _, planted := range []string{token, password, "Pl4nted", "PLANTEDHOOK", inline, jwt, inURL, key, other, basic, "HIDDEN"} {
		if strings.Contains(out.String(), planted) {
			t.Errorf("%q is in the report", planted)
		}
	}
	for _, want := range []string{
		"enrich 1.0", "(configuration-refused)", "broken: [", "the last line", "-r-------- ", "secrets/vault-token",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in the report", want)
		}
	}
	_, status, _ := strings.Cut(out.String(), "=== status ===\n")
	status, _, _ = strings.Cut(status, "\n")
	golden.Check(t, "the first line of the status", status)
	if t.Failed() {
		t.Log(out.String())
	}
}

package quickstart

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
	"custom-vault/lab/vault"
)

const (
	historyDays    = 14
	oldLog         = "/var/log/vault/audit.log*"
	testersAddress = "10.20.9.5"
	decoy          = "legacy/db-root"
)

// TestTheManualShowsRealOutput follows docs/quickstart.md from the scan to an armed revocation, and runs the commands
// whose output other pages show.
func TestTheManualShowsRealOutput(t *testing.T) {
	d := installed(t, func(d *day, ctx context.Context) (err error) {
		d.vault, err = vault.Start(ctx, vault.Config{Dir: d.path("vault"), Storage: vault.File, TrustForwardedFrom: []string{"127.0.0.1/32"}})
		if err != nil {
			return err
		}
		return fill(ctx, d.vault)
	})
	tr := &transcript{t: t, day: d, files: map[string]string{
		oldLog: d.path("audit.log"), "alerts.json": d.path("alerts.json"), "rules.yml": d.path("rules.yml"),
		"alert.json": d.path("alert.json"), "/var/lib/custom-vault/replay.json": d.path("manager/var/lib/custom-vault/replay.json"),
	}}
	users := make(map[string]vault.Account)
	for _, name := range []string{"break-glass", "test-1", "test-2"} {
		var err error
		users[name], err = d.vault.Root().From(testersAddress).AddPerson(t.Context(), name, "apps")
		must(t, err)
	}
	round, theft := d.recordWorkAndTheft(t)

	// A fixed period keeps the scan's dates the same.
	writeHistory(t, tr.files[oldLog], round, theft, time.Date(2026, time.November, 16, 0, 0, 0, 0, time.UTC))
	tr.run("enrich scan "+oldLog, firstParagraphs(3))
	tr.compare("quickstart.md", "scan")

	must(t, d.setUp(t.Context()))
	d.says(t, d.setup("--responder"))
	responder := d.path("manager/etc/custom-vault/secrets/vault-responder-token") // on a host, this is the default
	d.configure(t, "    token_file:", "    responder_token_file: "+responder+"\n    token_file:")
	d.configure(t, "publish: {what: all}\n", tr.example("quickstart.md", "yml", "declared:"))
	stop := d.mustServe(t)
	writeHistory(t, tr.files[oldLog], round, theft, time.Now())
	tr.run("sudo enrich scan --learn "+oldLog, lastLine)
	tr.compare("quickstart.md", "learn")

	d.readDecoy(t, users["test-1"])
	d.untilIncident(t, "test-1", "open")
	tr.run("sudo enrich incident show last", firstLines(8))
	tr.compare("quickstart.md", "observed")
	d.copyAlerts(t, tr.files["alerts.json"], func(gjson.Result) bool { return true })
	tr.run("sudo enrich replay --report /var/lib/custom-vault/replay.json alerts.json", afterHeader(firstLines(3)))
	tr.compare("quickstart.md", "replay")

	stop()
	d.configure(t, "decide:\n", tr.example("quickstart.md", "yml", "decide:"))
	d.mustServe(t)
	token := d.readDecoy(t, users["test-2"])
	d.untilIncident(t, "test-2", "contained")
	tr.run("sudo enrich incident show last", firstLines(8))
	tr.compare("quickstart.md", "contained")
	if _, err := token.LookupSelf(t.Context()); vault.StatusOf(err) != http.StatusForbidden {
		t.Errorf("Vault still accepts the token: %v", err)
	}

	tr.run("sudo enrich protected list", whole)
	tr.compare("configure.md", "protected")

	must(t, os.WriteFile(tr.files["rules.yml"], []byte(tr.example("rules.md", "yaml", "rules:")), 0o600))
	tr.run("enrich rules lint rules.yml", whole)
	tr.run("enrich rules test rules.yml", whole)
	tr.compare("rules.md", "lint")
	d.copyAlerts(t, tr.files["alert.json"], func(alert gjson.Result) bool {
		return alert.Get("rule.id").Str == "100611" && alert.Get("data.request.path").Str == "secret/data/"+decoy
	})
	tr.run("sudo enrich explain --rules article --why-not seal alert.json", firstLines(3))
	tr.compare("rules.md", "explain")
}

// recordWorkAndTheft returns Vault's records of one round of a service's work, and of the theft of its token.
func (d *day) recordWorkAndTheft(t *testing.T) (round, theft []vault.AuditRecord) {
	t.Helper()
	ctx, root := t.Context(), d.vault.Root()
	var secrets []string
	for _, team := range []string{"payments", "billing", "search", "shipping", "mail", "reports", "support", "web"} {
		for _, kind := range []string{"database", "api-key", "tls"} {
			secrets = append(secrets, team+"/"+kind)
		}
	}
	for _, name := range append(secrets, decoy) {
		must(t, root.WriteSecret(ctx, "secret", name, map[string]string{"value": "x"}))
	}
	_, err := root.Write(ctx, "sys/auth/approle", map[string]string{"type": "approle"})
	must(t, err)
	must(t, root.WritePolicy(ctx, "apps", `path "secret/data/*" { capabilities = ["read"] }`))
	const address, client = "10.20.4.17", "Go-http-client/2.0"
	account, err := root.From(address).WithHeader("User-Agent", client).AddMachine(ctx, "payments-api", "apps")
	must(t, err)

	file := d.path("vault", "recorded.log")
	_, err = root.Write(ctx, "sys/audit/recorded", map[string]any{"type": "file", "options": map[string]string{"file_path": file}})
	must(t, err)
	seen := 0
	newRecords := func() []vault.AuditRecord {
		all, err := vault.ReadAudit(file)
		must(t, err)
		added := all[seen:]
		seen = len(all)
		return added
	}
	newRecords()
	login, err := account.Login(ctx)
	must(t, err)
	read := func(address, client string, names []string) []vault.AuditRecord {
		for _, name := range names {
			_, _, err := d.vault.Client(login.ClientToken).From(address).WithHeader("User-Agent", client).ReadSecret(ctx, "secret", name)
			must(t, err)
		}
		return newRecords()
	}
	round = read(address, client, secrets[:3])
	theft = read("198.51.100.23", "curl/8.5.0", secrets[3:])
	_, err = root.Do(ctx, http.MethodDelete, "sys/audit/recorded", nil)
	must(t, err)
	return round, theft
}

// writeHistory writes an audit log with the round in each hour of the days before end, and the theft after the last.
func writeHistory(t *testing.T, path string, round, theft []vault.AuditRecord, end time.Time) {
	t.Helper()
	var log bytes.Buffer
	add := func(records []vault.AuditRecord, begin time.Time) {
		for i, record := range records {
			fields := gjson.GetManyBytes(record.Line, "time", "request.id")
			at := begin.Add(time.Duration(i) * time.Second).UTC().Format(time.RFC3339Nano)
			id := fmt.Sprintf("%08x%s", begin.Unix(), fields[1].Str[8:])
			fmt.Fprintln(&log, strings.NewReplacer(fields[0].Str, at, fields[1].Str, id).Replace(strings.TrimSpace(string(record.Line))))
		}
	}
	for hours := historyDays * 24; hours > 0; hours-- {
		add(round, end.Add(-time.Duration(hours)*time.Hour))
	}
	add(theft, end.Add(-50*time.Minute))
	must(t, os.WriteFile(path, log.Bytes(), 0o600))
}

// configure replaces the first occurrence of a text in the configuration.
func (d *day) configure(t *testing.T, old, text string) {
	t.Helper()
	config, err := os.ReadFile(d.config())
	must(t, err)
	if !bytes.Contains(config, []byte(old)) {
		t.Fatalf("the configuration has no %q:\n%s", old, config)
	}
	must(t, os.WriteFile(d.config(), bytes.Replace(config, []byte(old), []byte(text), 1), 0o640))
}

// copyAlerts copies some lines of alerts.json, without the one that is being written.
func (d *day) copyAlerts(t *testing.T, path string, wanted func(gjson.Result) bool) {
	t.Helper()
	alerts, err := os.ReadFile(d.manager.AlertsFile())
	must(t, err)
	var copied strings.Builder
	for line := range strings.Lines(string(alerts)) {
		if strings.HasSuffix(line, "\n") && wanted(gjson.Parse(line)) {
			copied.WriteString(line)
		}
	}
	must(t, os.WriteFile(path, []byte(copied.String()), 0o600))
}

func (d *day) mustServe(t *testing.T) (stop func()) {
	t.Helper()
	stop, err := d.serve(t.Context())
	must(t, err)
	t.Cleanup(stop)
	return stop
}

// readDecoy reads the decoy as a user, and returns that user's client.
func (d *day) readDecoy(t *testing.T, user vault.Account) *vault.Client {
	t.Helper()
	login, err := user.Login(t.Context())
	must(t, err)
	client := d.vault.Client(login.ClientToken).From(testersAddress)
	_, _, err = client.ReadSecret(t.Context(), "secret", decoy)
	must(t, err)
	return client
}

// untilIncident waits until the last incident is the user's, has a status, and counts the secret as read.
func (d *day) untilIncident(t *testing.T, name, status string) {
	t.Helper()
	var seen string
	testbed.Until(t, "an incident of "+name+" that is "+status, func() bool {
		time.Sleep(200 * time.Millisecond)
		output, _ := d.run(t.Context(), d.enrich("incident", "show", "last", "--json")...) // it fails until there is one
		view := gjson.Get(output, "view")
		if text := view.Get("title").Str + ": " + view.Get("status_text").Str; text != seen {
			seen = text
			t.Log(text)
		}
		isSettled := view.Get("totals.secrets_read").Int() == 1 && !view.Get("responding").Bool()
		return view.Get("actor.name").Str == name && view.Get("status").Str == status && isSettled
	})
}

package vaults

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/vaultclient"
)

// A device writes hashes of what is sent to Vault. What the daemon looks for, it has hashed, too.
func TestWhatRecordsHideIsFoundOut(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	must(t, os.Mkdir(filepath.Join(folder, "team1"), 0o700))
	const text = "path \"secret/data/app\" { capabilities = [\"read\"] }\n"
	must(t, os.WriteFile(filepath.Join(folder, "app.hcl"), []byte(text), 0o600))
	must(t, os.WriteFile(filepath.Join(folder, "team1", "app.hcl"), []byte("other"), 0o600))
	must(t, os.WriteFile(filepath.Join(folder, "open.hcl"), []byte(text), 0o600))
	must(t, os.Chmod(filepath.Join(folder, "open.hcl"), 0o666))
	hashed := func(device, text string) string { return alert.HashPrefix + device + text }
	works := func(_ context.Context, device, text string) (string, vaultclient.Failure) {
		return hashed(device, text), vaultclient.None
	}
	fails := func(context.Context, string, string) (string, vaultclient.Failure) { return "", vaultclient.Timeout }
	for name, c := range map[string]struct {
		record     alert.Record
		hash       hashes
		logRaw     string
		unreviewed bool
	}{
		"secrets in clear":                 {record: alert.Record{LogRaw: hashed("file", "True")}, logRaw: "true"},
		"secrets hashed":                   {record: alert.Record{LogRaw: hashed("file", "false")}, logRaw: hashed("file", "false")},
		"Vault is away":                    {record: alert.Record{LogRaw: hashed("file", "true")}, hash: fails, logRaw: hashed("file", "true")},
		"the reviewed text":                {record: alert.Record{Path: "sys/policies/acl/app", Policy: hashed("syslog", text)}},
		"the same without its last line":   {record: alert.Record{Path: "sys/policy/app", Policy: hashed("file", text[:len(text)-1])}},
		"the same where nothing is hashed": {record: alert.Record{Path: "sys/policy/app", Policy: alert.TextSum(text)}},
		"another text":                     {record: alert.Record{Path: "sys/policies/acl/app", Policy: hashed("file", "path \"*\"")}, unreviewed: true},
		"another text in clear":            {record: alert.Record{Path: "sys/policies/acl/app", Policy: alert.TextSum("path \"*\"")}, unreviewed: true},
		"reviewed for another namespace":   {record: alert.Record{Path: "sys/policies/acl/app", Namespace: "team1/", Policy: hashed("file", text)}, unreviewed: true},
		"a policy that nobody reviewed":    {record: alert.Record{Path: "sys/policies/acl/new", Policy: hashed("file", text)}, unreviewed: true},
		"a name that leads elsewhere":      {record: alert.Record{Path: "sys/policies/acl/team1/app", Policy: hashed("file", "other")}, unreviewed: true},
		"another text, and Vault is away":  {record: alert.Record{Path: "sys/policies/acl/app", Policy: hashed("file", "x")}, hash: fails},
		"a file that anybody can write":    {record: alert.Record{Path: "sys/policies/acl/open", Policy: hashed("file", text)}, unreviewed: true},
	} {
		if c.hash == nil {
			c.hash = works
		}
		unhide(t.Context(), c.hash, []string{"file", "syslog"}, folder, &c.record)
		if c.record.LogRaw != c.logRaw || c.record.Unreviewed != c.unreviewed {
			t.Errorf("%s: %+v", name, c.record)
		}
	}
}

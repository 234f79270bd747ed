package probe

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"custom-vault/internal/wazuh/manager"
)

func TestAReloadLoadsRulesButNotOssecConf(t *testing.T) {
	t.Parallel()
	i := &Installation{inDaemon: true}
	i.Config.Wazuh.Home, i.Config.Store.Dir = t.TempDir(), t.TempDir()
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	conf, log, started := i.home("etc", "ossec.conf"), i.home("logs", "ossec.log"), time.Now().Add(-time.Hour)
	check(manager.PublishedBase.Write(i.home("etc"), manager.Variant{}, false), os.Mkdir(filepath.Dir(log), 0o700),
		os.WriteFile(conf, []byte("<ossec_config></ossec_config>"), 0o600), os.Chtimes(conf, started, started.Add(-time.Hour)))
	i.readManager()
	if i.changedSince(started) == "" {
		t.Fatal("new rules go unnoticed")
	}
	line := time.Now().Format("2006/01/02 15:04:05") + " wazuh-analysisd: INFO: Ruleset reloaded successfully\n"
	for _, text := range []string{line, ""} { // the second after the rotation of the log
		check(os.WriteFile(log, []byte(text), 0o600))
		if path := i.changedSince(started); path != "" {
			t.Errorf("with the log %q, %s is not loaded", text, path)
		}
	}
	check(os.Chtimes(conf, started, started.Add(time.Minute)))
	if i.changedSince(started) != conf {
		t.Error("a reload counts for ossec.conf")
	}
}

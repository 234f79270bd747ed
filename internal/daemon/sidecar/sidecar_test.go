package sidecar

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
)

func TestTheStoresFolderIsMadeAndClosedToThePodsGroupAgain(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "state")
	cfg, err := config.File{Text: []byte("wazuh: {sidecar: true}\nstore: {dir: " + dir + "}")}.Check(nil)
	if err != nil || cfg.LogFile() != "" {
		t.Fatalf("log file %q: %v", cfg.LogFile(), err)
	}
	key := filepath.Join(dir, "ledger.key")
	for _, err := range []error{Prepare(cfg), os.WriteFile(key, nil, 0o600), os.Chmod(key, 0o660), os.Chmod(dir, fs.ModeSetgid|0o770), Prepare(cfg)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]fs.FileMode{dir: 0o700, key: 0o600, cfg.Wazuh.JournalDir(): 0o700} {
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != want {
			t.Errorf("%s: %v, %v; want mode %o", path, info, err, want)
		}
	}
}

func TestOnlyAWorkerThatHangsFailsTheLivenessProbe(t *testing.T) {
	for idle, want := range map[time.Duration]int{0: http.StatusOK, 2 * time.Hour: http.StatusServiceUnavailable} {
		answer := httptest.NewRecorder()
		workers := func() []health.Worker { return []health.Worker{{Last: time.Now().Add(-idle), Within: time.Hour}} }
		Alive(workers, func() error { return nil }).ServeHTTP(answer, nil)
		if answer.Code != want {
			t.Errorf("after %s: %d, want %d", idle, answer.Code, want)
		}
	}
}

// Package sidecar does for a daemon in a container what the package and systemd do on a host: it prepares the daemon's
// folders, and answers the questions of a kubelet. It must never touch a file of Wazuh's, or one of another user.
package sidecar

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
)

// Prepare makes the store's folder in a new volume, and closes an old one to the group again: at each start of a pod
// the kubelet lets the pod's fsGroup read and write every file of a volume. It does nothing where the hook is
// installed. Without the hook, also on Wazuh 5, the journal's folder is below the store's.
func Prepare(cfg config.Config) error {
	if cfg.Wazuh.HasHook() {
		return nil
	}
	err := os.MkdirAll(cfg.Wazuh.JournalDir(), 0o700)
	if err == nil {
		err = filepath.WalkDir(cfg.Store.Dir, closeToGroup)
	}
	if err != nil {
		return fmt.Errorf("store.dir: %w: it has to be in a volume that user id %d may write", err, os.Geteuid())
	}
	return nil
}

func closeToGroup(path string, entry fs.DirEntry, err error) error {
	if err != nil || !entry.IsDir() && !entry.Type().IsRegular() {
		return err
	}
	info, err := entry.Info()
	if errors.Is(err, fs.ErrNotExist) { // a running daemon has replaced it
		return nil
	} else if err != nil {
		return err
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); !ok || int(stat.Uid) != os.Geteuid() || info.Mode()&0o077 == 0 {
		return nil // the store refuses a folder of somebody else
	}
	return os.Chmod(path, info.Mode().Perm()&^0o077)
}

// Alive answers a liveness probe. Only a worker that hangs fails it, since a restart mends nothing else.
// While storeError is not nil the probe passes, and its answer says so.
func Alive(workers func() []health.Worker, storeError func() error) http.Handler {
	alive := func() bool {
		return !slices.ContainsFunc(workers(), func(w health.Worker) bool { return time.Since(w.Last) > w.Within })
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if storeError() != nil && alive() {
			fmt.Fprintln(w, "degraded: the database is unavailable")
			return
		}
		probe(alive).ServeHTTP(w, r)
	})
}

// Ready answers a startup or readiness probe.
func Ready(serves func() bool) http.Handler { return probe(serves) }

// probe says nothing about faults: whoever reaches the port may ask.
func probe(holds func() bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !holds() {
			http.Error(w, "no", http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	})
}

package probe

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"sort"
	"strings"
	"time"

	"github.com/tidwall/gjson"
	"golang.org/x/sys/unix"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/wait"
)

const (
	tailBytes  = 1 << 20 // of alerts.json: some hundred alerts
	alertsIdle = 24 * time.Hour
	// relinks is how long analysisd may take to give a new file the name alerts.json.
	relinks = 200 * time.Millisecond
)

// alertsFile looks whether Wazuh writes alerts.json, and whether the daemon may read it.
func (i *Installation) alertsFile(ctx context.Context) ([]catalog.Finding, error) {
	path := i.Config.Wazuh.AlertsFile()
	if detached(path) != "" {
		if !wait.For(ctx, relinks) {
			return nil, ctx.Err()
		}
		if why := detached(path); why != "" {
			return fault(catalog.AlertsDetached, "", nil, "%s %s", path, why), nil
		}
	}
	if errors.Is(unix.Access(path, unix.R_OK), fs.ErrPermission) {
		return i.unreadable(path), nil
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if idle := time.Since(info.ModTime()); idle > alertsIdle {
		return fault(catalog.AlertsOld, "", nil, "%s was last written %s ago", path, idle.Round(time.Hour)), nil
	}
	return nil, nil
}

// detached says why alerts.json is not what analysisd writes, or nothing. It has to be a second link to a file of the
// day.
func detached(path string) string {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "is not there"
	case err != nil:
		return ""
	case !info.Mode().IsRegular():
		return "is no file"
	}
	today, _ := filepath.Glob(filepath.Join(filepath.Dir(path), time.Now().Format("2006/Jan/ossec-alerts-02")+"*.json")) // then there are none
	why := ""
	for _, name := range today {
		switch dated, err := os.Stat(name); {
		case err != nil:
		case os.SameFile(info, dated):
			return ""
		case dated.ModTime().After(info.ModTime()):
			why = "is another file than " + name + ", which is newer"
		}
	}
	return why
}

// lastAlerts looks at the end of alerts.json.
func (i *Installation) lastAlerts(context.Context) ([]catalog.Finding, error) {
	path := i.Config.Wazuh.AlertsFile()
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil, nil // a fault of its own
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, nil // likewise
	}
	defer file.Close()
	tail, err := io.ReadAll(io.NewSectionReader(file, max(0, info.Size()-tailBytes), tailBytes))
	if err != nil || len(tail) == 0 {
		return nil, err
	}
	// A busy manager writes more in a minute than a check should read, so the length of the last lines stands for all.
	perMinute := writtenSince(file, info.Size(), time.Now().Add(-time.Minute)) * int64(bytes.Count(tail, []byte("\n"))) / int64(len(tail))
	return append(i.judgeAlerts(tail), i.rates(tail, int(perMinute))...), nil
}

var stampOf = regexp.MustCompile(`\n\{"timestamp":"([^"]+)"`)

// writtenSince is about how many bytes at the end of alerts.json are newer than a time.
func writtenSince(file io.ReaderAt, size int64, since time.Time) int64 {
	const step = 64 << 10
	block := make([]byte, 4*step)
	first := sort.Search(int(size/step), func(at int) bool {
		n, _ := file.ReadAt(block, int64(at)*step) // the file may end in the block
		stamp := stampOf.FindSubmatch(block[:n])
		if stamp == nil {
			return false
		}
		written, err := time.Parse(alert.TimeLayout, string(stamp[1]))
		return err == nil && written.After(since)
	})
	return size - int64(first)*step
}

// judgeAlerts judges the last lines of alerts.json, of which the first may be cut. The newest record of a cluster
// counts. Only fields that Vault fills count, and no fault quotes them.
func (i *Installation) judgeAlerts(tail []byte) (found []catalog.Finding) {
	type kind struct {
		code    catalog.Code
		cluster string
	}
	shown := make(map[kind]bool)
	for line := range bytes.Lines(tail) {
		a := aboutVault(line)
		if a == nil {
			continue
		}
		switch origin := i.Config.OriginOf(a.Agent, a.Location, ""); {
		case origin.Foreign():
		case a.Operational != nil:
			if text := a.Operational.Message; strings.HasPrefix(text, "enable audit mount failed") || strings.HasPrefix(text, "enabled audit backend") {
				shown[kind{catalog.AuditPrefixRefused, origin.Cluster}] = strings.Contains(text, "audit prefixing is not enabled")
			}
		case a.Record != nil && a.Record.Actor().Accessor != "":
			shown[kind{catalog.SecretsInAlerts, origin.Cluster}] = secret.HasToken(gjson.GetBytes(line, "data.auth.client_token").String())
			shown[kind{catalog.AccessorsHashed, origin.Cluster}] = alert.Hashed(a.Record.Actor().Accessor)
		}
	}
	for _, cluster := range i.Config.Clusters {
		name := cluster.Name
		if shown[kind{catalog.SecretsInAlerts, name}] {
			found = append(found, fault(catalog.SecretsInAlerts, name, nil, "the newest audit record of cluster %s has a "+
				"token in plaintext", name)...)
		}
		if shown[kind{catalog.AccessorsHashed, name}] && !hashes(cluster) && cluster.HasToken() {
			found = append(found, fault(catalog.AccessorsHashed, name, nil, "the audit log of cluster %s hashes accessors, and no device in audit_devices has hashed: true", name)...)
		}
		if shown[kind{catalog.AuditPrefixRefused, name}] {
			found = append(found, fault(catalog.AuditPrefixRefused, name, firstDevice(cluster), "cluster %s refused the last audit device because of its prefix", name)...)
		}
	}
	return found
}

// Package support writes what a bug report needs: the faults, the configuration, the last lines of the log, and modes
// and owners of files. It is one text, so that people can read it before they send it. It works without the daemon and
// with a broken configuration. It must never write a secret, nor send anything.
package support

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"time"

	"custom-vault/internal/cli/setup"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/strictyaml"
)

// Bounds of what is taken.
const (
	logBytes   = 64 << 10
	mostConfig = 1 << 20
	mostFiles  = 40 // of a pattern
)

const head = `This is a diagnostic report of custom-vault. It has no passwords, tokens or keys. It has addresses, and names of
people, machines and files: review it, and remove what you do not want to share.

`

// Write writes the report about an installation. It reads the secrets and systemd's journal first: probe.Open gives up
// root's rights.
func Write(ctx context.Context, w io.Writer, configPath, version string) error {
	text, err := smallfile.Read(configPath, smallfile.Want{What: "configuration", Most: mostConfig})
	configuration := string(text)
	if err != nil {
		configuration = err.Error()
	}
	beside, err := filepath.Glob(filepath.Join(filepath.Dir(configPath), "secrets", "*"))
	if err != nil {
		return err // the pattern is no good one: a folder with a bracket in its name
	}
	r := &report{redactor: newRedactor(configuration, beside)}
	logged := journal(ctx)
	i, err := probe.Open(ctx, configPath, version, setup.State)
	if err != nil {
		return err
	}
	r.text.WriteString(head)
	r.section("machine", machine(i.Version))
	found := i.Check(ctx, false)
	r.cleanFaults(found.Faults)
	r.section("faults", shown(view.Check(found).Write))
	r.section("status", status(ctx, i.ConfigPath))
	r.section("configuration "+i.ConfigPath, withoutComments(configuration))
	r.section("files", files(i))
	r.section("journal of custom-vault.service", logged)
	if path := i.Config.LogFile(); path != "" {
		r.section("log "+path, end(path))
	}
	_, err = io.WriteString(w, r.text.String())
	return err
}

type report struct {
	redactor
	text strings.Builder
}

func (r *report) section(name, text string) {
	fmt.Fprintf(&r.text, "=== %s ===\n%s\n\n", name, strings.TrimRight(display.VisibleLines(r.clean(text)), "\n"))
}

// cleanFaults cleans texts before they are wrapped, which could part a secret.
func (r *report) cleanFaults(chains []health.Chain) {
	for i := range chains {
		chains[i].Text = r.clean(strictyaml.WithoutExcerpts(chains[i].Text))
		r.cleanFaults(chains[i].Follows)
	}
}

func machine(version string) string {
	var out strings.Builder
	fmt.Fprintf(&out, "enrich %s, %s, %d processors, %s\n", version, runtime.GOARCH, runtime.NumCPU(), time.Now().UTC().Format(time.RFC3339))
	for _, path := range []string{"/etc/os-release", "/proc/version"} {
		text, err := os.ReadFile(path)
		if err != nil {
			text = []byte(err.Error())
		}
		out.Write(text)
	}
	return out.String()
}

// shown is what something writes for people, without colours.
func shown(write func(io.Writer) error) string {
	var out bytes.Buffer
	if err := write(&out); err != nil {
		return err.Error()
	}
	return out.String()
}

func status(ctx context.Context, config string) string {
	now, err := api.Find(config, "").Status(ctx)
	if err != nil {
		return strictyaml.WithoutExcerpts(err.Error())
	}
	for i := range now.Faults {
		now.Faults[i].Text = strictyaml.WithoutExcerpts(now.Faults[i].Text)
	}
	return shown(func(w io.Writer) error { return view.Status(now).Write(w, time.Now()) })
}

// files lists modes and owners, which are behind many faults. Of secrets it shows no more.
func files(i *probe.Installation) string {
	home, own := i.Config.Wazuh.Home, filepath.Dir(i.ConfigPath)
	var out strings.Builder
	for _, pattern := range []string{
		own, own + "/*", own + "/secrets/*", i.Config.Store.Dir, i.Config.Store.Dir + "/*",
		home, home + "/integrations/custom-vault", home + "/queue/sockets/queue", i.Config.Wazuh.JournalDir(), i.Config.Wazuh.JournalDir() + "/*",
		i.Config.Wazuh.AlertsFile(), home + "/etc/ossec.conf", home + "/etc/decoders/*vault*", home + "/etc/rules/*vault*",
	} {
		found, err := filepath.Glob(pattern)
		if err == nil && len(found) == 0 {
			err = errors.New("nothing there, or not to be seen")
		}
		if err != nil {
			fmt.Fprintf(&out, "%s: %v\n", pattern, err)
		}
		for _, path := range found[:min(len(found), mostFiles)] {
			out.WriteString(line(path))
		}
		if more := len(found) - mostFiles; more > 0 {
			fmt.Fprintf(&out, "%s: %d more\n", pattern, more)
		}
	}
	return out.String()
}

func line(path string) string {
	info, err := os.Lstat(path)
	if err != nil {
		return err.Error() + "\n"
	}
	owner, group := "?", "?"
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		owner, group = process.Names(int(stat.Uid), int(stat.Gid))
	}
	return fmt.Sprintf("%s %s:%s %d %s %s\n", info.Mode(), owner, group, info.Size(), info.ModTime().UTC().Format(time.RFC3339), path)
}

// journal is the end of the daemon's log in systemd's journal. A daemon that does not start says why only there.
func journal(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	text, err := exec.CommandContext(ctx, "journalctl", "--unit=custom-vault.service", "--lines=200", "--no-pager", "--output=cat").Output()
	if err != nil {
		return err.Error()
	}
	return strictyaml.WithoutExcerpts(string(text))
}

// ownLine is a line of the daemon's log, as JSON or as text. Wazuh's other integrations write to the same file, and
// some of them write their keys.
var ownLine = regexp.MustCompile(`(?m)^(?:\{.*"level":"[a-z]+",.*"msg":".*"time":"|time="[^"]+" level=[a-z]+ msg=).*\n`)

// end is the daemon's lines at the end of a log.
func end(path string) string {
	file, err := os.Open(path)
	if err != nil {
		return err.Error()
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err.Error()
	}
	from := max(0, info.Size()-logBytes)
	text, err := io.ReadAll(io.NewSectionReader(file, from, logBytes))
	if err != nil {
		return err.Error()
	}
	if _, rest, cut := bytes.Cut(text, []byte("\n")); cut && from > 0 {
		text = rest
	}
	return string(bytes.Join(ownLine.FindAll(text, -1), nil))
}

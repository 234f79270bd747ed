package probe

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/platform/display"
)

// pidFile is what each daemon of Wazuh leaves in var/run while it runs.
var pidFile = regexp.MustCompile(`^(wazuh-[a-z]+)-(\d+)\.pid$`)

// alive reports whether a process runs, and is neither stopped nor a zombie.
func alive(pid int) bool {
	stat, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat") // /proc may hide the processes of others
	state := stat[bytes.LastIndexByte(stat, ')')+1:]
	return !errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) && !bytes.HasPrefix(state, []byte(" T")) && !bytes.HasPrefix(state, []byte(" Z"))
}

// managerDaemons look which daemons of the manager have ended. A manager that was stopped in order has no such files:
// then analysisd's socket tells.
func (i *Installation) managerDaemons(context.Context) (found []catalog.Finding, err error) {
	files, err := os.ReadDir(i.home("var", "run"))
	if err != nil {
		return nil, noFault(err)
	}
	running := make(map[string]time.Time) // since when
	for _, file := range files {
		name := pidFile.FindStringSubmatch(file.Name())
		info, err := file.Info()
		if name == nil || err != nil {
			continue
		}
		if pid, _ := strconv.Atoi(name[2]); alive(pid) {
			running[name[1]] = info.ModTime()
		}
	}
	if len(running) == 0 {
		return nil, nil
	}
	need := func(code catalog.Code, of string, names ...string) {
		if ended := slices.DeleteFunc(names, func(name string) bool { return !running[name].IsZero() }); len(ended) > 0 {
			found = append(found, fault(code, of, nil, "%s of the Wazuh manager does not run, and others do", strings.Join(ended, ", "))...)
		}
	}
	need(catalog.ManagerDaemonDown, "", "wazuh-analysisd", "wazuh-remoted")
	need(catalog.ManagerDaemonDown, wazuhAPI, "wazuh-execd", "wazuh-db", "wazuh-modulesd") // the API lets nobody in (code 1017)
	need(catalog.IntegratordDown, "", "wazuh-integratord")
	if since, runs := running["wazuh-analysisd"]; runs {
		if path := i.changedSince(since); path != "" {
			found = append(found, fault(catalog.ManagerOldSettings, "", nil, "%s was changed after wazuh-analysisd had started (%s)", path, since.UTC().Format(time.RFC3339))...)
		}
	}
	return found, nil
}

// noFault drops errors that are told as a fault of their own.
func noFault(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// changedSince is the newest file that concerns us and that has changed since a time, or empty. Rules of others do not
// count: newer managers load them without a restart. Nor does a time in the future, which no restart would mend.
func (i *Installation) changedSince(since time.Time) (newest string) {
	loaded := i.rulesLoaded(since)
	paths := slices.DeleteFunc(i.installedFiles(), func(path string) bool {
		info, err := os.Stat(path)
		return err != nil || !info.ModTime().After(loaded)
	})
	for _, path := range append(paths, i.home("etc", "ossec.conf"), i.home("etc", "local_internal_options.conf")) {
		if info, err := os.Stat(path); err == nil && info.ModTime().After(since) && time.Since(info.ModTime()) >= 0 {
			newest, since = path, info.ModTime()
		}
	}
	return newest
}

// queue looks whether Wazuh would take an event.
func (i *Installation) queue(ctx context.Context) ([]catalog.Finding, error) {
	if i.Config.Wazuh.Is5() {
		return i.takesFindings(ctx)
	}
	if path := i.Config.Wazuh.QueueSocket(); blocked(path) != path { // no restart mends a folder
		return i.unreadable(path), nil
	}
	socket := analysisd.New(i.Config.Wazuh.QueueSocket(), analysisd.DialectOf(i.Config.Wazuh.Version), 0)
	defer func() { _ = socket.Close() }() // nothing was sent
	refused := new(analysisd.SendError)
	if err := socket.Ready(); errors.As(err, &refused) {
		return fault(catalog.AnalysisdAway, "", nil, "analysisd takes no events (%s): %s", refused.Refusal, refused.Refusal.Hint()), nil
	}
	return nil, nil
}

// load looks at what wazuh-analysisd says of itself every five seconds.
func (i *Installation) load(context.Context) (found []catalog.Finding, err error) {
	text, err := os.ReadFile(i.home("var", "run", "wazuh-analysisd.state"))
	if err != nil {
		return nil, noFault(err)
	}
	state := readState(string(text))
	if usage, dropped := state["event_queue_usage"], state["events_dropped"]; usage >= 0.9 || dropped > 0 && usage >= 0.1 {
		found = fault(catalog.AnalysisdDrops, "", nil, "wazuh-analysisd has dropped %.0f events, and its queue is %.0f %% full", dropped, 100*usage)
	}
	for _, queue := range []string{"rule_matching_queue_usage", "alerts_queue_usage"} {
		if state[queue] >= 0.9 {
			found = fault(catalog.AnalysisdDrops, "", nil, "wazuh-analysisd is behind: its %s is %.0f %%", queue, 100*state[queue])
		}
	}
	return found, nil
}

var stateLine = regexp.MustCompile(`(?m)^([a-z_]+)='([0-9.]+)'$`)

func readState(text string) map[string]float64 {
	state := make(map[string]float64)
	for _, line := range stateLine.FindAllStringSubmatch(text, -1) {
		state[line[1]], _ = strconv.ParseFloat(line[2], 64) // the pattern has numbers only, but for 1.2.3
	}
	return state
}

// usualMemory is how many events the rules remember (analysisd's memory_size).
const usualMemory = 8192

// ruleMemory compares how many alerts come in a minute with how many events the rules remember.
func (i *Installation) ruleMemory(perMinute int) []catalog.Finding {
	size := usualMemory
	if i.ossec != nil {
		if set, err := strconv.Atoi(strings.TrimSpace(i.ossec.Value("global", "memory_size"))); err == nil {
			size = max(set, 2048) // the least that Wazuh takes
		}
	}
	if perMinute <= size {
		return nil
	}
	with := catalog.With{"file": i.home("etc", "ossec.conf"), "size": strconv.Itoa(2 * perMinute)}
	return fault(catalog.RuleMemorySmall, "", with, "there were about %s in the last minute, and Wazuh's rules remember %s", display.Count(perMinute, "alert"), display.Count(size, "event"))
}

// managerProbes look at the Wazuh manager.
func (i *Installation) managerProbes() []probe {
	if found := i.otherVersion(); len(found) > 0 { // all else would only follow from it
		return []probe{{i.home(), func(context.Context) ([]catalog.Finding, error) { return found, nil }}}
	}
	if i.Config.Wazuh.Is5() {
		return i.managerProbes5()
	}
	return []probe{
		{i.home("etc", "ossec.conf"), i.settings},
		{i.home("integrations", "custom-vault"), i.program},
		{i.Config.Wazuh.JournalDir(), i.journal},
		{i.home("etc", "local_internal_options.conf"), i.internalOptions},
		{i.home("etc", "rules"), i.ruleset},
		{i.home("etc", "lists"), i.jobs},
		{i.home("var", "run"), i.managerDaemons},
		{"the disks", i.disks},
		{"the modes of the files", i.worldWritable},
		{i.home("var", "run", "wazuh-analysisd.state"), i.load},
		{i.Config.Wazuh.AlertsFile(), i.alertsFile},
	}
}

package probe

import (
	"bufio"
	"io"
	"os"
	"strings"
	"time"
)

// logTail is how much of ossec.log is searched, in bytes.
const logTail = 4 << 20

// rulesReloaded is when analysisd last loaded its rules without a restart; zero: not known. A line in ossec.log is the only trace.
func rulesReloaded(ossecLog string) (last time.Time) {
	file, err := os.Open(ossecLog)
	if err != nil {
		return last
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return last
	}
	lines := bufio.NewScanner(io.NewSectionReader(file, max(0, info.Size()-logTail), logTail))
	lines.Buffer(nil, logTail)
	for lines.Scan() {
		stamp, found := strings.CutSuffix(strings.TrimSpace(lines.Text()), " wazuh-analysisd: INFO: Ruleset reloaded successfully")
		if !found {
			continue
		}
		if at, err := time.ParseInLocation("2006/01/02 15:04:05", stamp, time.Local); err == nil {
			last = at.Add(time.Second) // the log has whole seconds
		}
	}
	return last
}

// rulesLoaded is when analysisd, which started at a time, last loaded its rules. The daemon remembers a reload, because Wazuh
// rotates its log every night.
func (i *Installation) rulesLoaded(started time.Time) time.Time {
	note := i.Config.Store.Dir + "/rules-reloaded"
	loaded := started
	if info, err := os.Stat(note); err == nil && info.ModTime().After(loaded) {
		loaded = info.ModTime()
	}
	reloaded := rulesReloaded(i.home("logs", "ossec.log"))
	if !reloaded.After(loaded) {
		return loaded
	}
	if i.inDaemon && os.WriteFile(note, nil, 0o600) == nil {
		_ = os.Chtimes(note, reloaded, reloaded) // or the note is up to a minute late
	}
	return reloaded
}

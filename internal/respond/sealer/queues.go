package sealer

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/wazuh/ossecconf"
)

// Sizes of logcollector's output queue, in lines: Wazuh's default, and what the package sets.
const (
	defaultQueue = 1024
	wantedQueue  = 100_000
)

var queueOption = regexp.MustCompile(`(?m)^logcollector\.queue_size=\s*(\d{1,9})`)

// queues reads the sizes of the agent's two queues from its home. It finds nothing where no agent is configured.
func queues(home string) []Finding {
	read := func(name string) []byte { // a file that cannot be read sets nothing
		text, _ := smallfile.Read(filepath.Join(home, "etc", name), smallfile.Want{What: "file of the agent", Most: 16 << 20, Verbatim: true})
		return text
	}
	own := read("ossec.conf")
	if len(own) == 0 {
		return nil
	}
	lines := defaultQueue
	for _, name := range []string{"internal_options.conf", "local_internal_options.conf"} {
		if found := queueOption.FindSubmatch(read(name)); found != nil {
			lines, _ = strconv.Atoi(string(found[1])) // nine digits at most
		}
	}
	buffer, agent := ossecconf.DefaultBuffer(), ""
	if key := strings.Fields(string(read("client.keys"))); len(key) > 1 {
		agent = key[1]
	}
	if file, err := ossecconf.Parse(ossecconf.Host, own); err == nil {
		buffer = file.Buffer(agent, buffer)
	}
	if file, err := ossecconf.Parse(ossecconf.Group, read("shared/agent.conf")); err == nil {
		buffer = file.Buffer(agent, buffer)
	}
	const drops = ", so a burst of requests loses audit lines"
	first := Finding{About: "logcollector's queue", Verdict: Good, Found: display.Count(lines, "line")}
	if lines < wantedQueue {
		first.Verdict, first.Found = Doubtful, first.Found+drops
		first.Remedy = fmt.Sprintf("set logcollector.queue_size=%d in local_internal_options.conf, and restart the agent", wantedQueue)
	}
	second := Finding{About: "agent's buffer", Verdict: Good, Found: buffer.String()}
	if buffer.Disabled {
		second.Found = "switched off, so it drops nothing"
	} else if buffer.Small() {
		second.Verdict, second.Found, second.Remedy = Doubtful, second.Found+drops, "enrich setup enlarges <client_buffer>"
	}
	return []Finding{first, second}
}

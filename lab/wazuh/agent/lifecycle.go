package agent

import (
	"crypto/sha1" //nolint:gosec // what logcollector uses
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"
)

// options are logcollector's settings in local_internal_options.conf.
type options struct{ queueSize, rotationCheck, stateInterval int }

// readOptions has Wazuh's defaults. An agent without Config.Queues has no queue, and looks for a rotation at each poll.
func (a *Agent) readOptions() options {
	o := options{queueSize: 220_000, stateInterval: 60}
	if a.cfg.Queues {
		o.queueSize, o.rotationCheck = 1024, 64
	}
	text, _ := os.ReadFile(filepath.Join(a.cfg.Home, "etc/local_internal_options.conf")) // a missing file sets nothing
	for name, into := range map[string]*int{"queue_size": &o.queueSize, "vcheck_files": &o.rotationCheck, "state_interval": &o.stateInterval} {
		if found := regexp.MustCompile(`(?m)^logcollector\.` + name + `=(\d+)`).FindSubmatch(text); found != nil {
			*into, _ = strconv.Atoi(string(found[1]))
		}
	}
	return o
}

// position is an entry of queue/logcollector/file_status.json: how far a file was read, and the hash of that part.
type position struct {
	offset int64
	hash   [sha1.Size]byte
}

func positionIn(file *os.File, offset int64) position {
	hash := sha1.New()                                         //nolint:gosec // see above
	_, _ = io.Copy(hash, io.NewSectionReader(file, 0, offset)) // what cannot be read gives another hash
	return position{offset, [sha1.Size]byte(hash.Sum(nil))}
}

// resume continues at a saved position, or at the beginning of another file (logcollector.c, w_set_to_last_line_read).
func (f *follower) resume(saved position) {
	f.at = 0
	if positionIn(f.open, saved.offset) == saved {
		f.at = saved.offset
	}
}

// Reload stops logcollector, calls meanwhile, and starts it again, as agentd does when agent.conf has changed.
func (a *Agent) Reload(meanwhile func()) {
	a.stopLogcollector()
	meanwhile()
	a.startLogcollector(a.files, a.conf)
}

// Restart stops all daemons, calls meanwhile, and starts them again, as systemctl restart wazuh-agent does.
func (a *Agent) Restart(meanwhile func()) error {
	a.Stop()
	meanwhile()
	err := a.StartExecd()
	a.StartAgentd()
	a.startLogcollector(a.files, a.conf)
	return err
}

// SetResume changes <only-future-events> of all files, from logcollector's next start on.
func (a *Agent) SetResume(resume bool) {
	for i := range a.files {
		a.files[i].Resume = resume
	}
}

// counters are logcollector's statistics of one file.
type counters struct{ events, drops int }

// collectorState is what a running logcollector answers (state.c, config.c).
type collectorState struct {
	options
	files            []File
	started, renewed time.Time
	global, interval map[string]counters
	published        map[string]any // nil during the first interval
}

func (a *Agent) startState(files []File) options {
	now := a.cfg.Now()
	state := &collectorState{options: a.readOptions(), started: now, renewed: now}
	state.global = make(map[string]counters)
	state.interval = make(map[string]counters)
	state.files = append(state.files, files...)
	for _, f := range files {
		state.global[f.location()] = counters{}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.state = state
	return state.options
}

// count adds lines to a file's statistics. A rotation deletes them first.
func (a *Agent) count(location string, events, drops int, rotated bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, all := range []map[string]counters{a.state.global, a.state.interval} {
		if rotated {
			delete(all, location)
		}
		if events+drops > 0 {
			all[location] = counters{all[location].events + events, all[location].drops + drops}
		}
	}
}

// renewStatistics publishes the counters once in each logcollector.state_interval.
func (a *Agent) renewStatistics() {
	a.mu.Lock()
	defer a.mu.Unlock()
	s, now := a.state, a.cfg.Now()
	if now.Sub(s.renewed) < time.Duration(s.stateInterval)*time.Second {
		return
	}
	period := func(start time.Time, all map[string]counters) map[string]any {
		const localAsUTC = "2006-01-02T15:04:05Z" // the API labels the agent's local time so (core/stats.py)
		files := []any{}
		for location, c := range all {
			targets := []any{map[string]any{"name": "agent", "drops": c.drops}}
			files = append(files, map[string]any{"location": location, "events": c.events, "targets": targets})
		}
		return map[string]any{"start": start.Format(localAsUTC), "end": now.Format(localAsUTC), "files": files}
	}
	s.published = map[string]any{"global": period(s.started, s.global), "interval": period(s.renewed, s.interval)}
	s.renewed = now
	clear(s.interval)
}

// AskLogcollector answers "stats", "localfile" or "internal". It is nil where logcollector has no answer.
func (a *Agent) AskLogcollector(question string) map[string]any {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.state
	if s == nil || !a.agentd {
		return nil
	}
	switch question {
	case "stats":
		return s.published
	case "internal":
		settings := map[string]any{"queue_size": s.queueSize, "vcheck_files": s.rotationCheck}
		return map[string]any{"internal": map[string]any{"logcollector": settings}}
	case "localfile":
		files := []any{}
		for _, f := range s.files {
			files = append(files, map[string]any{"file": f.location(), "only-future-events": map[bool]string{true: "no", false: "yes"}[f.Resume]})
		}
		return map[string]any{"localfile": files}
	}
	return nil
}

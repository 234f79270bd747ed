package torture

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/pause"
)

// breakStream is the BREAK in which the daemon does not measure the audit stream.
const breakStream = "stream"

// agentOptions make logcollector renew its statistics each second instead of each minute.
const agentOptions = "logcollector.state_interval=1\nlogcollector.vcheck_files=1\n"

// stream restarts and reloads the Vault node's agent and rotates its log. It then compares Vault's own files with what reached
// analysisd: each record must have arrived, or lie in a gap that enrich status reports.
type stream struct {
	site     *site.Site
	config   string
	patience time.Duration // how long the product has to report a gap

	mu        sync.Mutex
	forwarded map[string]bool // remoted has written them to analysisd's socket
	arrived   map[string]bool // analysisd has read them
	from      time.Time       // of the records that are judged
	rotated   int
}

func newStream() *stream {
	return &stream{forwarded: make(map[string]bool), arrived: make(map[string]bool)}
}

// auditRecord is what identifies a record.
type auditRecord struct {
	Time    time.Time
	Type    string
	Request struct{ ID string }
}

func (r auditRecord) key() string { return r.Request.ID + r.Type + r.Time.String() }

// recordIn reads the record behind the device's prefix.
func recordIn(line []byte) (record auditRecord, ok bool) {
	line = line[max(0, bytes.IndexByte(line, '{')):]
	err := json.Unmarshal(bytes.TrimSuffix(line, []byte{0}), &record)
	return record, err == nil
}

func (s *stream) noteForwarded(frame []byte) { s.note(frame, s.forwarded) }

func (s *stream) noteArrived(frame []byte) { s.note(frame, s.arrived) }

func (s *stream) note(frame []byte, in map[string]bool) {
	line, ok := bytes.CutPrefix(frame, []byte("1:["+site.Agent+"] ("+site.Node+") any->"+site.AuditLocation+":"))
	if !ok {
		return
	}
	if record, ok := recordIn(line); ok {
		s.mu.Lock()
		defer s.mu.Unlock()
		in[record.key()] = true
	}
}

// requests makes 20 audit records.
func (s *stream) requests(ctx context.Context) {
	for range 10 {
		_, _ = s.site.Vault.Root().Read(ctx, "sys/mounts") // a sealed Vault writes no record, and then none is expected
	}
}

func (s *stream) restartAgent(ctx context.Context) error {
	return s.site.Manager.Agent(site.Agent).Restart(func() { s.requests(ctx) })
}

func (s *stream) reloadAgent(ctx context.Context) error {
	s.site.Manager.Agent(site.Agent).Reload(func() { s.requests(ctx) })
	return nil
}

// rotate returns when logcollector has had its next look at the file. docs/operate.md has what a restart before that loses.
func (s *stream) rotate(ctx context.Context) error {
	file := s.site.Story.AuditFile
	s.rotated++
	if err := os.Rename(file, fmt.Sprintf("%s.%d", file, s.rotated)); err != nil {
		return err
	}
	for { // a sealed Vault opens the file when it is unsealed
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := s.site.Vault.ReopenAuditFiles(attempt, file)
		cancel()
		if err == nil || ctx.Err() != nil {
			break
		}
	}
	s.requests(ctx)
	pause.For(ctx, 1100*time.Millisecond)
	return s.site.Manager.Agent(site.Agent).Collect(ctx)
}

// gap is one that the product reports.
type gap struct{ From, Until time.Time }

type auditStream struct {
	Gaps   []gap
	Agents []struct {
		Agent    string
		Measured bool
	}
}

func (s *stream) status(ctx context.Context) auditStream {
	var status struct {
		Stream auditStream `json:"audit_stream"`
	}
	out, _ := exec.CommandContext(ctx, s.site.Enrich(), "status", "--json", "--config", s.config).Output() // a fault is exit code 1
	_ = json.Unmarshal(out, &status)                                                                       // no answer reports no gap
	return status.Stream
}

// How long the product has to report a gap, with statistics each second. A broken one may use all of it.
const (
	streamPatience       = time.Minute
	brokenStreamPatience = 20 * time.Second
)

// judge first restarts the agent with the settings of release 0.2.0, which loses records for certain. A sealed Vault writes
// none, so it is unsealed while the agent is down: until then, the answer to the last theft can still arrive.
func (s *stream) judge(ctx context.Context, report *Report, unseal func(context.Context) error) error {
	s.await(ctx, func(now auditStream) bool { return len(now.Agents) > 0 && now.Agents[0].Measured })
	agent, legacy := s.site.Manager.Agent(site.Agent), time.Now()
	if err := agent.Collect(ctx); err != nil {
		return err
	}
	agent.SetResume(false)
	var unsealErr error
	restartErr := agent.Restart(func() {
		unsealErr = unseal(ctx)
		s.requests(ctx)
	})
	if err := errors.Join(unsealErr, restartErr); err != nil {
		return err
	}
	written, err := s.written()
	if err == nil {
		err = agent.Collect(ctx)
	}
	if err != nil {
		return err
	}
	s.await(ctx, func(now auditStream) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		report.Records = Records{Written: len(written), Gaps: len(now.Gaps)}
		for _, record := range written {
			switch key := record.key(); {
			case s.arrived[key]:
			case s.forwarded[key]:
				report.Records.InSocket++
			default:
				report.Records.addLost(record.Time, now.Gaps, legacy)
			}
		}
		return report.Records.Unreported == 0
	})
	if report.Records.Lost == 0 {
		return errors.New("the restart at the end of the file lost no audit record, so nothing was judged")
	}
	return nil
}

func (s *stream) await(ctx context.Context, done func(auditStream) bool) {
	deadline := time.Now().Add(s.patience)
	for !done(s.status(ctx)) && time.Now().Before(deadline) {
		if !pause.For(ctx, 500*time.Millisecond) {
			return
		}
	}
}

func (s *stream) written() (records []auditRecord, err error) {
	files, _ := filepath.Glob(s.site.Story.AuditFile + "*") // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for line := range bytes.Lines(text) {
			if record, ok := recordIn(line); ok && record.Time.After(s.from) {
				records = append(records, record)
			}
		}
	}
	return records, nil
}

// Records is what became of the records in Vault's audit files.
type Records struct {
	Written, Lost int
	Unreported    int // lost, and in no gap that the product reports
	DespiteSetup  int // lost while the agent had the settings of enrich setup
	Gaps          int
	// InSocket were still in analysisd's socket when it was stopped, and are not in Lost. The kernel queues about ten
	// datagrams there, which is less than the smallest gap that the product promises to report.
	InSocket int
}

// leastReportedGap is the size from which the product promises to report a gap, in records.
const leastReportedGap = 20

func (r *Records) addLost(at time.Time, gaps []gap, legacy time.Time) {
	r.Lost++
	if at.Before(legacy) {
		r.DespiteSetup++
	}
	for _, g := range gaps {
		if !at.Before(g.From) && !at.After(g.Until) {
			return
		}
	}
	r.Unreported++
}

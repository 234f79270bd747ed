// Package scan takes audit logs and recorded alerts through the daemon's pipeline, with every action counted as armed,
// and says what deserves a look. It must never reach a network or a store.
package scan

import (
	"context"
	"io"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/domain/detection"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/wazuh/recorded"
)

// Options is what a scan goes by.
type Options struct {
	// Config gives declarations and budgets. All files count as one cluster, which has the name of the first one here.
	Config     config.Config
	Rules      *escalation.RuleSet
	OnDecision func(Decision) error // takes each decision of notify or higher; may be nil
	Progress   io.Writer            // gets a bar if it is a terminal; may be nil

	OnRevocation func(observe.Revocation) // takes each revocation that counts as carried out; may be nil

	// Counted are the periods that a daemon's usage index has. If there are any, Result.Usage also has the rest of the log apart.
	Counted usage.Spans
}

// Result is what a scan has found, and what the pipeline has learnt.
type Result struct {
	Report Report
	Memory *pipeline.Memory
	Usage  Usage
	Unread error // why a file was not read to its end; nil: all were
}

// Run scans files; - is stdin. Where one cannot be opened, or none has anything about Vault, the error has the code
// exit.Usage.
func Run(ctx context.Context, files []string, opts Options) (Result, error) {
	lines, err := recorded.OpenLogs(ctx, files, opts.Config.Decide.StaleAfter)
	if err != nil {
		return Result{}, exit.With(exit.Usage, err)
	}
	defer lines.Close()
	if opts.Progress != nil {
		defer terminal.ShowProgress(opts.Progress, lines.Progress)()
	}
	s := newScanner(opts)
	p := &parser{matcher: detection.NewMatcher()}
	if len(files) > 1 {
		p.overlap = newOverlap()
	}
	next := func(context.Context) (batch, bool, error) {
		some, err := lines.Next(atOnce)
		b := p.parse(some)
		lines.Recycle(some)
		b.faults, lines.Faults = append(b.faults, lines.Faults...), nil
		return b, len(some)+len(b.faults) > 0, err
	}
	if err := wait.Ahead(ctx, next, s.decide); err != nil {
		return Result{}, err
	}
	report, err := s.tally.report()
	report.Rules, report.Disordered, report.TimedOut = opts.Rules.Name(), lines.Early, p.matcher.TimedOut
	report.Coverage = s.lacks(report)
	result := Result{Report: report, Memory: s.replay.Memory(), Unread: s.tally.unread}
	if err != nil {
		return result, exit.With(exit.Usage, err)
	}
	result.Usage = s.indexer.result(s.losses(report))
	result.Report.Hygiene, err = hygieneOf(ctx, result.Usage.Table, s.indexer.sharing.top())
	return result, err
}

// scanner decides, and counts what it sees.
type scanner struct {
	replay     *replay.Replay
	tally      *tally
	indexer    *indexer
	onDecision func(Decision) error
}

func newScanner(opts Options) *scanner {
	as := replay.Options{Config: opts.Config, Rules: opts.Rules, Armed: true, OneCluster: true}
	as.OnRevocation = opts.OnRevocation
	if as.OnRevocation == nil {
		as.OnRevocation = func(observe.Revocation) {}
	}
	as.Who = func(_ *alert.Alert, recorded identity.Identity) (identity.Identity, bool) {
		return replay.Confirmed(recorded, true), true
	}
	return &scanner{replay: replay.New(as), tally: newTally(), indexer: newIndexer(opts), onDecision: opts.OnDecision}
}

// lacks returns the signals that the log is missing.
func (s *scanner) lacks(report Report) []coverage.Lack {
	memory, cluster := s.replay.Memory(), s.replay.Cluster()
	var learning []baseline.Progress
	memory.Baselines(func(b *baseline.Baselines) { learning = b.Progress() })
	gaps := len(memory.Losses.Between(cluster, report.From, report.To)) // that agents have reported
	if s.tally.unread != nil {
		gaps++
	}
	return memory.Lacks(cluster, coverage.Site{Gaps: gaps}, learning)
}

// losses returns the periods in which agents have reported lost records.
func (s *scanner) losses(report Report) []usage.Span {
	var lost []usage.Span
	for _, loss := range s.replay.Memory().Losses.Between(s.replay.Cluster(), report.From, report.To) {
		lost = append(lost, usage.Span{From: loss.From, Until: loss.Until})
	}
	return lost
}

func (s *scanner) decide(ctx context.Context, b batch) error {
	s.tally.note(b.faults)
	room := make([]pipeline.Decided, 1)
	for _, a := range b.alerts {
		decided, err := s.replay.NextInto(ctx, a, room)
		if err != nil {
			return err
		}
		for i := range decided {
			d := &decided[i]
			first := d.Alert.Key == a.Key && i == 0
			s.tally.add(d, first)
			if first {
				s.indexer.add(d)
			}
			if s.onDecision == nil || d.Decision.Action < escalation.Notify {
				continue
			}
			if err := s.onDecision(decisionOf(d)); err != nil {
				return err
			}
		}
	}
	return nil
}

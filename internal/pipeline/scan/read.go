package scan

import (
	"errors"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
	"custom-vault/internal/wazuh/recorded"
)

// atOnce is how many lines are parsed while those before are decided on.
const atOnce = 256

// lowestLevel is that of the least alert that Wazuh writes by default.
const lowestLevel = 3

var (
	errNoRecord = errors.New("the line is damaged: it ends like an audit record, and does not begin like one")
	errNoTime   = errors.New("neither the record nor a line before it has a time as Vault writes it (RFC 3339)")
)

// batch is alerts in their order.
type batch struct {
	alerts []*alert.Alert
	faults []recorded.Fault
}

// parser makes alerts of lines: of an audit record the one that Wazuh would have made.
type parser struct {
	matcher *detection.Matcher
	record  alert.LogLine
	overlap *overlap // nil for one file
}

func (p *parser) parse(lines []recorded.Line) batch {
	b := batch{alerts: make([]*alert.Alert, 0, len(lines))}
	for i := range lines {
		if err := p.add(&b, &lines[i]); err != nil && !errors.Is(err, alert.ErrNotVault) {
			b.faults = append(b.faults, lines[i].Fault(err))
		}
	}
	return b
}

func (p *parser) add(b *batch, line *recorded.Line) error {
	switch {
	case !line.Record:
		a, err := alert.Parse(line.Text)
		if err == nil && !p.overlap.isSecondCopy(a.Record, false) {
			b.alerts = append(b.alerts, a)
		}
		return err
	case !p.record.Read(line.Text):
		return errNoRecord
	case line.At.IsZero():
		return errNoTime
	}
	for more := true; more; more = p.record.Read(p.record.Behind()) {
		if rule := p.matcher.Match(&p.record); rule.Level >= lowestLevel {
			a := p.record.Alert(rule, line.At)
			a.Agent, a.Location = alert.Agent{ID: "000", Name: "scan"}, "audit log" // rotated files and nodes are one log
			if !p.overlap.isSecondCopy(a.Record, true) {
				b.alerts = append(b.alerts, a)
			}
		}
	}
	return nil
}

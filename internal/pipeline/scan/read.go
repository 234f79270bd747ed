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
	errNoTime   = errors.New("neither the record nor a line before it has a time")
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
}

func (p *parser) parse(lines []recorded.Line) batch {
	b := batch{alerts: make([]*alert.Alert, 0, len(lines))}
	for i := range lines {
		switch a, err := p.alertOf(&lines[i]); {
		case err == nil:
			b.alerts = append(b.alerts, a)
		case !errors.Is(err, alert.ErrNotVault):
			b.faults = append(b.faults, lines[i].Fault(err))
		}
	}
	return b
}

func (p *parser) alertOf(line *recorded.Line) (*alert.Alert, error) {
	switch {
	case !line.Record:
		return alert.Parse(line.Text)
	case !p.record.Read(line.Text):
		return nil, errNoRecord
	case line.At.IsZero():
		return nil, errNoTime
	}
	rule := p.matcher.Match(&p.record)
	if rule.Level < lowestLevel {
		return nil, alert.ErrNotVault
	}
	a := p.record.Alert(rule, line.At)
	a.Agent, a.Location = alert.Agent{ID: "000", Name: "scan"}, "audit log" // rotated files and nodes are one log
	return a, nil
}

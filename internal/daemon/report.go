package daemon

import (
	"github.com/sirupsen/logrus"

	"custom-vault/internal/notify/publish"
	"custom-vault/internal/platform/report"
)

// reporter passes on what happened to a log, and where a daemon runs to its monitor.
func (s *sharedState) reporter(log logrus.FieldLogger) report.Func {
	return func(what any) {
		logTo(log, what)
		if s.monitor != nil {
			s.monitor.Report(what)
		}
	}
}

func (inst *instance) report(what any) { inst.reporter(inst.log)(what) }

var logLevels = map[report.Level]logrus.Level{report.Info: logrus.InfoLevel, report.Warning: logrus.WarnLevel, report.Error: logrus.ErrorLevel}

// logTo writes a line about what happened, where it is worth one.
func logTo(log logrus.FieldLogger, what any) {
	logged, ok := what.(report.Logged)
	if !ok {
		return
	}
	e := logged.Entry()
	if e.Text == "" {
		return
	}
	line := log.WithFields(logrus.Fields(e.Fields))
	if e.Err != nil {
		line = line.WithError(e.Err)
	}
	line.Log(logLevels[e.Level], e.Text)
}

// Report is a report.Func. It feeds the metrics, and the heartbeats of the publishers.
func (m *monitor) Report(what any) {
	m.Metrics.Report(what)
	switch what := what.(type) {
	case publish.Heartbeat:
		m.noteContact(what.To, false)
	case publish.Sent:
		m.noteContact(what.To, true)
	case publish.GivenUp:
		m.publisherGoesOn(what.To)
	case publish.Refused:
		m.publisherGoesOn(what.To)
	case publish.Accepted:
		m.publisherGoesOn(what.To)
	case publish.OutboxFailed:
		m.publisherGoesOn(what.To)
	}
}

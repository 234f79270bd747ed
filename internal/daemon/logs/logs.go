// Package logs makes the daemon's log, and writes reports into it.
package logs

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/sirupsen/logrus"
	"golang.org/x/sys/unix"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
)

// New returns the log of the daemon: to stderr, and to the file of the configuration. A file that cannot be written is
// no reason not to guard a Vault: it is said, and stderr remains. Close ends the file.
func New(cfg config.Config, stderr io.Writer) (log *logrus.Logger, closeLog func() error) {
	log = Warnings(stderr)
	log.AddHook(coded{})
	log.SetLevel(levels[cfg.Log.Level])
	if cfg.Log.Format == "json" {
		log.SetFormatter(new(visibleFormat))
	}
	path := cfg.LogFile()
	if path == "" {
		return log, func() error { return nil }
	}
	file, err := openLog(path)
	if err != nil {
		log.WithError(err).Warn("log: the log file cannot be written; the log goes to stderr only")
		return log, func() error { return nil }
	}
	log.SetOutput(io.MultiWriter(stderr, file))
	return log, file.Close
}

// Reopen opens a log anew: as it is configured now, and after a rotation under its new name. It returns what closes it from now on.
func Reopen(log *logrus.Logger, cfg config.Config, stderr io.Writer, closeOld func() error) (closeLog func() error) {
	fresh, closeFresh := New(cfg, stderr)
	log.SetLevel(fresh.GetLevel())
	log.SetFormatter(fresh.Formatter)
	log.SetOutput(fresh.Out)
	if err := closeOld(); err != nil {
		log.WithError(err).Warn("log: the old log file could not be closed")
	}
	return closeFresh
}

// Library takes what Go's libraries log by themselves. net/http quotes what a server sends behind its answer, and a
// server may repeat our token there.
type Library struct{ To io.Writer }

func (l Library) Write(line []byte) (int, error) {
	text, _, _ := strings.Cut(strings.TrimSpace(string(line)), ` starting with "`)
	_, err := fmt.Fprintln(l.To, text)
	return len(line), err
}

// Warnings is the log of a command that does one thing: warnings, for the person at the terminal.
func Warnings(stderr io.Writer) *logrus.Logger {
	log := logrus.New()
	log.SetOutput(stderr)
	log.SetLevel(logrus.WarnLevel)
	log.SetFormatter(&logrus.TextFormatter{DisableColors: true, FullTimestamp: true})
	return log
}

var levels = map[string]logrus.Level{
	"error": logrus.ErrorLevel, "warning": logrus.WarnLevel, "info": logrus.InfoLevel, "debug": logrus.DebugLevel,
}

// openLog appends to a regular file only: a FIFO would hold the daemon up, and a symbolic link could point anywhere.
func openLog(path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0o640)
	if err != nil {
		return nil, fmt.Errorf("open log file: %w", err)
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return nil, errors.Join(fmt.Errorf("log file %s is not a regular file", path), err, file.Close())
	}
	return file, nil
}

// visibleFormat is logrus's JSON format with nothing hidden in it. Its text format quotes by itself.
type visibleFormat struct{ logrus.JSONFormatter }

// Format implements logrus.Formatter.
func (f *visibleFormat) Format(entry *logrus.Entry) ([]byte, error) {
	line, err := f.JSONFormatter.Format(entry)
	return display.VisibleJSON(line), err
}

// coded gives each warning and error a code that enrich texts explains.
type coded struct{}

func (coded) Levels() []logrus.Level { return []logrus.Level{logrus.ErrorLevel, logrus.WarnLevel} }

func (coded) Fire(entry *logrus.Entry) error {
	entry.Message = catalog.WithLogCode(entry.Message)
	return nil
}

var logLevels = map[report.Level]logrus.Level{report.Info: logrus.InfoLevel, report.Warning: logrus.WarnLevel,
	report.Error: logrus.ErrorLevel}

// Write writes a line about what happened, where it is worth one.
func Write(log logrus.FieldLogger, what any) {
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

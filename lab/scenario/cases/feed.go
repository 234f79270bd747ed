package cases

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/pause"
)

// feed writes lines where an agent collects them, or straight into one of the daemon's two ways in.
type feed struct {
	File     string `yaml:"feed"`
	Output   string `yaml:"output_of"`
	Only     spans  `yaml:"only"`
	Agent    Word   `yaml:"agent"`
	Location string `yaml:"location"`
	Into     string `yaml:"into"`
	Age      Age    `yaml:"age"`
	Pace     Pace   `yaml:"pace"`
}

// Where lines can go without an agent.
const (
	intoAlerts  = "alerts.json"
	intoJournal = "journal"
)

// Age is how old the newest line of a file is when it is fed.
type Age struct {
	asWritten bool
	old       time.Duration
}

const asWritten = "as written"

// UnmarshalYAML reads a duration, or "as written".
func (a *Age) UnmarshalYAML(node ast.Node) error {
	text, err := scalar(node)
	if a.asWritten = text == asWritten; err != nil || a.asWritten {
		return err
	}
	a.old, err = duration(node, text)
	return err
}

// Pace is the time between lines.
type Pace struct {
	asWritten bool
	between   time.Duration
}

// UnmarshalYAML reads a duration, or "as written".
func (p *Pace) UnmarshalYAML(node ast.Node) error {
	text, err := scalar(node)
	if p.asWritten = text == asWritten; err != nil || p.asWritten {
		return err
	}
	p.between, err = duration(node, text)
	return err
}

func duration(node ast.Node, text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil {
		return 0, at(node, "%q is no duration such as 500ms, 30s or 11m", text)
	}
	return d, nil
}

// fed is a line that an agent was given.
type fed struct {
	file            string
	number          int
	agent, location string
	text            string
	alert           string // the id of an alert that went past analysisd
}

func (f *feed) agent() string {
	if f.Agent == "" {
		return site.Agent
	}
	return string(f.Agent)
}

func (f *feed) location() string {
	if f.Location == "" {
		return site.AuditLocation
	}
	return f.Location
}

func (f *feed) do(ctx context.Context, p *stage) error {
	lines, err := f.read(ctx, p)
	if err != nil {
		return err
	}
	if hasQueues := len(p.c.Logcollector) > 0; hasQueues && f.Into == "" && f.Pace == (Pace{}) {
		return f.flood(ctx, p, lines)
	}
	write, err := f.writer(p)
	if err != nil {
		return err
	}
	defer p.clock.set(time.Time{})
	for i, line := range lines {
		if i > 0 && f.Pace.between > 0 && !pause.For(ctx, f.Pace.between) {
			return ctx.Err()
		}
		if f.Pace.asWritten {
			if t, ok := timeOf(line.text, p.now().Year()); ok {
				p.clock.set(t)
			}
		}
		if err := write(line); err != nil {
			return fmt.Errorf("feed %s:%d: %w", line.file, line.number, err)
		}
		if f.Pace != (Pace{}) {
			if err := p.Judged(ctx); err != nil {
				return err
			}
		}
	}
	return p.Judged(ctx)
}

// flood appends all lines with one write. What an agent's queue drops depends on how many lines one poll finds.
func (f *feed) flood(ctx context.Context, p *stage, lines []fed) error {
	texts := make([]string, len(lines))
	for i, line := range lines {
		texts[i] = line.text
	}
	p.fed = append(p.fed, lines...)
	write := appendTo(p.collected(f.agent(), f.location()))
	if err := write(fed{text: strings.Join(texts, "\n")}); err != nil {
		return fmt.Errorf("feed %s: %w", f.File, err)
	}
	return p.Judged(ctx)
}

// read gives the lines with the accessors of the real Vault in them, and their times moved.
func (f *feed) read(ctx context.Context, p *stage) ([]fed, error) {
	text, err := f.text(ctx, p)
	if err != nil {
		return nil, err
	}
	var lines []fed
	for i, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n") {
		if comment.MatchString(line) || len(f.Only) > 0 && !f.Only.include(i+1) {
			continue
		}
		lines = append(lines, fed{file: f.File, number: i + 1, agent: f.agent(), location: f.location(), text: p.real(line)})
	}
	if len(lines) == 0 {
		return nil, fmt.Errorf("feed %s: there is no line in it", f.File)
	}
	f.move(lines, p.now())
	return lines, nil
}

// comment is a line for people, which is not fed.
var comment = regexp.MustCompile(`^##( |$)`)

// text is the file's, or what a program prints.
func (f *feed) text(ctx context.Context, p *stage) (string, error) {
	if f.Output == "" {
		text, err := os.ReadFile(filepath.Join(p.c.dir, f.File))
		return string(text), err
	}
	cmd := exec.CommandContext(ctx, "sh", "-c", f.Output)
	cmd.Dir = p.c.dir
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("run %s: %w", f.Output, err)
	}
	return string(out), nil
}

// move moves all times by the same amount, so that the newest line is as old as it has to be.
func (f *feed) move(lines []fed, now time.Time) {
	texts := make([]string, len(lines))
	for i, line := range lines {
		texts[i] = line.text
	}
	var newest time.Time
	year := yearOf(texts, now)
	for _, text := range texts {
		if t, ok := timeOf(text, year); ok && t.After(newest) {
			newest = t
		}
	}
	if newest.IsZero() || f.Age.asWritten {
		return
	}
	by := now.Add(-f.Age.old).Sub(newest)
	for i := range lines {
		lines[i].text = moved(lines[i].text, by, year)
	}
}

// writer says where the lines go.
func (f *feed) writer(p *stage) (func(fed) error, error) {
	var write func(fed) error
	switch {
	case f.Into == "":
		write = appendTo(p.collected(f.agent(), f.location()))
	case f.Into == intoAlerts:
		write = func(line fed) error { return p.Manager.Alerts().Append([]byte(line.text), p.now()) }
	case f.Into == intoJournal:
		write = appendTo(filepath.Join(p.Journal(), p.now().UTC().Format("2006010215")+".jsonl"))
	case strings.HasPrefix(f.Into, intoJournal+"/"):
		write = appendTo(filepath.Join(p.Journal(), filepath.Base(f.Into)))
	default:
		return nil, fmt.Errorf("feed %s: into can be %s, %s or %s/FILE", f.File, intoAlerts, intoJournal, intoJournal)
	}
	return func(line fed) error {
		if f.Into != "" {
			line.alert = gjson.Get(line.text, "id").String()
		}
		p.fed = append(p.fed, line)
		return write(line)
	}, nil
}

// appendTo writes as Vault and syslog do: one line at once, behind all others.
func appendTo(path string) func(fed) error {
	return func(line fed) error {
		file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640)
		if err != nil {
			return err
		}
		_, err = file.Write(append(bytes.Clone([]byte(line.text)), '\n'))
		return errors.Join(err, file.Close())
	}
}

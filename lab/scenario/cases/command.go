package cases

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/tidwall/gjson"
)

// command runs a command of enrich beside the daemon.
type command struct {
	Run       string `yaml:"run"`
	Exit      *int   `yaml:"exit"`
	Says      Words  `yaml:"says"`
	NeverSays Words  `yaml:"never_says"`
	Retry     bool   `yaml:"retry"`
}

// retryFor is how long a command with retry is run again until it says what it has to.
const retryFor = time.Minute

func (c *command) do(ctx context.Context, p *stage) error {
	args := strings.Fields(c.Run)
	if len(args) < 2 || args[0] != "enrich" {
		return fmt.Errorf("run %q: it begins with enrich, and names a command", c.Run)
	}
	for i, arg := range args {
		var err error
		if args[i], err = p.argument(ctx, arg); err != nil {
			return err
		}
	}
	out, err := p.Service.Run(ctx, args[1:]...)
	for began := time.Now(); c.Retry && err == nil && !c.Says.in(out.Stdout+out.Stderr) && time.Since(began) < retryFor; {
		time.Sleep(250 * time.Millisecond)
		out, err = p.Service.Run(ctx, args[1:]...)
	}
	if err != nil {
		return err
	}
	text := strings.TrimSpace(out.Stdout + out.Stderr)
	if c.Exit != nil && out.Code != *c.Exit {
		p.said = append(p.said, fmt.Sprintf("%s: expected exit code %d, got %d:\n%s", c.Run, *c.Exit, out.Code, indented(text)))
	}
	if !c.Says.in(text) || !c.NeverSays.notIn(text) {
		p.said = append(p.said, fmt.Sprintf("%s: expected %q and never %q, got:\n%s", c.Run, c.Says, c.NeverSays, indented(text)))
	}
	return nil
}

func indented(text string) string { return "    " + strings.ReplaceAll(text, "\n", "\n    ") }

// alertOf is the argument that stands for a file with the newest alert of a rule.
var alertOf = regexp.MustCompile(`^\{alert:(\d+)\}$`)

// argument is what stands for one: the name of a file of the case for a copy with its times moved, {alert:RULE} for a
// file with the newest alert of that rule that is not about the product's own tokens, and the accessors of the case for
// those of the real Vault.
func (p *stage) argument(ctx context.Context, arg string) (string, error) {
	if m := alertOf.FindStringSubmatch(arg); m != nil {
		return p.alertFile(m[1])
	}
	if _, err := os.Stat(filepath.Join(p.c.dir, arg)); err == nil && arg == filepath.Base(arg) {
		return p.input(ctx, arg)
	}
	return p.real(arg), nil
}

func (p *stage) alertFile(rule string) (string, error) {
	var newest gjson.Result
	for _, event := range p.All() {
		ours := event.Alert.Get("data.auth.accessor").String()
		if event.Rule() == rule && ours != p.Story.Lookup.Accessor && ours != p.Story.Seal.Accessor {
			newest = event.Alert
		}
	}
	if !newest.Exists() {
		return "", fmt.Errorf("there is no alert of rule %s yet", rule)
	}
	path := p.Path("alert-" + rule + ".json")
	return path, os.WriteFile(path, []byte(newest.Raw+"\n"), 0o600)
}

// daemon starts, stops, kills or reloads the daemon.
type daemon struct {
	Do   string `yaml:"daemon"`
	Exit *int   `yaml:"exit"` // it must not start, and end with this code
	Says Words  `yaml:"says"`
}

func (d *daemon) do(ctx context.Context, p *stage) error {
	switch d.Do {
	case "stop":
		return p.Daemon.Stop()
	case "kill":
		return p.Daemon.Kill()
	case "start":
		return d.start(ctx, p)
	case "restart":
		return errors.Join(p.Daemon.Stop(), p.Daemon.Start(ctx))
	case "reload":
		return p.Daemon.Reload(ctx)
	}
	return unknownWord("daemon", d.Do, "start", "stop", "kill", "restart", "reload")
}

func (d *daemon) start(ctx context.Context, p *stage) error {
	err := p.Daemon.Start(ctx)
	if d.Exit == nil {
		return err
	}
	if words := p.Daemon.LastWords(); err == nil || !strings.HasPrefix(words, fmt.Sprintf("exit status %d:", *d.Exit)) || !d.Says.in(words) {
		p.said = append(p.said, fmt.Sprintf("daemon start: expected that it ends with code %d and says %q, got:\n%s", *d.Exit, d.Says, indented(words)))
	}
	return nil
}

func unknownWord(key, word string, known ...string) error {
	return fmt.Errorf("%s %q: it can be %s; %s", key, word, strings.Join(known, ", "), nearest(word, known))
}

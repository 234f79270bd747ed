// Command storyalerts writes the alerts that a recorded story leads to, as lines of alerts.json: with the lab's
// analysisd, and each at the story's time.
package main

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"custom-vault/lab/scenario/recorded"
	"custom-vault/lab/wazuh/analysisd"
	"custom-vault/lab/wazuh/engine"
)

const usage = `usage: storyalerts [-hashed] [-wazuh5] PACK STORY

PACK is a folder with decoders/ and rules/, such as ossec-snippets. STORY is a folder as
lab/scenario/recorded/README.md describes it, or - for lines on stdin, each a time (RFC 3339),
a blank, and a message for analysisd's queue.
`

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run returns the exit code: 0 done, 1 failed, 2 wrong usage.
func run(args []string, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("storyalerts", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Usage = func() { _, _ = io.WriteString(stderr, usage) }
	hashed := flags.Bool("hashed", false, "read the log of the audit device that hashes accessors")
	wazuh5 := flags.Bool("wazuh5", false, "write the file of Wazuh 5's engine instead")
	if err := flags.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			return 0
		}
		return 2
	}
	if flags.NArg() != 2 {
		flags.Usage()
		return 2
	}
	rules, log, err := analysisd.Load(analysisd.Sources{
		Files: os.DirFS(flags.Arg(0)), DecoderDirs: []string{"decoders"}, RuleDirs: []string{"rules"}, Stock: true,
	})
	if err != nil {
		err = fmt.Errorf("load the pack: %w: %s", err, strings.Join(log, "; "))
	} else if *wazuh5 {
		err = throughEngine(stdout, flags.Arg(0), flags.Arg(1), *hashed)
	} else if flags.Arg(1) == "-" {
		err = fromFrames(stdout, rules, os.Stdin)
	} else {
		err = recorded.Alerts(stdout, rules, flags.Arg(1), *hashed)
	}
	if err != nil {
		_, _ = fmt.Fprintln(stderr, "storyalerts:", err)
		return 1
	}
	return 0
}

func throughEngine(w io.Writer, pack, story string, hashed bool) error {
	policy, err := engine.LoadPolicy(os.DirFS(filepath.Join(pack, "wazuh5")))
	if err != nil {
		return err
	}
	return recorded.EngineEvents(w, policy, story, hashed)
}

func fromFrames(w io.Writer, rules *analysisd.Ruleset, frames io.Reader) error {
	manager, lines := analysisd.NewEngine(rules, analysisd.Options{NoArchive: true}), bufio.NewScanner(frames)
	for lines.Buffer(nil, 1<<20); lines.Scan(); {
		stamp, frame, _ := strings.Cut(lines.Text(), " ")
		at, err := time.Parse(time.RFC3339, stamp)
		if err != nil {
			return err
		}
		if alert := manager.Process([]byte(frame), at).Alert; len(alert) > 0 {
			if _, err := fmt.Fprintf(w, "%s\n", alert); err != nil {
				return err
			}
		}
	}
	return lines.Err()
}

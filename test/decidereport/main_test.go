package main

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const stories = "../../lab/scenario/recorded/testdata"

// alertsProgram builds the lab's program that makes alerts of a story.
func alertsProgram(t *testing.T) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "storyalerts")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", program, "./cmd/storyalerts")
	build.Dir = "../../lab"
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}

// The stories of the project are played with alerts of the lab's analysisd and of the pack as it is.
func TestReport(t *testing.T) {
	t.Parallel()
	program := alertsProgram(t)
	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"the default rules":                        {nil, "breach: reached 17 of 17\nbreach: over 0\nbenign: over 0 of 16\nabuse: over 0 of 8\n"},
		"the default rules, with hashed accessors": {[]string{"-hashed", "-case", "stolen*,late*,forged-by-syslog"}, "breach: reached 1 of 1\nbreach: over 0\nbenign: over 0 of 1\nabuse: over 0 of 1\n"},
		"a week of history needs no declarations": {
			[]string{"-undeclared", "-case", "audit-device-then*,four*,iac*,insider*,new-service*,snapshot*"},
			"breach: reached 3 of 3\nbreach: over 0\nbenign: over 0 of 3\n",
		},
		"the article's rules seal for ten requests":      {[]string{"-rules", "article", "-case", "stolen*"}, "breach: over 1\n"},
		"ten reads that were minutes apart are no burst": {[]string{"-rules", "article", "-case", "late*"}, "next is seal: refuted"},
		"innocent people cause no mail": {
			[]string{"-noise", "300", "-article", "../../lab/snippets/testdata/article", "-case", "late*,planned*"}, "level 12 or more outside the bounds: 0\n",
		},
	} {
		var stdout, stderr bytes.Buffer
		code := run(t.Context(), append([]string{"-cases", stories, "-alerts", program, "-pack", "../../ossec-snippets"}, c.args...), &stdout, &stderr)
		if code != 0 || !strings.Contains(stdout.String(), c.want) {
			t.Errorf("%s: exit code %d: %s%s", name, code, stdout.String(), stderr.String())
		}
	}
}

// Whoever knows the rules writes his records differently. make duel plays all stories; here each mutator has one.
func TestDuel(t *testing.T) {
	t.Parallel()
	var stdout, stderr bytes.Buffer
	code := run(t.Context(), []string{
		"-cases", stories, "-alerts", alertsProgram(t), "-pack", "../../ossec-snippets", "-duel", "7", "-few", "1",
		"-case", "stolen*,batch*,delayed*,late*,planned*,root*",
	}, &stdout, &stderr)
	lines := strings.Split(strings.TrimSpace(stdout.String()), "\n")
	var reached, breaches, over, others int
	_, err := fmt.Sscanf(lines[len(lines)-1], "breach: reached %d of %d under mutation; benign and abuse: over %d of %d", &reached, &breaches, &over, &others)
	if err != nil || code != 0 || reached < breaches || breaches == 0 || over > 0 || others == 0 {
		t.Errorf("exit code %d, %v: %s%s", code, err, stdout.String(), stderr.String())
	}
}

// make parity does the same with weeks of a company.
func TestTheDaemonDecidesAsAScan(t *testing.T) {
	t.Parallel()
	program := alertsProgram(t)
	for story, want := range map[string]int{
		"insider-list-then-read": 0, "batch-token-exfiltration": 0, "break-glass-root-child": 0,
		"hidden-behind-headers": 1, // Wazuh sees a part of these records, and a scan all
	} {
		var out bytes.Buffer
		args := []string{"-parity", filepath.Join(stories, story), "-alerts", program, "-pack", "../../ossec-snippets"}
		if code := run(t.Context(), args, &out, &out); code != want {
			t.Errorf("%s: exit code %d: %s", story, code, out.String())
		}
		if story == "insider-list-then-read" && run(t.Context(), append(args, "-busy"), &out, &out) != 0 {
			t.Errorf("%s, with the profile for busy sites: %s", story, out.String())
		}
	}
}

func TestARestartChangesNoDecision(t *testing.T) {
	t.Parallel()
	program := alertsProgram(t)
	for _, story := range []string{"insider-list-then-read", "break-glass-root-child", "batch-token-exfiltration"} {
		for _, seed := range []string{"1", "2"} {
			var out bytes.Buffer
			args := []string{"-parity", filepath.Join(stories, story), "-restart", seed, "-alerts", program, "-pack", "../../ossec-snippets"}
			if code := run(t.Context(), args, &out, &out); code != 0 {
				t.Errorf("%s: exit code %d: %s", story, code, out.String())
			}
		}
	}
}

func TestWazuh5DecidesAsWazuh4(t *testing.T) {
	t.Parallel()
	program := alertsProgram(t)
	for _, story := range []string{"insider-list-then-read", "break-glass-root-child"} {
		var out bytes.Buffer
		args := []string{"-parity", filepath.Join(stories, story), "-restart", "1", "-alerts", program, "-pack", "../../ossec-snippets"}
		if code := run(t.Context(), append(args, "-wazuh5"), &out, &out); code != 0 {
			t.Errorf("%s: exit code %d: %s", story, code, out.String())
		}
	}
}

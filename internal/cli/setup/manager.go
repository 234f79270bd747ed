package setup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuh/ossecconf"
)

// notInstalled says what of custom-vault a manager lacks. With the blocks in ossec.conf and without the program,
// integratord would hand alerts to nobody.
func notInstalled(m manager.Manager) error {
	if m.Is5 {
		return nil
	}
	hook := filepath.Join(m.Home, "integrations", "custom-vault")
	switch _, err := os.Stat(hook); {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("custom-vault is not installed on this manager: %s is missing", hook)
	case err == nil && !m.Rules.There:
		return fmt.Errorf("the rules of custom-vault are not on this manager: run enrich ruleset install --home %s", m.Home)
	default:
		return err
	}
}

// found is what setup has found out, in a few sentences.
func found(m manager.Manager) string {
	var out strings.Builder
	fmt.Fprintf(&out, "Found a Wazuh manager%s in %s, with %s.\n", strings.TrimSuffix(" "+m.Version, " "), m.Home, display.Count(len(m.Agents), "agent"))
	if m.Is5 {
		return out.String() + "Support for Wazuh 5 is a preview. In a cluster, run enrich setup on each manager.\n"
	}
	if m.Cluster.Name != "" || m.Cluster.Node != "" {
		fmt.Fprintf(&out, "It is the %s %s of the Wazuh cluster %s. Run enrich setup on each node: Wazuh does not copy ossec.conf to the others.\n",
			m.Cluster.Role, m.Cluster.Node, m.Cluster.Name)
	}
	if level := m.LowestLevel(); level > requestLevel {
		fmt.Fprintf(&out, "WARNING: it writes only alerts from level %d on, and requests to Vault have level %d: custom-vault does not see them. Set <log_alert_level> in %s to %d.\n",
			level, requestLevel, m.ConfFile(), requestLevel)
	}
	for _, clash := range m.Rules.Clashes {
		if clash.File == filepath.Base(articleRules) {
			continue // the plan removes it
		}
		fmt.Fprintf(&out, "WARNING: %s. docs/detections.md says how to give the rules of custom-vault other ids.\n", clash)
	}
	return out.String()
}

// articleRules is the file into which Wazuh's article about Vault puts its rules.
const articleRules = "etc/rules/vault_audit.xml"

// sealsByRule reports whether Wazuh runs vault-seal by itself, as the article sets it up.
func sealsByRule(conf *ossecconf.File) bool {
	return slices.ContainsFunc(conf.Blocks("active-response"), func(block *ossecconf.Element) bool {
		return strings.TrimSpace(block.Value("command")) == "vault-seal" && block.Value("disabled") != "yes" &&
			block.Value("rules_id")+block.Value("rules_group")+block.Value("level") != ""
	})
}

// requestLevel is the level of an ordinary request to Vault (docs/detections.md).
const requestLevel = 3

// secrets are elements of ossec.conf whose text nobody may see.
var secrets = regexp.MustCompile(`(?i)(<\w*(key|url|password|pass|secret|token|options)>)[^<]+`)

func withoutSecrets(text []byte) []byte { return secrets.ReplaceAll(text, []byte("${1}(secret)")) }

// jobList is the list of declared jobs for Wazuh; empty where there is none that Wazuh could know.
func jobList(cfg config.Config) string {
	var jobs []manager.Job
	for _, job := range cfg.Declared.Jobs {
		jobs = append(jobs, manager.Job{Name: job.Name, Entity: string(job.Entity)})
	}
	list, _ := manager.JobListOf(jobs) // enrich ruleset list names the others
	return list
}

// managerFiles are the files of Wazuh that setup changes. A list of declared jobs has to be there before ossec.conf
// names it.
func managerFiles(ctx context.Context, m manager.Manager, list string) ([]changeset.Change, error) {
	var changes []changeset.Change
	for _, name := range []string{"etc/decoders/vault_decoder.xml", articleRules} {
		changes = append(changes, changeset.Change{
			Thing: changeset.File(filepath.Join(m.Home, name)), Want: changeset.Exactly(changeset.State{}),
			About: "This file is from Wazuh's article about Vault. Wazuh loads it first, and then ignores the files of custom-vault as duplicates.",
		})
	}
	about := "Wazuh passes Vault alerts to custom-vault, and registers the command that seals Vault. Wazuh never runs it on its own."
	if sealsByRule(m.Conf) {
		about += " THE AUTOMATIC SEAL OF WAZUH'S ARTICLE IS GONE after this. To arm custom-vault, read docs/arm.md."
	}
	if !m.WritesAlerts() {
		about += " Wazuh writes alerts.json, which is switched off now."
	}
	if list != "" {
		lists, err := placeAt(ctx, filepath.Join(m.Home, filepath.Dir(manager.JobList)))
		if err != nil {
			return nil, err
		}
		jobs := lists.file(filepath.Base(manager.JobList), []byte(list), 0o660)
		jobs.About = "Wazuh's rules use it to recognise allowlisted jobs. enrich ruleset install adds the rules for them."
		changes = append(changes, jobs)
	}
	return append(changes, changeset.Change{
		Thing: changeset.File(m.ConfFile()), About: about, Hide: withoutSecrets,
		Want: func(now changeset.State) (changeset.State, error) {
			path := ""
			if list != "" {
				path = manager.JobList
			}
			text, err := ossecconf.ForManager(now.Text, path)
			now.Text = text
			return now, err
		},
	}), nil
}

// How long Wazuh may take to load all of its rules, and to restart.
const (
	checkTime   = time.Minute
	restartTime = 5 * time.Minute
)

// accepts asks Wazuh whether it would start with its configuration and rules as they are now.
func accepts(ctx context.Context, m manager.Manager) error {
	return run(ctx, checkTime, filepath.Join(m.Home, "bin", "wazuh-analysisd"), "-t")
}

// units are the places of the manager's unit, as its packages bring it.
var units = []string{"/etc/systemd/system/wazuh-manager.service", "/usr/lib/systemd/system/wazuh-manager.service", "/lib/systemd/system/wazuh-manager.service"}

// restarts is the command that restarts a manager: systemd's where systemd has started it, else Wazuh's own.
func restarts(m manager.Manager) []string {
	control := m.ControlScript()
	if exists(systemdRuns) {
		for _, unit := range units {
			if text, err := os.ReadFile(unit); err == nil && bytes.Contains(text, []byte(control+" start")) {
				return []string{"systemctl", "restart", "wazuh-manager"}
			}
		}
	}
	return []string{control, "restart"}
}

// systemdRuns exists on a machine that systemd has booted (sd_booted(3)).
const systemdRuns = "/run/systemd/system"

// starts are the commands that start the daemon with its new configuration; nil if no unit would use that.
func (s *Setup) starts() [][]string {
	if !exists(systemdRuns) || s.Config != "/etc/custom-vault/config.yml" {
		return nil
	}
	return [][]string{{"systemctl", "enable", "custom-vault"}, {"systemctl", "restart", "custom-vault"}}
}

// lastWords is how much is shown of what a program has said before it failed, in bytes.
const lastWords = 2000

func run(ctx context.Context, most time.Duration, command ...string) error {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	// Wazuh's daemons would keep the administrator's token in their environment, and hand it to each integration.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "VAULT_") || strings.HasPrefix(variable, workerMark)
	})
	cmd.WaitDelay = time.Second // a daemon that it has started may keep its output open
	said, err := cmd.CombinedOutput()
	if err == nil || errors.Is(err, exec.ErrWaitDelay) {
		return nil
	}
	if ctx.Err() != nil {
		err = fmt.Errorf("it was stopped, after %s at the most", most)
	}
	said = bytes.TrimSpace(said[max(0, len(said)-lastWords):])
	return fmt.Errorf("%s: %w\n%s", strings.Join(command, " "), err, said)
}

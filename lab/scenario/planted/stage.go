// Package planted breaks an installation in one way after the other, from outside: files, modes, answers of servers,
// clocks. After each fault `enrich check` has to name it first, with what follows from it below; the command that it
// prints is run, and then all has to be well again. It may import the lab, and never the product: that runs as its
// installed binaries.
package planted

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/wazuh/manager"
	"custom-vault/lab/wazuh/serverapi"
)

// Stage is an installation that can be broken and mended.
type Stage struct {
	*service.Service
	shell *shell
	bin   string // in front of the PATH of all commands

	impostor net.Listener // at the address of the node, while a fault wants one
}

// Found is a fault as `enrich check --json` has it.
type Found struct {
	Code     string  `json:"code"`
	Severity string  `json:"severity"`
	Of       string  `json:"of"`
	Text     string  `json:"text"`
	Run      string  `json:"run"`
	Follows  []Found `json:"follows"`
}

// Report is what `enrich check --json` prints.
type Report struct {
	Healthy bool    `json:"healthy"`
	TookMS  int64   `json:"took_ms"`
	Faults  []Found `json:"faults"`
	Unseen  []struct{ Thing, Why string }
}

// Grave are the faults at the top that are no notes.
func (r Report) Grave() (grave []Found) {
	for _, f := range r.Faults {
		if f.Severity == "error" || f.Severity == "warning" {
			grave = append(grave, f)
		}
	}
	return grave
}

// ossecConf is what Wazuh's own package brings, as far as it matters here.
const ossecConf = `<ossec_config>
  <global>
    <jsonout_output>yes</jsonout_output>
    <alerts_log>yes</alerts_log>
    <logall>no</logall>
    <logall_json>no</logall_json>
  </global>

  <alerts>
    <log_alert_level>3</log_alert_level>
  </alerts>

  <ruleset>
    <!-- Default ruleset -->
    <decoder_dir>ruleset/decoders</decoder_dir>
    <rule_dir>ruleset/rules</rule_dir>

    <!-- User-defined ruleset -->
    <decoder_dir>etc/decoders</decoder_dir>
    <rule_dir>etc/rules</rule_dir>
  </ruleset>
</ossec_config>
`

// Start makes an installation on which nothing is wrong, with the daemon running.
func Start(ctx context.Context, dir, repository string) (_ *Stage, err error) {
	s := new(Stage)
	if err := os.Chmod(dir, 0o711); err != nil { // integratord's program goes through it
		return nil, err
	}
	s.Service, err = service.Start(ctx, service.Config{
		Dir: dir, Repository: repository,
		Site: site.Config{Manager: managerConfig(), Installed: func(made *site.Site) error {
			blocks, err := os.ReadFile(filepath.Join(repository, "ossec-snippets", "ossec.conf", "manager.xml"))
			return errors.Join(err, os.WriteFile(filepath.Join(made.ManagerHome(), "etc", "ossec.conf"), []byte(ossecConf+string(blocks)), 0o660),
				os.Mkdir(made.Path("tmp"), 0o700), giveToWazuh(made.Path("tmp"), true))
		}},
		Settings: site.Settings{Rules: "default", Seal: "observe", SealsPerDay: 1, Publish: "all", SeenWithin: time.Minute},
	})
	if err != nil {
		return nil, err
	}
	s.bin = s.Path("commands")
	if s.shell, err = newShell(s.bin, s.obey); err == nil {
		// On a manager enrich finds its configuration by itself.
		script := fmt.Sprintf("#!/bin/sh\nexec '%s' \"$@\" --config '%s'\n", s.Enrich(), s.Path("config.yml"))
		err = errors.Join(scratch.WriteProgram(filepath.Join(s.bin, "enrich"), []byte(script), 0o755), os.Symlink(s.bin, filepath.Join(s.ManagerHome(), "bin")))
	}
	if err == nil {
		err = errors.Join(s.markRunning(), s.giveAll(ctx), s.addSecondDevice(ctx), s.Daemon.Start(ctx), s.save())
	}
	if err != nil {
		return nil, errors.Join(err, s.Stop())
	}
	return s, nil
}

// Agents that only the manager's database knows, and the password of all users of its API.
const (
	neverAgent, oldAgent, forbiddenAgent, hiddenAgent, removedAgent = "002", "003", "004", "005", "006"

	apiPassword = "Aa1!planted-password"
)

func managerConfig() manager.Config {
	may := func(action, further string) serverapi.Policy {
		policy := serverapi.Policy{Name: further, Actions: []string{action}}
		for _, id := range []string{site.Agent, neverAgent, oldAgent, removedAgent, further} {
			policy.Resources = append(policy.Resources, "agent:id:"+id)
		}
		return policy
	}
	return manager.Config{
		Credential: credential(),
		Users:      []serverapi.User{{Name: site.APIUser, Password: apiPassword, Policies: []serverapi.Policy{may("active-response:command", hiddenAgent), may("agent:read", forbiddenAgent)}}},
		OtherAgents: []serverapi.Agent{
			{ID: neverAgent, Name: "never", Status: "never_connected"},
			{ID: oldAgent, Name: "old", Status: "active", Version: "Wazuh v4.1.5"},
			{ID: forbiddenAgent, Name: "forbidden", Status: "active", Version: "Wazuh v4.14.4"},
			{ID: hiddenAgent, Name: "hidden", Status: "active", Version: "Wazuh v4.14.4"},
		},
		API: serverapi.Config{PerMinute: 1 << 20}, // nobody checks as often as the lab
	}
}

func (s *Stage) addSecondDevice(ctx context.Context) error {
	return run("vault audit enable -path=second file file_path=/opt/vault/audit.log")(ctx, s)
}

// Stop ends everything.
func (s *Stage) Stop() error {
	if s.shell != nil {
		s.shell.close()
	}
	return s.Service.Stop()
}

// daemons are those of a manager, each with a file that names its process.
var daemons = []string{"analysisd", "remoted", "execd", "db", "modulesd", "integratord"}

// markRunning writes the files by which the manager's daemons are known. The stand-ins all live in this process.
func (s *Stage) markRunning() error {
	run := filepath.Join(s.ManagerHome(), "var", "run")
	err := os.MkdirAll(run, 0o770)
	for _, name := range daemons {
		path := filepath.Join(run, fmt.Sprintf("wazuh-%s-%d.pid", name, os.Getpid()))
		err = errors.Join(err, os.RemoveAll(path), os.WriteFile(path, []byte(strconv.Itoa(os.Getpid())+"\n"), 0o640))
	}
	return err
}

// Check runs `enrich check` as an operator does.
func (s *Stage) Check(ctx context.Context, canary bool) (Report, error) {
	var report Report
	out, err := s.Run(ctx, "check", "--json", "--canary="+strconv.FormatBool(canary))
	if err != nil {
		return report, err
	}
	if err := json.Unmarshal([]byte(out.Stdout), &report); err != nil {
		return report, fmt.Errorf("enrich check: %w: %s", err, out.Stderr)
	}
	if want := map[bool]int{true: 0, false: 1}[report.Healthy]; out.Code != want && len(report.Unseen) == 0 {
		return report, fmt.Errorf("enrich check ended with %d, want %d", out.Code, want)
	}
	return report, nil
}

// Command runs a command that enrich check has printed. What is installed below / on a manager is below the site's
// folder here.
func (s *Stage) Command(ctx context.Context, command, input string) (string, error) {
	command = strings.ReplaceAll(command, " /usr/", " "+s.Path("manager", "usr")+"/")
	ctx, cancel := context.WithTimeout(ctx, 3*commandTime)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	cmd.WaitDelay = commandTime
	cmd.Env = append(os.Environ(), "PATH="+s.bin+":"+filepath.Dir(s.Enrich())+":"+os.Getenv("PATH"), "EDITOR=edit")
	cmd.Dir, cmd.Stdin = s.Path("manager"), strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return string(out), fmt.Errorf("%s: %w: %s", command, err, out)
	}
	return string(out), nil
}

func (s *Stage) hook() string { return filepath.Join(s.ManagerHome(), "integrations", "custom-vault") }

// wazuh is whom Wazuh's files belong to, where this process may give them away: nobody.
const wazuh = 65534

// credential is whom integratord runs its programs as; nil where that is this process's user.
func credential() *syscall.Credential {
	if os.Geteuid() != 0 {
		return nil
	}
	return &syscall.Credential{Uid: wazuh, Gid: wazuh, Groups: []uint32{wazuh}}
}

// giveToWazuh gives a file to Wazuh's user, or to root and Wazuh's group.
func giveToWazuh(path string, user bool) error {
	if os.Geteuid() != 0 {
		return nil // then all is one user
	}
	if user {
		return os.Chown(path, wazuh, wazuh)
	}
	return os.Chown(path, 0, wazuh)
}

// daemonUser is whom the daemon runs as, where this process is root. Its group is Wazuh's.
const daemonUser = 65533

// giveAll gives the files the owners and modes that they have on a manager, with three users: root, Wazuh's and the
// daemon's. The stand-ins for Wazuh's daemons stay root, so their files get the group from the folders.
func (s *Stage) giveAll(ctx context.Context) error {
	if os.Geteuid() != 0 {
		return nil // then all is one user
	}
	s.Daemon.Credential = &syscall.Credential{Uid: daemonUser, Gid: wazuh}
	_, err := s.Command(ctx, fmt.Sprintf(`set -e; cd ..
chgrp -R %[1]d . && chmod 3771 . && chmod g+w notify.sock && chmod -R g+rX manager vault
chown -R %[2]d state secrets
cd manager/var/ossec
chmod -R o= . && find logs var -type d -exec chmod g+s {} +
chown -R %[1]d logs queue/sockets queue/custom-vault/journal etc/decoders/* etc/rules/* && chown %[1]d etc`, wazuh, daemonUser), "")
	return err
}

// kept are the files that faults change, relative to the site's folder.
var kept = []string{"manager/var/ossec/etc", "manager/var/ossec/integrations", "manager/var/ossec/queue/custom-vault/ruleset.sha256", "secrets", "config.yml"}

// save keeps the files as they are now, and restore puts them back: what a person does who undoes a change.
func (s *Stage) save() error { return s.copyKept(s.Path(), s.Path("saved")) }

func (s *Stage) restore() error { return s.copyKept(s.Path("saved"), s.Path()) }

// keepToken saves a new token in the place of one that is gone for good.
func keepToken(ctx context.Context, s *Stage) error {
	return errors.Join(giveToken(periodic+" -policy=wazuh-lookup")(ctx, s), s.save())
}

func (s *Stage) copyKept(from, to string) error {
	for _, name := range kept {
		target := filepath.Join(to, name)
		if err := errors.Join(os.RemoveAll(target), os.MkdirAll(filepath.Dir(target), 0o755)); err != nil {
			return err
		}
		if out, err := exec.Command("cp", "-a", filepath.Join(from, name), target).CombinedOutput(); err != nil {
			return fmt.Errorf("copy %s: %w: %s", name, err, out)
		}
	}
	return nil
}

// Package container runs the shipped image as Docker and a kubelet would, from the files that enrich setup writes: as the
// image's user, with a read-only root, and with only the mounts that these files name. Vault and PostgreSQL are real, and
// Wazuh is the lab's stand-in. It must never give a container what the files do not, but for /proc, /dev/null and names.
package container

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/manager"
	"custom-vault/lab/wazuh/serverapi"
)

const (
	actTime = 5 * time.Minute
	wazuhID = 999 // user and group in the manager's image
)

// demo is one act. A step that fails ends it: see must.
type demo struct {
	ctx      context.Context
	dir      string
	root     bool // files and processes can have ids of their own
	image    spec
	vault    *vault.Server
	stage    *story.Stage
	manager  *manager.Manager
	cleanups []func()
}

func play(ctx context.Context, archive string, root bool) error {
	syscall.Umask(0o022)
	if !root {
		fmt.Println("Without root all files have the container's own user, so owners and groups are not put to the test.")
	}
	fmt.Println("Docker: a sidecar beside the manager, and Vault on a host")
	if err := act(ctx, archive, root, (*demo).docker); err != nil {
		return err
	}
	fmt.Println("\nKubernetes: a sidecar in a worker's pod with PostgreSQL, and vault-seal in Vault's pod")
	return act(ctx, archive, root, (*demo).kubernetes)
}

func act(ctx context.Context, archive string, root bool, steps func(*demo)) (err error) {
	folder, err := scratch.New("/tmp") // short: it has sockets
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, actTime)
	defer cancel()
	d := &demo{ctx: ctx, dir: folder.Path(), root: root}
	defer func() {
		ended := recover()
		for _, cleanup := range slices.Backward(d.cleanups) {
			cleanup()
		}
		if failed, is := ended.(failure); is {
			err = errors.Join(fmt.Errorf("%w\nthe logs are in %s", failed.error, d.dir), folder.Keep())
		} else if err = folder.Remove(); ended != nil {
			panic(ended)
		}
	}()
	d.must(os.Chmod(d.dir, 0o755))
	d.image = d.unpack(archive)
	steps(d)
	return nil
}

func (d *demo) startVault() {
	var err error
	d.vault, err = vault.Start(d.ctx, vault.Config{Dir: d.path("vault"), Storage: vault.File, Listen: "127.0.0.1:8200", DNSNames: []string{podHost}})
	d.must(err)
	d.cleanups = append(d.cleanups, d.vault.Kill)
	d.must(d.vault.InitAndUnseal(d.ctx))
	d.stage, err = story.Prepare(d.ctx, d.vault, story.Setup{PolicyDir: "ossec-snippets/vault-policies"})
	d.must(err, os.WriteFile(d.path("vault/vault_audit.log"), nil, 0o600))
}

// files is a path in the folder that setup writes.
func (d *demo) files(name string) string { return d.path("custom-vault/" + name) }

func (d *demo) setup(answers ...string) {
	d.run(filepath.Join(d.image.Root, "usr/bin/enrich"), append([]string{"setup", "--print", d.files(""), "--vault-ca", d.vault.CAFile()}, answers...)...)
}

// prepareVault runs vault.sh, and arms the rules of Wazuh's article, which ten reads trip.
func (d *demo) prepareVault() {
	script := exec.CommandContext(d.ctx, "bash", d.files("vault.sh"))
	script.Env = []string{
		"PATH=" + filepath.Dir(os.Getenv("VAULT_BIN")) + ":" + os.Getenv("PATH"), "HOME=" + d.dir, "AUDIT_LOG=" + d.path("vault/vault_audit.log"),
		"VAULT_ADDR=" + d.vault.Address(), "VAULT_CACERT=" + d.vault.CAFile(), "VAULT_TOKEN=" + d.vault.Keys().RootToken,
	}
	d.output(script)
	d.replace(d.files("config/config.yml"), "rules: default\n  seal: observe", "rules: article\n  seal: armed")
	d.say("enrich setup has written the files, and their scripts have prepared Vault and the manager")
}

func (d *demo) logs(audit, server string) []agent.File {
	return []agent.File{
		{Path: d.path("vault/vault_audit.log"), Location: audit},
		{Path: d.vault.LogFile(), Location: server, OutFormat: "$(timestamp) $(hostname) vault: $(log)"},
	}
}

// startManager starts a manager without hook and without a block of ours, whose folders only Wazuh's group may enter.
func (d *demo) startManager(home string, node agent.Config, user serverapi.User) {
	for _, dir := range []string{"etc", "etc/rules", "etc/decoders", "logs", "queue"} {
		d.folder(strings.TrimPrefix(filepath.Join(home, dir), d.dir), fs.ModeSetgid|0o750, wazuhID, wazuhID)
	}
	d.run("bash", d.files("install-rules.sh"), d.files(""), filepath.Join(home, "etc"))
	d.must(os.MkdirAll(filepath.Join(node.Home, "logs"), 0o750))
	cfg := manager.Config{
		Home: home, Rules: manager.Snippets(filepath.Join(home, "etc")), Agents: []agent.Config{node}, AgentPoll: 200 * time.Millisecond,
		Users: []serverapi.User{user}, API: serverapi.Config{Address: "127.0.0.1:55000"},
	}
	if d.root {
		cfg.Credential = &syscall.Credential{Uid: wazuhID, Gid: wazuhID}
	}
	var err error
	d.manager, err = manager.Start(d.ctx, cfg)
	d.must(err)
	d.cleanups = append(d.cleanups, d.manager.Stop)
}

// start runs a container until the act ends, or stop is called.
func (d *demo) start(name string, s spec) (stop func()) {
	d.say("%s starts as %d:%d on a read-only root, with:", strings.Join(s.Args, " "), s.UID, s.GID)
	for _, m := range s.Mounts[len(d.image.Mounts):] {
		d.say("    %s %s", map[bool]string{true: "ro", false: "rw"}[m.ReadOnly], m.To)
	}
	return d.background(name, s.command(d.ctx), syscall.SIGTERM)
}

func (d *demo) probe(port int, path string) {
	d.until("the probe "+path, func() bool {
		answer, err := (&http.Client{Timeout: 5 * time.Second}).Get(fmt.Sprint("http://127.0.0.1:", port, path))
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
	})
	d.say("%s answers 200", path)
}

// exec is a command of enrich with the daemon's user and mounts, as docker exec would run it.
func (d *demo) exec(daemon spec, args ...string) *exec.Cmd {
	daemon.Args = append([]string{daemon.Args[0]}, args...)
	return daemon.command(d.ctx)
}

// enrich shows what such a command says. It has to succeed.
func (d *demo) enrich(daemon spec, args ...string) {
	d.say("$ enrich %s", strings.Join(args, " "))
	for line := range strings.Lines(d.output(d.exec(daemon, args...))) {
		d.say("    %s", strings.TrimRight(line, "\n"))
	}
}

// story is the main job: a check, a drill, and bob's reads, which end in a seal that Vault confirms and Wazuh is told of.
func (d *demo) story(daemon spec) {
	d.probe(9464, "/readyz")
	d.enrich(daemon, "drill", "--yes")
	d.output(d.exec(daemon, "replay", "--report", "/var/lib/custom-vault/state/replay.json", "/var/ossec/logs/alerts/alerts.json")) // for arming
	d.until("a status without a fault", func() bool { return d.exec(daemon, "status").Run() == nil })
	d.enrich(daemon, "check")
	d.say("bob reads a secret again and again")
	if _, err := d.stage.Run(d.ctx, story.Pace{BetweenReads: 40 * time.Millisecond}, nil); !story.CutShort(err) {
		d.must(err)
	}
	d.until("the seal", func() bool { status, err := d.vault.SealStatus(d.ctx); return err == nil && status.Sealed })
	d.say("Vault says: sealed true")
	d.until("Wazuh's alert that names bob, and the one about the seal", func() bool {
		text, _ := os.ReadFile(d.manager.AlertsFile()) // then it has none yet
		events := gjson.GetBytes(text, "..#.data.custom_vault")
		sealed := events.Get(`#(response.state=="sealed").sentence`)
		if !sealed.Exists() || !strings.Contains(events.Get(`#(event=="enriched")#.sentence`).Raw, story.User) {
			return false
		}
		d.say("Wazuh says: %s", sealed.Str)
		return true
	})
}

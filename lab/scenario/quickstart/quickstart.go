// Package quickstart does what docs/quickstart.md says, on the lab's Wazuh and a real Vault: it installs custom-vault,
// runs enrich setup, and sees who read a secret. It may import the lab, and never the product; whatever a person would
// have to do, it does by the same commands, and counts them.
package quickstart

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/manager"
	"custom-vault/lab/wazuh/serverapi"
)

// Options say what to install from, and where to tell of it.
type Options struct {
	Repository string // root of the checkout, with build/bin in it
	Self       string // this program: it stands in for wazuh-analysisd -t when its first argument is CheckArgument
	Out        io.Writer
}

// CheckArgument is followed by the home of the manager to be checked.
const CheckArgument = "wazuh-analysisd-t"

// The lab's Vault node, and its agent.
const (
	nodeName = "vault-1"
	agentID  = "001"
)

// day is one installation.
type day struct {
	Options
	dir      string
	vault    *vault.Server
	manager  *manager.Manager
	more     string // further answers
	commands int    // that a person has typed
	began    time.Time
	took     time.Duration // from the first command to the enriched alert
}

// Run installs everything, and returns when the alert of a person's request says who it was.
func Run(ctx context.Context, o Options) (err error) {
	folder, err := scratch.New("/tmp")
	if err != nil {
		return err
	}
	d := &day{Options: o, dir: folder.Path()}
	defer func() { err = errors.Join(err, d.end(), folder.Remove()) }()
	for _, step := range []struct {
		what string
		do   func(context.Context) error
	}{
		{"a real Vault, with people and secrets", d.startVault},
		{"a Wazuh manager and an agent, as Wazuh's packages leave them", d.startWazuh},
		{"custom-vault is installed", d.install},
		{"enrich setup", d.setUp},
		{"who was it?", d.ask},
		{"enrich setup again, and its end", d.again},
	} {
		fmt.Fprintf(o.Out, "\n== %s\n", step.what)
		if err := step.do(ctx); err != nil {
			return fmt.Errorf("%s: %w", step.what, err)
		}
	}
	fmt.Fprintf(o.Out, "\nFrom the first command to the first alert that says who it was: %s, with %d commands.\n", d.took.Round(time.Second), d.commands)
	return nil
}

func (d *day) path(parts ...string) string {
	return filepath.Join(append([]string{d.dir}, parts...)...)
}

func (d *day) home() string { return d.path("manager", "var", "ossec") }

func (d *day) config() string { return d.path("manager", "etc", "custom-vault", "config.yml") }

func (d *day) startVault(ctx context.Context) (err error) {
	if d.vault, err = vault.Start(ctx, vault.Config{Dir: d.path("vault"), Storage: vault.File}); err != nil {
		return err
	}
	return fill(ctx, d.vault)
}

// fill initialises a Vault, and gives it a secret and a way to log in.
func fill(ctx context.Context, server *vault.Server) error {
	if err := server.InitAndUnseal(ctx); err != nil {
		return err
	}
	root := server.Root()
	return errors.Join(root.EnableKV2(ctx, "secret"), root.WriteSecret(ctx, "secret", "myapp/config", map[string]string{"password": "x"}),
		root.WritePolicy(ctx, "limited-user", `path "secret/data/myapp/config" { capabilities = ["read"] }`), root.EnableUserpass(ctx))
}

// startWazuh puts what Wazuh's own packages bring where they bring it, and starts the stand-ins for its daemons.
func (d *day) startWazuh(ctx context.Context) error {
	conf, err := os.ReadFile(filepath.Join(d.Repository, "internal/wazuh/ossecconf/testdata/manager/stock-two-blocks.conf"))
	if err != nil {
		return err
	}
	agentHome := d.path("agent", "var", "ossec")
	for path, text := range map[string]string{
		filepath.Join(d.home(), "etc/ossec.conf"):                string(conf),
		filepath.Join(d.home(), "etc/client.keys"):               agentID + " " + nodeName + " any 0123456789abcdef\n002 second any 0123456789abcdef\n",
		filepath.Join(d.home(), "etc/shared/default/agent.conf"): "<agent_config>\n  <!-- Shared agent configuration here -->\n</agent_config>\n",
		filepath.Join(d.home(), "bin/wazuh-analysisd"):           fmt.Sprintf("#!/bin/sh\n[ \"$*\" = -t ] && exec '%s' %s '%s'\n", d.Self, CheckArgument, d.home()),
		filepath.Join(d.home(), "bin/wazuh-control"):             fmt.Sprintf("#!/bin/sh\n[ \"$*\" = restart ] && touch '%s'\n", d.path("restart")),
		filepath.Join(agentHome, "etc/client.keys"):              agentID + " " + nodeName + " any 0123456789abcdef\n",

		// What the agent's package writes.
		filepath.Join(agentHome, "etc/local_internal_options.conf"): "logcollector.vcheck_files=2\nlogcollector.queue_size=100000\n",
	} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o750), os.WriteFile(path, []byte(text), 0o750)); err != nil {
			return err
		}
	}
	for _, folder := range []string{d.path("tmp"), filepath.Join(d.home(), "etc/rules"), filepath.Join(d.home(), "etc/decoders")} {
		if err := os.Mkdir(folder, 0o750); err != nil {
			return err
		}
	}
	d.manager, err = manager.Start(ctx, manager.Config{
		Home: d.home(), Rules: manager.Snippets(filepath.Join(d.home(), "etc")), OssecConf: string(conf), TmpDir: d.path("tmp"),
		Users:  []serverapi.User{{Name: "wazuh", Password: "Aa1!administrator", Admin: true}},
		Agents: []agent.Config{{ID: agentID, Name: nodeName, Home: agentHome, IP: "127.0.0.9", Queues: true}, {ID: "002", Name: "second", Groups: []string{"elsewhere"}}},
		API:    serverapi.Config{PerMinute: -1, LoginAttempts: 10_000},
	})
	if err != nil {
		return err
	}
	_, port, _ := strings.Cut(strings.TrimPrefix(d.manager.URL(), "https://"), ":")
	return os.WriteFile(filepath.Join(d.home(), "api/configuration/api.yaml"), []byte("port: "+port+"\n"), 0o640)
}

// typed runs a command that a person types.
func (d *day) typed(ctx context.Context, command ...string) (string, error) {
	if d.commands++; d.commands == 1 {
		d.began = time.Now()
	}
	fmt.Fprintf(d.Out, "$ %s\n", strings.ReplaceAll(strings.Join(command, " "), d.dir, ""))
	return d.run(ctx, command...)
}

func (d *day) run(ctx context.Context, command ...string) (string, error) {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = d.Repository
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "DESTDIR=" + os.Getenv("DESTDIR")}
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(command, " "), err, out)
	}
	return string(out), nil
}

// install is what the packages do, below a folder in place of /.
func (d *day) install(ctx context.Context) error {
	for _, role := range []string{"manager", "agent"} {
		if _, err := d.typed(ctx, "env", "DESTDIR="+d.path(role), "bash", "packaging/install.sh", role); err != nil {
			return err
		}
	}
	// On a host the daemon's files are where its configuration expects them. Here all of them are below a folder, and
	// integratord runs as the same user as whoever installs.
	text := fmt.Sprintf("wazuh:\n  home: %q\n  api:\n    order_key_file: %q\ncontrol:\n  socket: %q\nstore:\n  dir: %q\ndecide:\n  halt_file: %q\nlookup: {timeout: 10s}\npublish: {what: all}\n",
		d.home(), d.path("manager/etc/custom-vault/secrets/order.key"), d.path("control.sock"), d.path("manager/var/lib/custom-vault"), d.path("halt"))
	return errors.Join(
		os.WriteFile(d.config(), []byte(text), 0o640), os.Chmod(filepath.Join(d.home(), "integrations", "custom-vault"), 0o550),
		os.WriteFile(d.path("api-password"), []byte("Aa1!administrator\n"), 0o400), os.WriteFile(d.path("vault-token"), []byte(d.vault.Keys().RootToken+"\n"), 0o400),
	)
}

// answers is the file that a person writes.
func (d *day) answers() error {
	return os.WriteFile(d.path("answers.yml"), fmt.Appendf(nil, `yes: true
restart: true
home: %s
node: ["%s=%s"]
vault_ca: %s
vault_token_file: %s
api_password_file: %s
audit_log: %s
%s`, d.home(), nodeName, d.vault.Address(), d.vault.CAFile(), d.path("vault-token"), d.path("api-password"), d.path("vault", "vault_audit.log"), d.more), 0o600)
}

func (d *day) enrich(arguments ...string) []string {
	return append([]string{d.path("manager/usr/bin/enrich"), "--config", d.config()}, arguments...)
}

// setup is the command with the file of answers.
func (d *day) setup(more ...string) []string {
	return append(d.enrich("setup", "--backups", d.path("backups"), "--answers", d.path("answers.yml")), more...)
}

func (d *day) setUp(ctx context.Context) error {
	if err := d.answers(); err != nil {
		return err
	}
	said, err := d.typed(ctx, d.setup()...)
	if err != nil {
		return err
	}
	fmt.Fprint(d.Out, strings.ReplaceAll(said, d.dir, ""))
	if _, err := os.Stat(d.path("restart")); err != nil {
		return fmt.Errorf("wazuh was not restarted: %w", err)
	}
	if err := d.manager.Restart(ctx); err != nil {
		return err
	}
	// scp, to a node that is a folder here.
	node, target := d.path("manager/etc/custom-vault/nodes", nodeName), d.path("agent/etc/vault-seal")
	if _, err := d.typed(ctx, "cp", "-rpT", node, target); err != nil {
		return err
	}
	seal := filepath.Join(target, "vault-seal.yml")
	text, err := os.ReadFile(seal)
	if err != nil {
		return err
	}
	return os.WriteFile(seal, []byte(strings.ReplaceAll(string(text), "/etc/vault-seal/", target+"/")), 0o640)
}

// ask starts the daemon, has bob read a secret, and waits for the event that names him. Then enrich check finds nothing
// wrong, and the node says whether it could seal Vault.
func (d *day) ask(ctx context.Context) error {
	if out, err := d.run(ctx, d.enrich("config", "check")...); err != nil {
		return err
	} else if strings.Contains(out, "warning") {
		fmt.Fprint(d.Out, out)
	}
	d.commands++ // systemctl enable --now custom-vault
	fmt.Fprintln(d.Out, "$ systemctl enable --now custom-vault")
	stop, err := d.serve(ctx)
	if err != nil {
		return err
	}
	defer stop()
	bob, err := d.vault.Root().AddPerson(ctx, "bob", "limited-user")
	if err != nil {
		return err
	}
	login, err := bob.Login(ctx)
	if err != nil {
		return err
	}
	if _, _, err := d.vault.Client(login.ClientToken).ReadSecret(ctx, "secret", "myapp/config"); err != nil {
		return err
	}
	err = d.until(ctx, d.manager.AlertsFile(), func(line gjson.Result) bool {
		event := line.Get("data.custom_vault")
		if !strings.Contains(event.Get("actor.name").String(), "bob") || event.Get("actor.confidence").String() != "confirmed" {
			return false
		}
		fmt.Fprintf(d.Out, "rule %s: %s\n", line.Get("rule.id"), event.Get("sentence"))
		return true
	})
	d.took = time.Since(d.began)
	if err != nil {
		return err
	}
	out, err := d.run(ctx, d.enrich("check")...) // which fails if anything is wrong
	if err != nil {
		return err
	}
	fmt.Fprint(d.Out, out)
	out, err = d.run(ctx, d.path("agent/var/ossec/active-response/bin/vault-seal"), "check", "-config", d.path("agent/etc/vault-seal/vault-seal.yml"))
	fmt.Fprint(d.Out, out)
	return err
}

// serve starts the daemon, and waits until it reads alerts. stop may be called more than once.
func (d *day) serve(ctx context.Context) (stop func(), err error) {
	log, err := os.Create(d.path("enrich.log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	daemon := exec.Command(d.path("manager/usr/bin/enrich"), "serve", "--config", d.config())
	daemon.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	daemon.Stderr = log
	if err := daemon.Start(); err != nil {
		return nil, fmt.Errorf("start enrich serve: %w", err)
	}
	stop = func() {
		_ = daemon.Process.Signal(syscall.SIGTERM)
		_ = daemon.Wait() // what it did is in its log and in alerts.json
	}
	err = d.until(ctx, log.Name(), func(line gjson.Result) bool { return line.Get("msg").String() == "serve: following" })
	if err != nil {
		stop()
		return nil, err
	}
	return stop, nil
}

// until waits until a file has a line of JSON that fits.
func (d *day) until(ctx context.Context, path string, fits func(gjson.Result) bool) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for line := range strings.Lines(string(text)) {
			if strings.HasSuffix(line, "\n") && fits(gjson.Parse(line)) {
				return nil
			}
		}
		select {
		case <-ctx.Done():
			log, _ := os.ReadFile(d.path("enrich.log"))
			return fmt.Errorf("%s has no such line: %w\nthe daemon's log ends with:\n%s", path, ctx.Err(), log[max(0, len(log)-3000):])
		case <-tick.C:
		}
	}
}

// findsNothingToDo runs setup without consent. It then succeeds only if its plan is empty.
func (d *day) findsNothingToDo(ctx context.Context, setup []string) error {
	said, err := d.run(ctx, append(slices.Clone(setup), "--yes=false")...)
	if stepsLeft := strings.Contains(said, "enrich check"); err != nil || stepsLeft {
		return fmt.Errorf("a second run changes something: %w\n%s", err, said)
	}
	return nil
}

// again shows that a second run changes nothing, and that everything can be undone: at the API, in Vault and on the
// manager.
func (d *day) again(ctx context.Context) error {
	if err := d.findsNothingToDo(ctx, d.setup()); err != nil {
		return err
	}
	before, err := os.ReadFile(filepath.Join(d.Repository, "internal/wazuh/ossecconf/testdata/manager/stock-two-blocks.conf"))
	if err != nil {
		return err
	}
	said, err := d.run(ctx, d.setup("--undo")...)
	if err != nil {
		return err
	}
	after, err := os.ReadFile(filepath.Join(d.home(), "etc/ossec.conf"))
	if err != nil || string(before) != string(after) {
		return fmt.Errorf("undone, ossec.conf is another one: %w\n%s", err, said)
	}
	if _, err := d.vault.Root().Read(ctx, "sys/policies/acl/wazuh-seal"); vault.StatusOf(err) != 404 {
		return fmt.Errorf("undone, Vault still has the policy: %w", err)
	}
	fmt.Fprintln(d.Out, "A second run changes nothing, and --undo gives back what was there before.")
	return nil
}

// endTime bounds the end of Vault.
const endTime = time.Minute

func (d *day) end() error {
	if d.manager != nil {
		d.manager.Stop()
	}
	if d.vault == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), endTime)
	defer cancel()
	return d.vault.Stop(ctx)
}

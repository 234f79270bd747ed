package managers

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
)

func installed(t *testing.T, set setting) *group {
	t.Helper()
	needPostgres(t)
	set.repository, set.dir, set.bySetup = "../../..", filepath.Join(testbed.Home(t), "run"), true
	g, err := startGroup(t.Context(), set)
	must(t, err)
	t.Cleanup(func() { must(t, g.stop()) })
	return g
}

func TestPostgresAWorkerWithTheMastersCertificateIsNotReady(t *testing.T) {
	t.Parallel()
	g, ctx := installed(t, setting{withoutSetup: "worker-2"}), t.Context()
	must(t, g.startDaemons(ctx))
	copied := g.nodes[2]
	for _, asked := range g.nodes {
		if !within(ctx, patience, func() bool {
			return strings.Contains(g.takeover(ctx, asked, copied).Get("obstacles").Raw, "certificate")
		}) {
			t.Fatalf("%s shows %s", asked.name, g.takeover(ctx, asked, copied))
		}
	}
	if said, err := g.enrich(ctx, g.nodes[1], "status"); err == nil ||
		!strings.Contains(said, "manager-unready") || !strings.Contains(said, "worker-2") {
		t.Errorf("%v\n%s", err, said)
	}
	must(t, g.setUp(ctx, copied, "--api-address", g.Manager.URL()))
	must(t, copied.daemon.Kill())
	must(t, copied.daemon.Start(ctx))
	if !within(ctx, patience, func() bool { return g.takeover(ctx, g.nodes[0], copied).Get("ready").Bool() }) {
		t.Errorf("with the master's address: %s", g.takeover(ctx, g.nodes[0], copied))
	}
}

// daemonID stands for the user and the group custom-vault, and for the group wazuh.
const daemonID = 65534

// asPackaged gives a manager's files the owners of packaging/manager.files.
func asPackaged(t *testing.T, n *node) {
	t.Helper()
	script := `chgrp -R 65534 etc/custom-vault var/ossec && chmod -R g+rwX var/ossec && find var/ossec -type d -exec chmod g+s {} + &&
chown -R 65534:65534 etc/custom-vault/secrets var/lib/custom-vault run && chmod 0755 . var var/lib etc`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
	cmd.Dir = n.root
	must(t, cmd.Run())
	for dir := filepath.Dir(n.root); dir != os.TempDir() && dir != "/" && dir != "/tmp"; dir = filepath.Dir(dir) {
		must(t, os.Chmod(dir, 0o755))
	}
	n.daemon.Credential = &syscall.Credential{Uid: daemonID, Gid: daemonID}
}

func TestPostgresCommandsWorkForThePackagesUsersOnBothStores(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can act as the package's users")
	}
	t.Parallel()
	for name, sqlite := range map[string]bool{"sqlite": true, "postgres": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, ctx := installed(t, setting{sqlite: sqlite}), t.Context()
			nodes := g.nodes[:2]
			if sqlite {
				nodes = nodes[:1]
			}
			for _, n := range nodes {
				asPackaged(t, n)
				must(t, os.Chmod(g.Path(n.name+".notify"), 0o666))
				must(t, n.daemon.Start(ctx))
			}
			last := nodes[len(nodes)-1]
			// With PostgreSQL a daemon is ready before any manager leads, and only a leader has sources.
			if !within(ctx, patience, func() bool {
				status, _ := g.enrich(ctx, last, "status", "--json")
				return gjson.Get(status, "sources.#").Int() > 0
			}) {
				t.Fatalf("no manager leads: %s", last.daemon.LastWords())
			}
			tryCommands(t, g, last)
			must(t, last.daemon.Kill())
			if _, err := g.enrich(ctx, last, "halt", "a test"); err != nil {
				t.Errorf("without the daemon: %v", err)
			}
			if sqlite {
				return
			}
			if !within(ctx, patience, func() bool { said, _ := g.enrich(ctx, nodes[0], "status"); return strings.Contains(said, "halted") }) {
				t.Error("the halt of a worker without a daemon does not reach the leader")
			}
			must(t, g.primary.Load().Crash(ctx))
			if out, err := g.RunWith(ctx, last.config, "halt"); err != nil || out.Code != 8 {
				t.Errorf("a halt that no other manager can know of: %+v, %v", out, err)
			}
		})
	}
}

// tryCommands runs each command that uses the store, the secrets or the daemon. The values are the exit codes that are right.
func tryCommands(t *testing.T, g *group, n *node) {
	reading := map[string]string{
		"status": "01", "check": "01", "config check": "0", "ruleset list": "0", "incident list": "0", "incident show last": "4",
		"show last":   "4",
		"explain 1.1": "4", "report": "0", "ledger show": "0", "ledger verify": "08", "lookup nobody-has-this-name": "4",
	}
	acting := map[string]string{
		"approvals": "0", "seal --dry-run --reason test": "0", "halt": "0", "resume": "0", "undo x": "4", "release x": "4", "approve x": "4",
	}
	try := func(user *syscall.Credential, command, codes string) {
		cmd := exec.CommandContext(t.Context(), g.Enrich(), append(strings.Fields(command), "--config", n.config)...)
		cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{Credential: user}
		said, _ := cmd.CombinedOutput()
		code := rune('0' + cmd.ProcessState.ExitCode())
		if !strings.ContainsRune(codes, code) || strings.Contains(string(said), "belongs to user id") {
			t.Errorf("enrich %s as %v ends with %c: %s", command, user, code, said)
		}
	}
	for command, codes := range reading {
		try(nil, command, codes)
		try(n.daemon.Credential, command, codes)
	}
	for command, codes := range acting {
		if command == "seal --dry-run --reason test" {
			codes += "7" // the halt may come first
		}
		try(nil, command, codes)
	}
	try(nil, "resume", "0")
	must(t, filepath.WalkDir(n.root+"/var/lib/custom-vault", func(path string, _ fs.DirEntry, err error) error {
		var stat syscall.Stat_t
		if syscall.Stat(path, &stat) == nil && stat.Uid != daemonID {
			t.Errorf("root has left %s, which the daemon cannot use", path)
		}
		return err
	}))
}

package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/respond/sealer"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

// killAt names the line at which the process that sets up is killed.
const killAt = "SETUP_TEST_KILL_AT"

func TestMain(m *testing.M) {
	if at, err := strconv.Atoi(os.Getenv(killAt)); err == nil {
		if err := setupIn(os.Args[1], connecting(os.Args[1]), &mortal{at}).Do(context.Background()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// setupIn is a run for the manager that a folder holds. Nobody sits at a terminal.
func setupIn(dir string, answers Answers, out io.Writer) *Setup {
	answers.Home = filepath.Join(dir, "ossec")
	return &Setup{Answers: answers, Config: filepath.Join(dir, "daemon", "config.yml"), Backups: filepath.Join(dir, "backups"), In: strings.NewReader("y\n"), Out: out}
}

// connecting are the answers of somebody who connects Vault as well. Its nodes are down.
func connecting(dir string) Answers {
	a := Default()
	a.Yes, a.Nodes, a.VaultCA = true, []string{"vault-1=https://127.0.0.1:1", "https://127.0.0.2:1/"}, filepath.Join(dir, "ca.pem")
	return a
}

// mortal is the output of a process that is killed when it writes a certain line. Each step writes one.
type mortal struct{ left int }

func (m *mortal) Write(text []byte) (int, error) {
	if m.left--; m.left == 0 {
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
		select {}
	}
	return len(text), nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The manager's programs, as far as setup runs them. Beside them stands what they have to do.
const (
	analysisd = `#!/bin/sh
cd "$(dirname "$0")/.."
[ "$*" = -t ] || exit 2
[ ! -e kill ] || { rm kill; kill -9 $PPID; }
[ ! -e refuse ] || { echo "2026/12/21 04:00:00 wazuh-analysisd: CRITICAL: (1202): Configuration error at 'etc/ossec.conf'." >&2; exit 1; }
`
	control = `#!/bin/sh
echo "$*" >> "$(dirname "$0")/../restarted"
`
)

// testManager is a folder with a manager, whose ossec.conf is given. custom-vault is installed there, and so is the
// article's part.
func testManager(t *testing.T, ossecConf []byte) string {
	t.Helper()
	dir := t.TempDir()
	home := filepath.Join(dir, "ossec")
	must(t, manager.PublishedBase.Write(filepath.Join(home, "etc"), manager.Variant{}, false))
	for name, text := range map[string]string{
		"bin/wazuh-analysisd": analysisd, "bin/wazuh-control": control, "integrations/custom-vault": "", "etc/ossec.conf": string(ossecConf),
		"etc/rules/vault_audit.xml": "<group name=\"vault,\"/>\n", "etc/client.keys": "001 vault-1 any 01\n002 standby 127.0.0.2 01\n003 web any 01\n",
		"etc/shared/default/agent.conf": "<agent_config>\n  <!-- Shared agent configuration here -->\n</agent_config>\n",
		"../daemon/config.yml":          "# ours\nwazuh:\n  home: " + home + "\n  api:\n    order_key_file: " + dir + "/daemon/secrets/order.key\nclusters: [] # none yet\ndecide: {rules: default}", "../ca.pem": authority(t),
	} {
		path := filepath.Join(home, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o750))
		syscall.ForkLock.RLock() // a child of another test would hold the script open: "text file busy"
		err := os.WriteFile(path, []byte(text), 0o750)
		syscall.ForkLock.RUnlock()
		must(t, err)
	}
	must(t, os.Chmod(filepath.Join(dir, "daemon", "config.yml"), 0o640)) // whatever the umask
	must(t, os.Mkdir(filepath.Join(dir, "daemon", "secrets"), 0o700))
	return dir
}

// authority is the certificate of a CA.
var authority = func() func(*testing.T) string {
	made := sync.OnceValues(func() (string, error) {
		fake, err := vaultfake.Start(vaultfake.Good, "token", "accessor")
		if err != nil {
			return "", err
		}
		fake.Close()
		return string(fake.CAPEM), nil
	})
	return func(t *testing.T) string {
		t.Helper()
		text, err := made()
		must(t, err)
		return text
	}
}()

// stock is the ossec.conf that Wazuh's package brings, with two blocks.
func stock(t *testing.T) []byte {
	t.Helper()
	text, err := os.ReadFile("../../wazuh/ossecconf/testdata/manager/stock-two-blocks.conf")
	must(t, err)
	return text
}

// tree are all files but the copies of before.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	found := make(map[string]string)
	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && path == filepath.Join(dir, "backups") {
			return filepath.SkipDir
		}
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		text, err := os.ReadFile(path)
		name, _ := filepath.Rel(dir, path)
		if strings.HasPrefix(filepath.Base(name), "order.") {
			text = nil // another one in each folder
		}
		found[name] = info.Mode().String() + " " + strings.ReplaceAll(string(text), dir, "DIR")
		return err
	}))
	return found
}

// setUp sets up without a terminal, and returns what it has said.
func setUp(t *testing.T, dir string, answers Answers, do func(*Setup, context.Context) error) (string, error) {
	t.Helper()
	var out strings.Builder
	err := do(setupIn(dir, answers, &out), t.Context())
	return out.String(), err
}

// changesNothing runs setup again, and checks that it leaves the files alone and says so.
func changesNothing(t *testing.T, dir string, answers Answers) {
	t.Helper()
	before := tree(t, dir)
	said, err := setUp(t, dir, answers, (*Setup).Do)
	if err != nil || !strings.Contains(said, nothingToChange) {
		t.Errorf("a second time: %v\n%s", err, said)
	}
	if d := cmp.Diff(before, tree(t, dir)); d != "" {
		t.Errorf("a second time (-before +after):\n%s", d)
	}
}

// Whatever ossec.conf a manager has: it is changed, or refused and left alone. A second run changes nothing, and undo
// gives back the same bytes.
func TestEveryShapeOfOssecConf(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../wazuh/ossecconf/testdata/manager/*.conf")
	if err != nil || len(files) < 20 {
		t.Fatal(len(files), err)
	}
	for _, path := range files {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(path)
			must(t, err)
			dir := testManager(t, text)
			before := tree(t, dir)
			_, err = setUp(t, dir, Answers{Yes: true}, (*Setup).Do)
			after := tree(t, dir)
			if strings.HasPrefix(filepath.Base(path), "refused-") {
				if d := cmp.Diff(before, after); err == nil || d != "" {
					t.Errorf("error %v, and changed:\n%s", err, d)
				}
				return
			}
			if _, there := after["ossec/etc/rules/vault_audit.xml"]; err != nil || there {
				t.Fatalf("error %v; the article's rules are there: %t", err, there)
			}
			changesNothing(t, dir, Answers{})
			if said, err := setUp(t, dir, Answers{}, (*Setup).Undo); err != nil {
				t.Errorf("undo: %v\n%s", err, said)
			}
			if d := cmp.Diff(before, tree(t, dir)); d != "" {
				t.Errorf("undone (-before +after):\n%s", d)
			}
		})
	}
}

func TestWazuhKnowsDeclaredJobs(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	file, err := os.OpenFile(filepath.Join(dir, "daemon/config.yml"), os.O_APPEND|os.O_WRONLY, 0)
	must(t, err)
	_, err = file.WriteString("\ndeclared:\n  jobs:\n    - {name: backup, entity: 00edce59-352b-4d7b-24fa-5d7c0df0b4eb}\n")
	must(t, errors.Join(err, file.Close(), os.Mkdir(filepath.Join(dir, "ossec/etc/lists"), 0o770)))
	if said, err := setUp(t, dir, Answers{Yes: true}, (*Setup).Do); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	after := tree(t, dir)
	if !strings.HasSuffix(after["ossec/etc/lists/vault-declared-jobs"], " 00edce59-352b-4d7b-24fa-5d7c0df0b4eb:backup\n") || !manager.DeclaresJobList([]byte(after["ossec/etc/ossec.conf"])) {
		t.Errorf("the list is %q, and ossec.conf\n%s", after["ossec/etc/lists/vault-declared-jobs"], after["ossec/etc/ossec.conf"])
	}
}

func TestNothingIsDoneUnlessSomebodyAgrees(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	before := tree(t, dir)
	said, err := setUp(t, dir, Answers{Restart: true, Diff: true}, (*Setup).Do)
	var end *exit.Error
	if !errors.As(err, &end) || end.Code != exit.Unproved || !strings.Contains(err.Error(), "--yes") {
		t.Errorf("error %v", err)
	}
	if !strings.Contains(said, "+    <name>custom-vault</name>") || strings.Contains(said, "[y/N]") {
		t.Errorf("it says\n%s", said)
	}
	if d := cmp.Diff(before, tree(t, dir)); d != "" {
		t.Error(d)
	}
}

func TestWazuhHasTheLastWord(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	must(t, os.WriteFile(filepath.Join(dir, "ossec", "refuse"), nil, 0o600))
	before := tree(t, dir)
	_, err := setUp(t, dir, Answers{Yes: true, Restart: true}, (*Setup).Do)
	golden.CheckError(t, "setup", err)
	if !strings.Contains(fmt.Sprint(err), "Configuration error at 'etc/ossec.conf'") {
		t.Errorf("Wazuh's message is missing: %v", err)
	}
	if d := cmp.Diff(before, tree(t, dir)); d != "" {
		t.Error(d)
	}
	said, err := setUp(t, dir, Answers{}, (*Setup).Undo)
	must(t, err)
	golden.Check(t, "undo", said)
}

func TestWazuhIsRestartedOnlyWhereSomebodySaysSo(t *testing.T) {
	t.Parallel()
	for _, restart := range []bool{false, true} {
		dir := testManager(t, stock(t))
		said, err := setUp(t, dir, Answers{Yes: true, Restart: restart}, (*Setup).Do)
		if err != nil || !strings.Contains(said, "bin/wazuh-control restart") {
			t.Errorf("%v\n%s", err, said)
		}
		if got, want := tree(t, dir)["ossec/restarted"], map[bool]string{true: "restart\n"}[restart]; !strings.HasSuffix(got, want) || (got == "") == restart {
			t.Errorf("with restart %t Wazuh was told %q", restart, got)
		}
	}
}

// Wherever the worker itself is killed, all files are old or all are new, and the next run says which. That one does
// the rest.
func TestSlowAKilledSetup(t *testing.T) {
	t.Parallel()
	whole := testManager(t, stock(t))
	before := tree(t, whole)
	if killed(t, whole, 1<<30) {
		t.Fatal("killed")
	}
	after := tree(t, whole)
	for at := 0; ; at++ { // 0: while Wazuh checks the result
		dir := testManager(t, stock(t))
		line := at
		if at == 0 {
			must(t, os.WriteFile(filepath.Join(dir, "ossec", "kill"), nil, 0o600))
			line = 1 << 30
		}
		if !killed(t, dir, line) {
			if at < 20 {
				t.Errorf("only %d moments were tried", at)
			}
			return
		}
		left, state := tree(t, dir), Unfinished(t.Context(), setupIn(dir, connecting(dir), io.Discard).Backups)
		if cmp.Equal(left, before) {
			state = noEarlierChange
		} else if d := cmp.Diff(after, left); d != "" {
			t.Errorf("killed at %d, the files are neither old nor new:\n%s", at, d)
		}
		said, err := setUp(t, dir, connecting(dir), (*Setup).Do)
		if !strings.Contains(said, "wazuh-control restart") {
			t.Errorf("killed at %d, the next run does not offer the restart:\n%s", at, said)
		}
		if err != nil || state == "" || !strings.Contains(said, state) {
			t.Errorf("killed at %d, it does not say %q: %v\n%s", at, state, err, said)
		}
		if d := cmp.Diff(after, tree(t, dir)); d != "" {
			t.Errorf("killed at %d and run again (-whole +again):\n%s", at, d)
		}
		keysFit(t, dir)
		_, err = setUp(t, dir, Answers{}, (*Setup).Undo)
		must(t, err)
		if d := cmp.Diff(before, tree(t, dir)); d != "" {
			t.Errorf("killed at %d, run again and undone:\n%s", at, d)
		}
	}
}

// killed sets up in a process of its own, and says whether that was killed.
func killed(t *testing.T, dir string, line int) bool {
	t.Helper()
	cmd := exec.Command(os.Args[0], dir)
	cmd.Env = append(os.Environ(), killAt+"="+strconv.Itoa(line))
	out, err := cmd.CombinedOutput()
	if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return true
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return false
}

// Whoever names the nodes of a Vault gets a configuration that the daemon takes, the agents' part, and the files for
// each node. A second run, with the same answers or with none, changes nothing.
func TestVaultIsConnected(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	must(t, os.Remove(filepath.Join(dir, "ossec", articleRules)))
	before := tree(t, dir)
	said, err := setUp(t, dir, connecting(dir), (*Setup).Do)
	if err != nil || strings.Contains(said, "PRIVATE") || !strings.Contains(said, "root@127.0.0.1:/etc/vault-seal/") {
		t.Fatalf("%v\n%s", err, said)
	}
	at := func(name string) string { return filepath.Join(dir, "daemon", name) }
	cfg, err := config.Load(at("config.yml"))
	must(t, err)
	want := []config.Cluster{{
		Name: "vault", CAFile: at("vault-ca.pem"), TokenFile: at("secrets/vault-token"), AuditDevices: []config.AuditDevice{{Name: "wazuh/"}},
		Nodes: []config.Node{{Name: "vault-1", Address: "https://127.0.0.1:1", Agent: "001"}, {Name: "standby", Address: "https://127.0.0.2:1", Agent: "002"}},
		Sources: []config.Source{
			{Agent: "001", Location: "/var/log/vault_audit.log", Kind: "audit"}, {Agent: "001", Location: "/var/log/vault/vault.log", Kind: "server"},
			{Agent: "001", Location: "journald", Kind: "server"},
			{Agent: "002", Location: "/var/log/vault_audit.log", Kind: "audit"}, {Agent: "002", Location: "/var/log/vault/vault.log", Kind: "server"},
			{Agent: "002", Location: "journald", Kind: "server"},
		},
	}}
	if d := cmp.Diff(want, cfg.Clusters); d != "" {
		t.Errorf("the configuration's clusters (-want +got):\n%s", d)
	}
	for _, node := range want[0].Nodes {
		seal, err := sealer.LoadConfig(at("nodes/" + node.Name + "/vault-seal.yml"))
		if err != nil || seal.Cluster != "vault" || len(seal.Nodes) != 1 || seal.Nodes[0].Address != node.Address || len(seal.Peers) != 1 {
			t.Errorf("vault-seal on %s: %+v, %v", node.Name, seal, err)
		}
	}
	keysFit(t, dir)
	if !strings.Contains(said, "-policy=wazuh-lookup -period=24h -field=token | install -m 0400 -o custom-vault /dev/stdin "+at("secrets/vault-token")) {
		t.Errorf("it does not say how the tokens are made:\n%s", said)
	}
	shared := tree(t, dir)["ossec/etc/shared/default/agent.conf"]
	if !strings.Contains(shared, "Shared agent configuration here") || !strings.Contains(shared, `<agent_config name="^standby$">`) || strings.Contains(shared, "web") {
		t.Errorf("agent.conf is\n%s", shared)
	}
	for _, answers := range []Answers{connecting(dir), Default()} {
		changesNothing(t, dir, answers)
	}
	other := connecting(dir)
	other.Nodes = []string{"003=https://vault-3.example.com:8200"}
	if _, err := setUp(t, dir, other, (*Setup).Do); err == nil || !strings.Contains(err.Error(), "https://vault-3.example.com:8200") {
		t.Errorf("another node: %v", err)
	}
	_, err = setUp(t, dir, Answers{}, (*Setup).Undo)
	must(t, err)
	if d := cmp.Diff(before, tree(t, dir)); d != "" {
		t.Errorf("undone (-before +after):\n%s", d)
	}
}

// A worker of a Wazuh cluster gets the files of groups from its master.
func TestAWorkerKeepsTheFilesOfGroups(t *testing.T) {
	t.Parallel()
	dir := testManager(t, append(stock(t), "<ossec_config><cluster><node_type>worker</node_type><name>soc</name><node_name>w2</node_name><disabled>no</disabled></cluster></ossec_config>\n"...))
	before := tree(t, dir)["ossec/etc/shared/default/agent.conf"]
	_, err := setUp(t, dir, connecting(dir), (*Setup).Do)
	golden.CheckError(t, "without the master's key", err)
	key, err := orderkey.New()
	must(t, errors.Join(err, os.WriteFile(filepath.Join(dir, "daemon/secrets/order.key"), key, 0o400)))
	said, err := setUp(t, dir, connecting(dir), (*Setup).Do)
	if after := tree(t, dir)["ossec/etc/shared/default/agent.conf"]; err != nil || after != before {
		t.Errorf("%v\n%s\n%s", err, after, said)
	}
	golden.CheckLines(t, "the worker", said, " w2 ")
}

// Whoever deploys by other tools gets the files for each host, and the manager stays as it is.
func TestTheFilesOfEachHostArePrinted(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	before := tree(t, dir)
	var out strings.Builder
	s := setupIn(dir, connecting(dir), &out)
	s.Print = t.TempDir()
	must(t, s.Do(t.Context()))
	if d := cmp.Diff(before, tree(t, dir)); d != "" {
		t.Errorf("the manager has changed:\n%s", d)
	}
	if _, err := sealer.LoadConfig(filepath.Join(s.Print, "standby/etc/vault-seal/vault-seal.yml")); err != nil {
		t.Error(err)
	}
	for _, name := range []string{"ossec/etc/ossec.conf", "daemon/config.yml", "daemon/secrets/order.key"} {
		if text, err := os.ReadFile(filepath.Join(s.Print, "manager", dir, name)); err != nil || len(text) == 0 {
			t.Errorf("%s: %v", name, err)
		}
	}
	if script, err := os.ReadFile(filepath.Join(s.Print, "vault.sh")); err != nil || !strings.Contains(string(script), s.Print+"/standby/etc/vault-seal/token") || exists(s.Backups) {
		t.Errorf("the commands for Vault: %v\n%s", err, script)
	}
	golden.CheckLines(t, "the article's rules", out.String(), "ossec/etc/rules/vault_audit.xml")
}

// keysFit checks that the nodes have the public part of the daemon's key.
func keysFit(t *testing.T, dir string) {
	t.Helper()
	private, err := os.ReadFile(filepath.Join(dir, "daemon/secrets/order.key"))
	must(t, err)
	public, err := orderkey.PublicOf(private)
	must(t, err)
	for _, name := range []string{"secrets/order.pub", "nodes/vault-1/order.pub", "nodes/standby/order.pub"} {
		if text, err := os.ReadFile(filepath.Join(dir, "daemon", name)); err != nil || string(text) != string(public) {
			t.Errorf("%s is not the key's: %v", name, err)
		}
	}
}

func TestTheAPIComesIntoTheConfiguration(t *testing.T) {
	t.Parallel()
	shipped, err := os.ReadFile("../../../packaging/config.yml")
	must(t, err)
	for _, text := range []string{
		string(shipped), "", "decide: {rules: default}\n", "wazuh:\n\n    # where\n    home: /var/ossec\n", "wazuh:\n  home: /var/ossec\n  api: # later\n    timeout: 20s\ndecide:\n  rules: default\n",
		"wazuh:\r\n  home: /var/ossec\r\n",
	} {
		after := withAPI([]byte(text), &api{address: "https://localhost:55000"}, "/etc/custom-vault")
		cfg, err := config.File{Name: "config.yml", Text: after}.Check(nil)
		if err != nil || cfg.Wazuh.API.User != apiUser || len(cfg.Wazuh.API.Addresses) != 1 || cfg.Wazuh.Home != "/var/ossec" {
			t.Errorf("%v\n%s", err, after)
		}
	}
	if _, err := (config.File{Text: withAPI([]byte("wazuh: {home: /var/ossec}\n"), &api{address: "https://localhost:55000"}, "/etc/custom-vault")}).Check(nil); err == nil {
		t.Error("a section that is written otherwise is there twice now, and nobody says so")
	}
}

func TestWhichAgentRunsOnANode(t *testing.T) {
	t.Parallel()
	agents := []manager.Agent{
		{ID: "001", Name: "vault-1"}, {ID: "002", Name: "db", Address: netip.MustParsePrefix("10.0.0.2/32")},
		{ID: "003", Name: "net", Address: netip.MustParsePrefix("10.0.0.0/24")},
	}
	for text, want := range map[string]string{
		"https://vault-1:8200": "001", "https://VAULT-1.example.com:8200": "001", "https://10.0.0.2:8200": "002", "net=https://10.0.0.9:8200": "003", "003=https://x": "003",
		"https://10.0.0.9:8200": "", "004=https://vault-1:8200": "",
	} {
		agent, err := new(Setup).agentOn(t.Context(), named([]string{text})[0], agents)
		if want == "" {
			golden.CheckError(t, text, err)
		} else if got := string(agent.ID); err != nil || got != want {
			t.Errorf("%s: agent %q, error %v; want %q", text, got, err, want)
		}
	}
}

func TestWhatIsNotInstalledIsNotSetUp(t *testing.T) {
	t.Parallel()
	for _, missing := range []string{"integrations/custom-vault", "etc/rules/vault_rules.xml"} {
		dir := testManager(t, stock(t))
		must(t, os.Remove(filepath.Join(dir, "ossec", missing)))
		_, err := setUp(t, dir, Answers{Yes: true}, (*Setup).Do)
		golden.CheckError(t, missing, err)
	}
}

func TestTheFileOfAnswers(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "answers.yml")
	must(t, os.WriteFile(path, []byte("yes: true\nhome: /elsewhere\nvault_ca: theirs.pem\nnode: [https://vault-1:8200]\n"), 0o600))
	a := Answers{Home: "/var/ossec", VaultCA: "ours.pem", Group: "default"}
	err := a.Read(path, func(flag string) bool { return flag == "vault-ca" })
	if d := cmp.Diff(Answers{Home: "/elsewhere", Yes: true, VaultCA: "ours.pem", Group: "default", Nodes: []string{"https://vault-1:8200"}}, a); err != nil || d != "" {
		t.Errorf("%v\n%s", err, d)
	}
	must(t, os.WriteFile(path, []byte("restarts: true\n"), 0o600))
	golden.CheckError(t, "a misspelt key", a.Read(path, func(string) bool { return false }))
}

func TestNoSecretIsShown(t *testing.T) {
	t.Parallel()
	const conf = `<ossec_config>
  <integration>
    <name>custom-vault</name>
    <api_key>planted-1</api_key>
    <level>3</level>
    <secret_key>planted-3</secret_key>
    <hook_url>https://planted-2</hook_url>
  </integration>
</ossec_config>
`
	said, _ := setUp(t, testManager(t, []byte(conf)), Answers{Diff: true}, (*Setup).Do)
	if !strings.Contains(said, "-    <level>3</level>") || strings.Contains(said, "planted") {
		t.Errorf("it says\n%s", said)
	}
}

func TestNoNodeIsLeftOut(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ given, members, want string }{
		{"001=a", "a b c", "001=a b c"}, {"balancer", "a b", "a b"}, {"x y", "a b", "x y"}, {"a", "", "a"},
		{"a b", "balancer balancer", "a b"}, {"balancer", "balancer balancer", ""},
	} {
		got, err := complete(named(strings.Fields(c.given)), named(strings.Fields(c.members)))
		if !cmp.Equal(got, named(strings.Fields(c.want))) || (err != nil) != (c.want == "") {
			t.Errorf("%+v: %v, error %v", c, got, err)
		}
	}
}

func TestWhichAuditDeviceSuits(t *testing.T) {
	t.Parallel()
	for option, want := range map[string]bool{
		"prefix=x": true, "hmac_accessor=0": true, "hmac_accessor=": false, "log_raw=1": false, "format=jsonx": false,
		"file_path=/dev/stdout": false, "file_path=discard": false, "filter=operation == read": false, "file_path=/a</location>": false,
	} {
		options := map[string]string{"file_path": "/var/log/a.log", "hmac_accessor": "false"}
		name, value, _ := strings.Cut(option, "=")
		if options[name] = value; suits(options) != want {
			t.Errorf("with %s: want %t", option, want)
		}
	}
	if err := new(Setup).addDevice(map[string]map[string]string{"file": {"file_path": "/a.log"}}, "/a.log"); err == nil {
		t.Error("two devices write into one file")
	}
}

func TestWrongAnswersChangeNothing(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	before := tree(t, dir)
	for name, spoil := range map[string]func(*Answers){
		"plain http":          func(a *Answers) { a.Nodes = []string{"001=http://127.0.0.1:1"} },
		"one agent twice":     func(a *Answers) { a.Nodes = []string{"001=https://127.0.0.1:1", "001=https://127.0.0.2:1"} },
		"markup in the path":  func(a *Answers) { a.AuditLog = "/a</location>" },
		"a path as the group": func(a *Answers) { a.Group = "../rules" },
		"a password, no node": func(a *Answers) { a.Nodes, a.APIPassword = nil, "file" },
	} {
		answers := connecting(dir)
		spoil(&answers)
		_, err := setUp(t, dir, answers, (*Setup).Do)
		golden.CheckError(t, name, err)
		if !cmp.Equal(before, tree(t, dir)) {
			t.Errorf("%s: the files have changed", name)
		}
	}
}

// A node gets a file if no group can bring its blocks, and never a key that lay beside the CA.
func TestWhatANodeGets(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	key, err := orderkey.New()
	must(t, errors.Join(err, os.RemoveAll(filepath.Join(dir, "ossec/etc/shared/default")), os.WriteFile(filepath.Join(dir, "ca.pem"), append(key, authority(t)...), 0o600)))
	answers := connecting(dir)
	answers.VaultUnit = "vault"
	said, err := setUp(t, dir, answers, (*Setup).Do)
	must(t, err)
	_, err = setUp(t, dir, connecting(dir), (*Setup).Do) // the unit stays
	must(t, err)
	files := tree(t, filepath.Join(dir, "daemon/nodes/standby"))
	if !strings.Contains(files[blocksFile], "<location>/var/log/vault_audit.log<") || !strings.Contains(said, blocksFile+" >> ") ||
		strings.Contains(files["vault-ca.pem"], "PRIVATE") || !strings.Contains(files["vault-seal.yml"], `unit: "vault"`) {
		t.Errorf("%v\n%s", files, said)
	}
	_, err = sealer.LoadConfig(filepath.Join(dir, "daemon/nodes/standby/vault-seal.yml"))
	must(t, err)
}

func TestDirectGivesEachNodeItsService(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	must(t, os.WriteFile(filepath.Join(dir, "ca.pem"), []byte(authority(t)), 0o600))
	answers := connecting(dir)
	answers.Direct, answers.DirectCert, answers.DirectKey = true, "/etc/tls/node.pem", "/etc/tls/node.key"
	said, err := setUp(t, dir, answers, (*Setup).Do)
	must(t, err)
	_, err = setUp(t, dir, connecting(dir), (*Setup).Do) // the service and its files stay
	must(t, err)
	seal, err := sealer.LoadConfig(filepath.Join(dir, "daemon/nodes/standby/vault-seal.yml"))
	must(t, err)
	want := sealer.Serve{Listen: ":8210", CertFile: answers.DirectCert, KeyFile: answers.DirectKey}
	if seal.Serve == nil || *seal.Serve != want || !strings.Contains(said, "enable --now vault-seal.service") {
		t.Errorf("%+v\n%s", seal.Serve, said)
	}
	if text := tree(t, filepath.Join(dir, "daemon"))["config.yml"]; strings.Count(text, `:8210"}`) != len(answers.Nodes) {
		t.Error(text)
	}

	dir = testManager(t, stock(t))
	must(t, os.WriteFile(filepath.Join(dir, "ca.pem"), []byte(authority(t)), 0o600))
	answers = connecting(dir)
	_, err = setUp(t, dir, answers, (*Setup).Do)
	must(t, err)
	answers.Direct = true
	_, err = setUp(t, dir, answers, (*Setup).Do)
	golden.CheckError(t, "with clusters that a person may have edited", err)
}

func TestWazuhDoesNotInheritTheToken(t *testing.T) {
	t.Setenv("VAULT_TOKEN", "planted")
	must(t, run(t.Context(), checkTime, "/bin/sh", "-c", `[ -z "$VAULT_TOKEN" ]`))
}

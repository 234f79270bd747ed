// Package site sets up a manager and an agent with the integration installed on them as an operator installs it: the
// lab's Wazuh, a real Vault, the product's own files by packaging/install.sh. It may import the lab, never the product,
// and of the product it starts only the services of the nodes.
package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/manager"
)

// Names of the site's one cluster.
const (
	Cluster = "prod"
	Node    = "vault-1"
	Agent   = "001"
	APIUser = "vault-seal" // whose role may command the agent
)

// Where the node's agent says that Vault's lines come from.
const (
	AuditLocation  = "/var/log/vault_audit.log"
	ServerLocation = "/var/log/vault/vault.log"
)

// Config says what to install and where.
type Config struct {
	// Dir is to hold everything. Where its path will not do, another folder is made, which goes with Stop: see Path.
	Dir string
	// Repository is the checkout that is installed from.
	Repository string
	// Bin holds enrich, custom-vault and vault-seal.
	Bin string
	// Nodes is how many nodes Vault has, each with an agent of its own: more than one are a raft cluster.
	Nodes int
	// AutoUnseal gives a single node a key service.
	AutoUnseal bool
	// Restarts lets the agents restart and stop their Vault.
	Restarts bool
	// StopKills makes that stop a SIGKILL. On SIGTERM Vault seals itself, and may say so before its port closes.
	StopKills bool
	// Direct gives each node a vault-seal service beside its agent. Configure starts them.
	Direct bool
	// Manager is changed by the site where the site knows better: home, rules, agents, ossec.conf.
	Manager manager.Config
	// Wazuh5, if set, makes it a site on Wazuh 5, and Manager is not used.
	Wazuh5 *Wazuh5Config
	// AgentPoll is how often the agent reads its files.
	AgentPoll time.Duration
	// Disorder, when not 0, seeds the reordering of the first agent's lines.
	Disorder uint64
	// Queues gives the first agent the queues of a real one, which drop lines.
	Queues bool
	// Files are further ones that the node's agent collects; Agents are further agents, on machines of no cluster.
	Files  []agent.File
	Agents []agent.Config
	// TrustForwardedFrom are networks whose X-Forwarded-For Vault believes.
	TrustForwardedFrom []string
	// Prepare is story.Setup's More, for a single node.
	Prepare func(context.Context, *story.Stage) error
	// Before, if set, is called before anything is installed: it puts there what the machines have already.
	Before func(*Site) error
	// Installed, if set, is called once everything is installed and before anything of Wazuh runs.
	Installed func(*Site) error
	// Done, if set, is told each step that was done.
	Done func(step string)
}

// Site is what runs.
type Site struct {
	cfg     Config
	dir     string
	scratch *scratch.Folder // where dir is one
	hosts   []*host
	Cluster *vault.Cluster // nil with one node
	Vault   *vault.Server  // the only node, or the one that led the cluster at first
	Story   *story.Stage
	Manager *manager.Manager // nil on Wazuh 5
	Wazuh5  *Wazuh5
	workers []*manager.Manager
}

// Start starts Vault, installs, and starts the manager and its agent. What was started is ended when it fails.
func Start(ctx context.Context, cfg Config) (*Site, error) {
	s := &Site{cfg: cfg}
	if err := s.place(); err != nil {
		return nil, fmt.Errorf("find room for the site: %w", err)
	}
	for _, step := range []struct {
		what string
		do   func(context.Context) error
	}{
		{"start a real Vault, with TLS, and initialise it", s.startVault},
		{"install the integration as on a real manager and agent", s.install},
		{"start the Wazuh manager's and agent's stand-ins", s.startManager},
	} {
		if err := step.do(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("%s: %w", step.what, err), s.Stop())
		}
		if cfg.Done != nil {
			cfg.Done(step.what)
		}
	}
	return s, nil
}

// longest leaves room for the socket with the longest path below: a unix socket's may have 107 bytes (unix(7)).
const longest = 107 - len("/manager/var/ossec/queue/sockets/queue")

// place takes the configured folder, or where its path is too long or has a character that integratord's command line
// (integrator.c:432-444) or a script would split at, a new one below /tmp.
func (s *Site) place() (err error) {
	if s.dir, err = filepath.Abs(s.cfg.Dir); err != nil {
		return err
	}
	if len(s.dir) <= longest && !strings.ContainsAny(s.dir, " \t\n\\'") {
		return os.MkdirAll(s.dir, 0o755)
	}
	if s.scratch, err = scratch.New("/tmp"); err != nil {
		return err
	}
	s.dir = s.scratch.Path()
	return nil
}

// Path is a path below the site's folder.
func (s *Site) Path(parts ...string) string {
	return filepath.Join(append([]string{s.dir}, parts...)...)
}

// ManagerHome is the manager's /var/ossec.
func (s *Site) ManagerHome() string { return s.Path("manager", "var", "ossec") }

// AgentHome is the agent's /var/ossec.
func (s *Site) AgentHome() string { return s.Path("agent", "var", "ossec") } // of the first node's

// Journal is where the hook leaves alerts.
func (s *Site) Journal() string {
	return filepath.Join(s.ManagerHome(), "queue", "custom-vault", "journal")
}

// Enrich is the installed daemon.
func (s *Site) Enrich() string { return s.Path("manager", "usr", "bin", "enrich") }

func (s *Site) startVault(ctx context.Context) (err error) {
	if s.cfg.Nodes > 1 {
		return s.startCluster(ctx)
	}
	s.Vault, err = vault.Start(ctx, vault.Config{
		Dir: s.Path("vault"), Storage: vault.File, AutoUnseal: s.cfg.AutoUnseal, LogLevel: "info", TrustForwardedFrom: s.cfg.TrustForwardedFrom,
	})
	if err != nil {
		return err
	}
	if err := s.Vault.InitAndUnseal(ctx); err != nil {
		return err
	}
	s.Story, err = story.Prepare(ctx, s.Vault, story.Setup{
		PolicyDir: filepath.Join(s.cfg.Repository, "ossec-snippets", "vault-policies"), AuditFile: s.Path("vault", "vault_audit.log"),
		More: s.cfg.Prepare,
	})
	if err == nil {
		s.hosts = []*host{{agent: Agent, name: Node, root: s.Path("agent"), vault: s.Vault, audit: s.Story.AuditFile}}
	}
	return err
}

func (s *Site) install(ctx context.Context) error {
	bin, err := filepath.Abs(s.cfg.Bin)
	if err != nil {
		return err
	}
	if s.cfg.Before != nil {
		if err := s.cfg.Before(s); err != nil {
			return err
		}
	}
	roots := map[string]string{s.Path("manager"): "manager"}
	for _, h := range s.hosts {
		roots[h.root] = "agent"
	}
	for root, role := range roots {
		install := exec.CommandContext(ctx, "bash", "packaging/install.sh", role)
		install.Dir = s.cfg.Repository
		install.Env = append(os.Environ(), "DESTDIR="+root, "BIN="+bin)
		if out, err := install.CombinedOutput(); err != nil {
			return fmt.Errorf("packaging/install.sh %s: %w\n%s", role, err, out)
		}
	}
	for _, h := range s.hosts {
		if err := s.configureSeal(h); err != nil {
			return err
		}
	}
	if err := adaptHook(s.ManagerHome()); err != nil || s.cfg.Installed == nil {
		return err
	}
	return s.cfg.Installed(s)
}

// signOrders makes the key that signs orders, and takes the public one to the Vault node, as docs/install.md says.
func (s *Site) signOrders(config string) error {
	if _, err := os.Stat(s.hosts[0].orderKeys()); err == nil {
		return nil // an earlier configuration had it, too
	}
	if out, err := exec.Command(s.Enrich(), "--config", config, "keys", "init").CombinedOutput(); err != nil {
		return fmt.Errorf("enrich keys init: %w\n%s", err, out)
	}
	public, err := os.ReadFile(s.Path("secrets", "order.pub"))
	for _, h := range s.hosts {
		err = errors.Join(err, os.WriteFile(h.orderKeys(), public, 0o644))
	}
	return err
}

func (s *Site) startManager(ctx context.Context) error {
	if s.cfg.Wazuh5 != nil {
		return s.MoveToWazuh5(*s.cfg.Wazuh5)
	}
	conf, err := os.ReadFile(filepath.Join(s.cfg.Repository, "ossec-snippets", "ossec.conf", "manager.xml"))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(s.Path("tmp"), 0o700); err != nil {
		return err
	}
	cfg := s.cfg.Manager
	cfg.Home, cfg.Rules, cfg.OssecConf, cfg.TmpDir = s.ManagerHome(), manager.Snippets(filepath.Join(s.ManagerHome(), "etc")), string(conf), s.Path("tmp")
	cfg.Agents = s.agentConfigs()
	s.Manager, err = manager.Start(ctx, cfg)
	return err
}

func (s *Site) agentConfigs() []agent.Config {
	var agents []agent.Config
	for _, h := range s.hosts {
		agents = append(agents, agent.Config{ID: h.agent, Name: h.name, Home: h.home(), Poll: s.cfg.AgentPoll, Files: []agent.File{
			{Path: h.audit, Location: AuditLocation, Resume: true},
			{Path: h.vault.LogFile(), Location: ServerLocation, OutFormat: "$(timestamp) $(hostname) vault: $(log)", Resume: true},
		}})
	}
	agents[0].Disorder = s.cfg.Disorder
	agents[0].Queues = s.cfg.Queues
	agents[0].Files = append(agents[0].Files, s.cfg.Files...)
	return append(agents, s.cfg.Agents...)
}

// Settings are what a configuration of the daemon may differ in.
type Settings struct {
	Rules       string // default or article
	Seal        string // observe, approve or armed
	SealsPerDay int
	Publish     string // notable or all
	SeenWithin  time.Duration
	Store       string // the store's folder
	Socket      string // where the daemon is asked; empty: below the site's folder
	Access      string // a section of the configuration; empty: only root may
	// Crowd are agents of a second cluster, which has no Vault: who acted is said by the records alone.
	Crowd []string
	// MeasureEvery is wazuh.api.measure_every; empty: the default.
	MeasureEvery string
	// ResponderTokenFile arms revoke and disable with that token, and with large budgets; empty: neither is armed.
	ResponderTokenFile string
}

// responder gives the lines that arm revoke and disable: one for the cluster, and those for the section decide.
func (set Settings) responder() (cluster, decide string) {
	if set.ResponderTokenFile == "" {
		return "", ""
	}
	return fmt.Sprintf("    responder_token_file: %q\n", set.ResponderTokenFile),
		"  revoke: armed\n  disable: armed\n  revokes_per_hour: 1000\n  revokes_per_day: 1000\n"
}

// crowd is the second cluster, if there is one.
func (s *Site) crowd(agents []string) string {
	if len(agents) == 0 {
		return ""
	}
	var sources strings.Builder
	for _, agent := range agents {
		fmt.Fprintf(&sources, "      - {agent: %q, location: %s, kind: audit}\n", agent, AuditLocation)
	}
	return fmt.Sprintf("  - name: crowd\n    ca_file: %q\n    nodes: [{name: none, address: \"https://127.0.0.1:1\", agent: %q}]\n    sources:\n%s",
		s.Vault.CAFile(), agents[0], &sources)
}

// wazuhSection writes the daemon's password, and returns the keys of the section wazuh. The last one is api, which stays open.
func (s *Site) wazuhSection(secrets string) (string, error) {
	if s.Wazuh5 != nil {
		return s.Wazuh5.section(secrets)
	}
	user, err := s.Manager.User(APIUser)
	if err != nil {
		return "", err
	}
	password := filepath.Join(secrets, "wazuh-api-password")
	text := fmt.Sprintf(`  home: %q
  api:
    addresses: [%q]
    ca_file: %q
    user: %s
    password_file: %q
`, s.ManagerHome(), s.Manager.URL(), s.Manager.CAFile(), APIUser, password)
	return text, errors.Join(os.RemoveAll(password), os.WriteFile(password, []byte(user.Password+"\n"), 0o400))
}

// Configure writes the daemon's configuration and its secrets, and returns the file's path.
func (s *Site) Configure(set Settings) (string, error) {
	secrets := s.Path("secrets")
	token := filepath.Join(secrets, "vault-token")
	if err := errors.Join(
		os.MkdirAll(secrets, 0o700), os.MkdirAll(set.Store, 0o700), os.RemoveAll(token), s.Story.Lookup.WriteTokenFile(token),
	); err != nil {
		return "", err
	}
	wazuh, err := s.wazuhSection(secrets)
	if err != nil {
		return "", err
	}
	var nodes, sources strings.Builder
	for _, h := range s.hosts {
		direct := ""
		if h.direct != nil {
			direct = fmt.Sprintf(", direct: %q", h.direct.address)
		}
		fmt.Fprintf(&nodes, "      - {name: %s, address: %q, agent: %q%s}\n", h.name, h.vault.Address(), h.agent, direct)
		fmt.Fprintf(&sources, "      - {agent: %[1]q, location: %[2]s, kind: audit}\n      - {agent: %[1]q, location: %[3]s, kind: server}\n", h.agent, AuditLocation, ServerLocation)
	}
	measure := ""
	if set.MeasureEvery != "" {
		measure = "    measure_every: " + set.MeasureEvery + "\n"
	}
	responderToken, responses := set.responder()
	text := fmt.Sprintf(`wazuh:
%s    order_key_file: %q
%sclusters:
  - name: %s
    ca_file: %q
    token_file: %q
%s    nodes:
%s    sources:
%s    audit_devices:
      - {name: file/, hashed: false}
%slookup: {timeout: 10s} # a busy machine takes long
decide:
  rules: %s
  seal: %s
  seals_per_day: %d
  halt_file: %q
%spublish:
  what: %s
  seen_within: %s
store:
  dir: %q
control:
  socket: %q
%s`, wazuh, filepath.Join(secrets, "order.key"),
		measure, Cluster, s.Vault.CAFile(), token, responderToken, &nodes, &sources, s.crowd(set.Crowd),
		set.Rules, set.Seal, set.SealsPerDay, s.Path("halt"), responses,
		set.Publish, set.SeenWithin, set.Store, cmp.Or(set.Socket, s.Path("control.sock")), set.Access)
	path := s.Path("config.yml")
	if err := os.WriteFile(path, []byte(text), 0o640); err != nil {
		return "", err
	}
	if err := s.signOrders(path); err != nil || !s.cfg.Direct || s.hosts[0].direct != nil {
		return path, err
	}
	for _, h := range s.hosts { // they need the public key, and the configuration needs their ports
		if err := h.startSealService(); err != nil {
			return "", err
		}
	}
	return s.Configure(set)
}

// stopTime bounds the end of Vault.
const stopTime = time.Minute

// Stop ends everything, the last first.
func (s *Site) Stop() error {
	if s.Manager != nil {
		s.Manager.Stop()
	}
	s.StopSealServices()
	for _, worker := range s.workers {
		worker.Stop()
	}
	err := s.Wazuh5.end()
	for _, h := range s.hosts {
		err = errors.Join(err, h.service.end())
	}
	if s.Cluster != nil {
		s.Cluster.Kill() // its nodes may be sealed, stopped or frozen
	} else if s.Vault != nil && s.cfg.StopKills {
		s.Vault.Kill() // Stop would report the kill as a bad end
	} else if s.Vault != nil {
		ctx, cancel := context.WithTimeout(context.Background(), stopTime)
		defer cancel()
		err = errors.Join(err, s.Vault.Stop(ctx))
	}
	if s.scratch != nil {
		err = errors.Join(err, s.scratch.Remove())
		s.scratch = nil
	}
	return err
}

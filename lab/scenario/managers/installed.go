package managers

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/postgres"
	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/wazuh/manager"
	"custom-vault/lab/wazuh/serverapi"
)

// A group can be installed as docs/managers.md says: enrich setup on the master, a copy of its /etc/custom-vault on each worker, and
// enrich setup there. Each machine is a folder, so a copy translates the folder and the port that stands for 55000.

const adminPassword = "Aa1!administrator"

// machine is what a node has beside Wazuh's stand-in.
type machine struct {
	root    string // stands for /
	apiPort string
	api     *http.Server // of a worker
	orders  atomic.Int64 // that went through api
}

func (n *node) etc(name ...string) string {
	return filepath.Join(append([]string{n.root, "etc", "custom-vault"}, name...)...)
}

func (g *group) startBySetup(ctx context.Context, set setting) error {
	const quick = 50 * time.Millisecond
	running, err := site.Start(ctx, site.Config{
		Dir: set.dir, Repository: set.repository, Bin: filepath.Join(set.repository, "build", "bin"), AgentPoll: 2 * quick,
		Manager: manager.Config{
			HostName: names[0], OnAlert: g.record.at(names[0]), Balance: g.nextManager, FlushEvery: quick, IntegratorPoll: 2 * quick,
			NodeName: names[0], Users: []serverapi.User{{Name: "wazuh", Password: adminPassword, Admin: true}},
		},
	})
	if err != nil {
		return err
	}
	g.Service = &service.Service{Site: running}
	if err := errors.Join(os.Mkdir(g.Path("secrets"), 0o700), g.prepareDatabase(ctx, set)); err != nil {
		return err
	}
	for i, name := range names {
		n := &node{name: name, wazuh: g.Manager}
		g.nodes = append(g.nodes, n)
		install := g.installMaster
		if i > 0 {
			install = g.installWorker
		}
		if err := install(ctx, n, set); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if n.daemon, err = service.NewDaemon(g.Enrich(), n.config, g.Path(name+".log"), g.Path(name+".notify")); err != nil {
			return err
		}
	}
	return nil
}

// addWazuhFiles writes what Wazuh's package has, and its stand-in lacks.
func addWazuhFiles(n *node, role, repository string) error {
	home := n.wazuh.Home()
	n.root = filepath.Dir(filepath.Dir(home))
	n.config = n.etc("config.yml")
	stock, err := os.ReadFile(filepath.Join(repository, "internal/wazuh/ossecconf/testdata/manager/stock-two-blocks.conf"))
	before, rest, _ := strings.Cut(string(stock), "<cluster>")
	_, after, _ := strings.Cut(rest, "</cluster>")
	cluster := "<cluster><name>wazuh</name><node_name>%s</node_name><node_type>%s</node_type><disabled>no</disabled></cluster>"
	for name, text := range map[string]string{
		"etc/ossec.conf":                before + fmt.Sprintf(cluster, n.name, role) + after,
		"etc/client.keys":               site.Agent + " " + site.Node + " any 0123456789abcdef\n",
		"etc/shared/default/agent.conf": "<agent_config>\n</agent_config>\n",
		"api/configuration/api.yaml":    "port: " + n.apiPort + "\n",
		"bin/wazuh-analysisd":           "#!/bin/sh\n", // the stand-in runs with these rules already
	} {
		path := filepath.Join(home, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o750), scratch.WriteProgram(path, []byte(text), 0o750))
	}
	return err
}

func (g *group) setUp(ctx context.Context, n *node, flags ...string) error {
	_, err := g.enrich(ctx, n, append([]string{"setup", "--yes", "--home", n.wazuh.Home(), "--backups", n.root + "/backups"}, flags...)...)
	return err
}

func (g *group) installMaster(ctx context.Context, n *node, set setting) error {
	n.apiPort = strings.TrimPrefix(g.Manager.URL(), "https://localhost:")
	if err := addWazuhFiles(n, "master", set.repository); err != nil {
		return err
	}
	config := fmt.Sprintf(`wazuh:
  home: %[1]s/var/ossec
  api:
    order_key_file: %[1]s/etc/custom-vault/secrets/order.key
control: {socket: %[1]s/run/control.sock}
lookup: {timeout: 10s}
publish: {what: all, seen_within: 20s}
decide: {rules: article, seal: observe, halt_file: %[1]s/etc/custom-vault/halt}
store:
  dir: %[1]s/var/lib/custom-vault
`, n.root)
	if !set.sqlite {
		config += fmt.Sprintf("  url: postgres://%s@%s/%s\n  password_file: %s\n  ca_file: %s\n",
			postgres.Owner, g.primary.Load().Address(), postgres.Database, n.etc("secrets", "postgres"), n.etc("postgres-ca.pem"))
	}
	authority, err := os.ReadFile(g.database.CAFile())
	err = errors.Join(err, os.WriteFile(n.config, []byte(config), 0o640), os.Mkdir(n.root+"/run", 0o755),
		os.WriteFile(n.etc("postgres-ca.pem"), authority, 0o644), os.WriteFile(n.etc("secrets", "postgres"), []byte(g.database.Password), 0o400),
		os.WriteFile(g.Path("secrets", "admin-token"), []byte(g.Vault.Keys().RootToken), 0o400),
		os.WriteFile(g.Path("secrets", "admin-password"), []byte(adminPassword), 0o400))
	if err != nil {
		return err
	}
	err = g.setUp(ctx, n, "--node", site.Node+"="+g.Vault.Address(), "--vault-ca", g.Vault.CAFile(), "--cluster", site.Cluster,
		"--vault-token-file", g.Path("secrets", "admin-token"), "--api-password-file", g.Path("secrets", "admin-password"))
	if err != nil {
		return err
	}
	// The lab's agent reports the audit log under the name that it has on a host.
	target := g.Path("agent", "etc", "vault-seal")
	return errors.Join(replaceIn(n.config, g.Story.AuditFile, site.AuditLocation, "seal: observe", "seal: armed"),
		copyFolder(ctx, n.etc("nodes", site.Node), target),
		replaceIn(target+"/vault-seal.yml", "/etc/vault-seal/", target+"/"))
}

func (g *group) installWorker(ctx context.Context, n *node, set setting) (err error) {
	if n.wazuh, err = g.AddWorker(ctx, manager.Config{HostName: n.name, OnAlert: g.record.at(n.name)}); err != nil {
		return err
	}
	if err := errors.Join(g.startWorkerAPI(ctx, n), addWazuhFiles(n, "worker", set.repository)); err != nil {
		return err
	}
	master := g.nodes[0]
	err = errors.Join(os.Mkdir(n.root+"/run", 0o755), copyFolder(ctx, master.etc(), n.etc()),
		replaceIn(n.config, master.root, n.root, "localhost:"+master.apiPort, "localhost:"+n.apiPort))
	if err != nil || n.name == set.withoutSetup {
		return err
	}
	return g.setUp(ctx, n)
}

// startWorkerAPI replaces the stand-in's API by one that, like a real worker's, has its own certificate and passes each call to the
// master.
func (g *group) startWorkerAPI(ctx context.Context, n *node) error {
	n.wazuh.API().Down()
	ca, err := pki.NewCA(n.name)
	if err != nil {
		return err
	}
	settings, err := ca.ServerConfig(pki.Options{CommonName: "wazuh.com", DNSNames: []string{"localhost"}})
	if err != nil {
		return err
	}
	masterCA, err := os.ReadFile(g.Manager.CAFile())
	if err != nil {
		return err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	_, n.apiPort, _ = net.SplitHostPort(listener.Addr().String())
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: "localhost:" + g.nodes[0].apiPort})
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}}
	transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(masterCA)
	forward.Transport, forward.ErrorLog = transport, log.New(io.Discard, "", 0)
	n.api = &http.Server{TLSConfig: settings, ReadHeaderTimeout: 10 * time.Second, ErrorLog: forward.ErrorLog}
	n.api.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/active-response" {
			n.orders.Add(1)
		}
		forward.ServeHTTP(w, r)
	})
	go func() { _ = n.api.ServeTLS(listener, "", "") }() // until stop closes it
	own := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: settings.Certificates[0].Certificate[0]})
	return os.WriteFile(filepath.Join(n.wazuh.Home(), "api/configuration/ssl/server.crt"), own, 0o640)
}

func copyFolder(ctx context.Context, from, to string) error {
	if said, err := exec.CommandContext(ctx, "cp", "-rpfT", from, to).CombinedOutput(); err != nil {
		return fmt.Errorf("cp: %w: %s", err, said)
	}
	return nil
}

func replaceIn(path string, oldAndNew ...string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return os.WriteFile(path, []byte(strings.NewReplacer(oldAndNew...).Replace(string(text))), 0o640)
}

// takeover is the result of a follower's check, as another manager shows it.
func (g *group) takeover(ctx context.Context, asked, follower *node) gjson.Result {
	text, _ := g.enrich(ctx, asked, "status", "--json") // a fault is no reason not to look
	return gjson.Get(text, fmt.Sprintf("managers.#(name==%q).takeover", follower.name))
}

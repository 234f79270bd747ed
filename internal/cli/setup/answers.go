package setup

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/strictyaml"
)

// Answers are what setup would ask a person. A file of answers has them by these keys, and each is a flag as well.
type Answers struct {
	Home    string `yaml:"home"`    // of the manager
	Yes     bool   `yaml:"yes"`     // carry out the plan
	Diff    bool   `yaml:"diff"`    // the plan shows each changed line and each request
	Restart bool   `yaml:"restart"` // and restart the manager then

	Cluster string   `yaml:"cluster"`  // name of the Vault cluster
	Nodes   []string `yaml:"node"`     // addresses of its nodes, each with AGENT= before it where the name does not tell the agent
	VaultCA string   `yaml:"vault_ca"` // PEM file
	// VaultToken is a file with an administrator's token of Vault; - is stdin.
	VaultToken string   `yaml:"vault_token_file"`
	AuditLog   string   `yaml:"audit_log"`  // of the audit device, on the nodes
	Group      string   `yaml:"group"`      // of agents, whose agent.conf names the logs; empty: setup chooses
	ServerLogs []string `yaml:"server_log"` // files on the nodes, or journald
	VaultUnit  string   `yaml:"vault_unit"` // that vault-seal may restart; empty: none
	AppRole    bool     `yaml:"approle"`    // the daemon logs in by AppRole
	Responder  bool     `yaml:"responder"`  // the daemon gets the token that revokes and disables
	Direct     bool     `yaml:"direct"`     // the nodes also take orders without Wazuh
	// The certificate of their service, and its key, on the nodes; empty: as before, or else Vault's own.
	DirectCert string `yaml:"direct_cert"`
	DirectKey  string `yaml:"direct_key"`

	APIAddress  string `yaml:"api_address"`       // empty: this machine's
	APICA       string `yaml:"api_ca"`            // PEM file; empty: the certificate of this machine's API
	APIUser     string `yaml:"api_user"`          // an administrator of the Wazuh API
	APIPassword string `yaml:"api_password_file"` // file with that one's password

	Indexer         string `yaml:"indexer"`      // address of Wazuh 5's indexer; empty: the manager's
	IndexerCA       string `yaml:"indexer_ca"`   // PEM file; empty: the manager's
	IndexerUser     string `yaml:"indexer_user"` // an administrator
	IndexerPassword string `yaml:"indexer_password_file"`
	IndexerCommands bool   `yaml:"indexer_commands"` // seal commands may go through the indexer

	Deploy         string `yaml:"deploy"`      // a deploy.Target; empty: a manager on this host
	Image          string `yaml:"image"`       // empty: that of this release
	VaultChart     string `yaml:"vault_chart"` // NAMESPACE/STATEFULSET; empty: Vault runs on hosts
	VaultReplicas  int    `yaml:"vault_replicas"`
	VaultTLSSecret string `yaml:"vault_tls_secret"`
	ScaleToZero    bool   `yaml:"scale_to_zero"`
	StoreURL       string `yaml:"store_url"`   // of the site's own PostgreSQL
	StoreCA        string `yaml:"store_ca"`    // PEM file
	ConsoleURL     string `yaml:"console_url"` // empty: the files expose no console

	Dashboard         string `yaml:"dashboard"`    // address of Wazuh's dashboard; with it setup only imports saved objects
	DashboardCA       string `yaml:"dashboard_ca"` // PEM file; empty: the operating system's
	DashboardUser     string `yaml:"dashboard_user"`
	DashboardPassword string `yaml:"dashboard_password_file"`
	DashboardTenant   string `yaml:"dashboard_tenant"`
}

// Default is what holds where nobody has given another answer.
func Default() Answers {
	return Answers{
		Home: "/var/ossec", Cluster: "vault", AuditLog: "/var/log/vault_audit.log", APIUser: "wazuh",
		VaultReplicas: 3, VaultTLSSecret: "vault-tls", DashboardUser: "admin", IndexerUser: "admin",
		// HashiCorp's unit logs to the journal, which agents read by default from 4.9 on.
		ServerLogs: []string{"/var/log/vault/vault.log", "journald"},
	}
}

// Answers of these forms mean the same in XML, in YAML and to a shell.
var (
	plainName = regexp.MustCompile(`^\w[\w.@-]*$`)
	plainPath = regexp.MustCompile(`^/[\w./@+-]+$`)
)

// check refuses answers about Vault that would break the files into which they go.
func (a *Answers) check() error {
	var wrong []error
	for _, name := range []string{a.Cluster, a.Group, a.VaultUnit} {
		if name != "" && !plainName.MatchString(name) {
			wrong = append(wrong, fmt.Errorf("%q is no name of letters, digits, dots, dashes and underscores", name))
		}
	}
	for i, path := range append([]string{a.AuditLog}, a.ServerLogs...) {
		if !plainPath.MatchString(path) && (i == 0 || path != "journald") {
			wrong = append(wrong, fmt.Errorf("%q is no absolute path of letters, digits, dots, dashes and underscores", path))
		}
	}
	if a.DirectCert+a.DirectKey != "" && (!plainPath.MatchString(a.DirectCert) || !plainPath.MatchString(a.DirectKey)) {
		wrong = append(wrong, errors.New("--direct-cert and --direct-key go together, each an absolute path on the nodes"))
	}
	return exit.With(exit.Usage, errors.Join(wrong...))
}

// maxAnswers is the largest file of answers, in bytes.
const maxAnswers = 1 << 20

// Read takes the answers of a file, but for those that a flag has given. What the file leaves out stays as it is.
func (a *Answers) Read(path string, byFlag func(name string) bool) error {
	text, err := smallfile.Read(path, smallfile.Want{What: "file of answers", Most: maxAnswers})
	if err != nil {
		return err
	}
	given := *a
	if _, err := strictyaml.Read(text, a, "yaml"); err != nil {
		return strictyaml.In(path, err)
	}
	into, from := reflect.ValueOf(a).Elem(), reflect.ValueOf(given)
	for i := range from.NumField() {
		if byFlag(strings.ReplaceAll(from.Type().Field(i).Tag.Get("yaml"), "_", "-")) {
			into.Field(i).Set(from.Field(i))
		}
	}
	return nil
}

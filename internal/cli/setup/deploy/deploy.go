// Package deploy makes the files that run custom-vault in containers: an override for wazuh-docker, a component for
// wazuh-kubernetes, and values for HashiCorp's Vault chart. It must never touch a file or a server itself.
package deploy

import (
	"bytes"
	"embed"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"text/template"

	"custom-vault/internal/config"
	"custom-vault/internal/wazuh/manager"
	snippets "custom-vault/ossec-snippets"
)

// Target is how Wazuh is deployed.
type Target string

// The targets.
const (
	Docker        Target = "docker"         // single-node of wazuh-docker
	DockerCluster Target = "docker-cluster" // its multi-node
	Kubernetes    Target = "kubernetes"     // wazuh-kubernetes
)

// Site is what differs from one installation to the next. The caller has checked that no value can break out of YAML,
// XML or a shell.
type Site struct {
	Target     Target
	Folder     string // that will hold the files, beside Wazuh's
	Image      string
	Cluster    config.Cluster // its name, nodes and sources
	AuditLog   string
	Chart      *Chart // nil: Vault runs on hosts
	API        bool   // orders go through the Wazuh API
	APIName    string // in the API's certificate
	StoreURL   string // of the site's own PostgreSQL; empty: ours, where one is needed
	ClaimSize  string // of our PostgreSQL in Kubernetes
	Responds   bool   // there is a token that can revoke and disable
	ConsoleURL string // empty: no console is exposed
	Rules      []manager.RuleFile
}

// File is one of the files, by its path below the folder.
type File struct {
	Name string
	Text []byte
	Mode fs.FileMode
	Keep bool // one that is there stays: a person or a server has come to rely on it
}

// Manager is a service of wazuh-docker that gets a sidecar.
type Manager struct{ Service, Sidecar, Logs, Queue string }

// Managers are those of the target; none in Kubernetes.
func (s Site) Managers() []Manager {
	return map[Target][]Manager{
		Docker: {{"wazuh.manager", "custom-vault", "wazuh_logs", "wazuh_queue"}},
		DockerCluster: {
			{"wazuh.master", "custom-vault", "master-wazuh-logs", "master-wazuh-queue"},
			{"wazuh.worker", "custom-vault-worker", "worker-wazuh-logs", "worker-wazuh-queue"},
		},
	}[s.Target]
}

// APIHost is where a sidecar finds the Wazuh API.
func (s Site) APIHost() string {
	if s.Target == Kubernetes {
		return "wazuh"
	}
	return s.Managers()[0].Service
}

// DatabaseHost is the name of the PostgreSQL that we ship.
const DatabaseHost = "custom-vault-db"

// Shared reports whether several daemons share a PostgreSQL.
func (s Site) Shared() bool { return s.Target != Docker || s.StoreURL != "" }

// OwnDatabase reports whether the files run that PostgreSQL.
func (s Site) OwnDatabase() bool { return s.Shared() && s.StoreURL == "" }

// Scales reports whether a seal may scale Vault to zero.
func (s Site) Scales() bool { return s.Chart != nil && s.Chart.ScaleToZero }

//go:embed templates
var templates embed.FS

// Files are all that follow from the site alone, without keys and certificates.
func (s Site) Files() ([]File, error) {
	names := []string{"config/config.yml", "install-rules.sh", "vault.sh"}
	add := func(wanted bool, more ...string) {
		if wanted {
			names = append(names, more...)
		}
	}
	add(s.Target != Kubernetes, "compose.yml")
	add(s.Target == Kubernetes, "kustomization.yaml", "master.yaml", "worker.yaml")
	add(s.Target == Kubernetes && s.OwnDatabase(), "database.yaml")
	add(s.OwnDatabase(), "database/pg_hba.conf")
	add(s.Target == Kubernetes && s.ConsoleURL != "", "console.yaml")
	add(s.Scales(), "account.yaml")
	add(s.Chart != nil, "vault/kustomization.yaml", "vault/values.yaml", "vault/values-tls.yaml", "vault/vault-seal.yml",
		"vault/agent.conf", "vault/agent.sh", "vault/rotate.sh", "vault/upgrade.sh", "vault/join/Chart.yaml", helmTemplate)
	var files []File
	for _, name := range names {
		text, err := s.render(name)
		if err != nil {
			return nil, fmt.Errorf("make %s: %w", name, err)
		}
		files = append(files, File{Name: name, Text: text, Mode: 0o644, Keep: name == "config/config.yml"})
	}
	for _, rules := range s.Rules {
		files = append(files, File{Name: rules.Name, Text: rules.Text, Mode: 0o644})
	}
	if s.Scales() {
		files = append(files, File{Name: "vault/scale-role.yaml", Text: s.Chart.role(), Mode: 0o644})
	}
	shipped, err := copies("vault-policies/*.hcl", "indexer/*")
	return append(files, shipped...), err
}

// helmTemplate is for Helm to render.
const helmTemplate = "vault/join/templates/lists.yaml"

func (s Site) render(name string) ([]byte, error) {
	if name == helmTemplate {
		return templates.ReadFile("templates/" + name)
	}
	t, err := template.New("").Funcs(template.FuncMap{"prefix": strings.HasPrefix}).ParseFS(templates, "templates/"+name)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = t.ExecuteTemplate(&out, path.Base(name), s)
	return out.Bytes(), err
}

// copies are files that the package would install below /usr/share.
func copies(patterns ...string) (files []File, err error) {
	for _, pattern := range patterns {
		names, _ := fs.Glob(snippets.Files, pattern) // the patterns are valid
		for _, name := range names {
			text, err := snippets.Files.ReadFile(name)
			if err != nil {
				return nil, err
			}
			files = append(files, File{Name: name, Text: text, Mode: 0o644})
		}
	}
	return files, nil
}

package setup

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"custom-vault/internal/cli/setup/deploy"
	"custom-vault/internal/config"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/wazuh/manager"
)

var (
	imageName  = regexp.MustCompile(`^\w[\w./:@-]*$`)
	chartName  = regexp.MustCompile(`^([a-z][a-z0-9-]{0,62})/([a-z][a-z0-9-]{0,51})$`)
	objectName = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{0,62}$`)
	consoleURL = regexp.MustCompile(`^https://[A-Za-z0-9][A-Za-z0-9.-]*(:[1-9]\d{0,4})?$`)
	plainURL   = regexp.MustCompile(`^\w+://[\w.@%,:/\[\]-]+$`)
)

// checkDeploy refuses answers that contradict each other, or that would break the files into which they go.
func (s *Setup) checkDeploy() error {
	var wrong []error
	refuse := func(when bool, format string, args ...any) {
		if when {
			wrong = append(wrong, fmt.Errorf(format, args...))
		}
	}
	target, chart := deploy.Target(s.Deploy), s.VaultChart != ""
	refuse(!slices.Contains([]deploy.Target{deploy.Docker, deploy.DockerCluster, deploy.Kubernetes}, target),
		"--deploy %q is none of docker, docker-cluster and kubernetes", s.Deploy)
	refuse(s.Print == "", "--deploy writes files: name their folder with --print, beside Wazuh's own files")
	refuse(s.Print != "" && !plainName.MatchString(filepath.Base(s.Print)), "the folder of --print needs a name of letters, digits, dots and dashes")
	refuse(s.VaultCA == "", "the CA of the Vault nodes is missing: name its file with --vault-ca")
	refuse(s.VaultToken+s.APIPassword != "" || s.AppRole, "--deploy contacts no server, and takes neither --vault-token-file nor --api-password-file nor --approle")
	refuse(!imageName.MatchString(s.image()), "--image %q is no name of an image", s.Image)
	refuse(chart == (len(s.Nodes) > 0), "say where Vault runs: on hosts with --node AGENT=ADDRESS, or by HashiCorp's chart with --vault-chart NAMESPACE/NAME")
	refuse(chart && target != deploy.Kubernetes, "--vault-chart needs --deploy kubernetes: only a pod of the same cluster reaches each of Vault's pods")
	refuse(chart && !chartName.MatchString(s.VaultChart), "--vault-chart %q is not the namespace and the name of a StatefulSet, such as vault/vault", s.VaultChart)
	refuse(chart && (s.VaultReplicas < 1 || s.VaultReplicas > 32), "--vault-replicas goes from 1 to 32")
	refuse(chart && !objectName.MatchString(s.VaultTLSSecret), "--vault-tls-secret %q is no name of a Secret", s.VaultTLSSecret)
	refuse(!chart && s.ScaleToZero, "--scale-to-zero needs --vault-chart")
	refuse((s.StoreURL == "") != (s.StoreCA == ""), "--store-url and --store-ca go together")
	refuse(s.StoreURL != "" && !plainURL.MatchString(s.StoreURL), "--store-url is not of the form postgres://USER@HOST:5432/DATABASE")
	refuse(s.ConsoleURL != "" && !consoleURL.MatchString(s.ConsoleURL), "--console-url is not of the form https://HOST or https://HOST:PORT")
	for _, node := range named(s.Nodes) {
		_, err := wazuh.ParseAgentID(string(node.Agent))
		refuse(err != nil || !plainURL.MatchString(node.Address) || !plainName.MatchString(hostOf(node.Address)),
			"--node %s: write the id of its agent before its address, such as 001=https://vault-1.example.com:8200", node.Address)
	}
	return errors.Join(append(wrong, s.check())...)
}

// image is the one that the answers name, or else the one of this release under the name that its archive gives it.
func (s *Setup) image() string {
	return cmp.Or(s.Image, "custom-vault:"+strings.NewReplacer("~", "-", "+", "-").Replace(s.Version))
}

// site turns the answers into what the files are made of. Rules that are in the folder keep their ids and their variant.
func (s *Setup) site() (site deploy.Site, err error) {
	site = deploy.Site{
		Target: deploy.Target(s.Deploy), Folder: filepath.Base(s.Print), Image: s.image(), AuditLog: s.AuditLog, StoreURL: s.StoreURL,
		Cluster: s.hostedCluster(), Responds: exists(filepath.Join(s.Print, "secrets", "vault-responder-token")),
	}
	site.ClaimSize = s.claimSize()
	site.ConsoleURL = s.ConsoleURL
	if names := chartName.FindStringSubmatch(s.VaultChart); names != nil {
		site.Chart = &deploy.Chart{
			Namespace: names[1], StatefulSet: names[2], Replicas: s.VaultReplicas, TLSSecret: s.VaultTLSSecret, ScaleToZero: s.ScaleToZero,
		}
		site.Cluster, site.AuditLog = site.Chart.Cluster(s.Cluster), deploy.ChartAuditLog
	}
	if s.APICA != "" && site.Chart == nil {
		if s.api, err = s.apiOf(manager.Manager{API: manager.API{Port: 55000}}); err != nil {
			return site, err
		}
		site.API, site.APIName = true, cmp.Or(s.api.serverName, hostOf(s.api.address))
		if !plainName.MatchString(site.APIName) {
			return site, fmt.Errorf("the certificate of the Wazuh API is for %q, which is no host name", site.APIName)
		}
	}
	before, err := manager.InspectRules(os.DirFS(filepath.Join(s.Print, "rules")))
	if err == nil {
		site.Rules, err = before.Base.Files(before.Variant, false)
	}
	return site, err
}

// hostedCluster is the one of --node. A node has the name of its host.
func (s *Setup) hostedCluster() config.Cluster {
	cluster := config.Cluster{Name: s.Cluster, Nodes: s.withDirect(named(s.Nodes))}
	for i, node := range cluster.Nodes {
		cluster.Nodes[i].Name = hostOf(node.Address)
		cluster.Sources = append(cluster.Sources, config.Source{Agent: node.Agent, Location: s.AuditLog, Kind: config.SourceAudit})
		for _, log := range s.ServerLogs {
			cluster.Sources = append(cluster.Sources, config.Source{Agent: node.Agent, Location: log, Kind: config.SourceServer})
		}
	}
	return cluster
}

var claimRequest = regexp.MustCompile(`storage: (\d+[GT]i)\b`)

// claimSize is that of an earlier run, if there was one: Kubernetes rejects a change of the claims in a StatefulSet.
func (s *Setup) claimSize() string {
	const size = "20Gi"
	before, _ := os.ReadFile(filepath.Join(s.Print, "database.yaml")) // a first run has none
	found := claimRequest.FindSubmatch(before)
	if found == nil {
		return size
	}
	if string(found[1]) == "10Gi" {
		s.say("WARNING: 10Gi is too small for a full store. Unless you have enlarged the claim, run:\n"+
			`  kubectl -n wazuh patch pvc data-custom-vault-db-0 -p '{"spec":{"resources":{"requests":{"storage":"%s"}}}}'`, size)
	}
	return string(found[1])
}

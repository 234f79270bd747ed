package setup

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
)

const directPort = "8210"

// withDirect gives the nodes of a new cluster their services, if the answers ask for them.
func (s *Setup) withDirect(nodes []config.Node) []config.Node {
	for i, node := range nodes {
		if s.Direct {
			nodes[i].Direct = net.JoinHostPort(hostOf(node.Address), directPort)
		}
	}
	return nodes
}

// knownDirect refuses --direct for a configuration without it: setup does not change what a person may have written there.
func (s *Setup) knownDirect(clusters []config.Cluster) error {
	if !s.Direct || slices.ContainsFunc(clusters, config.Cluster.HasDirect) {
		return nil
	}
	example := net.JoinHostPort(hostOf(clusters[0].Nodes[0].Address), directPort)
	return exit.With(exit.Usage, fmt.Errorf("%s has clusters already: add direct to each node there, such as direct: %q, and run this again",
		s.Config, example))
}

// servedWith finds the certificate and the key that an earlier run was given.
var servedWith = regexp.MustCompile(`(?m)^serve: .* cert_file: "(.+?)", key_file: "(.+?)"`)

// serveSection is what vault-seal.yml needs for a node's service; nothing where it has none. before is the file as it is.
func (s *Setup) serveSection(node config.Node, before []byte) []byte {
	_, port, err := net.SplitHostPort(node.Direct)
	if err != nil {
		return nil
	}
	cert, key := "/opt/vault/tls/tls.crt", "/opt/vault/tls/tls.key" // where HashiCorp's package has Vault's
	if earlier := servedWith.FindSubmatch(before); earlier != nil {
		cert, key = string(earlier[1]), string(earlier[2])
	}
	return fmt.Appendf(nil, "serve: {listen: %q, cert_file: %q, key_file: %q}\n",
		":"+port, cmp.Or(s.DirectCert, cert), cmp.Or(s.DirectKey, key))
}

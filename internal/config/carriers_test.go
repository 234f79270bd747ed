package config

import (
	"strings"
	"testing"
)

func TestWaysToSealWithoutWazuh(t *testing.T) {
	t.Parallel()
	cluster := func(name, node, more string) string {
		return "  - {name: " + name + ", ca_file: /ca.pem, nodes: [{address: 'https://vault:8200', " + node + "}]" + more + "}\n"
	}
	const scales = ", kubernetes: {statefulset: vault, namespace: vault, scale_to_zero: true}"
	direct := cluster("a", "name: vault-0, direct: 'vault-0:8210'", "")
	for clusters, wrong := range map[string]string{
		direct:                                "",
		cluster("a", "name: vault-0", scales): "",
		cluster("a", "name: vault-0", strings.Replace(scales, "true", "false", 1)):               "decide.seal",
		direct + cluster("b", "name: vault-0, agent: '001'", ""):                                 "clusters[1].nodes",
		direct + strings.Replace(direct, "name: a", "name: b", 1):                                "clusters[1].nodes[0].direct",
		cluster("a", "name: vault-0, direct: 'https://vault-0:8210'", ""):                        "nodes[0].direct",
		cluster("a", "name: vault-0, direct: ':8210'", ""):                                       "nodes[0].direct",
		cluster("a", "name: first", scales):                                                      "nodes[0].name",
		cluster("a", "name: vault-01", scales):                                                   "nodes[0].name",
		cluster("a", "name: vault-0", ", kubernetes: {scale_to_zero: true}"):                     "kubernetes.statefulset",
		cluster("a", "name: vault-0", strings.Replace(scales, "ce: ", "ce: ../", 1)):             "kubernetes.namespace",
		cluster("a", "name: vault-0", strings.Replace(scales, "}", ", address: 'http://k'}", 1)): "kubernetes.address",
		cluster("a", "name: vault-0", scales) + cluster("b", "name: vault-0", scales):            "clusters[1].kubernetes.statefulset",
	} {
		cfg, err := File{Name: "config.yml", Text: []byte("decide: {seal: armed}\nclusters:\n" + clusters)}.Check(nil)
		switch {
		case wrong == "" && (err != nil || !cfg.CanSeal() || cfg.OrderedAgent(Node{Agent: "001"}) != ""):
			t.Errorf("%s%v", clusters, err)
		case wrong != "" && (err == nil || !strings.Contains(err.Error(), wrong)):
			t.Errorf("%swant a fault at %s: %v", clusters, wrong, err)
		}
	}
}

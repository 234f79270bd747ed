package config

import (
	"cmp"
	"strings"

	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultclient"
)

// Conn says how to reach the cluster with the daemon's token. client has the CA and the deadlines for every node.
func (c Cluster) Conn(client vaultclient.Config) conn.Cluster {
	to := conn.Cluster{Name: c.Name, Source: conn.Source{File: c.TokenFile}}
	if role := c.AppRole; c.TokenFile == "" {
		to.Source.AppRole = &conn.AppRole{Mount: cmp.Or(role.Mount, "approle"), RoleID: role.RoleID, SecretIDFile: role.SecretIDFile}
	}
	for _, node := range c.Nodes {
		client.Address, client.ServerName = node.Address, node.ServerName
		to.Nodes = append(to.Nodes, client)
	}
	for _, device := range c.AuditDevices {
		if device.Hashed {
			to.HashedDevices = append(to.HashedDevices, strings.Trim(device.Name, "/")) // Vault shows "file/", and takes either
		}
	}
	to.Namespaces = c.NamespacePaths()
	return to
}

// NamespacePaths are the cluster's namespaces as the audit log has them.
func (c Cluster) NamespacePaths() (paths []string) {
	for _, path := range c.Namespaces {
		paths = append(paths, strings.Trim(path, "/")+"/")
	}
	return paths
}

// Package carriers holds the ways to close a node that do not need Wazuh, for one configuration: the services of nodes, and
// StatefulSets. It checks them for the daemon and for enrich check. It must never send an order itself.
package carriers

import (
	"crypto/x509"
	"errors"
	"fmt"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/direct"
	"custom-vault/internal/respond/directcarrier"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/respond/scaler"
)

// Set is safe for concurrent use.
type Set struct {
	Services map[directcarrier.Node]direct.Client
	Scaled   scaler.Clusters // the StatefulSets that a seal may scale

	cfg  config.Config
	sets map[string]*scaler.StatefulSet // all, by cluster
}

// New reads the authorities, and sends nothing. Where one cannot be read, the set believes nobody in its place.
func New(cfg config.Config) (*Set, error) {
	s := &Set{Services: map[directcarrier.Node]direct.Client{}, Scaled: scaler.Clusters{}, cfg: cfg, sets: map[string]*scaler.StatefulSet{}}
	var errs []error
	roots := func(file string) *x509.CertPool {
		read, err := smallfile.ReadCertificates(file)
		pool := x509.NewCertPool()
		pool.AppendCertsFromPEM(read.PEM)
		errs = append(errs, err)
		return pool
	}
	for _, cluster := range cfg.Clusters {
		var vaultCA *x509.CertPool
		if cluster.HasDirect() {
			vaultCA = roots(cluster.CAFile)
		}
		var pods []string
		for _, node := range cluster.Nodes {
			if pods = append(pods, node.Name); node.Direct != "" {
				s.Services[directcarrier.Node{Cluster: cluster.Name, Name: node.Name}] = direct.Client{
					Address: node.Direct, ServerName: node.ServerName, Roots: vaultCA, Key: orderkey.Signer{File: cfg.Wazuh.API.OrderKeyFile}.Key,
				}
			}
		}
		if k := cluster.Kubernetes.Complete(); k.StatefulSet != "" {
			s.sets[cluster.Name] = scaler.New(scaler.Config{
				Address: k.Address, Roots: roots(k.CAFile), TokenFile: k.TokenFile, Namespace: k.Namespace, Name: k.StatefulSet, Pods: pods,
			})
			if k.ScaleToZero {
				s.Scaled[cluster.Name] = s.sets[cluster.Name]
			}
		}
	}
	if err := errors.Join(errs...); err != nil {
		return s, fmt.Errorf("the ways to seal without Wazuh: %w", err)
	}
	return s, nil
}

// Close closes the idle connections.
func (s *Set) Close() {
	for _, set := range s.sets {
		set.Close()
	}
}

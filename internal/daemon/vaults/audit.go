package vaults

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Hashing returns a cluster that can be asked how its audit devices log a text.
func (s *Set) Hashing(cluster string) (*Cluster, error) {
	v, ok := s.Clusters[cluster]
	if !ok {
		return nil, fmt.Errorf("custom-vault has no token for cluster %s: set its token_file or approle", cluster)
	}
	if len(v.cfg.AuditDevices) == 0 {
		return nil, fmt.Errorf("cluster %s has no audit_devices in the configuration: name the devices that the agents collect", cluster)
	}
	return v, nil
}

// AuditDevices names the configured devices. All of them hash values, also those that do not hash accessors.
func (v *Cluster) AuditDevices() (devices []string) {
	for _, device := range v.cfg.AuditDevices {
		devices = append(devices, strings.Trim(device.Name, "/"))
	}
	return devices
}

// AuditHash returns a text as a device logs it. Its error has nothing of the text or of Vault's answer.
func (v *Cluster) AuditHash(ctx context.Context, device, text string) (string, error) {
	hash, failure := v.Nodes.Hash(vaultcluster.Needed(ctx), device, text)
	if failure != vaultclient.None {
		return "", vaultcluster.ErrorOf(failure)
	}
	return hash, nil
}

// Present implements decoys.Vault. The request has no token of ours, so it is not in the log of our requests.
func (v *Cluster) Present(ctx context.Context, credential decoy.Credential, path string) error {
	var errs []error
	for _, node := range v.nodeConfigs {
		err := presentAt(ctx, node, credential, path)
		if !vaultclient.Classify(err).AnswersNothing() {
			return nil
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func presentAt(ctx context.Context, node vaultclient.Config, credential decoy.Credential, path string) error {
	node.Token = secret.New([]byte(credential.Token))
	client, err := vaultclient.New(node)
	if err != nil {
		return err
	}
	defer client.Close()
	if credential.Token != "" {
		_, err = client.Read(ctx, path)
		return err
	}
	_, err = client.Write(ctx, path, map[string]any{"role_id": credential.RoleID, "secret_id": credential.SecretID})
	return err
}

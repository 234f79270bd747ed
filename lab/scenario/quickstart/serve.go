package quickstart

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"custom-vault/lab/vault"
	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/manager"
	"custom-vault/lab/wazuh/serverapi"
)

// vaultWrapper starts the lab's Vault as user vault. Package vault tells the lab's build from a stock one by the file's
// name, so the wrapper has the same name in another folder.
const vaultWrapper = "/usr/local/libexec/vaultserver"

// Serve is the Vault and the Wazuh of packaging/test/site.sh, at their usual ports, until ctx ends. It runs in the
// system of the Vault node; other is the root of the manager's system. It leaves the administrators' secrets in /root
// there.
func Serve(ctx context.Context, other string) error {
	server, err := vault.Start(ctx, vault.Config{
		Binary: vaultWrapper, Dir: "/var/log/vault", Storage: vault.File, Listen: "127.0.0.1:8200",
		DNSNames: []string{nodeName + ".example.com"}, RefuseAuditPrefix: true,
	})
	if err != nil {
		return err
	}
	defer server.Kill()
	if err := errors.Join(fill(ctx, server), server.Root().CreateUser(ctx, "bob", "bob", "limited-user")); err != nil {
		return err
	}
	const password = "Aa1!administrator"
	home := filepath.Join(other, "var/ossec")
	var owner syscall.Stat_t
	if err := syscall.Stat(filepath.Join(home, "logs"), &owner); err != nil {
		return err
	}
	wazuh, err := manager.Start(ctx, manager.Config{
		Home: home, Rules: manager.Snippets(filepath.Join(home, "etc")), Credential: &syscall.Credential{Uid: owner.Uid, Gid: owner.Gid},
		API:    serverapi.Config{Address: "127.0.0.1:55000"},
		Users:  []serverapi.User{{Name: "wazuh", Password: password, Admin: true}},
		Agents: []agent.Config{{ID: agentID, Name: nodeName, Home: "/var/ossec", Groups: []string{"default", "vault"}}},
	})
	if err != nil {
		return err
	}
	defer wazuh.Stop()
	for name, text := range map[string]string{"admin-token": server.Keys().RootToken, "api-password": password, "vault-ca.pem": string(server.CA().PEM())} {
		if err := os.WriteFile(filepath.Join(other, "root", name), []byte(text+"\n"), 0o400); err != nil {
			return err
		}
	}
	return obey(ctx, filepath.Join(other, "run"), map[string]func(context.Context) error{"lab-restart": wazuh.Restart, "lab-unseal": server.Unseal})
}

// obey does what a file in dir asks for by its name, and then removes the file.
func obey(ctx context.Context, dir string, requests map[string]func(context.Context) error) error {
	for ctx.Err() == nil {
		time.Sleep(50 * time.Millisecond)
		for name, do := range requests {
			if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
				continue
			}
			if err := errors.Join(do(ctx), os.Remove(filepath.Join(dir, name))); err != nil {
				return err
			}
		}
	}
	return nil
}

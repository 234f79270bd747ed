package planted

import (
	"context"
	"errors"
	"net/http"
	"os"

	"custom-vault/lab/scenario/site"
)

const (
	periodic   = "-orphan -no-default-policy -period=24h"
	quota      = "sys/quotas/rate-limit/all"
	policyFile = " /usr/share/custom-vault/vault-policies/wazuh-lookup.hcl"
	enable     = "vault audit enable -path=file file file_path=" + site.AuditLocation + " hmac_accessor=false elide_list_responses=true"
)

// giveToken puts a new token into the daemon's file.
func giveToken(flags string) func(context.Context, *Stage) error {
	return run("cp -p ../" + token + " new; chmod 0600 new; vault token create " + flags + " >new && mv -f new ../" + token)
}

// changePolicy changes the daemon's policy by a script for sed.
func changePolicy(script string) func(context.Context, *Stage) error {
	return run("sed '" + script + "'" + policyFile + ` >policy.hcl && vault policy write wazuh-lookup "$PWD/policy.hcl"`)
}

func cluster(changes map[string]any) func(context.Context, *Stage) error {
	return configure(map[string]any{"clusters": []any{changes}})
}

func tokens() []Fault {
	return []Fault{
		{Code: "vault-sealed", What: "Vault is sealed", Below: []string{"vault-unreachable"}, By: Command, Plant: func(ctx context.Context, s *Stage) error {
			_, err := s.Vault.Root().Seal(ctx)
			return err
		}},
		{Code: "vault-token-invalid", What: "the daemon's token is revoked", By: Command, Undo: keepToken, Plant: func(ctx context.Context, s *Stage) error {
			return s.Vault.Root().RevokeAccessor(ctx, s.Story.Lookup.Accessor)
		}},
		{Code: "vault-token-too-strong", What: "the daemon's token has a second policy", Plant: giveToken(periodic + " -policy=wazuh-lookup,wazuh-seal"), By: Command},
		{Code: "vault-token-too-strong", What: "the daemon's policy may change policies", Plant: changePolicy(`/policies.acl/s/"read"/"read", "update"/`), By: Command},
		{Code: "vault-token-too-weak", What: "the daemon's policy lacks a path", Plant: changePolicy("/identity.entity/d"), By: Command},
		{Code: "vault-token-too-weak", What: "the accessor index is on, and the token may not list accessors", By: Command, Reload: true, Plant: cluster(map[string]any{
			"hash_index": map[string]any{"enabled": true}, "audit_devices": []any{map[string]any{"name": "second/", "hashed": true}},
		})},
		{Code: "vault-token-not-orphan", What: "the daemon's token is the child of an administrator's", Plant: giveToken("-no-default-policy -period=24h -policy=wazuh-lookup"), By: Command},
		{Code: "seal-policy-too-weak", What: "the policy of the nodes has no sudo", By: Command,
			Plant: run(`echo 'path "sys/seal" { capabilities = ["update"] }' >policy.hcl && vault policy write wazuh-seal "$PWD/policy.hcl"`)},
		{Code: "vault-quota-covers-responses", What: "a rate limit covers all paths",
			Plant: func(ctx context.Context, s *Stage) error {
				_, err := s.Vault.Root().Write(ctx, quota, map[string]any{"rate": 10_000})
				return err
			},
			Undo: func(ctx context.Context, s *Stage) error {
				_, err := s.Vault.Root().Do(ctx, http.MethodDelete, quota, nil)
				return err
			}},
		{Code: "vault-token-expiring", What: "the daemon's token ends in two hours", Plant: giveToken("-orphan -no-default-policy -ttl=2h -renewable=false -policy=wazuh-lookup"), By: Command},
	}
}

func devices() []Fault {
	with := func(code, option string) Fault {
		return Fault{Code: code, What: "the audit device has " + option, Plant: run("vault audit disable file && " + enable + " " + option), By: Command}
	}
	return []Fault{
		{Code: "audit-device-unknown", What: "the audit device that the agent reads is disabled", Plant: run("vault audit disable file"), By: Command},
		{Code: "audit-device-none", What: "all audit devices are disabled", Plant: run("vault audit disable file && vault audit disable second"), By: Command,
			Undo: func(ctx context.Context, s *Stage) error { return s.addSecondDevice(ctx) }},
		{Code: "audit-device-single", What: "the second audit device is disabled", Plant: run("vault audit disable second"), By: Command},
		{Code: "audit-devices-unseen", What: "the daemon's policy is that of an earlier release", Plant: changePolicy(`/"sys.audit"/d`), By: Command},
		with("accessors-hashed", "hmac_accessor=true"),
		with("lists-not-elided", "elide_list_responses=false"),
		with("audit-log-exposed", "mode=0666"),
		with("audit-device-elsewhere", "file_path=other.log"),
		with("secrets-in-alerts", "log_raw=true"),
		with("audit-device-unreadable", "file_path=discard"),
	}
}

func agents() []Fault {
	other := func(code, what string, id any) Fault {
		return Fault{Code: code, What: what, Plant: func(_ context.Context, s *Stage) error { return s.node(map[string]any{"agent": id}) }}
	}
	return []Fault{
		other("node-without-agent", "a node has no agent in the configuration", nil),
		other("agent-away", "the agent of a node has never connected", neverAgent),
		other("agent-away", "the manager does not know the agent of a node", removedAgent),
		other("agent-too-old", "the agent of a node is Wazuh 4.1", oldAgent),
		other("api-not-permitted", "the API user may not command the agent", forbiddenAgent),
		other("agent-unseen", "the API user may not see the agent", hiddenAgent),
		{Code: "agent-away", What: "the agent is stopped", By: Command, Plant: stopAgent},
		{Code: "agent-responses-disabled", What: "the agent has active responses disabled", By: Command, Plant: both(
			write("agent/var/ossec/etc/ossec.conf", "<ossec_config>\n  <active-response>\n    <disabled>yes</disabled>\n  </active-response>\n</ossec_config>\n"),
			func(_ context.Context, s *Stage) error { return s.Manager.Agent(site.Agent).DisableResponses(true) })},
		{Code: "agent-mute", What: "execd was restarted alone, and a drill has failed", Below: []string{"drill-failed"}, By: Command, Plant: both(
			run("enrich drill --yes"), func(_ context.Context, s *Stage) error { return s.Manager.Agent(site.Agent).RestartExecd() }, run("! enrich drill"))},
	}
}

func stopAgent(_ context.Context, s *Stage) error {
	s.Manager.Agent(site.Agent).StopAgentd()
	return nil
}

// chain are faults that only a test of the alarm chain finds.
func chain() []Fault {
	restart := run("systemctl restart wazuh-manager && systemctl reload custom-vault")
	return []Fault{
		{Code: "audit-log-silent", What: "the audit file was rotated, and Vault was not told", By: Command, Plant: func(_ context.Context, s *Stage) error {
			err := errors.Join(os.Rename(s.Story.AuditFile, s.Story.AuditFile+".1"), os.WriteFile(s.Story.AuditFile, nil, 0o600))
			s.Manager.Agent(site.Agent).TakeFiles(nil) // it notices the new file
			return err
		}},
		{Code: "source-unlisted", What: "the configuration names another file than the agent reads", Below: []string{"audit-log-silent"}, By: Editor, Plant: edit("config.yml", site.AuditLocation, "/var/log/other.log")},
		{Code: "honey-path-silent", What: "a local rule drops the requests for a honey path", Canary: true, Plant: both(
			configure(map[string]any{"declared": map[string]any{"honey_paths": []any{"secret/data/bait/*"}}}),
			localRule(late, `id="120000" level="0"><if_sid>100611,100613</if_sid><field name="request.path">bait</field>`), restart)},
		{Code: "events-silent", What: "a local rule takes the events of custom-vault first", Canary: true, Plant: both(
			localRule(early, `id="120000" level="0"><decoded_as>json</decoded_as><field name="integration">custom</field>`), restart)},
	}
}

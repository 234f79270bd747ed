package catalog

import "time"

// Faults of an order's way: its key, the Wazuh API, the agent and vault-seal.
var (
	APILoginRefused = orders.fault(Fault{
		Code: "api-login-refused", Severity: Error,
		What: "the Wazuh API rejects the daemon's login",
		Why:  "no seal command can be sent to an agent",
		Do: "write the right password of the API user into the file that wazuh.api.password_file names; the daemon tries it within " +
			"a minute",
		Run: "install -o {user} -g {group} -m 0400 /dev/stdin {password}",
	})
	APIUnreachable = orders.fault(Fault{
		Code: "api-unreachable", Severity: Error, After: 30 * time.Second,
		What: "the Wazuh API does not answer",
		Why:  "no seal command can be sent to an agent",
		Do: "start the Wazuh manager: systemctl start wazuh-manager; if it runs, check addresses and ca_file of wazuh.api in the " +
			"configuration, and the network",
		Run: restartManager,
	})
	APINotPermitted = orders.fault(Fault{
		Code: "api-not-permitted", Severity: Error,
		What: "the user of the Wazuh API may not command the agent of a Vault node",
		Why:  "no seal command can be sent to this node",
		Do: "give a role of the user that wazuh.api.user names the action active-response:command on this agent, or put the agent " +
			"into the group that the role allows: /usr/share/doc/custom-vault/install.md, section 3",
		Run: "enrich texts api-not-permitted",
	})
	AgentAway = orders.fault(Fault{
		Code: "agent-away", Severity: Error, After: 2 * time.Minute,
		What: "the manager cannot reach the agent of a Vault node",
		Why:  "no seal command can be sent to this node",
		Do: "start the agent on that node: systemctl start wazuh-agent; if it runs, restart it, and read the errors in its " +
			"/var/ossec/logs/ossec.log; if the manager does not know it, correct clusters[].nodes[].agent in the configuration",
		Run: restartAgent,
	})
	AgentElsewhere = orders.fault(Fault{
		Code: "agent-elsewhere", Severity: Error,
		What: "the agent of a Vault node reports to another node of the Wazuh cluster",
		Why:  "only that manager gets its audit records, so this daemon would not see an attack, and Vault would stay open",
		Do: "run a daemon on each manager that takes agents, all with one store.url; or give the agent this " +
			"manager's own address in <server>, and not a load balancer's",
		Run: "ssh root@{node} grep -w address /var/ossec/etc/ossec.conf",
	})
	AgentDisabled = orders.fault(Fault{
		Code: "agent-responses-disabled", Severity: Error,
		What: "the agent of a Vault node does not run active responses",
		Why:  "no seal command can be sent to this node",
		Do:   "write <disabled>no</disabled> into the block <active-response> of the agent's ossec.conf, and restart the agent",
		Run: "ssh root@{node} \"sed -i '/<active-response>/,/<.active-response>/s|<disabled>yes<|<disabled>no<|' " +
			"/var/ossec/etc/ossec.conf && systemctl restart wazuh-agent\"",
	})
	AgentTooOld = orders.fault(Fault{
		Code: "agent-too-old", Severity: Error,
		What: "the agent of a Vault node is older than Wazuh 4.2",
		Why:  "no seal command can be sent to this node: the agent passes commands in a format that vault-seal cannot read",
		Do:   "upgrade the agent",
		Run:  "{home}/bin/agent_upgrade -a {agent}",
	})
	AgentMute = orders.fault(Fault{
		Code: "agent-mute", Severity: Error, OwnEvent: true,
		What: "the Wazuh API accepts commands for an agent, but vault-seal does not respond",
		Why:  "this node would stay unsealed in an attack, unless it has a second transport",
		Do: "if wazuh-execd was restarted on its own, wazuh-agentd needs SIGUSR1 to reconnect to it; if the drill still fails, " +
			"install this release's custom-vault-agent package on the node (older ones lack vault-seal-drill), and let the agent " +
			"read its active-responses.log",
		Run: "ssh root@{node} pkill -USR1 -x wazuh-agentd && enrich drill --cluster {cluster}",
	})
	DrillFailed = orders.fault(Fault{
		Code: "drill-failed", Severity: Error, OwnEvent: true,
		What: "in the last drill not every node of a cluster would have sealed",
		Why:  "this node would stay unsealed in an attack",
		Do:   "run on the node, as root: /var/ossec/active-response/bin/vault-seal check; it says what to do; then run enrich drill",
		Run:  "ssh root@{node} /var/ossec/active-response/bin/vault-seal check && enrich drill --cluster {cluster}",
	})
	DrillMissing = orders.fault(Fault{
		Code: "drill-missing", Severity: Error,
		What: "sealing is armed, and no drill has succeeded at a cluster within decide.drilled_within",
		Why:  "the cluster is not sealed until one does",
		Do:   "run enrich drill, and fix what it reports",
		Run:  "enrich drill",
	})
	OrderKeyUnusable = orders.fault(Fault{
		Code: "order-key-unusable", Severity: Error,
		What: "sealing is armed, but the daemon cannot use the key that signs its commands",
		Why:  "a Vault node that rejects unsigned commands is not sealed",
		Do: "give the file that wazuh.api.order_key_file names to user custom-vault, with mode 0400; if it is damaged, remove it, " +
			"run enrich keys init, and copy order.pub to each Vault node",
		Run: "chown {user}:{group} {key} && chmod 0400 {key}",
	})
	SealerExpiring = orders.fault(Fault{
		Code: "sealer-token-expiring", Severity: Error,
		What: "vault-seal on a Vault node reports that its token is invalid, expires soon or was not renewed",
		Why:  "without its token it cannot seal Vault",
		Do: "on that node, run as root: /var/ossec/active-response/bin/vault-seal renew; it reports the cause, and this check " +
			"clears when it succeeds",
		Run: "ssh root@{node} /var/ossec/active-response/bin/vault-seal renew",
	})
	SealerNotRenewed = orders.fault(Fault{
		Code: "sealer-not-renewed", Severity: Warning,
		What: "vault-seal on a Vault node has reported no renewal of its token for three days",
		Why:  "once the token expires, the node cannot be sealed",
		Do:   "start the timer on that node, and renew the token once",
		Run:  "ssh root@{node} 'systemctl enable --now vault-seal-renew.timer && systemctl start vault-seal-renew.service'",
	})
	AgentUnseen = orders.fault(Fault{
		Code: "agent-unseen", Severity: Warning,
		What: "the Wazuh API user lacks permission to read the agent of a Vault node",
		Why:  "a disconnected agent goes unnoticed until the node has to be sealed",
		Do: "give a role of the user that wazuh.api.user names the action agent:read on this agent: " +
			"/usr/share/doc/custom-vault/install.md, section 3",
		Run: "enrich texts agent-unseen",
	})
	OrdersUnsigned = orders.fault(Fault{
		Code: "orders-unsigned", Severity: Info,
		What: "the daemon does not sign its commands to the agents, because there is no key",
		Why:  "a Vault node cannot tell custom-vault's commands from those of any other Wazuh API user",
		Do:   "run enrich keys init, and copy order.pub to each Vault node",
		Run:  "enrich keys init",
	})
)

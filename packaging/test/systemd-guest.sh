#!/bin/bash
# Runs as a service in the system that systemd.sh boots. Its last line is "passed", or the reason why it failed.
set -euo pipefail
cd /root
. ./checks.sh
root=/ manager=/ work=$(mktemp -d)
trap 'fail "$BASH_COMMAND"' ERR
trap '[ $? = 0 ] || journalctl --no-pager -n 40 -u custom-vault -u "vault-seal*" -u lab' EXIT

property() { systemctl show --value -P "$1" "${2:-custom-vault}"; }
runs() { [ "$(property SubState "$@")" = running ]; }
runs_as_another_process() { runs && [ "$(property MainPID)" != "$pid" ]; }
shows_revoke_armed() { enrich status --json >"$work/out" 2>&1 || true; grep -q '"revoke": "armed"' "$work/out"; }
has_alert() { grep -qF -- "$1" /var/ossec/logs/alerts/alerts.json; }

must systemctl start lab vault wazuh-manager
[ ! -e /usr/bin/kill ] || fail "this system has procps"
must sh -c 'dpkg -i old/custom-vault_*.deb old/custom-vault-agent_*.deb'
must enrich setup --answers answers.yml --responder
must sh -c 'cp -p /etc/custom-vault/nodes/vault-1/* /etc/vault-seal/'
runs || fail "setup has not started the daemon"
must systemctl is-enabled custom-vault
bob_reads
soon bob_is_named
say "start: under its unit, the daemon names who read a secret"

must systemctl is-active vault-seal-renew.timer
must systemctl start vault-seal-renew
say "timer: vault-seal renews its token under its unit"

pid=$(property MainPID)
sed -i '/^  revoke:/d; s/^decide:.*/&\n  revoke: armed/' /etc/custom-vault/config.yml
must systemctl reload custom-vault
soon shows_revoke_armed
[ "$(property MainPID)" = "$pid" ] || fail "the reload has restarted the daemon"
say "reload: the same process takes the new configuration"

cp vault-audit /etc/logrotate.d/
must logrotate --force /etc/logrotate.d/vault-audit
[ -s /var/log/vault_audit.log.1 ] || fail "the audit log was not rotated"
bob_reads
soon has_alert "$accessor"
say "logrotate: records arrive after the rotation of docs/install.md"

must enrich revoke "$accessor" --reason 'a test under systemd'
refused curl -fsS --cacert vault-ca.pem -H "X-Vault-Token: $token" https://vault-1.example.com:8200/v1/secret/data/myapp/config
said 403
say "revocation: Vault denies the revoked token"

kill -STOP "$pid"
systemctl show -P WatchdogUSec custom-vault | grep -qx 1min || fail "the unit has no watchdog"
sleep 60 # WatchdogSec. A stopped process takes no SIGABRT, so systemd then waits for TimeoutAbortSec.
soon runs_as_another_process
must journalctl --no-pager -u custom-vault
said 'Watchdog timeout'
say "watchdog: systemd replaces a daemon that hangs"

pid=$(property MainPID)
must sh -c 'dpkg -i custom-vault_*.deb custom-vault-agent_*.deb'
runs_as_another_process || fail "the upgrade has not restarted the daemon"
soon shows_revoke_armed
must enrich ledger show
said 'a test under systemd'
say "upgrade: the daemon restarts with its configuration and store"

must dpkg -P custom-vault custom-vault-agent
for unit in custom-vault.service vault-seal-renew.timer; do
  refused systemctl is-active $unit
  refused systemctl is-enabled $unit
done
refused getent passwd custom-vault
for left in /etc/custom-vault /etc/vault-seal /var/lib/custom-vault /run/custom-vault; do [ ! -e $left ] || fail "$left is still there"; done
say "purge: no unit, user or file is left"
say passed

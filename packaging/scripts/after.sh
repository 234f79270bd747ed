# Runs after the files are there. Of all programs it restarts only our own services, and only those that run.
if [ "$role" = manager ] && [ ! -e /var/wazuh-manager/etc/wazuh-manager.conf ]; then
  # The lines of manager.files below /var/ossec. A package cannot hold them: Wazuh 5 has neither that folder nor its owners.
  install -d -m 0750 -o root -g wazuh /var/ossec/queue/custom-vault
  install -d -m 0770 -o wazuh -g wazuh /var/ossec/queue/custom-vault/journal
  install -m 0750 -o root -g wazuh /usr/lib/custom-vault/hook /var/ossec/integrations/custom-vault.new
  mv -f /var/ossec/integrations/custom-vault.new /var/ossec/integrations/custom-vault
  /usr/bin/enrich ruleset install ||
    echo "custom-vault is installed, but the decoders and rules are those of before. Do what is said above, then run: enrich ruleset install" >&2
  # Wazuh's installer leaves it at 0640. As user wazuh, because that user could have put a link there.
  if [ -n "$(setpriv --reuid wazuh --regid wazuh --clear-groups chmod --changes g+w /var/ossec/logs/integrations.log 2>/dev/null)" ]; then
    : > /var/ossec/queue/custom-vault/log-mode-changed # for the purge
  fi
fi
if [ "$role" = manager ]; then
  [ -d /var/backups/custom-vault ] || echo "to prepare Wazuh for custom-vault, run: enrich setup"
  if [ -e /etc/systemd/system/custom-vault.service ]; then
    echo "/etc/systemd/system/custom-vault.service is used in place of the packaged unit. Remove it, and run: systemctl daemon-reload"
  fi
fi
# Vault may not make a file in /var/log, and then refuses the audit device that enrich setup asks for.
audit=/var/log/vault_audit.log
if [ "$role" = agent ]; then
  for user in vault openbao; do
    if [ ! -e $audit ] && getent passwd $user >/dev/null; then install -m 0600 -o $user -g "$(id -g $user)" /dev/null $audit; fi
  done
  # logcollector drops what does not fit into its queue of 1,024 lines, and agent.conf cannot change that. The first value counts.
  options=/var/ossec/etc/local_internal_options.conf
  size=$(sed -n 's/^logcollector\.queue_size=[[:space:]]*\([0-9][0-9]*\).*/\1/p' $options 2>/dev/null | head -n 1)
  if [ "${size:-0}" -lt 100000 ]; then
    [ -e $options ] || install -m 0640 -o root -g wazuh /dev/null $options
    lines='# custom-vault: room for bursts of audit lines\nlogcollector.queue_size=100000'
    # sed inserts nothing into an empty file.
    if [ -s $options ]; then sed -i "1i $lines" $options; else printf '%b\n' "$lines" > $options; fi
    echo "the agent's queue for log lines is larger after: systemctl restart wazuh-agent"
  fi
  # By default logcollector looks for a rotated file every 64 s, and sends nothing of the new one until then.
  seconds=$(sed -n 's/^logcollector\.vcheck_files=[[:space:]]*\([0-9][0-9]*\).*/\1/p' $options | head -n 1)
  if [ "${seconds:-64}" -gt 2 ]; then
    sed -i '1i # custom-vault: follow a rotated audit log at once\nlogcollector.vcheck_files=2' $options
    echo "the agent follows a rotated log at once after: systemctl restart wazuh-agent"
  fi
fi
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  if [ "$role" = manager ]; then
    systemctl try-restart custom-vault.service || echo "the new daemon does not start: journalctl -u custom-vault says why" >&2
  else
    systemctl enable --now vault-seal-renew.timer || echo "nothing renews the token of vault-seal, which ends after 30 days" >&2
    systemctl try-restart vault-seal.service || echo "the new vault-seal serve does not start: journalctl -u vault-seal says why" >&2
  fi
fi

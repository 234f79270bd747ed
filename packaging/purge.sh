#!/bin/sh
# Deletes all that custom-vault keeps on this machine: configuration, secrets, state, decoders, rules, and its part of
# Wazuh's ossec.conf. Debian's packages run it when they are purged. Elsewhere run it as root, before you remove the package.
set -eu

case ${role:-$0} in
  agent | */custom-vault-agent/purge) role=agent ;;
  *) role=manager ;;
esac
home=/var/ossec
conf=$home/etc/ossec.conf
begin='^<!-- custom-vault: begin -->'
jobs='<list>etc/lists/vault-declared-jobs</list>'
end='^<!-- custom-vault: end -->'

if [ "$role" = manager ]; then
  if [ -d /run/systemd/system ]; then
    systemctl disable --now custom-vault.service 2>/dev/null || true
  fi
  if [ -e $home/queue/custom-vault/ruleset.sha256 ]; then
    while read -r _ file; do
      case $file in
        etc/rules/*.xml | etc/decoders/*.xml) rm -f "$home/$file" "$home/$file.new" "$home/$file".old-* ;;
      esac
    done < $home/queue/custom-vault/ruleset.sha256
  fi
  if [ -e $home/queue/custom-vault/log-mode-changed ]; then
    setpriv --reuid wazuh --regid wazuh --clear-groups chmod g-w $home/logs/integrations.log 2>/dev/null || true
  fi
  rm -rf /etc/custom-vault /var/lib/custom-vault /var/backups/custom-vault $home/queue/custom-vault
  if [ -f $conf ] && grep -q "$jobs" $conf; then
    sed -i "\\|^[[:space:]]*$jobs[[:space:]]*\$|d; s|$jobs||" $conf
  fi
  rm -f $home/etc/lists/vault-declared-jobs $home/etc/lists/vault-declared-jobs.cdb
  rm -f /var/wazuh-manager/etc/outputs/*/custom-vault.yml # only enrich setup --undo can reach the indexer
  for shared in $home/etc/shared/*/agent.conf /var/wazuh-manager/etc/shared/*/agent.conf; do
    if [ -f "$shared" ] && grep -q "$begin" "$shared" && [ "$(grep -c "$begin" "$shared")" = "$(grep -c "$end" "$shared")" ]; then
      sed -i "/$begin/,/$end/d" "$shared"
    fi
  done
  if getent passwd custom-vault >/dev/null; then userdel custom-vault; fi
else
  rm -rf /etc/vault-seal $home/var/vault-seal
  if [ -f $home/etc/local_internal_options.conf ]; then
    sed -i '/^# custom-vault: follow a/{$!N;/\nlogcollector\.vcheck_files=2$/d;D}' $home/etc/local_internal_options.conf
    sed -i '/^# custom-vault: room for/{$!N;/\nlogcollector\.queue_size=100000$/d;D}' $home/etc/local_internal_options.conf
  fi
  if [ -d /run/systemd/system ]; then
    systemctl disable --now vault-seal-renew.timer 2>/dev/null || true
    systemctl disable --now vault-seal.service 2>/dev/null || true
  fi
  [ ! -d /etc/custom-vault ] || exit 0 # on a manager the blocks belong to the other package
fi

if [ -f $conf ]; then
  if grep -q "$begin" $conf && [ "$(grep -c "$begin" $conf)" = "$(grep -c "$end" $conf)" ]; then
    sed -i "/$begin/,/$end/d" $conf
  fi
  if grep -nE 'custom-vault|vault-seal|vault-declared-jobs' $conf; then
    echo "these lines of $conf still belong to custom-vault: take their blocks out by hand"
  fi
  echo "Wazuh forgets custom-vault when it is restarted"
fi

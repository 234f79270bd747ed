# Puts the lab's Wazuh and Vault into the system $root. `quickstart serve` then runs both.

# program PATH TEXT writes a program.
program() { printf '#!/bin/sh\n%s\n' "$2" >"$root$1" && chmod u+x "$root$1"; }

lab_agent() {
  wazuh
  echo '001 vault-1 any 0123456789abcdef' >"$root/var/ossec/etc/client.keys"
  install build/bin/quickstart "$root/usr/local/bin/"
}

# lab_manager follows lab_agent.
lab_manager() {
  cat internal/wazuh/ossecconf/testdata/manager/stock-two-blocks.conf >"$root/var/ossec/etc/ossec.conf"
  rm "$root"/var/ossec/{queue/sockets/queue,logs/alerts/alerts.json,etc/rules/local_rules.xml}
  must install -d -m 0770 -o wazuh -g wazuh /var/ossec/etc/shared/default
  program /usr/bin/lab 'touch /run/lab-$1; timeout 120 sh -c "while [ -e /run/lab-$1 ]; do sleep 0.1; done"'
  program /var/ossec/bin/wazuh-analysisd 'exec /usr/local/bin/quickstart wazuh-analysisd-t /var/ossec'
  program /var/ossec/bin/wazuh-control $'VERSION="v4.14.4"\nexec lab "$1"'
}

lab_vault() {
  install build/bin/vaultserver "$root/usr/local/bin/"
  must useradd --system --user-group vault
  mkdir -p "$root/usr/local/libexec"
  program /usr/local/libexec/vaultserver \
    'echo $$ >/run/vault.pid && chown -R vault: . && exec setpriv --reuid vault --regid vault --clear-groups /usr/local/bin/vaultserver "$@"'
}

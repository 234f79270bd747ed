# Two fresh Debian systems as a first-time user finds them: $manager with the lab's Wazuh manager, and $node with its agent
# and a real Vault, which runs as user vault. Nothing of custom-vault is installed.
. "$(dirname "$0")/debian.sh"

# program PATH TEXT writes a program into $root.
program() { printf '#!/bin/sh\n%s\n' "$2" >"$root$1" && chmod u+x "$root$1"; }

say "preparing two Debian systems: a Wazuh manager, and a Vault node with its agent"
node=$work/vault-1 manager=$work/manager
for name in vault-1 manager; do
  fresh $name
  wazuh
  echo '001 vault-1 any 0123456789abcdef' >"$root/var/ossec/etc/client.keys"
  install build/bin/quickstart "$root/usr/local/bin/"
done
mount --bind "$manager" "$node/mnt"
mount --bind "$node" "$manager/mnt"

cat internal/wazuh/ossecconf/testdata/manager/stock-two-blocks.conf >"$manager/var/ossec/etc/ossec.conf"
rm "$manager"/var/ossec/{queue/sockets/queue,logs/alerts/alerts.json,etc/rules/local_rules.xml}
must install -d -m 0770 -o wazuh -g wazuh /var/ossec/etc/shared/default
program /usr/bin/lab 'touch /run/lab-$1; timeout 120 sh -c "while [ -e /run/lab-$1 ]; do sleep 0.1; done"'
program /var/ossec/bin/wazuh-analysisd 'exec /usr/local/bin/quickstart wazuh-analysisd-t /var/ossec'
program /var/ossec/bin/wazuh-control $'VERSION="v4.14.4"\nexec lab "$1"'
echo 'ExecStart=/usr/bin/env /var/ossec/bin/wazuh-control start' >"$manager/usr/lib/systemd/system/wazuh-manager.service"
program /usr/bin/scp 'exec cp $(echo "$*" | sed "s|^-p|--preserve=mode|; s|root@vault-1.example.com:|/mnt|")'

root=$node
install build/bin/vaultserver "$node/usr/local/bin/"
must useradd --system --user-group vault
program /usr/local/bin/vault-service 'chown -R vault: . && exec setpriv --reuid vault --regid vault --clear-groups /usr/local/bin/vaultserver "$@"'
chroot "$node" env -i setpriv --regid wazuh --clear-groups /usr/local/bin/quickstart serve /mnt &
root=$manager
must lab restart # it returns when everything runs

# vault_api TOKEN PATH [OPTIONS OF CURL...]
vault_api() { root=$manager must curl -fsS --cacert vault-ca.pem -H "X-Vault-Token: $1" "https://vault-1.example.com:8200/v1/$2" "${@:3}"; }
# field NAME is the first text of that name in the JSON of the last command.
field() { grep -oP -m 1 "\"$1\": ?\"\\K[^\"]*" "$work/out" | sed -n 1p; }

# bob_reads: bob, or $person, logs in and reads a secret.
bob_reads() {
  vault_api '' "auth/userpass/login/${person:-bob}" -d '{"password": "bob"}'
  token=$(field client_token) accessor=$(field accessor) entity=$(field entity_id)
  vault_api "$token" secret/data/myapp/config
}

# bob_is_named: Wazuh has an event that says who it was.
bob_is_named() { grep -m 1 -P '"actor":\{"name":"[^"]*bob[^}]*"confidence":"confirmed"' "$manager/var/ossec/logs/alerts/alerts.json" >"$work/out"; }

# Two fresh Debian systems as a first-time user finds them: $manager with the lab's Wazuh manager, and $node with its agent
# and a real Vault, which runs as user vault. Nothing of custom-vault is installed.
. "$(dirname "$0")/debian.sh"
. packaging/test/lab.sh

say "preparing two Debian systems: a Wazuh manager, and a Vault node with its agent"
node=$work/vault-1 manager=$work/manager
for name in vault-1 manager; do
  fresh $name
  lab_agent
done
mount --bind "$manager" "$node/mnt"
mount --bind "$node" "$manager/mnt"

lab_manager
echo 'ExecStart=/usr/bin/env /var/ossec/bin/wazuh-control start' >"$manager/usr/lib/systemd/system/wazuh-manager.service"
program /usr/bin/scp 'exec cp $(echo "$*" | sed "s|^-p|--preserve=mode|; s|root@vault-1.example.com:|/mnt|")'

root=$node
lab_vault
chroot "$node" env -i setpriv --regid wazuh --clear-groups /usr/local/bin/quickstart serve /mnt &
root=$manager
must lab restart # it returns when everything runs

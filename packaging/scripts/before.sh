# Runs before the files are there. role is manager or agent, version the new one, and was the installed one or empty.
refuse() {
  echo "custom-vault is not installed: $*" >&2
  exit 1
}

case $role in manager) needed=wazuh-analysisd ;; *) needed=wazuh-execd ;; esac
group=wazuh
if [ "$role" = manager ] && [ -e /var/wazuh-manager/etc/wazuh-manager.conf ] && getent group wazuh-manager >/dev/null; then
  group=wazuh-manager
elif [ ! -e "/var/ossec/bin/$needed" ] || ! getent group wazuh >/dev/null; then
  refuse "there is no Wazuh $role on this machine. Install wazuh-$role 4.14 first"
fi
if [ -n "$was" ] && [ "$was" != "$version" ] && [ "$(printf '%s\n' "$was" "$version" | sort -V | tail -n 1)" = "$was" ]; then
  refuse "$version is older than $was, which is on this machine, and cannot read what that has written. upgrade.md in /usr/share/doc says how to go back"
fi
if [ "$role" = manager ]; then
  # In Wazuh's group it may read the manager's logs and send events to analysisd. Programs of Wazuh cannot read its secrets.
  getent passwd custom-vault >/dev/null ||
    useradd --system --user-group --home-dir /var/lib/custom-vault --no-create-home --shell /usr/sbin/nologin custom-vault
  usermod --append --groups $group custom-vault
fi

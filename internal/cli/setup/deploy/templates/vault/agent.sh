# The agent's image runs this at each start, as root, before Wazuh.
etc=/var/ossec/etc kept=/var/ossec/queue/logcollector/client.keys
install -o root -g wazuh -m 0640 /etc/custom-vault-agent/authd.pass $etc/authd.pass
# With the default queue the agent drops lines of a busy Vault, and it looks for a rotated file once a minute.
printf '%s\n' logcollector.queue_size=100000 logcollector.vcheck_files=2 >>$etc/local_internal_options.conf
# The agent's key has to outlive the container: wazuh-kubernetes refuses a name that was connected within the last hour.
[ ! -s $kept ] || install -o wazuh -g wazuh -m 0640 $kept $etc/client.keys
while sleep 2; do
  [ ! -s $etc/client.keys ] || [ "$(cat $etc/client.keys)" = "$(cat $kept)" ] || install -m 0600 $etc/client.keys $kept
done </dev/null >/dev/null 2>&1 &

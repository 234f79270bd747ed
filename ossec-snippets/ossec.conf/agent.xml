<!-- Add these blocks to /var/ossec/etc/ossec.conf of the agent on each Vault node. In the agent.conf of a group, write agent_config in place of ossec_config.
     -->
<ossec_config>
  <!-- The file of the audit device. log_format syslog means one event a line. With json, the agent drops every line that has a prefix.
       Without only-future-events the agent loses what Vault writes while the agent restarts or reloads. -->
  <localfile>
    <log_format>syslog</log_format>
    <location>/var/log/vault_audit.log</location>
    <only-future-events max-size="1GB">no</only-future-events>
  </localfile>

  <!-- Vault's server log, if Vault or its service unit writes it to a file. The lines have no syslog header, so out_format adds one. Without it Wazuh loses the
       level of each line, and the rules that need the level never fire. -->
  <localfile>
    <log_format>syslog</log_format>
    <location>/var/log/vault/vault.log</location>
    <only-future-events max-size="1GB">no</only-future-events>
    <out_format>$(timestamp) $(hostname) vault: $(log)</out_format>
  </localfile>

  <!-- If Vault logs to the journal, use this block in place of the one above (agents from 4.9 on):
  <localfile>
    <log_format>journald</log_format>
    <location>journald</location>
    <only-future-events max-size="1GB">no</only-future-events>
    <filter field="_SYSTEMD_UNIT">^(?:snap[.])?(?:vault|openbao)\b</filter>
  </localfile>
  -->

  <!-- If Vault runs in a container and logs to stdout, use this block. An audit device with a file on a volume is better, because containers cut long records.
  <localfile>
    <log_format>syslog</log_format>
    <location>/var/log/containers/vault-*.log</location>
    <only-future-events max-size="1GB">no</only-future-events>
  </localfile>
  -->

  <!-- With the default buffer the agent drops audit lines from about 250 requests a second. These are Wazuh's largest values. -->
  <client_buffer>
    <queue_size>100000</queue_size>
    <events_per_second>1000</events_per_second>
  </client_buffer>

  <!-- The reports of vault-seal. Most agents have this block already. Then leave it out here. -->
  <localfile>
    <log_format>syslog</log_format>
    <location>/var/ossec/logs/active-responses.log</location>
  </localfile>
</ossec_config>

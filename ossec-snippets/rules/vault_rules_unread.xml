<!--
  Lines of Vault's logs that custom-vault does not understand. Ids 100890 to 100899. Each such line raises an alert, because otherwise a log in an unknown
  format would look like a quiet Vault. docs/install.md lists the formats that custom-vault understands, and the settings for others. The daemon counts these
  lines, and enrich status shows the fault "log-not-understood".
-->
<group name="vault,vault_unread,">

  <rule id="100890" level="3">
    <decoded_as>vault-jsonx</decoded_as>
    <description>[Vault] Audit record in the format JSONx, which custom-vault does not understand: enable an audit device with format=json.</description>
  </rule>

  <!-- Wazuh tries this rule on all events that no other rule has matched, from every agent. It goes by the file alone: a log with vault, openbao or bao as a
       word in its path. If your log has another name, copy this rule to your zz_local_rules.xml and give it an id of your own. Logs of programs around Vault can
       match, too. -->
  <rule id="100891" level="3">
    <location type="pcre2">(?i)^(?:\([^)]*\) [^>]*->)?(?!.*(?:vault|bao)[_.-]?(?:agent|seal|unseal|init|backup|snapshot|proxy|exporter|injector|operator|secrets|csi)[^/]*$)(?:.*[/._@-])?(?:vaultd?|openbao|bao)(?:[/._@-]|$)</location>
    <description>[Vault] Line in a log of Vault that custom-vault does not understand.</description>
  </rule>

  <!-- Wazuh takes the first 32 characters for a date and so loses the level. The rest of the line begins with the component. -->
  <rule id="100892" level="3">
    <if_sid>100891</if_sid>
    <program_name type="pcre2">^(?:core|audit|auth|events|expiration|identity|policy|quotas|replication|rollback|seals?|secrets|service_registration|storage|system|token)(?:\.|$)</program_name>
    <description>[Vault] Line of the server log without its level: set out_format in the agent's block, as in agent.xml.</description>
  </rule>

  <!-- The journal and containers cut a long record, and write its rest as further lines. -->
  <rule id="100893" level="3">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">hmac-sha256:\w|",\\?"|\\?"type\\?":\\?"re(?:quest|sponse)\\?"\}</field>
    <description>[Vault] Second part of an audit record that was cut: collect the file of an audit device instead.</description>
  </rule>

  <!-- Further lines of a message begin with a space, "error=" or "|", and the first lines of Vault after its start have a colon. If the agent reads the log
       from a file without out_format, Wazuh takes core and audit for names of programs. -->
  <rule id="100894" level="3">
    <if_sid>100600</if_sid>
    <program_name type="pcre2">^(?!(?:core|audit|seals)$)</program_name>
    <regex type="pcre2">^(?!error=|\||==>|[A-Z][\w ()/-]*:(?: |$)|(?:\d\S*\s+){0,2}\[\w+\]\s)\S</regex>
    <description>[Vault] Line of Vault's server log that custom-vault does not understand.</description>
  </rule>

</group>

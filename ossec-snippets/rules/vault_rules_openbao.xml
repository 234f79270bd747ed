<!--
  What OpenBao logs in another way than Vault. Ids 100720 to 100728.

  A standby tries each request itself. Where that needs a write, it logs the request as failed and forwards it. The active node logs it again under another id,
  with the true result. The rules of level 0 come before all other rules for failures.
-->
<group name="vault,vault_detections,">

  <!-- The cause has to end the text, and nothing quoted may stand before it: an error can repeat what the client has sent. -->
  <rule id="100720" level="0">
    <if_sid>100613</if_sid>
    <field name="error" type="pcre2">^(?:1 error occurred:(?:\s|\\+[nt])+\* )?(?:[\w ./-]+: )*(?:cannot write to readonly storage|please forward to the active node|node is not the leader)(?:\s|\\+[nt])*$</field>
    <description>Error after which a standby forwards the request.</description>
  </rule>

  <!-- Wrong credentials have other errors. -->
  <rule id="100721" level="0">
    <if_sid>100613</if_sid>
    <field name="error" type="pcre2">^invalid request$</field>
    <field name="request.mount_running_version" type="pcre2">\+builtin\.bao$</field>
    <field name="request.path" type="pcre2">^auth/(?:(?!/(?:roles?|users|groups|map|certs|config)/).)+/(?:login(?:/|$)|callback$)|^sys/mfa/validate$</field>
    <description>Good login whose token a standby cannot store.</description>
  </rule>

  <rule id="100722" level="3">
    <if_sid>100720,100721</if_sid>
    <description>[Vault audit] A standby forwards a request to the active node: $(request.operation) $(request.path).</description>
    <group>vault_ordinary,</group>
  </rule>

  <!-- Both have the same record. -->
  <rule id="100723" level="5">
    <if_sid>100613</if_sid>
    <field name="error" type="pcre2">^1 error occurred:(?:\s|\\+[nt])+\* invalid request(?:\s|\\+[nt])*$</field>
    <field name="request.mount_running_version" type="pcre2">\+builtin\.bao$</field>
    <field name="request.path" type="pcre2">^auth/token/create(?:/|-orphan$|$)</field>
    <description>[Vault audit] Request for a token by $(auth.display_name) is invalid, or a standby forwards it: $(request.path).</description>
  </rule>

  <rule id="100724" level="3">
    <if_sid>100604</if_sid>
    <regex type="pcre2">error\\?"?[=:]\\?"(?:[\w ./-]+: )*cannot write to readonly storage\\?"|failed to mark token as revoked(?:\s*$|\\?"|\\n)</regex>
    <description>[Vault operational] Info: A standby cannot write, and leaves that to the active node: $(vault_message)</description>
    <group>vault_ordinary,</group>
  </rule>

  <!-- After each unseal and each change of the active node, OpenBao sets up its mounts, and then logs "enabled audit backend" for each device that it has.
       This rule has a level above 3, that of 100602, so that Wazuh tries it first. -->
  <rule id="100725" level="4">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^successfully mounted\b</field>
    <regex type="pcre2">\+builtin\.bao\b</regex>
    <description>[Vault operational] Info: OpenBao sets up its mounts: $(vault_message)</description>
    <group>vault_ordinary,</group>
  </rule>

  <rule id="100726" level="3" frequency="2" timeframe="5">
    <if_sid>100703</if_sid>
    <if_matched_sid>100725</if_matched_sid>
    <same_location />
    <description>[Vault operational] Info: OpenBao opens an audit device that it had before: $(vault_message)</description>
    <group>vault_ordinary,</group>
  </rule>

  <!-- A device that is new in the configuration file has this line, also at an unseal. One that is added by the API raises 100702. -->
  <rule id="100727" level="12">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^adding new audit device\b</field>
    <description>[Vault A2] Audit device is added from the configuration file: $(vault_message)</description>
    <group>vault_a2,</group>
    <mitre>
      <id>T1562.008</id>
    </mitre>
  </rule>

  <!-- In place of 100852: the server log of OpenBao has no line about a lockout. -->
  <rule id="100728" level="8">
    <if_sid>100850</if_sid>
    <field name="error" type="pcre2">^permission denied$</field>
    <field name="request.mount_running_version" type="pcre2">\+builtin\.bao$</field>
    <field name="request.mount_type" type="pcre2">^(?:userpass|ldap|approle)$</field>
    <description>[Vault F1] Login denied because the user is locked out, or else disabled or bound to other addresses: $(request.path), from $(request.remote_address).</description>
    <group>authentication_failed,authentication_failures,vault_f1,</group>
    <mitre>
      <id>T1110.001</id>
    </mitre>
  </rule>

</group>

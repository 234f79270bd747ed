<!--
  Detections, family A: evasion of audit logging. Ids 100700 to 100729. docs/detections.md explains each rule, its level and the usual innocent cause.

  Rules for requests are children of 100611, and also of the two rules that count requests. Otherwise those two would hide every tenth request. Rules for
  responses are children of 100612 and of its children 100615 and 100616. None of these rules needs the daemon.
-->
<group name="vault,vault_detections,">

  <!-- This rule looks at the request, because Vault logs no response after the last device is removed. The request was allowed. The server log says whether the
       device is gone. -->
  <rule id="100700" level="14">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.path" type="pcre2">^sys/audit/.</field>
    <field name="auth.policy_results.allowed" type="pcre2">^true$</field>
    <description>[Vault A1] Removal of an audit device allowed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a1,</group>
    <mitre>
      <id>T1562.008</id>
    </mitre>
  </rule>

  <rule id="100701" level="14">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^disabled audit backend\b</field>
    <description>[Vault A1] Audit device was removed: $(vault_message)</description>
    <group>vault_a1,</group>
    <mitre>
      <id>T1562.008</id>
    </mitre>
  </rule>

  <rule id="100702" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/audit/.</field>
    <description>[Vault A2] Audit device added: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a2,</group>
    <mitre>
      <id>T1562.008</id>
    </mitre>
  </rule>

  <rule id="100703" level="12">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^enabled audit backend\b</field>
    <description>[Vault A2] Audit device was added: $(vault_message)</description>
    <group>vault_a2,</group>
    <mitre>
      <id>T1562.008</id>
    </mitre>
  </rule>

  <!-- Vault refuses an audit device with a prefix, with an executable mode, or with a file in the plugin directory. With these three an attacker could make the
       device write a program. In JSON logs the reason is a field of its own, so the rule searches the whole line. -->
  <rule id="100704" level="13">
    <if_sid>100607</if_sid>
    <field name="vault_message" type="pcre2">^enable audit mount failed\b</field>
    <regex type="pcre2">prefixing is not enabled|not be executable|in the plugin directory</regex>
    <description>[Vault A3] Vault blocked an audit device that could write an executable (CVE-2025-6000): $(vault_message)</description>
    <group>vault_a3,</group>
    <mitre>
      <id>T1059</id>
    </mitre>
  </rule>

  <!-- The value is in the body itself or below "config", as a list or as text. An empty list switches hashing on again. -->
  <rule id="100705" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/(?:mounts|auth)/.</field>
    <regex type="pcre2">"audit_non_hmac_(?:request|response)_keys":(?:"\w|\[[^\]]*\w)</regex>
    <description>[Vault A4] Hashing disabled for keys of $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a4,</group>
    <mitre>
      <id>T1562.006</id>
      <id>T1552</id>
    </mitre>
  </rule>

  <rule id="100706" level="12">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^mount tuning of audit_non_hmac_</field>
    <description>[Vault A4] Hashing changed for a mount: $(vault_message)</description>
    <group>vault_a4,</group>
    <mitre>
      <id>T1562.006</id>
    </mitre>
  </rule>

  <!-- Vault logs the header in clear unless hmac is true. The command line sends true as text, and Vault hashes text in the record. -->
  <rule id="100707" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/config/auditing/request-headers/.</field>
    <description>[Vault A4] Header is logged in plaintext: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a4,</group>
    <mitre>
      <id>T1562.006</id>
      <id>T1552</id>
    </mitre>
  </rule>

  <rule id="100708" level="3">
    <if_sid>100707</if_sid>
    <field name="request.data.hmac" type="pcre2">^true$</field>
    <description>[Vault A4] Header is logged hashed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a4,</group>
  </rule>

  <rule id="100709" level="8">
    <if_sid>100707</if_sid>
    <field name="request.data.hmac" type="pcre2">^hmac-sha256:</field>
    <description>[Vault A4] Header is now logged, possibly in plaintext: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a4,</group>
    <mitre>
      <id>T1562.006</id>
    </mitre>
  </rule>

  <rule id="100710" level="10">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/loggers(?:/|$)</field>
    <description>[Vault A6] Level of the server log changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a6,</group>
    <mitre>
      <id>T1562.006</id>
    </mitre>
  </rule>

  <!-- A8. Wazuh keeps 256 fields of a record and 65,278 bytes of a line. With many keys in a request, or with much metadata on a token, Wazuh loses operation,
       path and type, and no rule above can match. So this rule has no condition. It matches every audit record without a type or a path. (Wazuh tries 100619
       first, because it has level 0.) -->

  <rule id="100711" level="10">
    <if_sid>100610</if_sid>
    <description>[Vault A8] Wazuh could not read the whole audit record: it was cut on its way, is damaged, or has too many fields. It could read: $(request.operation) $(request.path) $(auth.display_name).</description>
    <group>vault_a8,</group>
    <mitre>
      <id>T1562.006</id>
    </mitre>
  </rule>

  <rule id="100712" level="14">
    <if_sid>100711</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/</field>
    <description>[Vault A8] System change with a truncated audit record: $(request.operation) $(request.path), by $(auth.display_name).</description>
    <group>vault_a8,</group>
    <mitre>
      <id>T1562.006</id>
    </mitre>
  </rule>

  <rule id="100729" level="12">
    <if_sid>100711</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^(?:identity/(?!lookup/|oidc/(?:introspect|provider/))|auth/(?:token/(?:create|roles/)|.+/(?:roles?|users|groups|map|certs|config)(?:/|$)))</field>
    <description>[Vault A8] Access control change with a truncated audit record: $(request.operation) $(request.path), by $(auth.display_name).</description>
    <group>vault_a8,</group>
    <mitre>
      <id>T1562.006</id>
    </mitre>
  </rule>

  <!-- Only the response is too large, for example a secret with hundreds of keys or the list of mounts. The request has a record of its own. The end of the
       line shows that it is a response. If the response itself is cut, its beginning shows it, unless another record follows on the same line. Rules for
       serious reads are children of this rule, too. -->
  <rule id="100713" level="3">
    <if_sid>100711</if_sid>
    <field name="request.operation" type="pcre2">^(?:read|list|scan|recover|help)$</field>
    <field name="request.path" type="pcre2">\S</field>
    <regex type="pcre2">"type":"response"(?:,\s*"[^"]*+":\s*(?:"(?:[^"\\]|\\.)*+"|[\w.+-]++|\{(?:[^{}]++|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\})*+\}|\[[^][]*+]))*+\}[^{]*(?:\s\{[^{}]*+\}\s*)?$|,"response":\{(?!.*[^:,\[]\{").*[^}\s]\s*$</regex>
    <description>[Vault A8] Response with more fields than Wazuh reads: $(request.operation) $(request.path), to $(auth.display_name).</description>
    <group>vault_a8,</group>
  </rule>

  <!-- Vault before 1.15 and OpenBao write "backend failed to log" if one device fails and another one works. Newer versions of Vault write "underlying pipeline
       error". "Failed to audit" means that all devices failed, and that Vault refused the request. -->
  <rule id="100714" level="12">
    <if_sid>100607</if_sid>
    <field name="vault_message" type="pcre2">^(?:audit: )?(?:failed to audit re|failed to create audit entry|log re\w+ underlying pipeline error|backend failed to (?:log|include)|panic during logging)</field>
    <description>[Vault A9] Vault cannot write its audit log: $(vault_message)</description>
    <group>vault_a9,</group>
    <mitre>
      <id>T1499</id>
    </mitre>
  </rule>

  <rule id="100715" level="12">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^\|?\s*event not processed by enough 'sink' nodes</field>
    <description>[Vault A9] Vault cannot write its audit log: $(vault_message)</description>
    <group>vault_a9,</group>
    <mitre>
      <id>T1499</id>
    </mitre>
  </rule>

  <rule id="100716" level="7">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/quotas/config$</field>
    <regex type="pcre2">"(?:absolute_)?rate_limit_exempt_paths":(?:"\w|\[[^\]]*\w)</regex>
    <description>[Vault A11] Rate limits disabled for some paths: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a11,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>

  <rule id="100717" level="7">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.path" type="pcre2">^sys/quotas/[^/]+/.</field>
    <description>[Vault A11] Quota removed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a11,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>

  <rule id="100718" level="7">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/(?:auth|mounts)/.+/tune$</field>
    <regex type="pcre2">"user_lockout_config":</regex>
    <description>[Vault A11] User lockout changed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a11,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>

  <rule id="100719" level="7">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/locked-users/.+/unlock/.</field>
    <description>[Vault A11] Locked user unlocked: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_a11,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>

</group>

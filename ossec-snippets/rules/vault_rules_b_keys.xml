<!--
  Detections, family B: root, keys, storage. Ids 100730 to 100759, and 100960 to 100969.

  OpenBao can seal a single namespace. Each namespace then has unseal keys and a root token of its own. sys/namespaces/NAME/seal seals one, as sys/seal seals
  all.
-->
<group name="vault,vault_detections,">

  <!-- The rule goes by the policy, because only the first root token has the display name root, and its children have others. Requests of a root token about
       itself stay in 100614. -->
  <rule id="100730" level="12">
    <if_sid>100611</if_sid>
    <field name="auth.policies" type="pcre2">"root\\?"</field>
    <field name="request.path" type="pcre2">^(?!auth/token/(?:lookup|renew|revoke)-self$)</field>
    <description>[Vault B1] Root token used: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b1,</group>
    <mitre>
      <id>T1078.001</id>
    </mitre>
  </rule>

  <rule id="100731" level="14">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.path" type="pcre2">^(?:auth/token/create(?:/|-orphan$|$)|sys/wrapping/unwrap$)</field>
    <field name="response.auth.policies" type="pcre2">"root"</field>
    <description>[Vault B2] Root token created: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b2,</group>
    <mitre>
      <id>T1098.001</id>
    </mitre>
  </rule>

  <rule id="100732" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.path" type="pcre2">^auth/token/create(?:/|-orphan$|$)</field>
    <field name="auth.policies" type="pcre2">"root\\?"</field>
    <field name="response.wrap_info.wrapped_accessor" type="pcre2">\S</field>
    <description>[Vault B2] A root token created a wrapped token with unknown policies: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b2,</group>
    <mitre>
      <id>T1098.001</id>
    </mitre>
  </rule>

  <rule id="100733" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/(?:(?:namespaces/.+/)?generate-root(?:-token)?|generate-recovery-token|replication/dr/secondary/generate-operation-token)/attempt$</field>
    <description>[Vault B3] Generation of a root token started: $(request.path), from $(request.remote_address).</description>
    <group>vault_b3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100734" level="7">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.path" type="pcre2">^sys/(?:(?:namespaces/.+/)?generate-root(?:-token)?|generate-recovery-token|replication/dr/secondary/generate-operation-token)/attempt$</field>
    <description>[Vault B3] Generation of a root token cancelled: $(request.path), from $(request.remote_address).</description>
    <group>vault_b3,</group>
  </rule>

  <!-- The key may be right or wrong. The response to a wrong key has response.data.errors. -->
  <rule id="100735" level="13">
    <if_sid>100612,100615,100616,100613,100624,100625</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/(?:(?:namespaces/.+/)?generate-root(?:-token)?|generate-recovery-token|replication/dr/secondary/generate-operation-token)/update$</field>
    <description>[Vault B3] Unseal key submitted to generate a root token: $(request.path), from $(request.remote_address).</description>
    <group>vault_b3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100736" level="15">
    <if_sid>100735</if_sid>
    <field name="response.data.complete" type="pcre2">^true$</field>
    <description>[Vault B3] Root token generated: $(request.path), from $(request.remote_address).</description>
    <group>vault_b3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- From Vault 2.0 on, the response to a key is hashed as a whole, and 100736 cannot see which key was the last one. The server log tells at once (100738).
       The audit log tells when the new token is first used. The rule needs two keys, and uses them up, so that it fires once. The daemon
       needs one, and compares the age of the token (root-token-generated). -->
  <rule id="100963" level="15" frequency="3" timeframe="600">
    <if_sid>100730,100614</if_sid>
    <if_matched_sid>100735</if_matched_sid>
    <field name="auth.display_name" type="pcre2">^root$</field>
    <field name="request.path" type="pcre2">^(?!sys/(?:seal$|step-down$|generate-|decode-token$))</field>
    <different_field>auth.accessor</different_field>
    <same_location />
    <description>[Vault B3] Root token probably generated: one is used after another client submitted unseal keys: $(request.operation) $(request.path), from $(request.remote_address).</description>
    <group>vault_b3,vault_b1,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100737" level="12">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^root generation initialized\b</field>
    <description>[Vault B3] Generation of a root token was started: $(vault_message)</description>
    <group>vault_b3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100738" level="15">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^root generation finished\b</field>
    <description>[Vault B3] Root token was generated: $(vault_message)</description>
    <group>vault_b3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- Vault before 2.0 has no audit record of a rekey, so only the server log shows it. OpenBao calls it a rotation. -->
  <rule id="100739" level="13">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^(?:rekey|rotation) initialized\b</field>
    <description>[Vault B4] Rekey of the unseal keys started: $(vault_message)</description>
    <group>vault_b4,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

  <rule id="100740" level="15">
    <if_sid>100739</if_sid>
    <regex type="pcre2">threshold(?:=|":)1\b</regex>
    <description>[Vault B4] Rekey started with a threshold of one key: $(vault_message)</description>
    <group>vault_b4,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

  <rule id="100741" level="15">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^(?:security barrier rekeyed|root key rotated)\b</field>
    <description>[Vault B4] Unseal keys were replaced: $(vault_message)</description>
    <group>vault_b4,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

  <!-- OpenBao and Vault from 2.0 on have audit records of it. -->
  <rule id="100742" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/(?:namespaces/.+/)?(?:rekey(?:-recovery-key)?/(?:init|update|verify)|rotate/(?:root|recovery)(?:/(?:init|update|verify))?)$</field>
    <description>[Vault B4] Rekey of the unseal keys started: $(request.path), from $(request.remote_address).</description>
    <group>vault_b4,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

  <!-- The requests that belong to 100733, 100735 and 100742, in case the response is lost or too long. -->
  <rule id="100960" level="7">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/(?:(?:namespaces/.+/)?generate-root(?:-token)?|generate-recovery-token|replication/dr/secondary/generate-operation-token)/(?:attempt|update)$</field>
    <description>[Vault B3] Root token generation requested: $(request.path), from $(request.remote_address).</description>
    <group>vault_b3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100961" level="7">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/(?:namespaces/.+/)?(?:rekey(?:-recovery-key)?/(?:init|update|verify)|rotate/(?:root|recovery)(?:/(?:init|update|verify))?)$</field>
    <description>[Vault B4] Rekey requested: $(request.path), from $(request.remote_address).</description>
    <group>vault_b4,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

  <rule id="100962" level="7">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.path" type="pcre2">^sys/(?:rekey(?:-recovery-key)?|rotate/(?:root|recovery))/(?:init|verify)$</field>
    <description>[Vault B4] Rekey cancelled: $(request.path), from $(request.remote_address).</description>
    <group>vault_b4,</group>
  </rule>

  <rule id="100743" level="14">
    <if_sid>100612,100615,100616,100713</if_sid>
    <field name="request.operation" type="pcre2">^(?:read|delete)$</field>
    <field name="request.path" type="pcre2">^sys/(?:namespaces/.+/)?(?:rekey/(?:recovery-key-)?|rotate/(?:root|recovery)/)backup$</field>
    <description>[Vault B5] Backup of unseal keys: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b5,</group>
    <mitre>
      <id>T1552.004</id>
    </mitre>
  </rule>

  <!-- If the keys were made without a backup, there is none, and Vault answers with an error. -->
  <rule id="100756" level="14">
    <if_sid>100613,100624,100625</if_sid>
    <field name="request.operation" type="pcre2">^(?:read|delete)$</field>
    <field name="request.path" type="pcre2">^sys/(?:namespaces/.+/)?(?:rekey/(?:recovery-key-)?|rotate/(?:root|recovery)/)backup$</field>
    <field name="auth.policy_results.allowed" type="pcre2">^true$</field>
    <description>[Vault B5] Backup of unseal keys requested, but none exists: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b5,</group>
    <mitre>
      <id>T1552.004</id>
    </mitre>
  </rule>

  <!-- Vault writes only this record about a seal, and no response. The server log says that Vault is sealed (100605). -->
  <rule id="100744" level="10">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.path" type="pcre2">^sys/(?:namespaces/.+/)?seal$</field>
    <description>[Vault B6] Seal requested: $(request.path), by $(auth.display_name) from $(request.remote_address). Vault may have denied it.</description>
    <group>vault_b6,</group>
    <mitre>
      <id>T1489</id>
    </mitre>
  </rule>

  <!-- If a root token seals Vault, this one record would otherwise end in the rule for B1 only. -->
  <rule id="100757" level="12">
    <if_sid>100730</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.path" type="pcre2">^sys/(?:namespaces/.+/)?seal$</field>
    <description>[Vault B6] Seal requested with a root token: $(request.path), by $(auth.display_name) from $(request.remote_address). Vault may have denied it.</description>
    <group>vault_b6,vault_b1,</group>
    <mitre>
      <id>T1489</id>
      <id>T1078.001</id>
    </mitre>
  </rule>

  <rule id="100745" level="7">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.path" type="pcre2">^sys/step-down$</field>
    <description>[Vault B8] Step-down of the active node requested, by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b8,</group>
    <mitre>
      <id>T1499</id>
    </mitre>
  </rule>

  <rule id="100758" level="12">
    <if_sid>100730</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.path" type="pcre2">^sys/step-down$</field>
    <description>[Vault B8] Step-down of the active node requested with a root token, by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b8,vault_b1,</group>
    <mitre>
      <id>T1499</id>
      <id>T1078.001</id>
    </mitre>
  </rule>

  <!-- The nightly backup does this, too. The daemon knows who may do it, and from where. By the time this alert is read, the data has already left Vault. -->
  <rule id="100755" level="8">
    <if_sid>100612,100615,100616,100713</if_sid>
    <field name="request.operation" type="pcre2">^read$</field>
    <field name="request.path" type="pcre2">^sys/storage/raft/snapshot$</field>
    <description>[Vault B9] Snapshot of all storage taken, by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b9,</group>
    <mitre>
      <id>T1555</id>
    </mitre>
  </rule>

  <!-- This rule looks at the request, because it may be the last record of this storage. -->
  <rule id="100746" level="15">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/storage/raft/snapshot(?:-force)?$</field>
    <field name="auth.policy_results.allowed" type="pcre2">^true$</field>
    <description>[Vault B10] Restore of all data from a snapshot requested: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b10,</group>
    <mitre>
      <id>T1565.001</id>
    </mitre>
  </rule>

  <rule id="100754" level="15">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^applying snapshot\s*$</field>
    <description>[Vault B10] All data is being replaced from a snapshot: $(vault_message)</description>
    <group>vault_b10,</group>
    <mitre>
      <id>T1565.001</id>
    </mitre>
  </rule>

  <rule id="100747" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/storage/raft/snapshot-auto/config/.</field>
    <description>[Vault B11] Automatic snapshots configured: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b11,</group>
    <mitre>
      <id>T1537</id>
    </mitre>
  </rule>

  <rule id="100748" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/storage/raft/(?:remove-peer|autopilot/configuration)$</field>
    <description>[Vault B11] Raft peers or autopilot changed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b11,</group>
    <mitre>
      <id>T1489</id>
    </mitre>
  </rule>

  <!-- The rule also fires if the raw endpoint is off and Vault answers 404. -->
  <rule id="100749" level="14">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.path" type="pcre2">^sys/raw(?:/|$)</field>
    <field name="auth.policy_results.allowed" type="pcre2">^true$</field>
    <description>[Vault B12] Raw storage access, which bypasses all policies: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b12,</group>
    <mitre>
      <id>T1555</id>
    </mitre>
  </rule>

  <rule id="100750" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/replication/(?!dr/secondary/generate-operation-token/)</field>
    <description>[Vault B13] Replication changed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b13,</group>
    <mitre>
      <id>T1537</id>
    </mitre>
  </rule>

  <rule id="100751" level="14">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/replication/.*/secondary-token$</field>
    <description>[Vault B13] Token for a new secondary created: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b13,</group>
    <mitre>
      <id>T1537</id>
    </mitre>
  </rule>

  <rule id="100752" level="5">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/rotate(?:/keyring)?$</field>
    <description>[Vault B13] Encryption key rotated, by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b13,</group>
  </rule>

  <rule id="100753" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/rotate/(?:keyring/)?config$</field>
    <field name="request.data.enabled" type="pcre2">^false$</field>
    <description>[Vault B13] Automatic rotation of the encryption key disabled, by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b13,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>

  <!-- The command line sends this value as text, and Vault hashes text in the record. -->
  <rule id="100759" level="7">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/rotate/(?:keyring/)?config$</field>
    <field name="request.data.enabled" type="pcre2">^hmac-sha256:</field>
    <description>[Vault B13] Automatic rotation of the encryption key configured, possibly disabled, by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_b13,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>

</group>

<!--
  Detections, family D: taking secrets. Ids 100800 to 100829. These rules need only one record. The daemon finds what needs a memory: many reads, bursts, and
  first times.
-->
<group name="vault,vault_detections,">

  <!-- A decoy: a secret or a folder whose name begins with "vault-canary", and that no workload uses. For other names, copy this rule to your
       zz_local_rules.xml and give it an id of your own. The rule fires whether Vault allows the request or not. -->
  <rule id="100800" level="14">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.path" type="pcre2">(?:^|/)vault-canary[^/]*(?:/|$)</field>
    <description>[Vault D5] Decoy secret accessed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_d5,</group>
    <mitre>
      <id>T1555</id>
    </mitre>
  </rule>

  <rule id="100801" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.mount_class" type="pcre2">^secret$</field>
    <field name="request.mount_type" type="pcre2">^(?:database|aws|azure|gcp|gcpkms|alicloud|ldap|openldap|ad|consul|nomad|rabbitmq|mongodbatlas|terraform|kubernetes)$</field>
    <field name="request.path" type="pcre2">^(?!.+/(?:roles?|static-roles?|rolesets?|static-accounts?|impersonated-accounts?|creds|static-creds|library|keys)/).+/(?:config|rotate-root)(?:/|$)</field>
    <description>[Vault D7] Root credentials or configuration of a secrets engine changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_d7,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100802" level="13">
    <if_sid>100612,100615,100616,100713</if_sid>
    <field name="request.operation" type="pcre2">^read$</field>
    <field name="request.mount_type" type="pcre2">^transit$</field>
    <field name="request.path" type="pcre2">/(?:export/(?!public-key/|certificate-chain/)|backup/|byok-export/).</field>
    <description>[Vault D8] Encryption key exported from Vault: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_d8,</group>
    <mitre>
      <id>T1552.004</id>
    </mitre>
  </rule>

  <rule id="100803" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^transit$</field>
    <field name="request.path" type="pcre2">/keys/[^/]+/(?:config|trim)$</field>
    <description>[Vault D8] Protection of an encryption key changed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_d8,</group>
    <mitre>
      <id>T1552.004</id>
    </mitre>
  </rule>

  <rule id="100804" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.mount_type" type="pcre2">^transit$</field>
    <field name="request.path" type="pcre2">/keys/[^/]+$</field>
    <description>[Vault D8] Encryption key deleted: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_d8,</group>
    <mitre>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100805" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">^(?!.+/roles/[^/]+$).+/(?:sign-verbatim(?:/|$)|root/sign-(?:intermediate|self-issued)$|issuer/[^/]+/sign-(?:intermediate|self-issued|revocation-list)$|(?:root/generate|root/rotate|intermediate/generate|keys/generate|issuers/generate/[^/]+)/exported$|config/ca$|issuers/import/|keys/import$|intermediate/set-signed$)</field>
    <description>[Vault D10] Certificate signed without the limits of a role, or key of a CA moved: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_d10,</group>
    <mitre>
      <id>T1649</id>
    </mitre>
  </rule>

  <rule id="100806" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">^(?!.+/roles/[^/]+$).+/(?:root|issuer/[^/]+|key/[^/]+)$</field>
    <description>[Vault D10] Issuer or key of a CA deleted: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_d10,</group>
    <mitre>
      <id>T1649</id>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100807" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.mount_type" type="pcre2">^ssh$</field>
    <field name="request.path" type="pcre2">/config/ca$</field>
    <description>[Vault D11] SSH CA changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_d11,</group>
    <mitre>
      <id>T1021.004</id>
    </mitre>
  </rule>

  <!-- Vault writes only a record of the request here, and none of a response. -->
  <rule id="100808" level="9">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.path" type="pcre2">^sys/wrapping/(?:unwrap|rewrap|lookup)$</field>
    <field name="error" type="pcre2">wrapping token is not valid or does not exist</field>
    <description>[Vault D12] Wrapping token used a second time, or invalid: $(request.path), from $(request.remote_address).</description>
    <group>vault_d12,</group>
    <mitre>
      <id>T1528</id>
    </mitre>
  </rule>

</group>

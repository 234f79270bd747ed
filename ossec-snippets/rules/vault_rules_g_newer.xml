<!--
  Detections, families G to L: new features of Vault and OpenBao, trust in other systems, and ways around a policy. Ids 100900 to 100959.

  Rules marked "from documentation" follow the documentation only. They have not been tested against a recorded request.
-->
<group name="vault,vault_detections,">

  <!-- From documentation: Vault Enterprise 2.0. The registry limits what an agent may do. -->
  <rule id="100900" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^agent-registry/.</field>
    <description>[Vault G1] Registry of agents changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_g1,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise 2.0. Everybody whom the profile names can use Vault without a login. -->
  <rule id="100901" level="14">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/config/oauth-resource-server(?:/|$)</field>
    <description>[Vault G2] Vault now accepts tokens of another issuer: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_g2,</group>
    <mitre>
      <id>T1484.002</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise 2.0. -->
  <rule id="100902" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^identity/scim(?:/|$)</field>
    <description>[Vault G4] Provisioning of identities changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_g4,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. A destination is added, or secrets are sent to one. -->
  <rule id="100903" level="14">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/sync/destinations/[^/]+/.</field>
    <description>[Vault H1] Secrets are copied to another system: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h1,</group>
    <mitre>
      <id>T1537</id>
    </mitre>
  </rule>

  <rule id="100904" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/(?:sync/.|activation-flags/secrets-sync/activate$)</field>
    <description>[Vault H1] Copying of secrets configured: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h1,</group>
    <mitre>
      <id>T1537</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. -->
  <rule id="100905" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/storage/raft/snapshot-load(?:/|$)</field>
    <description>[Vault H2] Snapshot loaded, to read secrets from it: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h2,</group>
    <mitre>
      <id>T1555</id>
    </mitre>
  </rule>

  <rule id="100906" level="12">
    <if_sid>100612,100615,100616,100713</if_sid>
    <!-- \x26 is the ampersand: the server API refuses a bare one, and analysisd does not decode entities. -->
    <field name="request.request_uri" type="pcre2">[?\x26](?:read|recover)_snapshot_id=</field>
    <description>[Vault H2] Secret read or recovered from a snapshot: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h2,</group>
    <mitre>
      <id>T1555</id>
    </mitre>
  </rule>

  <rule id="100907" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^recover$</field>
    <description>[Vault H2] Secret recovered from a snapshot: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h2,</group>
    <mitre>
      <id>T1565.001</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. This rule looks at the request, because the connection stays open and the response comes late. -->
  <rule id="100908" level="9">
    <if_sid>100611,100617,100618</if_sid>
    <field name="request.path" type="pcre2">^sys/events/subscri(?:be/.|ptions(?:/|$))</field>
    <description>[Vault H3] Subscription to events: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h3,</group>
    <mitre>
      <id>T1526</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. -->
  <rule id="100909" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.mount_type" type="pcre2">^transform$</field>
    <field name="request.path" type="pcre2">/transformations?/.</field>
    <description>[Vault H5] Transformation of values changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h5,</group>
    <mitre>
      <id>T1565.001</id>
    </mitre>
  </rule>

  <rule id="100910" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^kmip$</field>
    <field name="request.path" type="pcre2">/scope/[^/]+/role/[^/]+/credential/(?:generate|sign)$</field>
    <description>[Vault H5] KMIP client credential created: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h5,</group>
    <mitre>
      <id>T1098.001</id>
    </mitre>
  </rule>

  <rule id="100911" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^keymgmt$</field>
    <field name="request.path" type="pcre2">/(?:kms/[^/]+/key|key/[^/]+/kms)/[^/]+$</field>
    <description>[Vault H5] Key given to the key management of another provider: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_h5,</group>
    <mitre>
      <id>T1552.004</id>
    </mitre>
  </rule>

  <!-- Requests of ACME clients have no Vault token. Whether each client needs a key of its own (eab_policy) is hashed in the record. -->
  <rule id="100912" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">/config/acme$</field>
    <description>[Vault I1] Certificates by ACME configured: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i1,</group>
    <mitre>
      <id>T1649</id>
    </mitre>
  </rule>

  <rule id="100913" level="5">
    <if_sid>100912</if_sid>
    <field name="request.data.enabled" type="pcre2">^false$</field>
    <description>[Vault I1] Certificates by ACME disabled: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i1,</group>
  </rule>

  <rule id="100914" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">/acme/new-eab$</field>
    <description>[Vault I1] ACME client key created: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i1,</group>
    <mitre>
      <id>T1649</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. -->
  <rule id="100915" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">/config/(?:est|scep|cmp)$</field>
    <description>[Vault I2] Certificates by EST, SCEP or CMP configured: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i2,</group>
    <mitre>
      <id>T1649</id>
    </mitre>
  </rule>

  <!-- The command line sends true as text, and Vault hashes text in the record. Only a plain false shows that the setting is off. -->
  <rule id="100916" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">^(?:(?!/roles/).)+/roles/[^/]+$</field>
    <field name="request.data.allow_any_name" type="pcre2">^(?!false$)</field>
    <description>[Vault I3] Role for certificates of any name: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i3,</group>
    <mitre>
      <id>T1649</id>
    </mitre>
  </rule>

  <rule id="100917" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">^(?:(?!/roles/).)+/roles/[^/]+$</field>
    <field name="request.data.allow_subdomains" type="pcre2">^(?!false$)</field>
    <description>[Vault I3] Role for certificates of subdomains: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i3,</group>
    <mitre>
      <id>T1649</id>
    </mitre>
  </rule>

  <rule id="100918" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">^(?:(?!/roles/).)+/roles/[^/]+$</field>
    <field name="request.data.no_store" type="pcre2">^(?!false$)</field>
    <description>[Vault I3] Role whose certificates are not stored, and so cannot be listed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i3,</group>
    <mitre>
      <id>T1649</id>
    </mitre>
  </rule>

  <rule id="100919" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^pki$</field>
    <field name="request.path" type="pcre2">^(?:(?!/roles/).)+/roles/[^/]+$</field>
    <field name="request.data.allowed_domains" type="pcre2">\S</field>
    <description>[Vault I3] Domains of a role for certificates changed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i3,</group>
    <mitre>
      <id>T1649</id>
    </mitre>
  </rule>

  <!-- A star in allowed_users is hashed, so this rule does not see it. -->
  <rule id="100920" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^ssh$</field>
    <field name="request.path" type="pcre2">^(?:(?!/roles/).)+/roles/[^/]+$</field>
    <field name="request.data.allow_empty_principals" type="pcre2">^(?!false$)</field>
    <description>[Vault I4] Role for SSH certificates that are valid for every user: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i4,</group>
    <mitre>
      <id>T1021.004</id>
    </mitre>
  </rule>

  <!-- Most clients name no user and get the default user of the role. This is serious only if the role allows a certificate without users (100920). -->
  <rule id="100921" level="5">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^ssh$</field>
    <field name="request.path" type="pcre2">/(?:sign|issue)/[^/]+$</field>
    <description>[Vault I4] SSH key signed without naming users: valid for the role's default user, or for all if the role has none: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i4,</group>
    <mitre>
      <id>T1021.004</id>
    </mitre>
  </rule>

  <rule id="100922" level="3">
    <if_sid>100921</if_sid>
    <field name="request.data.valid_principals" type="pcre2">\S</field>
    <description>[Vault I4] SSH key signed for named users: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_i4,</group>
  </rule>

  <!-- Other systems trust tokens that Vault signs. The issuer and the role decide which systems these are. -->
  <rule id="100923" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^identity/oidc/config$</field>
    <field name="request.data.issuer" type="pcre2">\S</field>
    <description>[Vault J1] Issuer of Vault's identity tokens changed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j1,</group>
    <mitre>
      <id>T1484.002</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. -->
  <rule id="100924" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^(?!(?:kv|cubbyhole)$).+$</field>
    <field name="request.path" type="pcre2">/config(?:/|$)</field>
    <regex type="pcre2">"(?:identity_token_audience|service_account_email|role_arn)":</regex>
    <description>[Vault J1] Trust of another system in Vault configured: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j1,</group>
    <mitre>
      <id>T1484.002</id>
    </mitre>
  </rule>

  <rule id="100925" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/(?:mounts|auth)/.</field>
    <regex type="pcre2">"identity_token_key":</regex>
    <description>[Vault J1] Key of a mount's identity tokens changed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j1,</group>
    <mitre>
      <id>T1484.002</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. -->
  <rule id="100926" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/policies/(?:detailed/)?(?:egp|rgp)/.</field>
    <description>[Vault J2] Sentinel policy changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j2,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- Vault Community logs this header, too, but has no policies that it could override. -->
  <rule id="100927" level="13">
    <if_sid>100612,100615,100616,100713</if_sid>
    <field name="request.policy_override" type="pcre2">^true$</field>
    <description>[Vault J2] Sentinel policy overridden: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j2,</group>
    <mitre>
      <id>T1548</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. -->
  <rule id="100928" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/control-group/authorize$</field>
    <description>[Vault J3] Control group request approved: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. -->
  <rule id="100929" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/namespaces/api-lock/(?:un)?lock(?:/|$)</field>
    <description>[Vault J4] Namespace locked or unlocked: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j4,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

  <rule id="100933" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/config/group-policy-application$</field>
    <description>[Vault J4] Group policy application mode changed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j4,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100930" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/internal/counters/config$</field>
    <field name="request.data.enabled" type="pcre2">\S</field>
    <description>[Vault J5] Counting of clients configured, possibly disabled: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j5,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault Enterprise. -->
  <rule id="100931" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/(?:license(?:/|$)|config/reload/license$)</field>
    <description>[Vault J5] Licence changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j5,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>

  <rule id="100932" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/decode-token$</field>
    <description>[Vault J6] Generated root token decoded, the last step before it can be used: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_j6,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- Vault up to 1.21.4 checks its policies for the path as it was sent, and the key-value engine cleans the path afterwards. So Vault checks
       secret/metadata/x/../app/key as a path below x, but uses app/key. Level 0 makes Wazuh try this rule first, so that no other rule for the same response
       hides it. An encoded slash alone (%2f) changes nothing, and Vault's own web interface sends it. -->
  <rule id="100940" level="0">
    <if_sid>100612,100713</if_sid>
    <field name="request.path" type="pcre2">(?:^|/)\.{0,2}/|/\.{1,2}$|%(?:25)*2[eE]</field>
    <description>Path with dots or empty names, which Vault has resolved.</description>
  </rule>

  <rule id="100941" level="0">
    <if_sid>100612,100713</if_sid>
    <field name="request.request_uri" type="pcre2">^[^?]*%(?:25)*2[eE]</field>
    <description>Path with encoded dots.</description>
  </rule>

  <!-- In the same way the path x/ gets past a policy that denies x. To read a folder in this way is harmless: the response is empty. -->
  <rule id="100942" level="0">
    <if_sid>100612,100713</if_sid>
    <field name="request.operation" type="pcre2">^(?:read|create|update|patch|delete)$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">^(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/).)+/(?:data|metadata|delete|undelete|destroy|subkeys)/.+/$</field>
    <regex type="pcre2">"operation":"(?:(?!read")|read",.*"response":\{)</regex>
    <description>Path of a secret with a slash at its end, which Vault has taken away.</description>
  </rule>

  <rule id="100943" level="12">
    <if_sid>100940,100941,100942</if_sid>
    <description>[Vault K2] Vault authorised one path and used another: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_k2,</group>
    <mitre>
      <id>T1548</id>
    </mitre>
  </rule>

  <rule id="100944" level="14">
    <if_sid>100940,100941,100942</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <description>[Vault K2] Secret deleted by a path that Vault did not check: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_k2,</group>
    <mitre>
      <id>T1548</id>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100945" level="14">
    <if_sid>100940,100941,100942</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.path" type="pcre2">/(?:delete|destroy)/.</field>
    <description>[Vault K2] Versions of a secret deleted by a path that Vault did not check: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_k2,</group>
    <mitre>
      <id>T1548</id>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100946" level="10">
    <if_sid>100613,100624,100625</if_sid>
    <field name="request.path" type="pcre2">(?:^|/)\.{0,2}/|/\.{1,2}$</field>
    <description>[Vault K2] Request with dots or empty names in its path, which failed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_k2,</group>
    <mitre>
      <id>T1548</id>
    </mitre>
  </rule>

  <rule id="100947" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/(?:policy|policies/(?:detailed/)?(?:acl|egp|rgp|password))/(?:[^/]+/.|.*\.\.)</field>
    <description>[Vault K3] Policy whose name looks like a path: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_k3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- Vault 1.21 refuses such names. -->
  <rule id="100952" level="13">
    <if_sid>100613,100624,100625</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/(?:policy|policies/(?:detailed/)?(?:acl|egp|rgp|password))/.*\.\.</field>
    <description>[Vault K3] Policy name with path traversal denied: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_k3,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- Such a header can only confuse the people who read the log, whether the request has a token or not. -->
  <rule id="100948" level="11">
    <if_sid>100611,100617,100618</if_sid>
    <regex type="pcre2">"headers":\{(?:[^"{}]++|"(?:[^"\\]++|\\.)*+")*?"(?:[^"\\]{1025}|(?:[^"\\{]++|\{(?!\\")|\\(?:["\\/]|u(?!00[01])))*+(?:\\u00[01]|\\[bfnrt]|\{\\"))</regex>
    <description>[Vault K5] Suspicious request header: control characters, JSON, or more than 1 kB: $(request.operation) $(request.path), from $(request.remote_address).</description>
    <group>vault_k5,</group>
    <mitre>
      <id>T1562.006</id>
    </mitre>
  </rule>

  <!-- From documentation: Vault from 2.0 on wants a token for these requests. -->
  <rule id="100949" level="10">
    <if_sid>100613,100624,100625</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/(?:namespaces/.+/)?(?:rekey(?:-recovery-key)?|generate-root(?:-token)?|rotate/(?:root|recovery))(?:/|$)</field>
    <field name="error" type="pcre2">permission denied|missing client token|invalid token</field>
    <description>[Vault K6] Unauthorised request for a root token or new unseal keys: $(request.operation) $(request.path), from $(request.remote_address).</description>
    <group>vault_k6,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- From documentation: OpenBao. -->
  <rule id="100950" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/workflows/.</field>
    <description>[Vault L1] Workflow changed, which runs with its own privileges: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_l1,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- From documentation: OpenBao from 2.6 on. The request itself is 100744. -->
  <rule id="100951" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/namespaces/.+/seal$</field>
    <description>[Vault L1] Namespace sealed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_l1,</group>
    <mitre>
      <id>T1489</id>
    </mitre>
  </rule>

</group>

<!--
  Detections, family C: privilege and persistence. Ids 100760 to 100799, and 100970.
-->
<group name="vault,vault_detections,">

  <!-- sys/policy is the older name of sys/policies/acl. -->
  <rule id="100760" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/polic(?:y|ies/[^/]+)/.</field>
    <description>[Vault C1] Policy changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c1,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <!-- Vault stores names of policies in lower case, whatever the path says. To watch other policies, copy this rule to your zz_local_rules.xml and give it an id
       of your own. -->
  <rule id="100761" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/polic(?:y|ies/(?:detailed/)?acl)/(?i:default)$</field>
    <description>[Vault C1] Default policy changed, which nearly every token has: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c1,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100762" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^identity/(?:entity|group|entity-alias|group-alias|alias|persona)(?:/|$)</field>
    <description>[Vault C4] Identity changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c4,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100763" level="10">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/auth/(?!.*/tune$).</field>
    <description>[Vault C6] Auth method enabled: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c6,</group>
    <mitre>
      <id>T1556</id>
    </mitre>
  </rule>

  <rule id="100764" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.path" type="pcre2">^sys/auth/.</field>
    <description>[Vault C6] Auth method disabled, with all its tokens: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c6,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

  <rule id="100765" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/remount$</field>
    <description>[Vault C6] Mount moved to another path, by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c6,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

  <!-- A user or a role may have the name login or config. So only the first word behind the mount says what the request is about. The secret ids of a role are
       credentials (C9). Its secret-id-ttl and similar settings belong to the role itself. -->
  <rule id="100766" level="7">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^auth/(?:(?!/(?:login|config)/).)+/(?:(?:roles|users|groups|map|certs)/.|role/(?![^/]+/(?:tag$|(?:custom-)?secret-id(?:-accessor)?(?:/|$))).)</field>
    <description>[Vault C7] Auth method user or role changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c7,</group>
    <mitre>
      <id>T1136</id>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100767" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^auth/(?:(?!/(?:login|roles?|users|groups|map|certs)/).)+/config(?:/|$)</field>
    <description>[Vault C7] Auth method configured: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c7,</group>
    <mitre>
      <id>T1484.002</id>
    </mitre>
  </rule>

  <rule id="100768" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^auth/.+/role/[^/]+/secret-id$</field>
    <field name="response.data.secret_id_ttl" type="pcre2">^0$</field>
    <field name="response.data.secret_id_num_uses" type="pcre2">^0$</field>
    <description>[Vault C9] Non-expiring secret ID created: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c9,</group>
    <mitre>
      <id>T1098.001</id>
    </mitre>
  </rule>

  <rule id="100769" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^auth/.+/role/[^/]+/custom-secret-id$</field>
    <description>[Vault C9] Custom secret ID created: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c9,</group>
    <mitre>
      <id>T1098.001</id>
    </mitre>
  </rule>

  <rule id="100770" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.path" type="pcre2">^auth/token/create-orphan$</field>
    <description>[Vault C10] Orphan token created: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,</group>
    <mitre>
      <id>T1550.001</id>
    </mitre>
  </rule>

  <rule id="100771" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.path" type="pcre2">^auth/token/create(?:/|$)</field>
    <field name="request.data.no_parent" type="pcre2">^true$</field>
    <description>[Vault C10] Token created without a parent: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,</group>
    <mitre>
      <id>T1550.001</id>
    </mitre>
  </rule>

  <!-- The command line sends this value as text, and Vault hashes text in the record. -->
  <rule id="100782" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.path" type="pcre2">^auth/token/create(?:/|$)</field>
    <field name="request.data.no_parent" type="pcre2">^hmac-sha256:</field>
    <description>[Vault C10] Token created, possibly without a parent: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,</group>
    <mitre>
      <id>T1550.001</id>
    </mitre>
  </rule>

  <rule id="100772" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.path" type="pcre2">^auth/token/create(?:/|-orphan$|$)</field>
    <field name="request.data.id" type="pcre2">\S</field>
    <description>[Vault C10] Token created with a custom ID: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,</group>
    <mitre>
      <id>T1550.001</id>
    </mitre>
  </rule>

  <!-- 2,764,800 s (32 days) is the default lifetime of a token. -->
  <rule id="100773" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.path" type="pcre2">^auth/token/create(?:/|-orphan$|$)</field>
    <field name="response.auth.token_ttl" type="pcre2">^(?:276480[1-9]|27648[1-9]\d|2764[9]\d\d|276[5-9]\d{3}|27[7-9]\d{4}|2[89]\d{5}|[3-9]\d{6}|\d{8,})(?:\.\d+)?$</field>
    <description>[Vault C10] Token created with a TTL over 32 days: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,</group>
    <mitre>
      <id>T1550.001</id>
    </mitre>
  </rule>

  <rule id="100774" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^auth/token/roles/.</field>
    <field name="request.data.orphan" type="pcre2">^true$</field>
    <description>[Vault C10] Token role changed, which creates orphan tokens: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,</group>
    <mitre>
      <id>T1550.001</id>
    </mitre>
  </rule>

  <rule id="100783" level="9">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^auth/token/roles/.</field>
    <field name="request.data.orphan" type="pcre2">^hmac-sha256:</field>
    <description>[Vault C10] Token role changed, which may create orphan tokens: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,</group>
    <mitre>
      <id>T1550.001</id>
    </mitre>
  </rule>

  <!-- An orphan token lives on when the token that made it ends. -->
  <rule id="100784" level="14">
    <if_sid>100731</if_sid>
    <field name="request.path" type="pcre2">^auth/token/create-orphan$</field>
    <description>[Vault C10] Root token created without a parent: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,vault_b2,</group>
    <mitre>
      <id>T1550.001</id>
      <id>T1098.001</id>
    </mitre>
  </rule>

  <rule id="100785" level="14">
    <if_sid>100731</if_sid>
    <field name="request.data.no_parent" type="pcre2">^true$</field>
    <description>[Vault C10] Root token created without a parent: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c10,vault_b2,</group>
    <mitre>
      <id>T1550.001</id>
      <id>T1098.001</id>
    </mitre>
  </rule>

  <!-- Vault also registers a file that it cannot run. -->
  <rule id="100775" level="14">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.path" type="pcre2">^sys/plugins/(?:catalog|pins|runtimes)/.</field>
    <description>[Vault C11] Plugin registered or pinned: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c11,</group>
    <mitre>
      <id>T1505</id>
    </mitre>
  </rule>

  <rule id="100776" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/plugins/(?:reload/.|(?:catalog|pins|runtimes)/.)</field>
    <description>[Vault C11] Plugin reloaded or removed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c11,</group>
    <mitre>
      <id>T1505</id>
    </mitre>
  </rule>

  <rule id="100777" level="9">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^Error determining plugin version\b</field>
    <description>[Vault C11] A registered plugin failed to start: $(vault_message)</description>
    <group>vault_c11,</group>
    <mitre>
      <id>T1505</id>
    </mitre>
  </rule>

  <rule id="100778" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^(?:identity|sys)/mfa/(?!validate$)(?!.*/generate$).</field>
    <description>[Vault C13] MFA changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c13,</group>
    <mitre>
      <id>T1556.006</id>
    </mitre>
  </rule>

  <rule id="100779" level="11">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^identity/oidc/(?:config$|(?:key|role|provider|client|assignment|scope)/[^/]+(?:/rotate)?$)</field>
    <description>[Vault C13] OIDC provider changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c13,</group>
    <mitre>
      <id>T1606</id>
    </mitre>
  </rule>

  <rule id="100780" level="10">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/namespaces/.</field>
    <description>[Vault C13] Namespace changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c13,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

  <rule id="100781" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/config/(?:cors$|ui/.)</field>
    <description>[Vault C13] CORS or UI headers changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c13,</group>
    <mitre>
      <id>T1562.001</id>
    </mitre>
  </rule>
  <!-- Vault and OpenBao remove the name of a namespace from the path before they log it. If a version does not do this, the rules that need the beginning of a
       path cannot match, but this one does. -->
  <rule id="100970" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^.+?/(?:sys|identity|auth)/.</field>
    <regex type="pcre2">"mount_point":"([^"]+/)(?:sys|identity|auth/(?!token/)[^"]+)/",.*"path":"\1(?!sys/(?:wrapping/|capabilities|leases/(?:lookup|renew|count)|renew|tools/|internal/)|identity/lookup/)(?:sys|identity|auth)/(?![^"]*/login(?:/|"))</regex>
    <description>[Vault C13] Change in a namespace, which the path names: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_c13,</group>
    <mitre>
      <id>T1098</id>
    </mitre>
  </rule>

</group>

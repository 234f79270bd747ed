<!--
  Requests of custom-vault itself. Ids 100809, 100879 to 100889. The daemon asks Vault who owns an accessor, revokes tokens and disables entities, and vault-seal
  seals Vault. Without these rules such requests raise alerts: ten look-ups within a minute raise 100617, each new identity 100853, each token that has ended
  100613, each entity that is disabled 100762, and each seal 100744.

  A request matches if its token has the right policies, and if these policies allow its operation and path (vault-policies/*.hcl). Vault writes all policies of
  the token and of its identity into auth.policies. The display name proves nothing, because the token's creator chooses it. Only an administrator of Vault
  can give a token a policy that he does not have himself. A token with a further policy, or a request on another path, does not match and keeps its alerts.

  These rules do not prove that custom-vault sent the request. The daemon knows its own requests and its own seals, and reports all others (100650).

  If your policies have other names, write these names into the patterns of auth.policies below, or rename the policies. In the patterns each quotation mark may
  have a backslash before it, because Docker's json-file adds one.

  The response with the list of all accessors has 80 bytes for each of them, unless the device elides lists. With more than about 800 tokens the agent cuts the
  record, and it ends in 100711.

  Wazuh tries rules of level 0 first, before all others for requests and responses. The alert itself has level 3, because the daemon has to find it in
  alerts.json.
-->
<group name="vault,vault_own,">

  <rule id="100880" level="0">
    <if_sid>100619,100711</if_sid>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?(?:\\?"wazuh-inventory\\?",\s*)?\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]$</field>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.path" type="pcre2">^(?:auth/token/(?:lookup-accessor|renew-self)|sys/capabilities-accessor|sys/audit-hash/(?!.*/\.).+)$</field>
    <description>Lookup token request about an accessor, or its renewal.</description>
  </rule>

  <rule id="100881" level="0">
    <if_sid>100619,100711</if_sid>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?(?:\\?"wazuh-inventory\\?",\s*)?\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]$</field>
    <field name="request.operation" type="pcre2">^read$</field>
    <field name="request.path" type="pcre2">^(?:auth/token/lookup-self|sys/(?:audit|auth|ha-status|locked-users|quotas/config|quotas/rate-limit/[^/.][^/]*)|identity/(?:entity|group)/id/[^/]+|identity/entity/name/(?!(?:.*/)?\.).+|auth/(?:[^/.][^/]*/){1,2}(?:role|certs|users)/[^/.][^/]*|sys/policies/acl/(?!.*(?:^|/)\.).+)$</field>
    <description>Lookup token request about an identity, a policy or itself.</description>
  </rule>

  <rule id="100882" level="0">
    <if_sid>100619,100711</if_sid>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?(?:\\?"wazuh-inventory\\?",\s*)?\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]$</field>
    <field name="request.operation" type="pcre2">^list$</field>
    <field name="request.path" type="pcre2">^(?:auth/token/accessors|identity/entity-alias/id|sys/quotas/rate-limit)/?$</field>
    <description>Lookup token request about all accessors, aliases or rate limits.</description>
  </rule>

  <!-- Operators add their own mounts to wazuh-inventory, so this rule takes any list that Vault has allowed. -->
  <rule id="100879" level="0">
    <if_sid>100619,100711</if_sid>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?\\?"wazuh-inventory\\?",\s*\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]$</field>
    <field name="auth.policy_results.allowed" type="pcre2">^true$</field>
    <field name="request.operation" type="pcre2">^(?:list|read)$</field>
    <field name="request.path" type="pcre2">^sys/mounts$|/$</field>
    <description>Lookup token lists names for enrich unused.</description>
  </rule>

  <rule id="100883" level="3">
    <if_sid>100879,100880,100881,100882</if_sid>
    <description>[Vault own] Look-up with a token of custom-vault: $(request.operation) $(request.path), from $(request.remote_address).</description>
  </rule>

  <!-- The daemon tests a honey path: it asks for the secret, and Vault refuses. The records first pass the rules that an attacker's records pass, so the test
       also finds a local rule that drops them. An attacker with the token can add the parameter too, but gets no secret, and is reported (100650). -->
  <rule id="100809" level="3">
    <if_sid>100611,100613,100800</if_sid>
    <field name="request.data.custom_vault_test" type="pcre2">\S</field>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?(?:\\?"wazuh-inventory\\?",\s*)?\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]$</field>
    <field name="auth.policy_results.allowed" type="pcre2">^false$</field>
    <field name="request.operation" type="pcre2">^read$</field>
    <description>[Vault own] Test with a token of custom-vault, which Vault denied, from $(request.remote_address).</description>
  </rule>

  <!-- The token with which the daemon revokes and disables -->
  <rule id="100884" level="0">
    <if_sid>100619</if_sid>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?\\?"wazuh-respond\\?"\s*\]$</field>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.path" type="pcre2">^(?:auth/token/(?:revoke-accessor|renew-self)|identity/entity/id/[^/]+|sys/leases/lookup|auth/(?:[^/.][^/]*/){1,2}role/[^/.][^/]*/secret-id-accessor/(?:lookup|destroy))$</field>
    <description>The responder's token revokes a token, destroys a secret id, disables or enables an entity, looks at a lease, or is renewed.</description>
  </rule>

  <rule id="100888" level="0">
    <if_sid>100619,100711</if_sid>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?\\?"wazuh-respond\\?"\s*\]$</field>
    <field name="request.operation" type="pcre2">^(?:read|list)$</field>
    <field name="request.path" type="pcre2">^auth/(?:token/(?:lookup-self|accessors/?)|(?:[^/.][^/]*/){1,2}role/[^/.][^/]*/secret-id/?)$</field>
    <description>The responder's token looks at itself, or lists accessors.</description>
  </rule>

  <rule id="100889" level="3">
    <if_sid>100884,100888</if_sid>
    <description>[Vault own] Response with a token of custom-vault: $(request.operation) $(request.path), from $(request.remote_address).</description>
  </rule>

  <!-- "vault-sealer" is the policy in Wazuh's article. -->
  <rule id="100885" level="0">
    <if_sid>100619</if_sid>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?\\?"(?:wazuh-seal|vault-sealer)\\?"\s*\]$</field>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.path" type="pcre2">^(?:sys/seal|sys/capabilities-self|auth/token/renew-self)$</field>
    <description>The sealer's token seals, is renewed, or asks what it may do.</description>
  </rule>

  <rule id="100886" level="0">
    <if_sid>100619</if_sid>
    <field name="auth.policies" type="pcre2">^\[\s*(?:\\?"default\\?",\s*)?\\?"(?:wazuh-seal|vault-sealer)\\?"\s*\]$</field>
    <field name="request.operation" type="pcre2">^read$</field>
    <field name="request.path" type="pcre2">^auth/token/lookup-self$</field>
    <description>The sealer's token looks at itself.</description>
  </rule>

  <rule id="100887" level="3">
    <if_sid>100885,100886</if_sid>
    <description>[Vault own] Request with the token of vault-seal: $(request.operation) $(request.path), from $(request.remote_address).</description>
    <group>vault_own_seal,</group>
  </rule>

</group>

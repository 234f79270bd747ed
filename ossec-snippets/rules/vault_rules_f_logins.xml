<!--
  Detections, family F: logins and tokens. Ids 100850 to 100869.
-->
<group name="vault,vault_detections,">

  <!-- OIDC logs in with a read of its callback. A read of login is no attempt: Kerberos begins with one, which always fails. -->
  <rule id="100850" level="5">
    <if_sid>100613,100624,100625</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|read)$</field>
    <field name="request.path" type="pcre2">^auth/(?:(?!/(?:roles?|users|groups|map|certs|config)/).)+/(?:login(?:/|$)|callback$)|^sys/mfa/validate$</field>
    <regex type="pcre2">"operation\\?"\s*:\s*\\?"(?:create|update)|/oidc/callback</regex>
    <description>[Vault F1] Login failed: $(request.path), from $(request.remote_address).</description>
    <group>authentication_failed,vault_f1,</group>
    <mitre>
      <id>T1110.001</id>
    </mitre>
  </rule>

  <!-- This rule helps if the daemon does not run. It counts by address and by the manager's clock. Behind a proxy, and for requests to several nodes, it counts
       wrongly. The daemon counts by user, too, and by Vault's time. -->
  <rule id="100851" level="9" frequency="5" timeframe="300">
    <if_matched_sid>100850</if_matched_sid>
    <same_field>request.remote_address</same_field>
    <same_location />
    <description>[Vault F1] 5 failed logins from $(request.remote_address) within 5 minutes, the last at $(request.path).</description>
    <group>authentication_failures,vault_f1,</group>
    <mitre>
      <id>T1110.001</id>
    </mitre>
  </rule>

  <!-- This rule is for Vault behind a load balancer that logs X-Forwarded-For. The address in the record is then that of the load balancer. A client can put
       any address before his own, so that each try seems to come from another client. The daemon reads the header from its end, and so finds the true client.
       -->
  <rule id="100854" level="5">
    <if_sid>100850</if_sid>
    <field name="request.headers.x-forwarded-for" type="pcre2">.</field>
    <description>[Vault F1] Login failed: $(request.path), from a client behind a load balancer, whose address may be $(request.headers.x-forwarded-for).</description>
    <group>authentication_failed,vault_f1,</group>
    <mitre>
      <id>T1110.001</id>
    </mitre>
  </rule>

  <rule id="100855" level="9" frequency="5" timeframe="300">
    <if_matched_sid>100854</if_matched_sid>
    <same_field>request.headers.x-forwarded-for</same_field>
    <same_location />
    <description>[Vault F1] 5 failed logins from a client behind a load balancer within 5 minutes, whose address may be $(request.headers.x-forwarded-for), the last at $(request.path).</description>
    <group>authentication_failures,vault_f1,</group>
    <mitre>
      <id>T1110.001</id>
    </mitre>
  </rule>

  <rule id="100852" level="8">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">^login attempts exceeded\b</field>
    <description>[Vault F1] User locked out after too many failed logins: $(vault_message)</description>
    <group>authentication_failures,vault_f1,</group>
    <mitre>
      <id>T1110.001</id>
    </mitre>
  </rule>

  <!-- Look-ups of custom-vault do not come here: they end in 100883. -->
  <rule id="100853" level="7">
    <if_sid>100612,100615,100616,100713</if_sid>
    <field name="request.path" type="pcre2">^(?:sys/(?:capabilities-accessor$|audit-hash/.|audit/?$|internal/(?:counters/activity/export$|inspect/.)|pprof(?:/|$)|monitor/?$|in-flight-req/?$|host-info/?$|config/state/.)|auth/token/accessors/?$)</field>
    <description>[Vault F10] Vault configuration read: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_f10,</group>
    <mitre>
      <id>T1526</id>
      <id>T1069</id>
    </mitre>
  </rule>

</group>

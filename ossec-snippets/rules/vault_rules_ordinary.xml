<!--
  Ordinary writes and deletions. Ids 100870 to 100879. For the article's rules every write is notable (100616, level 7), and every deletion is critical (100615,
  level 12). But applications write secrets all day, and everybody may change his own cubbyhole. These rules give such requests level 3, and not less, because
  the daemon counts only what is in alerts.json. To keep the article's levels, leave this file out.
-->
<group name="vault,vault_detections,">

  <rule id="100870" level="3">
    <if_sid>100616</if_sid>
    <field name="request.mount_type">^kv$</field>
    <regex type="pcre2">^(?!.*(?:"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/(?:(?:metadata|destroy|delete|undelete)/|config")|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1(?:(?:metadata|destroy|delete|undelete)/|config")))</regex>
    <description>[Vault audit] Secret $(request.path) written by $(auth.display_name).</description>
    <group>vault_ordinary,</group>
  </rule>

  <rule id="100872" level="3">
    <if_sid>100616</if_sid>
    <field name="request.operation">^update$</field>
    <field name="request.mount_type">^kv$</field>
    <field name="request.path" type="pcre2">/undelete/.</field>
    <regex type="pcre2">"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/undelete/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1undelete/.</regex>
    <description>[Vault audit] Versions of the secret $(request.path) recovered by $(auth.display_name).</description>
    <group>vault_ordinary,</group>
  </rule>

  <!-- A role of a secrets engine says who gets which credentials. Removing one is as severe as removing the role of an auth method (100766). -->
  <rule id="100877" level="7">
    <if_sid>100615</if_sid>
    <field name="request.mount_type" type="pcre2">^(?!(?:ns_)?(?:kv|generic|cubbyhole|system|identity|token)$).+$</field>
    <field name="request.path" type="pcre2">^(?!auth/).+/(?:(?:static-)?roles?|rolesets?|(?:static|impersonated)-accounts?|library)/[^/]+$</field>
    <description>[Vault audit] Role of a secrets engine removed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_ordinary,</group>
  </rule>

  <rule id="100871" level="3">
    <if_sid>100615</if_sid>
    <field name="request.mount_type" type="pcre2">^(?:ns_)?cubbyhole$</field>
    <description>[Vault audit] $(request.path) deleted by its owner $(auth.display_name).</description>
    <group>vault_ordinary,</group>
  </rule>

  <!-- Vault writes two lines at each sealing: "marked as sealed", then "vault is sealed". This rule makes less of the second one. A line
       "vault is sealed" that stands alone stays rule 100605. -->
  <rule id="100873" level="3" frequency="2" timeframe="5">
    <if_matched_sid>100605</if_matched_sid>
    <same_location />
    <different_field>vault_message</different_field>
    <field name="vault_message" type="pcre2">^vault is sealed\s*$</field>
    <description>[Vault operational] Info: Second line about the same sealing.</description>
    <group>vault_ordinary,</group>
  </rule>

  <!-- Vault seals itself when its process is told to end, as at each upgrade and each move of a pod. A request to seal has an audit record (100744). -->
  <rule id="100874" level="4">
    <if_sid>100600</if_sid>
    <field name="vault_message" type="pcre2">(?:^|std(?:out|err) F |^\{"log":")(?:==>|==\\u003e) (?:Vault|OpenBao) shutdown triggered</field>
    <description>[Vault operational] Info: Vault received a shutdown signal.</description>
    <group>vault_ordinary,</group>
  </rule>

  <rule id="100875" level="8" frequency="2" timeframe="5">
    <if_sid>100605</if_sid>
    <if_matched_sid>100874</if_matched_sid>
    <same_location />
    <field name="vault_message" type="pcre2">^marked as sealed\s*$</field>
    <description>[Vault operational] Vault shuts down, and is sealed for that.</description>
    <group>service_availability,vault_shutdown,</group>
  </rule>

  <rule id="100876" level="3" frequency="2" timeframe="120">
    <if_sid>100605</if_sid>
    <if_matched_sid>100874</if_matched_sid>
    <same_location />
    <field name="vault_message" type="pcre2">^vault is sealed\s*$</field>
    <description>[Vault operational] Info: Second line about the same shutdown.</description>
    <group>vault_ordinary,</group>
  </rule>

</group>

<!--
  Detections, family E: destroying. Ids 100830 to 100849. For the article's 100615 every deletion is critical (12). These rules say what was lost, and have
  lower levels for secrets.

  A mount can have any name, so mount_type shows that a path belongs to a key-value engine. A folder of secrets may also be called destroy or config:
  secret/data/destroy/x is a secret. So each rule also checks that this word is the first one of the engine in the path, or comes right after the mount point
  (the mount may be called team/data, and in a namespace the mount point begins with the namespace). mount_type is the same for version 1, which has no such
  words, and for version 2. Vault calls a request "update" if it destroys versions, and also if it configures a mount.
-->
<group name="vault,vault_detections,">

  <rule id="100830" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">/destroy/.</field>
    <regex type="pcre2">"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/destroy/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1destroy/.</regex>
    <description>[Vault E1] Versions of a secret permanently destroyed: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e1,</group>
    <mitre>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100831" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">/metadata/.</field>
    <regex type="pcre2">"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/metadata/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1metadata/.</regex>
    <description>[Vault E1] Secret and all its versions permanently deleted: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e1,</group>
    <mitre>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100832" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">^(?!.+/(?:data|metadata)/)</field>
    <description>[Vault E1] Unversioned secret permanently deleted: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e1,</group>
    <mitre>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100833" level="5">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">/data/.</field>
    <regex type="pcre2">"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/data/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1data/.</regex>
    <description>[Vault E2] Secret deleted; an engine with versions can restore it: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e2,</group>
    <mitre>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100834" level="5">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">/delete/.</field>
    <regex type="pcre2">"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/delete/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1delete/.</regex>
    <description>[Vault E2] Versions of a secret deleted; they can be restored: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e2,</group>
    <mitre>
      <id>T1485</id>
    </mitre>
  </rule>

  <!-- A time of 0 means never. -->
  <rule id="100835" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">/config$</field>
    <field name="request.data.delete_version_after" type="pcre2">^(?!null$|(?:[+-]?[0.]++(?:[num]?s|[mhd])?)+$)\S</field>
    <regex type="pcre2">"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/config"|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1config"</regex>
    <description>[Vault E3] Secrets of a whole mount will delete themselves after a time: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e3,</group>
    <mitre>
      <id>T1490</id>
    </mitre>
  </rule>

  <!-- Vault hashes the time unless the mount's audit_non_hmac_request_keys names it. Terraform sends 0 with each change of the mount's settings. -->
  <rule id="100841" level="11">
    <if_sid>100835</if_sid>
    <field name="request.data.delete_version_after" type="pcre2">^hmac-sha256:</field>
    <description>[Vault E3] Time set after which the secrets of a whole mount are deleted. It is not known, and may be 0 for never: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e3,</group>
    <mitre>
      <id>T1490</id>
    </mitre>
  </rule>

  <rule id="100836" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^update$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">/config$</field>
    <field name="request.data.max_versions" type="pcre2">^(?!null$|[+-]?[0.]++$)\S</field>
    <regex type="pcre2">"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/config"|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1config"</regex>
    <description>[Vault E3] Number of versions kept changed for a whole mount: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e3,</group>
    <mitre>
      <id>T1490</id>
    </mitre>
  </rule>

  <!-- Vault hashes both settings. Terraform sends 0 for both with each change of a secret's metadata, and equal values have equal hashes, so these two rules
       pass over equal hashes. They also miss a request that sets both to another equal number, unless audit_non_hmac_request_keys names the two keys. -->
  <rule id="100837" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">/metadata/.</field>
    <field name="request.data.delete_version_after" type="pcre2">^(?!null$|(?:[+-]?[0.]++(?:[num]?s|[mhd])?)+$)\S</field>
    <regex type="pcre2">^(?=.*(?:"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/metadata/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1metadata/.))(?!(?>.*?"data":\{)(?=(?:"[^"\\]*+":(?:"[^"\\]*+"|\w++|\{(?:"[^"\\]*+"|[^{}"])*+\}),)*?"delete_version_after":"(hmac-sha256:\w{64})")(?:"[^"\\]*+":(?:"[^"\\]*+"|\w++|\{(?:"[^"\\]*+"|[^{}"])*+\}),)*?"max_versions":"\2")</regex>
    <description>[Vault E3] Time set after which the versions of a secret are deleted. If Vault hashed it, it is not known, and may be 0 for never: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e3,</group>
    <mitre>
      <id>T1490</id>
    </mitre>
  </rule>

  <rule id="100838" level="8">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch)$</field>
    <field name="request.mount_type" type="pcre2">^kv$</field>
    <field name="request.path" type="pcre2">/metadata/.</field>
    <field name="request.data.max_versions" type="pcre2">^(?!null$|[+-]?[0.]++$)\S</field>
    <regex type="pcre2">^(?=.*(?:"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/metadata/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1metadata/.))(?!(?>.*?"data":\{)(?=(?:"[^"\\]*+":(?:"[^"\\]*+"|\w++|\{(?:"[^"\\]*+"|[^{}"])*+\}),)*?"delete_version_after":"(hmac-sha256:\w{64})")(?:"[^"\\]*+":(?:"[^"\\]*+"|\w++|\{(?:"[^"\\]*+"|[^{}"])*+\}),)*?"max_versions":"\2")</regex>
    <description>[Vault E3] Number of versions kept changed for a secret: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e3,</group>
    <mitre>
      <id>T1490</id>
    </mitre>
  </rule>

  <rule id="100839" level="13">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^delete$</field>
    <field name="request.path" type="pcre2">^sys/mounts/.</field>
    <description>[Vault E5] Secrets engine removed with all its data: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e5,</group>
    <mitre>
      <id>T1485</id>
    </mitre>
  </rule>

  <rule id="100840" level="12">
    <if_sid>100612,100615,100616</if_sid>
    <field name="request.operation" type="pcre2">^(?:create|update|patch|delete)$</field>
    <field name="request.path" type="pcre2">^sys/(?:leases/)?revoke-(?:prefix|force)/.</field>
    <description>[Vault E6] Leases revoked by prefix: $(request.path), by $(auth.display_name) from $(request.remote_address).</description>
    <group>vault_e6,</group>
    <mitre>
      <id>T1531</id>
    </mitre>
  </rule>

</group>

<!--
  Decoders for HashiCorp Vault and OpenBao.

  Wazuh loads decoder files in the order of their names, and the first decoder that matches takes the event. So this file must come before Wazuh's own
  0006-json_decoders.xml, whose decoder "json" would take Vault's records. Copy it to /var/ossec/etc/decoders under this name. Remove vault_decoder.xml of Wazuh's
  article: its decoders have the same names, and Wazuh would use both.

  If an event has a program name, from a syslog header or from what Wazuh takes for one, Wazuh tries only decoders with program_name. Otherwise it tries only those
  without. So most formats have two decoders. All of them share the names that the rules use:

    vault-audit   the audit log: one JSON object in each line
    vault         the server log: text or JSON
    vault-seal    reports of vault-seal
    vault-jsonx   an audit log in the format JSONx, which custom-vault does not understand

  docs/install.md lists the formats. A decoder goes by the text of the line. Neither the sender nor the order of the keys matters.
-->

<!-- 1. Audit log. -->

<!-- 1.1 Records with the prefix of Wazuh's article. Everything after the prefix counts as a record, even if it is damaged. OS_Regex takes brackets literally.
     -->
<decoder name="vault-audit">
  <prematch>^[vault audit]</prematch>
</decoder>

<!-- 1.2 Records with anything before them: nothing, the prefix option of the device, a byte order mark, the header of a relay or of a container's log. The
     decoder looks at the beginning of the record: time, type, error and forwarded in any order, then auth with a key of Vault's, or request or response with
     something that only Vault has. So it also recognises a record whose end is missing. If the journal or a container cuts a record, its further parts do not
     match, because in them a key stands before the first object. -->
<decoder name="vault-audit">
  <prematch type="pcre2">^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?:"(?:auth|error|forwarded(?:_from)?|response|time|type)"\s*:\s*(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|\w++)\s*,\s*)*+"(?:auth"\s*:\s*\{\s*"?(?:(?:accessor|client_token|display_name|entity_\w+|external_namespace_policies|identity_policies|metadata|no_default_policy|num_uses|policies|policy_results|remaining_uses|token_\w+)"|\w*$)|re(?:quest|sponse)"\s*:\s*\{(?=.*?(?:"(?:mount_\w+|client_token\w*)"\s*:|hmac-sha256:|"user-agent"\s*:\s*\[|"operation"\s*:\s*"\w)))|"(?=[^"]*+(?:"(?!request"\s*:\s*\{)[^"]*+)*+")(?=[^"]*+(?:"(?!(?:policy_results|client_token_accessor|mount_(?:class|point|type))"\s*:|namespace":\{"id":"root")[^"]*+)*+"))</prematch>
</decoder>

<!-- 1.3 The same two formats with a syslog header. People choose the tag of an audit device or of a container, so every program name matches. -->
<decoder name="vault-audit">
  <program_name type="pcre2">^(?!vault-seal$)</program_name>
  <prematch>^[vault audit]</prematch>
</decoder>

<decoder name="vault-audit">
  <program_name type="pcre2">^(?!vault-seal$)</program_name>
  <prematch type="pcre2">^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?:"(?:auth|error|forwarded(?:_from)?|response|time|type)"\s*:\s*(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|\w++)\s*,\s*)*+"(?:auth"\s*:\s*\{\s*"?(?:(?:accessor|client_token|display_name|entity_\w+|external_namespace_policies|identity_policies|metadata|no_default_policy|num_uses|policies|policy_results|remaining_uses|token_\w+)"|\w*$)|re(?:quest|sponse)"\s*:\s*\{(?=.*?(?:"(?:mount_\w+|client_token\w*)"\s*:|hmac-sha256:|"user-agent"\s*:\s*\[|"operation"\s*:\s*"\w)))|"(?=[^"]*+(?:"(?!request"\s*:\s*\{)[^"]*+)*+")(?=[^"]*+(?:"(?!(?:policy_results|client_token_accessor|mount_(?:class|point|type))"\s*:|namespace":\{"id":"root")[^"]*+)*+"))</prematch>
</decoder>

<!-- Docker's json-file and log shippers, in whose objects the record is a text. Without and with a syslog header. A pattern may have 1,023 bytes, so this
     one cannot be a part of those above. -->
<decoder name="vault-audit">
  <prematch type="pcre2">^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{\\"(?:auth|error|forwarded|request|response|time|type)\\":(?=[^"]*+(?:"(?!(?:accessor|policies|token_type|mount_\w+|client_\w+|operation|namespace|user-agent)\\":)[^"]*+)*+")</prematch>
</decoder>

<decoder name="vault-audit">
  <program_name type="pcre2">^(?!vault-seal$)</program_name>
  <prematch type="pcre2">^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{\\"(?:auth|error|forwarded|request|response|time|type)\\":(?=[^"]*+(?:"(?!(?:accessor|policies|token_type|mount_\w+|client_\w+|operation|namespace|user-agent)\\":)[^"]*+)*+")</prematch>
</decoder>

<!-- 1.4 Fields. A decoder with children does not decode by itself. Wazuh uses the first child whose prematch matches. Several children with one name are one
     decoder with several patterns. The groups after (DEFINE) describe a JSON value and a member of an object. So a pattern finds a key only in its right place,
     and never in data or metadata that somebody has chosen. LIMIT_DEPTH stops the search in deeply nested objects. -->

<!-- 1.4.1 Docker's json-file, and log shippers that put the record into the text of their member log, message, msg or MESSAGE.
     Each quotation mark of the record has a backslash. The decoder reads the type only if the record is complete. A record whose end
     is missing ends in rule 100711, as below. -->
<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <prematch type="pcre2">^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{</prematch>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+(?=(?2))\{(?:(?!\\"type\\")(?3))*+\\"type\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>type</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"error\\")(?3))*+\\"error\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>error</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"auth\\")(?3))*+\\"auth\\":\{(?:(?!\\"display_name\\")(?3))*+\\"display_name\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>auth.display_name</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"auth\\")(?3))*+\\"auth\\":\{(?:(?!\\"accessor\\")(?3))*+\\"accessor\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>auth.accessor</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"auth\\")(?3))*+\\"auth\\":\{(?:(?!\\"policies\\")(?3))*+\\"policies\\":(\[[^]]*+])(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>auth.policies</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"auth\\")(?3))*+\\"auth\\":\{(?:(?!\\"policy_results\\")(?3))*+\\"policy_results\\":\{(?:(?!\\"allowed\\")(?3))*+\\"allowed\\":(\w+)(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>auth.policy_results.allowed</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"request\\")(?3))*+\\"request\\":\{(?:(?!\\"id\\")(?3))*+\\"id\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>request.id</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"request\\")(?3))*+\\"request\\":\{(?:(?!\\"operation\\")(?3))*+\\"operation\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>request.operation</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"request\\")(?3))*+\\"request\\":\{(?:(?!\\"path\\")(?3))*+\\"path\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>request.path</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"request\\")(?3))*+\\"request\\":\{(?:(?!\\"mount_type\\")(?3))*+\\"mount_type\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>request.mount_type</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"request\\")(?3))*+\\"request\\":\{(?:(?!\\"mount_class\\")(?3))*+\\"mount_class\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>request.mount_class</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"request\\")(?3))*+\\"request\\":\{(?:(?!\\"mount_running_version\\")(?3))*+\\"mount_running_version\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>request.mount_running_version</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"request\\")(?3))*+\\"request\\":\{(?:(?!\\"remote_address\\")(?3))*+\\"remote_address\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>request.remote_address</order>
</decoder>

<decoder name="vault-audit-docker">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{(?:"(?!(?:auth|request)"|(?:log|message|msg|MESSAGE)":\s*")[^"]*+":\s*+(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|[\w.+-]++|\[[^][]*+]|\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}),\s*+)*+"(?:log|message|msg|MESSAGE)":\s*+"[^{"]*+\{(?:(?!\\"response\\")(?3))*+\\"response\\":\{(?:(?!\\"data\\")(?3))*+\\"data\\":\{(?:(?!\\"error\\")(?3))*+\\"error\\":\\"((?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"(?=[,}])(?(DEFINE)(\\"(?:[^\\"]++|\\u|\\\\(?:\\["\\]|[^\\"]))*+\\"|[\[{](?:[^][{}\\"]++|(?2))*+[]}]|[^][{},\\"\s]++)((?2):(?2),))</regex>
  <order>response.data.error</order>
</decoder>

<!-- 1.4.2 Records whose end is missing, because the agent, syslog or the journal cut them. Wazuh's JSON decoder finds nothing in them. These decoders read the
     part before the cut, but not the type. So the record ends in rule 100711 or one of its children, which say that it is not complete. -->
<decoder name="vault-audit-cut">
  <parent>vault-audit</parent>
  <prematch type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+(?!(?1))(?(DEFINE)([\[{][^][{}"]*+(?:(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|(?1))[^][{}"]*+)*+[]}]))</prematch>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?!"auth")(?4))*+"auth"\s*:\s*\{\s*(?:(?!"display_name")(?4))*+"display_name"\s*:\s*"([^"\\]*+(?:\\.[^"\\]*+)*+)"\s*(?:[,}]|$)(?(DEFINE)("[^"\\]*+(?:\\.[^"\\]*+)*+"|[^][{},"\s]++|([\[{][^][{}"]*+(?:(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|(?3))[^][{}"]*+)*+[]}]))("[^"\\]*+(?:\\.[^"\\]*+)*+"\s*:\s*(?2)\s*,\s*))</regex>
  <order>auth.display_name</order>
</decoder>

<decoder name="vault-audit-cut">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?!"auth")(?4))*+"auth"\s*:\s*\{\s*(?:(?!"accessor")(?4))*+"accessor"\s*:\s*"([^"\\]*+(?:\\.[^"\\]*+)*+)"\s*(?:[,}]|$)(?(DEFINE)("[^"\\]*+(?:\\.[^"\\]*+)*+"|[^][{},"\s]++|([\[{][^][{}"]*+(?:(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|(?3))[^][{}"]*+)*+[]}]))("[^"\\]*+(?:\\.[^"\\]*+)*+"\s*:\s*(?2)\s*,\s*))</regex>
  <order>auth.accessor</order>
</decoder>

<decoder name="vault-audit-cut">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?!"auth")(?4))*+"auth"\s*:\s*\{\s*(?:(?!"policies")(?4))*+"policies"\s*:\s*(\[[^]]*+])\s*(?:[,}]|$)(?(DEFINE)("[^"\\]*+(?:\\.[^"\\]*+)*+"|[^][{},"\s]++|([\[{][^][{}"]*+(?:(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|(?3))[^][{}"]*+)*+[]}]))("[^"\\]*+(?:\\.[^"\\]*+)*+"\s*:\s*(?2)\s*,\s*))</regex>
  <order>auth.policies</order>
</decoder>

<decoder name="vault-audit-cut">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?!"request")(?4))*+"request"\s*:\s*\{\s*(?:(?!"operation")(?4))*+"operation"\s*:\s*"([^"\\]*+(?:\\.[^"\\]*+)*+)"\s*(?:[,}]|$)(?(DEFINE)("[^"\\]*+(?:\\.[^"\\]*+)*+"|[^][{},"\s]++|([\[{][^][{}"]*+(?:(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|(?3))[^][{}"]*+)*+[]}]))("[^"\\]*+(?:\\.[^"\\]*+)*+"\s*:\s*(?2)\s*,\s*))</regex>
  <order>request.operation</order>
</decoder>

<decoder name="vault-audit-cut">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?!"request")(?4))*+"request"\s*:\s*\{\s*(?:(?!"path")(?4))*+"path"\s*:\s*"([^"\\]*+(?:\\.[^"\\]*+)*+)"\s*(?:[,}]|$)(?(DEFINE)("[^"\\]*+(?:\\.[^"\\]*+)*+"|[^][{},"\s]++|([\[{][^][{}"]*+(?:(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|(?3))[^][{}"]*+)*+[]}]))("[^"\\]*+(?:\\.[^"\\]*+)*+"\s*:\s*(?2)\s*,\s*))</regex>
  <order>request.path</order>
</decoder>

<decoder name="vault-audit-cut">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?!"request")(?4))*+"request"\s*:\s*\{\s*(?:(?!"mount_type")(?4))*+"mount_type"\s*:\s*"([^"\\]*+(?:\\.[^"\\]*+)*+)"\s*(?:[,}]|$)(?(DEFINE)("[^"\\]*+(?:\\.[^"\\]*+)*+"|[^][{},"\s]++|([\[{][^][{}"]*+(?:(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|(?3))[^][{}"]*+)*+[]}]))("[^"\\]*+(?:\\.[^"\\]*+)*+"\s*:\s*(?2)\s*,\s*))</regex>
  <order>request.mount_type</order>
</decoder>

<decoder name="vault-audit-cut">
  <parent>vault-audit</parent>
  <regex type="pcre2">(*LIMIT_DEPTH=250)^(?![^{]*":\{")[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+\{\s*(?:(?!"request")(?4))*+"request"\s*:\s*\{\s*(?:(?!"remote_address")(?4))*+"remote_address"\s*:\s*"([^"\\]*+(?:\\.[^"\\]*+)*+)"\s*(?:[,}]|$)(?(DEFINE)("[^"\\]*+(?:\\.[^"\\]*+)*+"|[^][{},"\s]++|([\[{][^][{}"]*+(?:(?:"[^"\\]*+(?:\\.[^"\\]*+)*+"|(?3))[^][{}"]*+)*+[]}]))("[^"\\]*+(?:\\.[^"\\]*+)*+"\s*:\s*(?2)\s*,\s*))</regex>
  <order>request.remote_address</order>
</decoder>

<!-- 1.4.3 Complete records: as a member of a log shipper's object, with something before them, and bare. The last decoder has no prematch, so it takes
     everything else. An object with auth or request of its own is the record, and nothing is sought inside of it. -->
<decoder name="vault-audit-wrapped">
  <parent>vault-audit</parent>
  <prematch type="pcre2">(*LIMIT_DEPTH=250)^[^{]*+\{\s*(?!(?:(?!"(?:auth|request)")(?3))*+"(?:auth|request)")(?:(?!(?1)\s*:\s*\{\s*(?:(?!"request")(?3))*+"request"\s*:\s*\{)(?3))*+(?1)\s*:\s*(?=\{\s*(?:(?!"request")(?3))*+"request"\s*:\s*\{)(?(DEFINE)("[^"\\]*+(?:\\.[^"\\]*+)*+")([\[{][^][{}"]*+(?:(?:(?1)|(?2))[^][{}"]*+)*+[]}])((?1)\s*:\s*(?:(?1)|(?2)|[^][{},"\s]++)\s*,\s*))</prematch>
  <plugin_decoder offset="after_prematch">JSON_Decoder</plugin_decoder>
</decoder>

<!-- An object of labels, a blank, and the record. Vault writes no blank between values, so this is never a further part of a record. -->
<decoder name="vault-audit-labelled">
  <parent>vault-audit</parent>
  <prematch type="pcre2">^[^{]*+(?!\{"(?:auth|error|forwarded|request|time|type)")\{(?:[^{}]++|\{(?:[^{}]++|\{[^{}]*+\})*+\})*+\}\]?,?\s++(?=\{"(?:auth|error|forwarded|request|time|type)":)</prematch>
  <plugin_decoder offset="after_prematch">JSON_Decoder</plugin_decoder>
</decoder>

<decoder name="vault-audit-prefixed">
  <parent>vault-audit</parent>
  <prematch type="pcre2">^(?:[^{]|\{(?!\s*"))[^{]*+(?:\{(?!\s*")[^{]*+){0,9}+</prematch>
  <plugin_decoder offset="after_prematch">JSON_Decoder</plugin_decoder>
</decoder>

<decoder name="vault-audit-bare">
  <parent>vault-audit</parent>
  <plugin_decoder>JSON_Decoder</plugin_decoder>
</decoder>

<!-- 1.5 JSONx, the other format of audit devices, is XML. The decoder reads no fields. A rule says that custom-vault does not understand it. -->
<decoder name="vault-jsonx">
  <prematch type="pcre2">^[^\x3c{]*+(?:\x3c\d+>[^\x3c{]*+)?\x3cjson:\w+[\s>]</prematch>
</decoder>

<decoder name="vault-jsonx">
  <program_name type="pcre2">^(?!vault-seal$)</program_name>
  <prematch type="pcre2">^[^\x3c{]*+(?:\x3c\d+>[^\x3c{]*+)?\x3cjson:\w+[\s>]</prematch>
</decoder>

<!-- 2. Server log. -->

<!-- 2.1 Lines with a syslog header, from journald, from a relay, or from out_format in the agent's localfile block. The program name has vault, bao or openbao
     as a word: vault.vaultd (snap), docker/vault, vault-0. Some programs around Vault have such names, too, and the pattern leaves them out. -->
<decoder name="vault">
  <program_name type="pcre2">(?i)^(?!.*(?:vault|bao)[_.-]?(?:agent|seal|unseal|init|backup|snapshot|proxy|exporter|ssh|helper|injector|operator|secrets|csi|env|k8s))(?:.*[/._@(-])?(?:vaultd?|openbao|bao)(?:$|[/._@)-])</program_name>
</decoder>

<!-- 2.2 The same lines from another program, such as a container whose tag is its id. The decoder recognises them by the component of Vault. -->
<decoder name="vault">
  <program_name type="pcre2">^(?!vault-seal$)</program_name>
  <prematch type="pcre2">^(?:(?:\d{4}-\d\d-\d\dT)?[\d:.]+(?:Z|[+-]\d{4})\s\[(?:TRACE|DEBUG|INFO|WARN|ERROR)\]\s+(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*: |[^{]*+(?:\{(?!\s*"@)[^{]*+){0,9}+\{\s*"@\w+"\s*:(?=.*?"@message"\s*:\s*")(?=.*?"@module"\s*:\s*"(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*"))</prematch>
</decoder>

<!-- 2.3 Lines from a file without a header, in UTC. Wazuh takes the first 32 characters for a date, and the level is among them. It takes the component
     ("core", "audit") for the program name. So the rules that need the level do not fire for these lines. Other programs may also be called core or audit, so
     the decoder takes only the messages that rules look for. -->
<decoder name="vault">
  <program_name type="pcre2">^(?:core|audit|seals)$</program_name>
  <prematch type="pcre2">^(?:marked as sealed|vault is (?:un)?sealed|post-unseal setup failed|(?:enabled|disabled) audit backend|(?:enable|disable) audit mount failed|failed to audit re(?:quest|sponse)|failed to create audit entry|log re(?:quest|sponse) underlying pipeline error|(?:audit: )?backend failed to (?:log|include)|panic during logging|root generation (?:initialized|finished|canceled)|(?:rekey|rotation) initialized|root key rotated|adding new audit device|successfully mounted: .*builtin[.]bao|security barrier rekeyed|login attempts exceeded|mount tuning of audit_non_hmac_|applying snapshot\s*$|Error determining plugin version)</prematch>
</decoder>

<!-- 2.4 Lines from a file without a header, in other time zones ("+0100"). Here the 32 characters end inside the level, and Wazuh finds no program name. [INFO]
     becomes "FO]", [WARN] "RN]", [ERROR] "ROR]", [DEBUG] "BUG]" and [TRACE] "ACE]". -->
<decoder name="vault">
  <prematch type="pcre2">^(?:FO|RN|ROR|BUG|ACE)\]\s+(?:core|audit|auth|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*: </prematch>
</decoder>

<!-- 2.5 Lines with a header that Wazuh does not know: a container's log, the output of kubectl or docker compose, RFC 5424, a relay that left the priority in
     the line. Wazuh may have taken the first digits of the year away. Also JSON from a file without a header, with its keys in any order. Consul, Nomad and
     others write the same format, so the decoder looks for a component of Vault. -->
<decoder name="vault">
  <prematch type="pcre2">^(?:(?:\x3c\d+>|\d|:\d\d\s|\{"log":"|(?:\w+\s)?[FP]\s|[\w./-]*\[\d+\]:\s|[A-Z][a-z]{2}\s+\d|(?:\s+|\[pod/\S+\]\s|[\w.-]+\s+\|\s)(?=\d{4}-)).{0,160}?\d{1,4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d{4})\s\[(?:TRACE|DEBUG|INFO|WARN|ERROR)\]\s+(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*: |[^{]*+(?:\{(?!\s*"@)[^{]*+){0,9}+\{\s*"@\w+"\s*:(?=.*?"@message"\s*:\s*")(?=.*?"@module"\s*:\s*"(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*")|[^{]*+\{"log":"\{\\"@\w+\\":(?=.*?\\"@message\\":\\")(?=.*?\\"@module\\":\\"(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*\\"))</prematch>
</decoder>

<!-- 2.6 Some messages have several lines. This is the only further line that rules look for. -->
<decoder name="vault">
  <prematch type="pcre2">^\s*\|\s+event not processed by enough 'sink' nodes</prematch>
</decoder>

<!-- 2.7 The line about a shutdown has neither a time nor a component. -->
<decoder name="vault">
  <prematch type="pcre2">(?:^|std(?:out|err) F |^\{"log":")(?:==>|==\\u003e) (?:Vault|OpenBao) shutdown triggered</prematch>
</decoder>

<!-- Fields of all these formats. Wazuh tries children with one name one after the other, even if an earlier one has matched. -->
<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^(?:\d\S*\s+){0,2}\[(\w+)\]\s+([\w.-]+):\s+(.*)</regex>
  <order>vault_level, vault_component, vault_message</order>
</decoder>

<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^[^{]*+(?:\{(?!\s*"@)[^{]*+){0,9}+\{(?=\s*"@).*?"@level"\s*:\s*"(\w+)"</regex>
  <order>vault_level</order>
</decoder>

<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^[^{]*+(?:\{(?!\s*"@)[^{]*+){0,9}+\{(?=\s*"@).*?"@message"\s*:\s*"([^"\\]*+(?:\\.[^"\\]*+)*+)"</regex>
  <order>vault_message</order>
</decoder>

<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^[^{]*+(?:\{(?!\s*"@)[^{]*+){0,9}+\{(?=\s*"@).*?"@module"\s*:\s*"([\w.-]+)"</regex>
  <order>vault_component</order>
</decoder>

<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^(?:FO|RN|ROR|BUG|ACE)\]\s+([\w.-]+):\s+(.*)</regex>
  <order>vault_component, vault_message</order>
</decoder>

<!-- Fields after a header as in 2.5, and in Docker's json-file. -->
<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^(?!(?:\d\S*\s+){1,2}\[)(?:\x3c\d+>|\d|:\d\d\s|\{"log":"|(?:\w+\s)?[FP]\s|[\w./-]*\[\d+\]:\s|[A-Z][a-z]{2}\s+\d|(?:\s+|\[pod/\S+\]\s|[\w.-]+\s+\|\s)(?=\d{4}-)).{0,160}?\d{1,4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d{4})\s\[(\w+)\]\s+([\w.-]+):\s+(.*?)(?:(?:\\r)?(?:\\n)?","\w+":.*)?$</regex>
  <order>vault_level, vault_component, vault_message</order>
</decoder>

<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^[^{]*+\{"log":"(?=\{\\"@).*?\\"@level\\":\\"(\w+)\\"</regex>
  <order>vault_level</order>
</decoder>

<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^[^{]*+\{"log":"(?=\{\\"@).*?\\"@message\\":\\"((?:[^\\"]|\\u|\\\\(?:\\["\\]|[^\\"]))*+)\\"</regex>
  <order>vault_message</order>
</decoder>

<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^[^{]*+\{"log":"(?=\{\\"@).*?\\"@module\\":\\"([\w.-]+)\\"</regex>
  <order>vault_component</order>
</decoder>

<!-- Messages without a level (2.3), and further lines of a message. -->
<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">^\s*+(?!(?:\d\S*\s+){0,2}\[\w+\]\s|[^{]*+(?:\{(?!\s*"@)[^{]*+){0,9}+\{\s*"@|\{"log":"|(?:FO|RN|ROR|BUG|ACE)\]\s)(?!(?!(?:\d\S*\s+){1,2}\[)(?:\x3c\d+>|\d|:\d\d\s|\{"log":"|(?:\w+\s)?[FP]\s|[\w./-]*\[\d+\]:\s|[A-Z][a-z]{2}\s+\d|(?:\s+|\[pod/\S+\]\s|[\w.-]+\s+\|\s)(?=\d{4}-)).{0,160}?\d{1,4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d{4})\s\[\w+\]\s)(\S.*)</regex>
  <order>vault_message</order>
</decoder>

<decoder name="vault-fields">
  <parent>vault</parent>
  <regex type="pcre2">from ([\d.]+):(\d+)</regex>
  <order>srcip, srcport</order>
</decoder>

<!-- 3. Reports of vault-seal: "Nov 24 15:04:05 host vault-seal: SUCCESS - sealed plan=… node=… ms=…", and of the script in Wazuh's article. -->
<decoder name="vault-seal">
  <program_name>^vault-seal$</program_name>
</decoder>

<decoder name="vault-seal-fields">
  <parent>vault-seal</parent>
  <regex type="pcre2">^(\w+)\s+-\s+(\w.*)</regex>
  <order>vault_seal_level, vault_seal_message</order>
</decoder>

<decoder name="vault-seal-fields">
  <parent>vault-seal</parent>
  <regex type="pcre2">\splan=(\S+)</regex>
  <order>vault_seal_plan</order>
</decoder>

<decoder name="vault-seal-fields">
  <parent>vault-seal</parent>
  <regex type="pcre2">\snode=(\S+)</regex>
  <order>vault_seal_node</order>
</decoder>

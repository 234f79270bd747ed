<!-- What an agent says about its buffer. -->
<decoder name="wazuh">
  <prematch>^wazuh: </prematch>
</decoder>

<decoder name="agent-buffer">
  <parent>wazuh</parent>
  <prematch>Agent buffer: </prematch>
  <regex type="pcre2">Agent buffer: '([^']+)'</regex>
  <order>level</order>
</decoder>

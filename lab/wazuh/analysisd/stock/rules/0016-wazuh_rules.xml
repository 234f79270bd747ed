<!-- An agent's buffer, as recorded alerts of Wazuh 4.14.7 show it. -->
<group name="wazuh,">
  <rule id="201" level="0">
    <decoded_as>wazuh</decoded_as>
    <description>A message of an agent.</description>
  </rule>

  <rule id="202" level="7">
    <if_sid>201</if_sid>
    <field name="level">%</field>
    <description>Agent event queue is $(level) full.</description>
    <group>agent_flooding,pci_dss_10.6.1,gdpr_IV_35.7.d,</group>
  </rule>

  <rule id="203" level="9">
    <if_sid>201</if_sid>
    <field name="level">^full$</field>
    <description>Agent event queue is full. Events may be lost.</description>
    <group>agent_flooding,pci_dss_10.6.1,gdpr_IV_35.7.d,</group>
  </rule>

  <rule id="205" level="3">
    <if_sid>201</if_sid>
    <field name="level">^normal$</field>
    <description>Agent event queue is back to normal load.</description>
    <group>agent_flooding,</group>
  </rule>
</group>

<!--
  Events of custom-vault. Ids 100630 to 100659, 100670, 100675 to 100685, 100692 to 100694, and from 100980 on. The daemon (enrich serve) sends each event as one line of JSON to
  analysisd, and Wazuh's own decoder "json" decodes it.

  These rules are not in the group "vault". integratord gives each alert of that group to custom-vault, and custom-vault would make a new event about its own
  event, without end. The daemon limits the length of the sentence and escapes it.

  Any agent can send such a line, too. For lines from an agent the manager sets the location "(name) address->place", and the agent chooses only the place. The
  daemon writes "custom-vault" behind the address, or sends its events without an agent. So 100630 matches only events of the daemon, and 100655 all others.
-->
<group name="vault_forged,">

  <rule id="100635" level="0">
    <decoded_as>json</decoded_as>
    <field name="integration">^custom-vault$</field>
    <description>What looks like an event of custom-vault.</description>
  </rule>

  <!-- This rule also matches after an upgrade, until the daemon is restarted. -->
  <rule id="100655" level="12">
    <if_sid>100635,100636</if_sid>
    <description>Forged custom-vault event or vault-seal report on $(hostname). Do not trust it.</description>
    <mitre>
      <id>T1565.001</id>
    </mitre>
  </rule>

</group>

<group name="vault_enriched,">

  <rule id="100630" level="0">
    <if_sid>100635</if_sid>
    <location type="pcre2">^(?:\([^)]*\) [^->]*-custom-vault->)?custom-vault$</location>
    <description>Events of custom-vault.</description>
    <options>no_full_log</options>
  </rule>

  <!-- An alert about Vault, with the name of the actor and the decision -->

  <rule id="100631" level="3">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^enriched$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- custom-vault seals Vault, or a person has to respond by hand -->
  <rule id="100634" level="15">
    <if_sid>100631</if_sid>
    <field name="custom_vault.decision.action">^revoke$|^disable$|^seal$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- custom-vault does not seal again for what happened before Vault was unsealed, so an operator has to decide -->
  <rule id="100637" level="15">
    <if_sid>100631</if_sid>
    <field name="custom_vault.decision.action">^notify$</field>
    <field name="custom_vault.decision.held" type="pcre2">somebody has unsealed it</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- The daemon chooses the level of the event: at least the level of its alert, unless the alert is a false alarm or fits a declaration. The id is 100670
       plus the level. -->
  <rule id="100685" level="15">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level">^15$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100684" level="14">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level">^14$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100683" level="13">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level">^13$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100682" level="12">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level">^12$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100681" level="11">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level">^11$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100680" level="10">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level">^10$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100679" level="9">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level">^9$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100678" level="8">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level">^8$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100677" level="7">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level" type="pcre2">^[67]$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100675" level="5">
    <if_sid>100631</if_sid>
    <field name="custom_vault.level" type="pcre2">^[45]$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- Events of a daemon that is older than these rules -->
  <rule id="100632" level="5">
    <if_sid>100631</if_sid>
    <field name="custom_vault.decision.action">^watch$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100633" level="8">
    <if_sid>100631</if_sid>
    <field name="custom_vault.decision.action">^notify$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A Vault token of custom-vault is compromised -->
  <rule id="100650" level="14">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^intruder$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
    <mitre>
      <id>T1550.001</id>
    </mitre>
  </rule>

  <!-- custom-vault lost alerts, or could not do a part of its work -->

  <rule id="100651" level="10">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^gap$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100652" level="10">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^fault$|^other-manager$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- People or a system that the daemon notifies besides Wazuh get nothing. Level 12, so that Wazuh sends a mail. -->
  <rule id="100670" level="12">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^undelivered$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- The daemon tests whether its events arrive. Level 3, because it has to find the event in alerts.json. -->
  <rule id="100996" level="3">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^canary$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- The daemon has tested the alarm chain, and its request or its event did not come back -->
  <rule id="100995" level="12">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^audit-log-silent$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
    <mitre>
      <id>T1562.008</id>
    </mitre>
  </rule>

  <!-- The same, soon after an audit device was removed or Vault's keys were taken -->
  <rule id="100997" level="14">
    <if_sid>100995</if_sid>
    <field name="custom_vault.level">^14$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
    <mitre>
      <id>T1562.008</id>
    </mitre>
  </rule>

  <!-- The daemon's store is lost, or was replaced with an old copy -->
  <rule id="100656" level="10">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^store$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- Lines look like Vault's and come from a place that the configuration does not list, or a cluster has no sources. Such lines lead to no response. -->

  <rule id="100653" level="12">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^foreign-source$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
    <mitre>
      <id>T1565.001</id>
    </mitre>
  </rule>

  <rule id="100654" level="12">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^no-sources$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- One event about many new actors: a job may log in again for each request, or an attacker hides among them -->

  <rule id="100658" level="5">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^newcomers$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A count of alerts that said no more than an earlier event. That event has called people, if anything had to. -->
  <rule id="100988" level="5">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^repeats$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- The head of the ledger. Keep this alert to check later whether the ledger was altered. -->
  <rule id="100657" level="3">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^ledger$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- An event of a kind that these rules do not know, because the daemon is newer. Wazuh tries this rule last. -->
  <rule id="100659" level="3">
    <if_sid>100630</if_sid>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

</group>

<group name="vault_response,vault_approval,">

  <!-- custom-vault requests an approval, which expires at its deadline. -->

  <rule id="100638" level="14">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^approval$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- Vault stays unsealed, because the approval was rejected or has expired -->
  <rule id="100639" level="12">
    <if_sid>100638</if_sid>
    <field name="custom_vault.approval.state">^denied$|^lapsed$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- The response was approved. Further events report its progress. -->
  <rule id="100648" level="5">
    <if_sid>100638</if_sid>
    <field name="custom_vault.approval.state">^approved$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- An invitation, a passkey or an API token of the console was added or removed -->
  <rule id="100989" level="12">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^credential$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- Responses were halted or resumed -->
  <rule id="100649" level="12">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^halted$|^resumed$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

</group>

<group name="vault_response,">

  <!-- A response in a state that these rules do not know. Known states have rules of their own below. -->

  <rule id="100640" level="10">
    <if_sid>100630</if_sid>
    <field name="custom_vault.event">^response$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- The seal has begun. Level 5 is enough, because the event about the decision has level 15, and the event about the end has at least level 12. -->
  <rule id="100641" level="5">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^dispatched$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100642" level="12">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^sealed$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100643" level="14">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^failed$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <rule id="100644" level="14">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^partly$|^unproved$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A rule asked for a response, and custom-vault only observes -->
  <rule id="100645" level="10">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^observed$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A guard held the response back, or stopped it before any order had left -->
  <rule id="100646" level="8">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^held$|^cancelled$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- As 100637 -->
  <rule id="100647" level="12">
    <if_sid>100646</if_sid>
    <field name="custom_vault.response.detail" type="pcre2">somebody has unsealed it</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A response has begun, and something is in its way. The daemon goes on trying, and says what people have to do by hand. -->
  <rule id="100692" level="14">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^stuck$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A node serves again that was sealed a few minutes before -->
  <rule id="100693" level="14">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^reopened$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A person has ended the watch over a seal, before the key holders unseal Vault -->
  <rule id="100694" level="10">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^released$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A drill: everything but the seal was done, and every node would have sealed -->
  <rule id="100990" level="3">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^drilled$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- A drill in which not every node would have sealed -->
  <rule id="100991" level="12">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^unready$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- custom-vault has revoked a token or disabled an entity, and Vault confirms it -->
  <rule id="100985" level="12">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^proved$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- An entity that was disabled can log in again: its time is over, or a person wanted it -->
  <rule id="100986" level="8">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^enabled$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

  <!-- The time is up, but the entity has changed meanwhile, so it stays disabled until an operator decides -->
  <rule id="100987" level="10">
    <if_sid>100640</if_sid>
    <field name="custom_vault.response.state">^left$</field>
    <description>$(custom_vault.sentence)</description>
    <options>no_full_log</options>
  </rule>

</group>

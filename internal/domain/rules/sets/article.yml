# What the published article does: ten requests by one token within a minute, the last of them a read or a delete, seal the
# cluster. Any token can cause that, so the set has to be chosen, and the seal armed besides. What the daemon's own count
# refutes is held back by a guard.
rules:
  - name: notable
    description: The Wazuh rule has level 8 or higher.
    when: rule.level >= 8
    action: watch
    reasons: ["the Wazuh rule has level 8 or higher"]
    matches: [{rule: {level: 8}}]
    ignores: [{rule: {level: 7}}]

  - name: incident
    description: The Wazuh rule has level 12 or higher.
    when: rule.level >= 12
    action: notify
    reasons: ["the Wazuh rule has level 12 or higher"]
    matches: [{rule: {level: 12}}]
    ignores: [{rule: {level: 11}}]

  - name: article-exfiltration
    description: >
      Ten requests by one token in a minute, ending in a read. False positive: a service that starts.
    when: rule.id == "100617"
    action: seal
    alone: true
    reasons: ["Wazuh counted 10 or more requests by one token in a minute, ending in a read"]
    matches: [{rule: {id: 100617}}]
    ignores: [{rule: {id: 100618}}]

  - name: article-destruction
    description: >
      Ten requests by one token in a minute, ending in a delete. False positive: a clean-up.
    when: rule.id == "100618"
    action: seal
    alone: true
    reasons: ["Wazuh counted 10 or more requests by one token in a minute, ending in a delete"]
    matches: [{rule: {id: 100618}}]
    ignores: [{rule: {id: 100617}}]

# What the published article does: ten requests by one token within a minute, the last of them a read or a delete, seal the
# cluster. Any token can cause that, so the set has to be chosen, and the seal armed besides. What the daemon's own count
# refutes is held back by a guard.
rules:
  - name: notable
    description: Wazuh's rule asks for a review.
    when: rule.level >= 8
    action: watch
    reasons: [the alert's level asks for a review]
    matches: [{rule: {level: 8}}]
    ignores: [{rule: {level: 7}}]

  - name: incident
    description: Wazuh's rule tells of an incident.
    when: rule.level >= 12
    action: notify
    reasons: [the alert's level is that of an incident]
    matches: [{rule: {level: 12}}]
    ignores: [{rule: {level: 11}}]

  - name: article-exfiltration
    description: Ten requests by one token within a minute, the last of them a read. A service that starts does the same.
    when: rule.id == "100617"
    action: seal
    alone: true
    reasons: ["the rule of the alert claims ten or more requests by one token within a minute, the last of them a read"]
    matches: [{rule: {id: 100617}}]
    ignores: [{rule: {id: 100618}}]

  - name: article-destruction
    description: Ten requests by one token within a minute, the last of them a delete. A clean-up does the same.
    when: rule.id == "100618"
    action: seal
    alone: true
    reasons: ["the rule of the alert claims ten or more requests by one token within a minute, the last of them a delete"]
    matches: [{rule: {id: 100618}}]
    ignores: [{rule: {id: 100617}}]

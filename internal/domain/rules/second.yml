# The default rules that have changed since 0.2.0, as they were then. They never decide: they only let a daemon recognise the rules
# of that release by their hash. This file is frozen, but for rules that change later.
rules:
  - name: successor-token
    description: >
      Minutes after custom-vault revoked a token, its holder has a new one: a root token, or one in a new network outside the declared ones.
      An owner who logs in again at home is not meant.
    row: F5
    when: pattern.reminted and (actor.kind == "root" or outside and new.network_3d) and not declared.ceremony
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} at {address} has a new token, minutes after custom-vault revoked the last one"]
    references: [T1550.001]
  - name: stolen-credential
    description: >
      Somebody seems to have stolen a credential, and uses it for something serious. The owner and the other instances of a service keep
      their tokens. People travel, so what they did more than an hour ago does not count.
    when: >
      any(signals, .family == "F" and .severity >= 9 and not (at_home and .row in ["F4", "F5", "F8"]))
      and any(signals, .family != "F" and .severity >= 11 and (actor.kind != "person" or .age <= duration("1h"))) and not actor.anonymous
      and not declared.responder
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["somebody else seems to use the credential of {actor.name}"]
    references: [T1078]
  - name: returns-after-revocation
    description: As stolen-credential, but it does not help to revoke the token. The thief can get another one, or the token cannot be revoked.
    when: >
      any(signals, .family == "F" and .severity >= 9 and not (at_home and .row in ["F4", "F5", "F8"]))
      and any(signals, .family != "F" and .severity >= 11 and (actor.kind != "person" or .age <= duration("1h"))) and not actor.anonymous
      and actor.entity != "" and (actor.batch or pattern.reminted or any(signals, .row in ["F3", "C8"])) and not declared.responder
    severity: 14
    action: disable
    for: 24h
    cooldown: 10m
    reasons: ["somebody seems to have stolen the token or the login of {actor.name}. To revoke the token is not enough: the thief can log in again, or the token cannot be revoked"]
    references: [T1078]
  - name: second-holder
    description: >
      A token is used from two networks in turn. The holder in a new network outside the declared ones searches for secrets, or makes
      credentials that outlive the token. This holds for responders, too.
    when: pattern.two_networks and outside and new.network_3d and any(signals, .row in ["C9", "C10", "D1", "D2", "D3"] and .age <= duration("10m"))
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["the token of {actor.name} has a second holder at {address}, outside the declared networks"]
    references: [T1550.001]
  - name: successor-revoked
    description: The reason for a revocation holds for the token that follows it.
    when: pattern.reminted and any(signals, .rule == "successor-token" and .age == duration("0s"))
    severity: 13
    action: revoke
    cooldown: 10m
    reasons: ["this token of {actor.name} follows one that custom-vault has revoked"]
    references: [T1550.001]
  - name: theft
    description: Both at once, and both strong. For a person at a new place, an overwhelming deed will do.
    when: >
      any(signals, .rule == "strong-deed" and .age == duration("0s")) and not declared.responder
      and (baseline.hands >= 2 and baseline.deed >= 2 or baseline.new_place and baseline.deed >= 3 and not baseline.machine)
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["somebody else uses the credential of {actor.name}. {baseline.why}"]
    references: [T1078, T1555.006]
  - name: theft-goes-on
    description: As theft, but it does not help to revoke the token. The thief has got another one, or the token cannot be revoked.
    when: >
      any(signals, .rule == "strong-deed" and .age == duration("0s")) and not declared.responder
      and baseline.hands >= 2 and actor.entity != "" and (actor.batch or pattern.reminted)
    severity: 14
    action: disable
    implies: other-hands
    for: 24h
    cooldown: 10m
    reasons: ["somebody else uses the credential of {actor.name}, and to revoke the token does not stop that. {baseline.why}"]
    references: [T1078, T1555.006]
  - name: root-cannot-be-stopped
    description: S3. Somebody reads or destroys secrets with a root token, although custom-vault has revoked an earlier one, or could not revoke this one.
    when: actor.kind == "root" and any(signals, .row in ["D1", "D2", "E1", "E5"]) and (pattern.reminted or pattern.survived or any(signals, .row == "F5"))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["somebody reads or destroys secrets with a root token, and it does not help to revoke the token"]

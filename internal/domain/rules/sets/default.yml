# The default set. It asks for responses, and the configuration arms none of them by itself. To change a rule, write one of the
# same name into a file of your own.
#
# The first rules map the findings of the detectors to actions. The others each name one request that is known to be dangerous.
# What all sessions of an entity do together can alert. A rule that revokes or disables looks at the request's own session.
rules:
  # ---- What the detectors have found (docs/learning.md). Confidence is 1 for low, 2 for medium and 3 for high -------
  - name: unusual-activity
    description: A low finding, such as the first run of a rotation or a migration. It goes into the daily digest.
    when: >
      any(findings.kinds, # not in ["new-origin", "token-replay", "decoy-use"]) and declared.job == ""
    severity: 8
    action: watch
    cooldown: 24h
    reasons: ["{actor.name} does something unusual. {findings.why}"]
    matches: [{findings: {kinds: [bulk-read]}}]
    ignores: [{findings: {kinds: [new-origin]}}, {findings: {kinds: [bulk-read]}, declared: {job: nightly}}]

  - name: credential-misuse
    description: A credential may be in other hands. Innocent for the first service that moves to another network.
    family: F
    when: findings.credential >= 2 and declared.job == ""
    severity: 12
    action: notify
    implies: other-hands
    cooldown: 24h
    reasons: ["a credential of {actor.name} may be compromised. {findings.why}"]
    references: [T1078, T1550.001]
    matches: [{findings: {credential: 2}}]
    ignores: [{findings: {credential: 1}}, {findings: {credential: 2}, declared: {job: ci}}]

  - name: password-guessed
    description: A login succeeds where many have failed. Innocent for a user who mistypes the password away from the usual desk.
    row: F3
    when: '"password-guessing" in findings.kinds and not actor.anonymous and findings.credential >= 2'
    severity: 13
    action: notify
    implies: other-hands
    cooldown: 1h
    reasons: ["the password of {actor.name} may have been guessed. {findings.why}"]
    references: [T1110]
    matches: [{findings: {kinds: [password-guessing], credential: 2}}]
    ignores:
      - {findings: {kinds: [password-guessing], credential: 2}, actor: {anonymous: true}}
      - {findings: {kinds: [password-guessing], credential: 1}}
      - {findings: {kinds: [new-origin], credential: 2}}

  - name: secret-discovery
    description: A client searches Vault. Innocent for a release that lacks a policy, or has a new way to find its secrets.
    row: D2
    when: findings.discovery >= 2 and declared.job == ""
    severity: 12
    action: notify
    cooldown: 24h
    reasons: ["{actor.name} searches Vault. {findings.why}"]
    references: [T1526]
    matches: [{findings: {discovery: 2}}]
    ignores: [{findings: {discovery: 1}}, {findings: {discovery: 2}, declared: {job: ci}}]

  - name: secret-collection
    description: An identity takes far more than usual. Innocent for a new task, or an owner's export.
    row: D1
    when: findings.collection >= 2 and declared.job == ""
    severity: 12
    action: notify
    cooldown: 24h
    reasons: ["{actor.name} takes far more than usual. {findings.why}"]
    references: [T1555.006]
    matches: [{findings: {collection: 2}}]
    ignores: [{findings: {collection: 1}}, {findings: {collection: 2}, declared: {job: nightly}}]

  - name: data-destruction
    description: An identity deletes, overwrites or revokes far more than usual. Innocent for a clean-up.
    row: E1
    when: findings.impact >= 2 and declared.job == "" and not (declared.responder and endpoint.kind != "secrets")
    severity: 13
    action: notify
    cooldown: 24h
    reasons: ["{actor.name} destroys far more than usual. {findings.why}"]
    references: [T1485]
    matches: [{findings: {impact: 2}}, {findings: {impact: 2}, declared: {responder: true}, endpoint: {kind: secrets}}]
    ignores: [{findings: {impact: 1}}, {findings: {impact: 2}, declared: {job: cleaner}}, {findings: {impact: 2}, declared: {responder: true}}]

  - name: privilege-escalation
    description: An identity gains rights, creates access or changes the audit log, and does not usually do so. Innocent for a new administrator.
    family: C
    when: findings.privilege >= 2 and declared.job == "" and not declared.ceremony
    severity: 13
    action: notify
    cooldown: 24h
    reasons: ["{actor.name} may be escalating its privileges. {findings.why}"]
    references: [T1098]
    matches: [{findings: {privilege: 2}}]
    ignores: [{findings: {privilege: 1}}, {findings: {privilege: 2}, declared: {job: ci}}, {findings: {privilege: 2}, declared: {ceremony: true}}]

  # ---- Responses. Each takes two independent findings of the request's own session ---------------------------------
  - name: stolen-token
    description: The credential has provably left its holder, or a password spray has found it, and the session does anything unusual or serious.
    when: >
      session.findings.credential == 3 and declared.job == ""
      and (max(session.findings.discovery, session.findings.collection, session.findings.impact, session.findings.privilege) >= 1
      or endpoint.verb in ["grant", "hide"] or rule.level >= 12 and not refuted)
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["a credential of {actor.name} is stolen. {session.findings.why}"]
    references: [T1550.001]
    matches:
      - {session: {findings: {credential: 3, collection: 1}}}
      - {session: {findings: {credential: 3}}, endpoint: {verb: grant}}
      - {session: {findings: {credential: 3}}, rule: {level: 12}}
    ignores:
      - {session: {findings: {credential: 3}}}
      - {session: {findings: {credential: 2, collection: 3}}}
      - {session: {findings: {credential: 3}}, rule: {level: 14}, refuted: true}
      - {session: {findings: {credential: 3, collection: 1}}, declared: {job: ci}}

  - name: compromised-machine
    description: A machine comes from a new place or with a borrowed token, and takes or destroys far more than usual. With a borrowed token, gaining rights is enough.
    when: >
      baseline.machine and session.growing and session.findings.credential >= 2 and declared.job == "" and not declared.responder
      and (session.findings.collection >= 2 or session.findings.impact >= 2
      or session.findings.privilege == 3 and "token-replay" in session.findings.kinds)
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["a credential of {actor.name} is compromised. {session.findings.why}"]
    references: [T1078]
    matches:
      - {baseline: {machine: true}, session: {growing: true, findings: {credential: 2, collection: 2}}}
      - {baseline: {machine: true}, session: {growing: true, findings: {credential: 2, privilege: 3, kinds: [token-replay]}}}
    ignores:
      - {baseline: {machine: true}, session: {growing: true, findings: {credential: 2, privilege: 3, kinds: [new-origin]}}}
      - {session: {growing: true, findings: {credential: 2, collection: 2}}}
      - {baseline: {machine: true}, session: {findings: {credential: 2, collection: 2}}}
      - {baseline: {machine: true}, session: {growing: true, findings: {credential: 1, collection: 3}}}
      - {baseline: {machine: true}, session: {growing: true, findings: {credential: 2, collection: 1, privilege: 2}}}

  - name: audit-sabotage
    description: >
      A session changes the audit devices, and either borrows a machine's token, or comes from an unusual place and registers a plugin
      after an attempt to make an audit device write a program (CVE-2025-6000). It needs no history.
    when: >
      not declared.ceremony and declared.job == "" and outcome != "denied"
      and (baseline.machine and "A1" in rule.rows and session.findings.credential >= 2 and "token-replay" in session.findings.kinds
      or (outside or session.findings.credential >= 1)
      and "C11" in rule.rows and any(session.signals, .row == "A2") and any(around, .row == "A3"))
    severity: 14
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["a session of {actor.name} from {address} tampers with the audit devices"]
    references: [T1562.008, CVE-2025-6000]
    matches:
      - {baseline: {machine: true}, rule: {rows: [A1]}, session: {findings: {credential: 2, kinds: [token-replay]}}}
      - {outside: true, rule: {rows: [C11]}, session: {signals: [{row: A2}]}, around: [{row: A3}]}
      - {rule: {rows: [C11]}, session: {signals: [{row: A2}], findings: {credential: 1}}, around: [{row: A3}]}
    ignores:
      - {baseline: {machine: true}, rule: {rows: [A1]}, session: {findings: {credential: 2, kinds: [new-origin]}}}
      - {rule: {rows: [A1]}, session: {findings: {credential: 2, kinds: [token-replay]}}}
      - {outside: true, rule: {rows: [C11]}, session: {signals: [{row: A2}]}}
      - {outside: true, rule: {rows: [C11]}, around: [{row: A2}, {row: A3}]}
      - {rule: {rows: [C11]}, session: {signals: [{row: A2}]}, around: [{row: A3}]}

  - name: secret-harvesting
    description: >
      A session searches Vault, and takes what it finds. For a machine with a history, that needs no address and no User-Agent.
      People export and migrate, so their sessions also need a finding about the credential: a medium one, or a low one with a high amount.
    when: >
      session.growing and session.findings.discovery >= 1 and session.findings.collection >= 2 and declared.job == "" and not declared.responder
      and (session.findings.discovery >= 2 or session.findings.credential >= 2
      or session.findings.credential == 1 and session.findings.collection == 3)
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["a session of {actor.name} harvests secrets. {session.findings.why}"]
    references: [T1119, T1555.006]
    matches:
      - {session: {growing: true, findings: {discovery: 2, collection: 2}}}
      - {session: {growing: true, findings: {discovery: 1, collection: 2, credential: 2}}}
      - {session: {growing: true, findings: {discovery: 1, collection: 3, credential: 1}}}
    ignores:
      - {session: {growing: true, findings: {discovery: 1, collection: 3}}}
      - {session: {growing: true, findings: {discovery: 1, collection: 2, credential: 1}}}
      - {session: {growing: true, findings: {collection: 3, credential: 2}}}
      - {session: {growing: true, findings: {discovery: 2, collection: 1}}}
      - {session: {findings: {discovery: 2, collection: 2}}}

  - name: stolen-password
    description: A login with a guessed password, or with one that another identity has just set, takes or destroys far more than usual, or uses a decoy.
    when: >
      any(session.signals, .row in ["F3", "C8"]) and session.growing
      and (max(session.findings.collection, session.findings.impact) >= 2 or "decoy-use" in session.findings.kinds and declared.job == "")
      and actor.entity != "" and not declared.responder
    severity: 14
    action: disable
    implies: other-hands
    for: 24h
    cooldown: 10m
    reasons: ["the password of {actor.name} is stolen, so revoking the token is not enough. {session.findings.why}"]
    references: [T1078, T1110]
    matches:
      - {actor: {entity: e-1}, session: {signals: [{row: F3}], growing: true, findings: {collection: 2}}}
      - {actor: {entity: e-1}, session: {signals: [{row: C8}], growing: true, findings: {kinds: [decoy-use]}}}
    ignores:
      - {actor: {entity: e-1}, session: {signals: [{row: F3}], growing: true, findings: {collection: 1}}}
      - {actor: {entity: e-1}, session: {signals: [{row: F3}], findings: {collection: 2}}}
      - {actor: {entity: e-1}, session: {signals: [{row: F8}], growing: true, findings: {collection: 2}}}

  - name: attacker-returns
    description: >
      Revoking the token has not helped: the attacker holds the login credential, and has logged in again from the same place.
      A new login with one of a role's several secret ids is no reason to disable the role.
    when: >
      session.returned and actor.entity != "" and not declared.responder
      and (session.findings.credential >= 2 or session.growing and max(session.findings.collection, session.findings.impact) >= 2)
    severity: 14
    action: disable
    implies: other-hands
    for: 24h
    cooldown: 10m
    reasons: ["the attacker has logged in as {actor.name} again, so revoking the token is not enough. {session.findings.why}"]
    references: [T1078]
    matches:
      - {actor: {entity: e-1}, session: {returned: true, findings: {credential: 2}}}
      - {actor: {entity: e-1}, session: {returned: true, growing: true, findings: {collection: 2}}}
    ignores:
      - {actor: {entity: e-1}, session: {returned: true, findings: {collection: 2}}}
      - {actor: {entity: e-1}, session: {growing: true, findings: {credential: 3, collection: 3}}}
      - {session: {returned: true, findings: {credential: 2}}}

  # ---- What Wazuh's rules have found ------------------------------------------------------------------------------
  - name: notable
    description: The level of the Wazuh rule asks for a review.
    when: rule.level >= 8 and declared.job == ""
    action: watch
    reasons: [the alert's level asks for a review]
    matches: [{rule: {level: 8}}]
    ignores: [{rule: {level: 7}}, {rule: {level: 12}, declared: {job: nightly}}]

  - name: incident
    description: >
      The level of the Wazuh rule is that of an incident, and the daemon's own count does not show a false alarm. Ten requests within a minute
      are no incident. A ceremony does not excuse taking or destroying secrets. A responder is excused only for revocations.
    when: >
      rule.level >= 12 and rule.id not in ["100617", "100618"] and not refuted and declared.job == ""
      and not (declared.ceremony and none(rule.rows, # matches "^[DE]")) and not (declared.responder and "E6" in rule.rows and not (outside and new.network_3d))
      and not (baseline.routine and rule.level < 14)
    action: notify
    reasons: [the alert's level is that of an incident]
    matches:
      - {rule: {level: 12}}
      - {rule: {level: 13, rows: [E5]}, declared: {ceremony: true}}
      - {rule: {level: 12, rows: [A4]}, declared: {responder: true}}
      - {rule: {level: 12, rows: [E6]}, declared: {responder: true}, outside: true, new: {network_3d: true}}
      - {rule: {level: 14}, baseline: {routine: true}}
    ignores:
      - {rule: {level: 11}}
      - {rule: {level: 14}, refuted: true}
      - {rule: {level: 14, id: 100617}}
      - {rule: {level: 12}, declared: {job: nightly}}
      - {rule: {level: 12, rows: [B1]}, declared: {ceremony: true}}
      - {rule: {level: 12, rows: [E6]}, declared: {responder: true}, outside: true}
      - {rule: {level: 12, rows: [E6]}, declared: {responder: true}, new: {network_3d: true}}
      - {rule: {level: 13}, baseline: {routine: true}}

  - name: grave-though-declared
    description: >
      A declared job, ceremony or responder does one of the gravest things, such as removing an audit device. A declaration excuses only a
      generated root token, and a job that reads the bait.
    when: >
      rule.level >= 14 and any(rule.rows, # not in ["B3", "D5"]) and rule.id not in ["100617", "100618"]
      and (declared.job != "" or declared.ceremony or declared.responder)
    severity: 14
    action: notify
    reasons: [this is too grave for a declaration to excuse it]
    matches:
      - {rule: {level: 14, rows: [A1]}, declared: {job: terraform}}
      - {rule: {level: 14, rows: [B2]}, declared: {ceremony: true}}
      - {rule: {level: 15, rows: [B10]}, declared: {responder: true}}
    ignores:
      - {rule: {level: 13, rows: [E5]}, declared: {job: terraform}}
      - {rule: {level: 15, rows: [B3]}, declared: {ceremony: true}}
      - {rule: {level: 14, rows: [D1], id: 100617}, declared: {job: nightly}}
      - {rule: {level: 14, rows: [A1]}}

  # ---- Signals about a credential (family F) ----------------------------------------------------------------------
  - name: root-outside
    description: A token with the policy root comes from outside the declared networks. After a use of the unseal keys, this is the second sign for a seal.
    row: F8
    when: outside and "root" in actor.policies
    severity: 12
    action: record
    reasons: ["a root token comes from {address}, outside the declared networks"]
    references: [T1078.004]
    matches: [{outside: true, actor: {policies: [root]}}]
    ignores: [{actor: {policies: [root]}}, {outside: true, actor: {policies: [admin]}}]

  - name: job-strays
    description: >
      The identity of a declared job uses secrets on other paths, from another network or at another hour than declared. Wazuh is silent about the
      reads of such a job. Innocent where the declaration is out of date.
    row: F8
    when: declared.strayed and not (path matches "^(auth|sys|identity|cubbyhole)/")
    severity: 8 # too low for a revocation: the declared reads of a job look like a sweep
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} does something that its declared job does not do: {operation} {path} from {address}"]
    references: [T1078.004]
    matches: [{declared: {strayed: true}, operation: read, path: secret/data/payroll}]
    ignores:
      - {operation: read, path: secret/data/payroll}
      - {declared: {strayed: true}, operation: update, path: auth/token/renew-self}

  - name: job-elsewhere
    description: The identity of a declared job comes from a network that has nothing in common with that of the job. Innocent after a move.
    row: F8
    when: declared.elsewhere
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} comes from {address}, far from where its declared job runs"]
    references: [T1078.004]
    matches: [{declared: {strayed: true, elsewhere: true}}]
    ignores: [{declared: {strayed: true}}]

  - name: bogus-tokens
    description: Somebody tries tokens. Innocent after a restore, when many applications have old ones.
    row: F6
    when: actor.anonymous and outcome == "denied" and last_5m.tokens >= 10
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["somebody at {address} tried {last_5m.tokens} invalid tokens within 5 minutes"]
    references: [T1528]
    matches: [{actor: {anonymous: true}, outcome: denied, last_5m: {tokens: 10}}]
    ignores:
      - {actor: {anonymous: true}, outcome: denied, last_5m: {tokens: 9}}
      - {actor: {anonymous: false}, outcome: denied, last_5m: {tokens: 10}}
      - {actor: {anonymous: true}, outcome: asked, last_5m: {tokens: 10}}

  - name: account-taken-over
    description: Somebody else has set the password, and now the user logs in from a new address. Innocent after a reset by the help desk.
    row: C8
    family: F
    when: pattern.taken_over
    severity: 13
    action: notify
    implies: other-hands
    cooldown: 1h
    reasons: ["somebody else set the password of {actor.name}, and the next login comes from {address}"]
    references: [T1098]
    matches: [{pattern: {taken_over: true}}]
    ignores: [{pattern: {taken_over: false}}]

  - name: revoked-token-used
    description: Somebody uses a token that custom-vault has revoked. Innocent if a machine has not noticed yet.
    row: F5
    when: pattern.revoked
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["somebody at {address} uses a token that custom-vault has revoked"]
    references: [T1550.001]
    matches: [{pattern: {revoked: true}}]
    ignores: [{pattern: {revoked: false}}]

  - name: successor-token
    description: >
      Minutes after custom-vault revoked a token, there is a new one of the same entity, address or session: a root token, or one in a new
      network outside the declared ones. Innocent for an administrator on the same jump host, or for another instance of the service.
    row: F5
    when: (pattern.reminted or session.pattern.reminted) and (actor.kind == "root" or outside and new.network_3d) and not declared.ceremony
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} at {address} has a new token, minutes after custom-vault revoked the last one"]
    references: [T1550.001]
    matches:
      - {pattern: {reminted: true}, actor: {kind: root}}
      - {session: {pattern: {reminted: true}}, actor: {kind: root}}
      - {pattern: {reminted: true}, outside: true, new: {network_3d: true}}
    ignores:
      - {actor: {kind: root}}
      - {pattern: {reminted: true}, outside: true}
      - {pattern: {reminted: true}, new: {network_3d: true}}
      - {pattern: {reminted: true}, actor: {kind: root}, declared: {ceremony: true}}

  # ---- Signals about acts -----------------------------------------------------------------------------------------
  - name: honey-secret
    description: Somebody uses a secret that nobody needs for work. Innocent for a backup that is not declared.
    row: D5
    when: (honey or operation == "read" and "D5" in rule.rows) and declared.job == ""
    severity: 14
    action: revoke
    cooldown: 10m
    reasons: ["{actor.name} uses {path}, which nobody needs for work"]
    references: [T1555.006]
    matches: [{honey: true}, {operation: read, rule: {rows: [D5]}}]
    ignores: [{operation: read}, {operation: create, rule: {rows: [D5]}}, {honey: true, declared: {job: nightly}}]

  - name: mass-revocation
    description: Somebody revokes many tokens or leases, or disables many entities. Innocent for a responder who is not declared, or who travels.
    row: E6
    when: last_5m.revocations >= 10 and declared.job == "" and (not declared.responder or outside and new.network_3d)
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} revoked {last_5m.revocations} tokens, leases or entities within 5 minutes"]
    references: [T1531]
    matches:
      - {last_5m: {revocations: 10}}
      - {last_5m: {revocations: 10}, declared: {responder: true}, outside: true, new: {network_3d: true}}
    ignores:
      - {last_5m: {revocations: 9}}
      - {last_5m: {revocations: 10}, declared: {job: ci}}
      - {last_5m: {revocations: 10}, declared: {responder: true}, outside: true}
      - {last_5m: {revocations: 10}, declared: {responder: true}, new: {network_3d: true}}

  - name: snapshot-by-stranger
    description: Somebody takes a snapshot, and it is not the declared backup. Innocent for a new job.
    row: B9
    when: '"B9" in rule.rows and declared.job == ""'
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} took a snapshot of all of Vault from {address}"]
    references: [T1555.006]
    matches: [{rule: {rows: [B9]}}]
    ignores: [{rule: {rows: [B8]}}, {rule: {rows: [B9]}, declared: {job: nightly-snapshot}}]

  - name: hidden-deletion-time
    description: Somebody sets the time after which a mount deletes its secrets, and Vault has hashed it. Innocent if it is 0, as Terraform sends it.
    when: rule.id == "100841" and declared.job == ""
    severity: 11
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} set the time after which secrets are deleted; it is not known, and may be 0 for never: read {path} to see it"]
    references: [T1490]
    matches: [{rule: {id: 100841}}]
    ignores: [{rule: {id: 100841}, declared: {job: terraform}}, {rule: {id: 100835}}]

  - name: root-token-generated
    description: >
      Somebody uses a root token that Vault made at the moment at which it accepted an unseal key. From Vault 2.0 on, the audit log does not
      show which key was the last one. Innocent during a ceremony that is not declared.
    row: B3
    when: >
      actor.kind == "root" and not declared.ceremony
      and any(around, .rule == "100735" and .done and .age <= actor.age + duration("2s") and actor.age <= .age + duration("2s"))
    severity: 15
    action: notify
    cooldown: 1h
    reasons: ["somebody at {address} uses a root token that was generated with unseal keys"]
    references: [T1098]
    matches: [{actor: {kind: root, age: 1h}, around: [{rule: "100735", done: true, age: 1h}]}]
    ignores:
      - {actor: {kind: person, age: 1h}, around: [{rule: "100735", done: true, age: 1h}]}
      - {actor: {kind: root, age: 1h}, around: [{rule: "100735", done: true, age: 1h}], declared: {ceremony: true}}
      - {actor: {kind: root, age: 1h}, around: [{rule: "100733", done: true, age: 1h}]}
      - {actor: {kind: root, age: 1h}, around: [{rule: "100735", done: false, age: 1h}]}
      - {actor: {kind: root, age: 1h}, around: [{rule: "100735", done: true, age: 2h}]}
      - {actor: {kind: root, age: 2h}, around: [{rule: "100735", done: true, age: 1h}]}

  - name: generate-root-loop
    description: Somebody without a token starts and cancels the generation of a root token again and again, perhaps to make custom-vault seal Vault.
    row: B3
    when: path startsWith "sys/generate-root/" and actor.anonymous and last_10m.writes + last_10m.deletes >= 6
    severity: 11
    action: watch
    cooldown: 1h
    reasons: ["somebody at {address} starts and cancels the generation of a root token again and again"]
    references: [T1499]
    matches: [{path: sys/generate-root/attempt, actor: {anonymous: true}, last_10m: {writes: 3, deletes: 3}}]
    ignores:
      - {path: sys/generate-root/attempt, actor: {anonymous: true}, last_10m: {writes: 2, deletes: 3}}
      - {path: sys/generate-root/attempt, actor: {anonymous: false}, last_10m: {writes: 3, deletes: 3}}
      - {path: auth/userpass/login/bob, actor: {anonymous: true}, last_10m: {writes: 6}}

  - name: self-granted
    description: Somebody writes a policy and then uses it. Innocent during a roll-out.
    row: C3
    when: pattern.self_granted and declared.job == ""
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} uses {path}, and a policy that is only minutes old allows it: {granting}"]
    references: [T1098.003]
    matches: [{pattern: {self_granted: true}}]
    ignores: [{pattern: {self_granted: false}}, {pattern: {self_granted: true}, declared: {job: terraform}}]

  - name: unreviewed-policy
    description: Somebody writes a policy, and its text differs from the reviewed one (declared.policies). Innocent for a hot fix.
    row: C2
    when: unreviewed and outcome == "done"
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} writes {path} with a text that nobody has reviewed"]
    references: [T1098]
    matches: [{unreviewed: true, outcome: done}]
    ignores: [{outcome: done}, {unreviewed: true, outcome: denied}]

  - name: policies-grew
    description: Somebody's entity, or one of its groups, has a new policy. Innocent if somebody has a new task.
    row: C5
    when: new.policy and new.learned and declared.job == ""
    severity: 9
    action: watch
    cooldown: 24h
    reasons: ["{actor.name} has a new policy. It is one of these: {actor.identity_policies}"]
    references: [T1098.003]
    matches: [{new: {policy: true, learned: true}}]
    ignores: [{new: {learned: true}}, {new: {policy: true}}, {new: {policy: true, learned: true}, declared: {job: ci}}]

  - name: self-granted-by-identity
    description: Somebody changes an entity or a group, and minutes later has a new policy himself. Innocent if an administrator joins a new team.
    when: new.policy and any(signals, .row == "C5") and any(signals, .row == "C4" and .done and .age <= duration("15m"))
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} changed an entity or a group, and now has a new policy. It is one of these: {actor.identity_policies}"]
    references: [T1098.003]
    matches: [{new: {policy: true}, signals: [{row: C5}, {row: C4, done: true, age: 15m}]}]
    ignores:
      - {signals: [{row: C5}, {row: C4, done: true}]}
      - {new: {policy: true}, signals: [{row: C4, done: true}]}
      - {new: {policy: true}, signals: [{row: C5}, {row: C4}]}
      - {new: {policy: true}, signals: [{row: C5, done: true}, {row: C4, done: true, age: 16m}]}

  - name: own-entity
    description: Somebody changes his own entity, or tries to. No innocent cause is known.
    row: C4
    when: >
      path startsWith "identity/" and actor.entity != "" and (path contains actor.entity or path == "identity/entity/name/" + actor.name)
      and operation in ["create", "update", "patch"]
    severity: 12
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} asks to change its own entity, and may so get more rights"]
    references: [T1098]
    matches:
      - {actor: {entity: e-1}, path: identity/entity/id/e-1, operation: update, outcome: done}
      - {actor: {entity: e-1, name: bob}, path: identity/entity/name/bob, operation: update, outcome: denied}
    ignores:
      - {path: identity/entity/id/e-1, operation: update, outcome: done}
      - {actor: {entity: e-1}, path: identity/entity/id/e-2, operation: update, outcome: done}
      - {actor: {entity: e-1}, path: identity/entity/id/e-1, operation: read, outcome: done}
      - {actor: {entity: e-1}, path: secret/data/e-1, operation: update, outcome: done}

  - name: entities-merged
    description: >
      Somebody merges entities, so one of them gets the rights of another. The log hides which ones. Innocent for a person with two logins, so it
      leaves no signal.
    when: path == "identity/entity/merge" and outcome == "done" and declared.job == ""
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} merges entities, and may so get the rights of somebody else"]
    references: [T1098]
    matches: [{path: identity/entity/merge, outcome: done}]
    ignores: [{path: identity/entity/merge, outcome: denied}, {path: identity/entity/merge, outcome: done, declared: {job: sync}}]

  - name: lasting-token-by-person
    description: A person makes a token that is an orphan or lives long. Innocent when somebody sets up a daemon, so it leaves no signal.
    when: actor.kind == "person" and "C10" in rule.rows and path startsWith "auth/token/create" and not declared.ceremony
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} makes a token that is an orphan or lives long"]
    references: [T1550.001]
    matches: [{actor: {kind: person}, rule: {rows: [C10]}, path: auth/token/create-orphan}]
    ignores: [{actor: {kind: machine}, rule: {rows: [C10]}, path: auth/token/create-orphan}, {actor: {kind: person}, path: auth/token/create}]

  - name: denied-path-in-other-case
    description: Vault allows a path that it has just denied, written with other capital letters. Innocent after a typing error.
    row: K1
    family: C
    when: pattern.other_case
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["Vault denied {actor.name} a path, and then allowed it with other capital letters: {path}"]
    references: [T1548]
    matches: [{pattern: {other_case: true}}]
    ignores: [{pattern: {other_case: false}}]

  - name: first-wrap
    description: Somebody wraps data of his own choice for the first time. Whoever has the wrapping token can fetch it without a login.
    row: H4
    family: D
    when: path == "sys/wrapping/wrap" and new.path and new.learned and outcome == "done"
    severity: 9
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} wrapped data for the first time in 30 days"]
    references: [T1074]
    matches: [{path: sys/wrapping/wrap, outcome: done, new: {path: true, learned: true}}]
    ignores:
      - {path: secret/data/x, outcome: done, new: {path: true, learned: true}}
      - {path: sys/wrapping/wrap, outcome: done, new: {learned: true}}
      - {path: sys/wrapping/wrap, outcome: done, new: {path: true}}
      - {path: sys/wrapping/wrap, outcome: denied, new: {path: true, learned: true}}

  - name: wrapped-away
    description: Data is wrapped in one network, and unwrapped in another one that is not declared. Innocent for a hand-over to a partner.
    row: H4
    family: D
    when: pattern.wrapped_away
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["data that was wrapped in another network was unwrapped from {address}"]
    references: [T1074]
    matches: [{pattern: {wrapped_away: true}}]
    ignores: [{pattern: {wrapped_away: false}}]

  - name: wrapping-token-intercepted
    description: A wrapping token is used from two addresses. Only the first one got the secret, and it may be a thief.
    row: D12
    when: pattern.intercepted
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["the wrapping token from {address} was already used from another address, and whoever did that has the secret"]
    references: [T1528]
    matches: [{pattern: {intercepted: true}}]
    ignores: [{pattern: {intercepted: false}}]

  - name: jwt-in-two-places
    description: One JWT comes from two addresses. Innocent if a proxy with several addresses is not in a declared network.
    row: G3
    family: F
    when: pattern.jwt_shared
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["one JWT of {actor.name} is used from two addresses, now from {address}"]
    references: [T1550.001]
    matches: [{pattern: {jwt_shared: true}}]
    ignores: [{pattern: {jwt_shared: false}}]

  - name: jwt-new-actor
    description: A JWT names an actor who has never worked for this subject. Innocent for a new service.
    row: G3
    family: F
    when: pattern.jwt_new_actor and new.learned
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["a new actor works in the name of {actor.name}"]
    references: [T1078]
    matches: [{pattern: {jwt_new_actor: true}, new: {learned: true}}]
    ignores:
      - {pattern: {jwt_new_actor: true}}
      - {new: {learned: true}}

  - name: jwt-many-subjects
    description: One actor works for many subjects. Innocent for a shared assistant, so the severity is too low for a revocation.
    row: G3
    family: F
    when: pattern.jwt_subjects >= 10 and declared.job == ""
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["the actor who works for {actor.name} worked for {pattern.jwt_subjects} subjects within 10 minutes"]
    references: [T1078]
    matches: [{pattern: {jwt_subjects: 10}}]
    ignores:
      - {pattern: {jwt_subjects: 9}}
      - {pattern: {jwt_subjects: 10}, declared: {job: ci}}

  - name: survey
    description: Somebody reads in several ways how Vault is set up. Innocent for vault debug, so the severity is too low for a revocation.
    row: F10
    when: pattern.surveys >= 4 and declared.job == "" and not baseline.covers
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} read in {pattern.surveys} ways how Vault is set up, within 10 minutes"]
    references: [T1526]
    matches: [{pattern: {surveys: 4}}]
    ignores:
      - {pattern: {surveys: 3}}
      - {pattern: {surveys: 4}, declared: {job: ci}}
      - {pattern: {surveys: 4}, baseline: {covers: true}}

  - name: many-step-downs
    description: Somebody tells the active node to step down again and again. Innocent during an upgrade.
    row: B8
    when: pattern.step_downs >= 3 and declared.job == ""
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} told the active node to step down {pattern.step_downs} times within 10 minutes"]
    references: [T1499]
    matches: [{pattern: {step_downs: 3}}]
    ignores:
      - {pattern: {step_downs: 2}}
      - {pattern: {step_downs: 3}, declared: {job: ci}}

  - name: many-check-outs
    description: Somebody checks many accounts out of libraries. Innocent for on-call work.
    row: H6
    family: D
    when: pattern.check_outs >= 5 and declared.job == ""
    severity: 11
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} checked out {pattern.check_outs} accounts within 10 minutes"]
    references: [T1078.002]
    matches: [{pattern: {check_outs: 5}}]
    ignores:
      - {pattern: {check_outs: 4}}
      - {pattern: {check_outs: 5}, declared: {job: ci}}

  - name: many-lasting-secret-ids
    description: Somebody makes many secret ids, and this one never ends. Innocent for the roll-out of an old application.
    row: C9
    when: '"C9" in rule.rows and pattern.secret_ids >= 10 and declared.job == ""'
    severity: 11
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} made {pattern.secret_ids} secret ids within 10 minutes"]
    references: [T1098.001]
    matches: [{rule: {rows: [C9]}, pattern: {secret_ids: 10}}]
    ignores:
      - {pattern: {secret_ids: 10}}
      - {rule: {rows: [C9]}, pattern: {secret_ids: 9}}
      - {rule: {rows: [C9]}, pattern: {secret_ids: 10}, declared: {job: ci}}

  - name: hidden-request
    description: >
      Somebody with a valid token sends so much that the log does not show what the request does. A thief can hide each request behind a
      header of 70 kB. Innocent for batches of many hundred items.
    row: A8
    when: cut and operation == "" and actor.anonymous == false and declared.job == ""
    severity: 10
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} sends requests that are too long for the log, so nobody sees what they do"]
    references: [T1562.006]
    matches: [{cut: true}]
    ignores:
      - {cut: true, operation: read}
      - {cut: true, actor: {anonymous: true}}
      - {cut: true, declared: {job: encryption}}
      - {}

  - name: flooded-administration
    description: >
      Somebody changes Vault's settings or makes a token, with so many keys in the request that Wazuh's rules cannot see it. No innocent cause
      is known.
    row: A8
    when: '"A8" in rule.rows and (administers or path startsWith "auth/token/create") and outcome == "done" and not actor.anonymous'
    severity: 14
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} hides {operation} {path} from Wazuh behind hundreds of keys"]
    references: [T1562.006]
    matches: [{rule: {rows: [A8]}, administers: true, outcome: done}, {rule: {rows: [A8]}, path: auth/token/create-orphan, outcome: done}]
    ignores:
      - {administers: true, outcome: done}
      - {rule: {rows: [A8]}, path: secret/data/big, outcome: done}
      - {rule: {rows: [A8]}, administers: true, outcome: denied}
      - {rule: {rows: [A8]}, administers: true, outcome: done, actor: {anonymous: true}}

  - name: secrets-in-clear
    description: Somebody adds an audit device that writes secrets in clear. Innocent while somebody looks for a fault.
    row: A5
    when: log_raw and outcome == "done"
    severity: 14
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} adds an audit device that writes secrets in clear: {path}"]
    references: [T1562.006]
    matches: [{log_raw: true, outcome: done}]
    ignores: [{outcome: done}, {log_raw: true, outcome: denied}]

  - name: hashes-changed
    description: Somebody removed an audit device and added it again within minutes. Its hashes now differ from all earlier ones. Innocent for a repair.
    row: A10
    when: '"A2" in rule.rows and any(around, .row == "A1" and .done and .age <= duration("10m")) and not declared.ceremony'
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["an audit device was removed and added again within 10 minutes, so hashes in older records can no longer be compared with new ones"]
    references: [T1070]
    matches: [{rule: {rows: [A2]}, around: [{row: A1, done: true, age: 10m}]}]
    ignores:
      - {rule: {rows: [A2]}, around: [{row: A1, done: true, age: 11m}]}
      - {rule: {rows: [A2]}, around: [{row: A1}]}
      - {rule: {rows: [A2]}, around: [{row: A3, done: true}]}
      - {rule: {rows: [A3]}, around: [{row: A1, done: true}]}
      - {rule: {rows: [A2]}, around: [{row: A1, done: true}], declared: {ceremony: true}}

  - name: successor-revoked
    description: >
      The reason for a revocation holds for the next token of the same session: one that the same parent creates, or that the same password
      or secret id gives to the same address and client.
    when: session.pattern.reminted and any(session.signals, .rule == "successor-token" and .age == duration("0s"))
    severity: 13
    action: revoke
    cooldown: 10m
    reasons: ["this token of {actor.name} follows one that custom-vault has revoked"]
    references: [T1550.001]
    matches: [{session: {signals: [{rule: successor-token}], pattern: {reminted: true}}}]
    ignores:
      - {pattern: {reminted: true}, signals: [{rule: successor-token}]}
      - {session: {signals: [{rule: successor-token}]}}
      - {session: {signals: [{rule: sweep}], pattern: {reminted: true}}}
      - {session: {signals: [{rule: successor-token, age: 1m}], pattern: {reminted: true}}}

  # ---- Pairs that may seal. The guard corroboration asks for two channels besides ----------------------------------
  - name: blinded-and-in-power
    description: >
      S1. Somebody removed an audit device. The same actor, or somebody else within 15 minutes, gets full control of Vault.
      The present actor did one of the two, or has a new root token. The work of a bystander confirms nothing.
    when: >
      any(around, .row == "A1" and .done and (.same or .age <= duration("15m")))
      and any(around, (.row in ["B2", "B10", "B12", "C11"] or .row == "B3" and .severity >= 15) and .done and (.same or .age <= duration("15m")))
      and (any(around, .same and .done and .row in ["A1", "B2", "B10", "B12", "C11"]) or actor.kind == "root" and actor.age <= duration("15m"))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["somebody removed an audit device, and somebody gets full control of Vault"]
    matches:
      - {around: [{row: A1, done: true, same: true, age: 2h}, {row: B2, done: true}]}
      - {around: [{row: A1, done: true, age: 15m}, {row: B3, severity: 15, done: true, same: true, age: 20m}], actor: {kind: root, age: 1m}}
    ignores:
      - {around: [{row: A1, done: true}, {row: B3, severity: 15, done: true}, {row: B1, done: true, same: true}], actor: {kind: root, age: 24h}}
      - {around: [{row: A1, done: true, age: 16m}, {row: B2, done: true}], actor: {kind: root}}
      - {around: [{row: A1, done: false}, {row: B2, done: true}], actor: {kind: root}}
      - {around: [{row: A2, done: true}, {row: B2, done: true}], actor: {kind: root}}
      - {around: [{row: A1, done: true}, {row: B2, done: false}], actor: {kind: root}}
      - {around: [{row: A1, done: true}, {row: B1, done: true}], actor: {kind: root}}
      - {around: [{row: A1, done: true}, {row: B3, severity: 12, done: true}], actor: {kind: root}}
      - {around: [{row: A1, done: true}, {row: B2, done: true, age: 16m}], actor: {kind: root}}

  - name: new-root-outside
    description: >
      S2. Somebody used unseal keys outside a declared ceremony. A root token comes from outside the declared networks, within 15 minutes,
      or it was made since then.
    when: >
      outside and actor.kind == "root" and not declared.ceremony
      and any(around, .row in ["B3", "B4"] and .severity >= 15 and .done and (.age <= duration("15m") or actor.age <= .age + duration("1m")))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["somebody used unseal keys, and somebody uses a root token from {address}, outside the declared networks"]
    matches:
      - {around: [{row: B3, severity: 15, done: true, age: 15m}], outside: true, actor: {kind: root, age: 9h}}
      - {around: [{row: B3, severity: 15, done: true, age: 2h}], outside: true, actor: {kind: root, age: 2h}}
    ignores:
      - {around: [{row: B3, severity: 15, done: true, age: 2h}], outside: true, actor: {kind: root, age: 9h}}
      - {around: [{row: B4, severity: 15}], outside: true, actor: {kind: root}}
      - {around: [{row: B3, severity: 12, done: true}], outside: true, actor: {kind: root}}
      - {around: [{row: B2, severity: 15, done: true}], outside: true, actor: {kind: root}}
      - {around: [{row: B3, severity: 15, done: true}], actor: {kind: root}}
      - {around: [{row: B3, severity: 15, done: true}], outside: true, actor: {kind: person}}
      - {around: [{row: B3, severity: 15, done: true}], outside: true, actor: {kind: root}, declared: {ceremony: true}}

  - name: root-cannot-be-stopped
    description: >
      S3. A root token reads or destroys secrets, although custom-vault has revoked an earlier token of the same session, or could not revoke
      this one. Another root token at the same address is not meant.
    when: >
      actor.kind == "root" and any(session.signals, .row in ["D1", "D2", "E1", "E5"])
      and (session.pattern.reminted or pattern.survived or any(session.signals, .row == "F5"))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["somebody reads or destroys secrets with a root token, and it does not help to revoke the token"]
    matches:
      - {session: {signals: [{row: E1}]}, actor: {kind: root}, pattern: {survived: true}}
      - {session: {signals: [{row: D1}], pattern: {reminted: true}}, actor: {kind: root}}
      - {session: {signals: [{row: E1}, {row: F5}]}, actor: {kind: root}}
    ignores:
      - {session: {signals: [{row: D1}]}, actor: {kind: root}, pattern: {reminted: true}, signals: [{row: D1}, {row: F5}]}
      - {session: {signals: [{row: D1}], pattern: {reminted: true}}, actor: {kind: person}}
      - {session: {signals: [{row: B1}], pattern: {reminted: true}}, actor: {kind: root}}
      - {session: {signals: [{row: D1}]}, actor: {kind: root}}

  - name: audit-to-code
    description: >
      S4. Somebody tries to make an audit device write a program, and a plugin is registered (CVE-2025-6000): within 15 minutes, or within
      a day by somebody who has added an audit device. The line about the attempt names nobody, and an old script causes it, too.
    when: >
      any(around, .row == "C11" and .done and .same) and any(around, .row == "A3")
      and any(around, .row == "A3" and .age <= duration("15m") or .row == "A2" and .same)
      and any(around, .same and (.row == "C11" and .done and .age <= duration("15m") or .row == "A2"))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["somebody tried to make an audit device write a program, and somebody registered a plugin"]
    references: [T1059, CVE-2025-6000]
    matches:
      - {around: [{row: A3, age: 15m}, {row: C11, done: true, same: true, age: 15m}]}
      - {around: [{row: A3, age: 7h}, {row: A2, same: true, age: 7h}, {row: C11, done: true, same: true, age: 1h}]}
    ignores:
      - {around: [{row: A3, age: 16m}, {row: C11, done: true, same: true}]}
      - {around: [{row: A3}, {row: C11, done: true, same: true, age: 16m}]}
      - {around: [{row: A3}, {row: C11, done: true, same: true, age: 16m}, {row: C11, same: true}, {row: C11, done: true}]}
      - {around: [{row: A3, age: 7h}, {row: A2}, {row: C11, done: true, same: true}]}
      - {around: [{row: A2, same: true}, {row: C11, done: true, same: true}]}
      - {around: [{row: A3}, {row: C11, same: true}]}
      - {around: [{row: A3}, {row: C11, done: true}, {row: B1, done: true, same: true}]}

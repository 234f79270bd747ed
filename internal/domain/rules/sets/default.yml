# The default set. It asks for responses, and the configuration arms none of them by itself. To change a rule, write one of the
# same name into a file of your own.
#
# The first rules map the findings of the detectors to actions. The others each name one request that is known to be dangerous.
# What all sessions of an entity do together can alert. A rule that revokes or disables looks at the request's own session.
rules:
  # ---- What the detectors have found (docs/learning.md). Confidence is 1 for low, 2 for medium and 3 for high -------
  - name: unusual-activity
    description: A low-confidence finding, such as the first run of a rotation or a migration. It is reported in the daily digest.
    when: >
      any(findings.kinds, # not in ["new-origin", "token-replay", "decoy-use"]) and declared.job == ""
    severity: 8
    action: watch
    cooldown: 24h
    reasons: ["anomalous activity by {actor.name}. {findings.why}"]
    matches: [{findings: {kinds: [bulk-read]}}]
    ignores: [{findings: {kinds: [new-origin]}}, {findings: {kinds: [bulk-read]}, declared: {job: nightly}}]

  - name: credential-misuse
    description: >
      A credential may be compromised. False positive: the first service that moves to another network.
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
    description: >
      A login succeeds after many failed ones. False positive: a user mistypes the password on an unusual network.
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
    description: >
      A client enumerates Vault. False positive: a release that lacks a policy, or looks up its secrets in a new way.
    row: D2
    when: findings.discovery >= 2 and declared.job == ""
    severity: 12
    action: notify
    cooldown: 24h
    reasons: ["{actor.name} is enumerating Vault. {findings.why}"]
    references: [T1526]
    matches: [{findings: {discovery: 2}}]
    ignores: [{findings: {discovery: 1}}, {findings: {discovery: 2}, declared: {job: ci}}]

  - name: secret-collection
    description: >
      An identity reads far more than usual. False positive: a new task, or an export by the owner.
    row: D1
    when: findings.collection >= 2 and declared.job == ""
    severity: 12
    action: notify
    cooldown: 24h
    reasons: ["{actor.name} accessed far more than usual. {findings.why}"]
    references: [T1555.006]
    matches: [{findings: {collection: 2}}]
    ignores: [{findings: {collection: 1}}, {findings: {collection: 2}, declared: {job: nightly}}]

  - name: data-destruction
    description: >
      An identity deletes, overwrites or revokes far more than usual. False positive: a clean-up.
    row: E1
    when: findings.impact >= 2 and declared.job == "" and not (declared.responder and endpoint.kind != "secrets")
    severity: 13
    action: notify
    cooldown: 24h
    reasons: ["{actor.name} destroyed far more than usual. {findings.why}"]
    references: [T1485]
    matches: [{findings: {impact: 2}}, {findings: {impact: 2}, declared: {responder: true}, endpoint: {kind: secrets}}]
    ignores: [{findings: {impact: 1}}, {findings: {impact: 2}, declared: {job: cleaner}}, {findings: {impact: 2}, declared: {responder: true}}]

  - name: privilege-escalation
    description: >
      An identity gains privileges, creates access or changes audit logging, which it does not usually do. False positive: a new
      administrator.
    family: C
    when: findings.privilege >= 2 and declared.job == "" and not declared.ceremony
    severity: 13
    action: notify
    cooldown: 24h
    reasons: ["possible privilege escalation by {actor.name}. {findings.why}"]
    references: [T1098]
    matches: [{findings: {privilege: 2}}]
    ignores: [{findings: {privilege: 1}}, {findings: {privilege: 2}, declared: {job: ci}}, {findings: {privilege: 2}, declared: {ceremony: true}}]

  # ---- Responses. Each takes two independent findings of the request's own session ---------------------------------
  - name: stolen-token
    description: >
      A credential is compromised with high confidence (token replay or password spraying), and the session does anything anomalous or
      severe.
    when: >
      session.findings.credential == 3 and declared.job == ""
      and (max(session.findings.discovery, session.findings.collection, session.findings.impact, session.findings.privilege) >= 1
      or endpoint.verb in ["grant", "hide"] or rule.level >= 12 and not refuted)
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["a credential of {actor.name} was stolen. {session.findings.why}"]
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
    description: >
      A machine identity appears on a new network or with a replayed token, and reads or destroys far more than usual. With a replayed
      token, gaining privileges is enough.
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
      A session changes the audit devices with a machine's replayed token. Or it comes from an unusual network, tries to make an audit
      device write an executable, and registers a plugin (CVE-2025-6000). Needs no baseline.
    when: >
      not declared.ceremony and declared.job == "" and outcome != "denied"
      and (baseline.machine and "A1" in rule.rows and session.findings.credential >= 2 and "token-replay" in session.findings.kinds
      or (outside or session.findings.credential >= 1)
      and "C11" in rule.rows and any(session.signals, .row == "A2") and any(around, .row == "A3"))
    severity: 14
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["{actor.name} tampered with the audit devices from {address}"]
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
      A session enumerates Vault and reads what it finds. For a machine with a baseline this needs neither an address nor a User-Agent.
      Users export and migrate secrets, so their sessions also need a credential finding: a medium one, or a low one with a high volume.
    when: >
      session.growing and session.findings.discovery >= 1 and session.findings.collection >= 2 and declared.job == "" and not declared.responder
      and (session.findings.discovery >= 2 or session.findings.credential >= 2
      or session.findings.credential == 1 and session.findings.collection == 3)
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["{actor.name} is harvesting secrets. {session.findings.why}"]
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
    description: >
      A session logs in with a guessed password, or one that another identity has just set. It then reads or destroys far more than usual,
      or uses a decoy.
    when: >
      any(session.signals, .row in ["F3", "C8"]) and session.growing
      and (max(session.findings.collection, session.findings.impact) >= 2 or "decoy-use" in session.findings.kinds and declared.job == "")
      and actor.entity != "" and not declared.responder
    severity: 14
    action: disable
    implies: other-hands
    for: 24h
    cooldown: 10m
    reasons: ["the password of {actor.name} is compromised, so revoking the token is not enough. {session.findings.why}"]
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
      After a revocation, the attacker logs in again from the same network, so the login credential is compromised. A new login with one
      of a role's several secret IDs does not disable the role.
    when: >
      session.returned and actor.entity != "" and not declared.responder
      and (session.findings.credential >= 2 or session.growing and max(session.findings.collection, session.findings.impact) >= 2)
    severity: 14
    action: disable
    implies: other-hands
    for: 24h
    cooldown: 10m
    reasons: ["the attacker logged in again as {actor.name}, so revoking the token is not enough. {session.findings.why}"]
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
    description: The Wazuh rule has level 8 or higher.
    when: rule.level >= 8 and declared.job == ""
    action: watch
    reasons: ["the Wazuh rule has level 8 or higher"]
    matches: [{rule: {level: 8}}]
    ignores: [{rule: {level: 7}}, {rule: {level: 12}, declared: {job: nightly}}]

  - name: incident
    description: >
      The Wazuh rule has level 12 or higher, and the daemon's own count does not refute it. Ten requests in a minute are not an incident.
      A ceremony does not exempt reading or destroying secrets. A responder is exempt only for revocations.
    when: >
      rule.level >= 12 and rule.id not in ["100617", "100618"] and not refuted and declared.job == ""
      and not (declared.ceremony and none(rule.rows, # matches "^[DE]")) and not (declared.responder and "E6" in rule.rows and not (outside and new.network_3d))
      and not (baseline.routine and rule.level < 14)
    action: notify
    reasons: ["the Wazuh rule has level 12 or higher"]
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
      An allowlisted job, ceremony or responder performs a critical operation, such as removing an audit device. The allowlist exempts
      only a generated root token, and a job that reads a decoy.
    when: >
      rule.level >= 14 and any(rule.rows, # not in ["B3", "D5"]) and rule.id not in ["100617", "100618"]
      and (declared.job != "" or declared.ceremony or declared.responder)
    severity: 14
    action: notify
    reasons: ["the allowlist does not cover critical operations"]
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
    description: >
      A token with the root policy is used outside the known networks. After a use of the unseal keys, this is the second signal for a
      seal.
    row: F8
    when: outside and "root" in actor.policies
    severity: 12
    action: record
    reasons: ["root token used from {address}, outside the known networks"]
    references: [T1078.004]
    matches: [{outside: true, actor: {policies: [root]}}]
    ignores: [{actor: {policies: [root]}}, {outside: true, actor: {policies: [admin]}}]

  - name: job-strays
    description: >
      An allowlisted job accesses secrets on other paths, from another network or at another time than configured. Wazuh raises no alerts
      for the reads of such a job. False positive: the allowlist entry is out of date.
    row: F8
    when: declared.strayed and not (path matches "^(auth|sys|identity|cubbyhole)/")
    severity: 8 # too low for a revocation: the declared reads of a job look like a sweep
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} went beyond its allowlisted job: {operation} {path} from {address}"]
    references: [T1078.004]
    matches: [{declared: {strayed: true}, operation: read, path: secret/data/payroll}]
    ignores:
      - {operation: read, path: secret/data/payroll}
      - {declared: {strayed: true}, operation: update, path: auth/token/renew-self}

  - name: job-elsewhere
    description: >
      The identity of an allowlisted job is used from a network unrelated to the job's. False positive: the job has moved.
    row: F8
    when: declared.elsewhere
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} connected from {address}, far from the network of its allowlisted job"]
    references: [T1078.004]
    matches: [{declared: {strayed: true, elsewhere: true}}]
    ignores: [{declared: {strayed: true}}]

  - name: bogus-tokens
    description: >
      One address tries many invalid tokens. False positive: applications with old tokens after a restore.
    row: F6
    when: actor.anonymous and outcome == "denied" and last_5m.tokens >= 10
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["{last_5m.tokens} invalid tokens tried from {address} in 5 minutes"]
    references: [T1528]
    matches: [{actor: {anonymous: true}, outcome: denied, last_5m: {tokens: 10}}]
    ignores:
      - {actor: {anonymous: true}, outcome: denied, last_5m: {tokens: 9}}
      - {actor: {anonymous: false}, outcome: denied, last_5m: {tokens: 10}}
      - {actor: {anonymous: true}, outcome: asked, last_5m: {tokens: 10}}

  - name: account-taken-over
    description: >
      Another identity sets a user's password, and the next login comes from a new address. False positive: a reset by the help desk.
    row: C8
    family: F
    when: pattern.taken_over
    severity: 13
    action: notify
    implies: other-hands
    cooldown: 1h
    reasons: ["another identity set the password of {actor.name}, and the next login came from a new address, {address}"]
    references: [T1098]
    matches: [{pattern: {taken_over: true}}]
    ignores: [{pattern: {taken_over: false}}]

  - name: revoked-token-used
    description: >
      A token that custom-vault revoked is used again. False positive: a machine that keeps retrying with it.
    row: F5
    when: pattern.revoked
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["a token that custom-vault revoked was used again from {address}"]
    references: [T1550.001]
    matches: [{pattern: {revoked: true}}]
    ignores: [{pattern: {revoked: false}}]

  - name: successor-token
    description: >
      Minutes after custom-vault revoked a token, the same entity, address or session has a new one: a root token, or one on a new network
      outside the known networks. False positive: an administrator on the same jump host, or another instance of the service.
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
    description: >
      A decoy secret is accessed. False positive: a backup job that is not allowlisted.
    row: D5
    when: (honey or operation == "read" and "D5" in rule.rows) and declared.job == ""
    severity: 14
    action: revoke
    cooldown: 10m
    reasons: ["{actor.name} accessed the decoy {path}"]
    references: [T1555.006]
    matches: [{honey: true}, {operation: read, rule: {rows: [D5]}}]
    ignores: [{operation: read}, {operation: create, rule: {rows: [D5]}}, {honey: true, declared: {job: nightly}}]

  - name: mass-revocation
    description: >
      An identity revokes many tokens or leases, or disables many entities. False positive: a responder who is not allowlisted, or is
      travelling.
    row: E6
    when: last_5m.revocations >= 10 and declared.job == "" and (not declared.responder or outside and new.network_3d)
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} revoked {last_5m.revocations} tokens, leases or entities in 5 minutes"]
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
    description: >
      A snapshot is taken by an identity other than the allowlisted backup job. False positive: a new job.
    row: B9
    when: '"B9" in rule.rows and declared.job == ""'
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} took a full Vault snapshot from {address}"]
    references: [T1555.006]
    matches: [{rule: {rows: [B9]}}]
    ignores: [{rule: {rows: [B8]}}, {rule: {rows: [B9]}, declared: {job: nightly-snapshot}}]

  - name: hidden-deletion-time
    description: >
      A mount's delete_version_after is set, and Vault has hashed the value. False positive: the value is 0, as Terraform sends it.
    when: rule.id == "100841" and declared.job == ""
    severity: 11
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} set an automatic deletion time for secrets. The value is hashed, and may be 0 (never): read {path} to check"]
    references: [T1490]
    matches: [{rule: {id: 100841}}]
    ignores: [{rule: {id: 100841}, declared: {job: terraform}}, {rule: {id: 100835}}]

  - name: root-token-generated
    description: >
      A root token is used that Vault created when it accepted an unseal key. Since Vault 2.0 the audit log does not show which key was
      the last. False positive: a ceremony that is not allowlisted.
    row: B3
    when: >
      actor.kind == "root" and not declared.ceremony
      and any(around, .rule == "100735" and .done and .age <= actor.age + duration("2s") and actor.age <= .age + duration("2s"))
    severity: 15
    action: notify
    cooldown: 1h
    reasons: ["a root token generated with unseal keys was used from {address}"]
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
    description: An unauthenticated client repeatedly starts and cancels root token generation, possibly to provoke a seal.
    row: B3
    when: path startsWith "sys/generate-root/" and actor.anonymous and last_10m.writes + last_10m.deletes >= 6
    severity: 11
    action: watch
    cooldown: 1h
    reasons: ["root token generation was repeatedly started and cancelled from {address}"]
    references: [T1499]
    matches: [{path: sys/generate-root/attempt, actor: {anonymous: true}, last_10m: {writes: 3, deletes: 3}}]
    ignores:
      - {path: sys/generate-root/attempt, actor: {anonymous: true}, last_10m: {writes: 2, deletes: 3}}
      - {path: sys/generate-root/attempt, actor: {anonymous: false}, last_10m: {writes: 3, deletes: 3}}
      - {path: auth/userpass/login/bob, actor: {anonymous: true}, last_10m: {writes: 6}}

  - name: self-granted
    description: >
      An identity writes a policy and then uses it. False positive: a rollout.
    row: C3
    when: pattern.self_granted and declared.job == ""
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} accessed {path} through a policy written minutes earlier: {granting}"]
    references: [T1098.003]
    matches: [{pattern: {self_granted: true}}]
    ignores: [{pattern: {self_granted: false}}, {pattern: {self_granted: true}, declared: {job: terraform}}]

  - name: unreviewed-policy
    description: >
      A policy is written that differs from the reviewed text (declared.policies). False positive: a hotfix.
    row: C2
    when: unreviewed and outcome == "done"
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} wrote {path}, which differs from the reviewed policy"]
    references: [T1098]
    matches: [{unreviewed: true, outcome: done}]
    ignores: [{outcome: done}, {unreviewed: true, outcome: denied}]

  - name: policies-grew
    description: >
      An entity, or one of its groups, has a new policy. False positive: a user with a new task.
    row: C5
    when: new.policy and new.learned and declared.job == ""
    severity: 9
    action: watch
    cooldown: 24h
    reasons: ["{actor.name} has a new policy; its policies are now {actor.policies}"]
    references: [T1098.003]
    matches: [{new: {policy: true, learned: true}}]
    ignores: [{new: {learned: true}}, {new: {policy: true}}, {new: {policy: true, learned: true}, declared: {job: ci}}]

  - name: self-granted-by-identity
    description: >
      A user changes an entity or a group, and has a new policy minutes later. False positive: an administrator joins a new team.
    when: new.policy and any(signals, .row == "C5") and any(signals, .row == "C4" and .done and .age <= duration("15m"))
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} changed an entity or a group, and has a new policy; its policies are now {actor.policies}"]
    references: [T1098.003]
    matches: [{new: {policy: true}, signals: [{row: C5}, {row: C4, done: true, age: 15m}]}]
    ignores:
      - {signals: [{row: C5}, {row: C4, done: true}]}
      - {new: {policy: true}, signals: [{row: C4, done: true}]}
      - {new: {policy: true}, signals: [{row: C5}, {row: C4}]}
      - {new: {policy: true}, signals: [{row: C5, done: true}, {row: C4, done: true, age: 16m}]}

  - name: own-entity
    description: An identity changes its own entity, or tries to. No known false positives.
    row: C4
    when: >
      path startsWith "identity/" and actor.entity != "" and (path contains actor.entity or path == "identity/entity/name/" + actor.name)
      and operation in ["create", "update", "patch"]
    severity: 12
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} requested a change to its own entity, which can raise its privileges"]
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
      Entities are merged, so one gains the privileges of another. The log does not show which. False positive: a user with two logins.
      For that reason the rule leaves no signal.
    when: path == "identity/entity/merge" and outcome == "done" and declared.job == ""
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} merged entities, which can grant another identity's privileges"]
    references: [T1098]
    matches: [{path: identity/entity/merge, outcome: done}]
    ignores: [{path: identity/entity/merge, outcome: denied}, {path: identity/entity/merge, outcome: done, declared: {job: sync}}]

  - name: lasting-token-by-person
    description: >
      A user creates an orphan or long-lived token. False positive: setting up a service. For that reason the rule leaves no signal.
    when: actor.kind == "person" and "C10" in rule.rows and path startsWith "auth/token/create" and not declared.ceremony
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} created an orphan or long-lived token"]
    references: [T1550.001]
    matches: [{actor: {kind: person}, rule: {rows: [C10]}, path: auth/token/create-orphan}]
    ignores: [{actor: {kind: machine}, rule: {rows: [C10]}, path: auth/token/create-orphan}, {actor: {kind: person}, path: auth/token/create}]

  - name: denied-path-in-other-case
    description: >
      Vault allows a path that it has just denied, written in a different letter case. False positive: a typo.
    row: K1
    family: C
    when: pattern.other_case
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["Vault denied {actor.name} a path, then allowed it in a different letter case: {path}"]
    references: [T1548]
    matches: [{pattern: {other_case: true}}]
    ignores: [{pattern: {other_case: false}}]

  - name: first-wrap
    description: >
      An identity wraps arbitrary data for the first time. Any holder of the wrapping token can fetch the data without logging in.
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
    description: >
      Data is wrapped on one network and unwrapped on another, outside the known networks. False positive: a handover to a partner.
    row: H4
    family: D
    when: pattern.wrapped_away
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["data wrapped on another network was unwrapped from {address}"]
    references: [T1074]
    matches: [{pattern: {wrapped_away: true}}]
    ignores: [{pattern: {wrapped_away: false}}]

  - name: wrapping-token-intercepted
    description: A wrapping token is used from two addresses. Only the first received the secret, and it may be an attacker's.
    row: D12
    when: pattern.intercepted
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["the wrapping token presented from {address} was already used from another address, which received the secret"]
    references: [T1528]
    matches: [{pattern: {intercepted: true}}]
    ignores: [{pattern: {intercepted: false}}]

  - name: jwt-in-two-places
    description: >
      One JWT is used from two addresses. False positive: a proxy with several addresses outside the known networks.
    row: G3
    family: F
    when: pattern.jwt_shared
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["a JWT of {actor.name} was used from two addresses, most recently {address}"]
    references: [T1550.001]
    matches: [{pattern: {jwt_shared: true}}]
    ignores: [{pattern: {jwt_shared: false}}]

  - name: jwt-new-actor
    description: >
      A JWT names an actor that has never acted for this subject. False positive: a new service.
    row: G3
    family: F
    when: pattern.jwt_new_actor and new.learned
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["a new actor is acting on behalf of {actor.name}"]
    references: [T1078]
    matches: [{pattern: {jwt_new_actor: true}, new: {learned: true}}]
    ignores:
      - {pattern: {jwt_new_actor: true}}
      - {new: {learned: true}}

  - name: jwt-many-subjects
    description: >
      One actor acts for many subjects. False positive: a shared assistant. For that reason the severity is too low for a revocation.
    row: G3
    family: F
    when: pattern.jwt_subjects >= 10 and declared.job == ""
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["the actor behind {actor.name} acted for {pattern.jwt_subjects} subjects in 10 minutes"]
    references: [T1078]
    matches: [{pattern: {jwt_subjects: 10}}]
    ignores:
      - {pattern: {jwt_subjects: 9}}
      - {pattern: {jwt_subjects: 10}, declared: {job: ci}}

  - name: survey
    description: >
      An identity reads several kinds of Vault configuration. False positive: vault debug. For that reason the severity is too low for a
      revocation.
    row: F10
    when: pattern.surveys >= 4 and declared.job == "" and not baseline.covers
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} read {pattern.surveys} kinds of Vault configuration in 10 minutes"]
    references: [T1526]
    matches: [{pattern: {surveys: 4}}]
    ignores:
      - {pattern: {surveys: 3}}
      - {pattern: {surveys: 4}, declared: {job: ci}}
      - {pattern: {surveys: 4}, baseline: {covers: true}}

  - name: many-step-downs
    description: >
      The active node is repeatedly forced to step down. False positive: an upgrade.
    row: B8
    when: pattern.step_downs >= 3 and declared.job == ""
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} forced the active node to step down {pattern.step_downs} times in 10 minutes"]
    references: [T1499]
    matches: [{pattern: {step_downs: 3}}]
    ignores:
      - {pattern: {step_downs: 2}}
      - {pattern: {step_downs: 3}, declared: {job: ci}}

  - name: many-check-outs
    description: >
      An identity checks out many library accounts. False positive: on-call work.
    row: H6
    family: D
    when: pattern.check_outs >= 5 and declared.job == ""
    severity: 11
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} checked out {pattern.check_outs} accounts in 10 minutes"]
    references: [T1078.002]
    matches: [{pattern: {check_outs: 5}}]
    ignores:
      - {pattern: {check_outs: 4}}
      - {pattern: {check_outs: 5}, declared: {job: ci}}

  - name: many-lasting-secret-ids
    description: >
      An identity creates many secret IDs, and this one never expires. False positive: the rollout of a legacy application.
    row: C9
    when: '"C9" in rule.rows and pattern.secret_ids >= 10 and declared.job == ""'
    severity: 11
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} created {pattern.secret_ids} secret IDs in 10 minutes"]
    references: [T1098.001]
    matches: [{rule: {rows: [C9]}, pattern: {secret_ids: 10}}]
    ignores:
      - {pattern: {secret_ids: 10}}
      - {rule: {rows: [C9]}, pattern: {secret_ids: 9}}
      - {rule: {rows: [C9]}, pattern: {secret_ids: 10}, declared: {job: ci}}

  - name: hidden-request
    description: >
      An authenticated request is so large that the truncated record does not show its operation. An attacker can hide any request behind
      a 70 kB header. False positive: batches of many hundred items.
    row: A8
    when: cut and operation == "" and actor.anonymous == false and declared.job == ""
    severity: 10
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} sent oversized requests, so the log does not show what they did"]
    references: [T1562.006]
    matches: [{cut: true}]
    ignores:
      - {cut: true, operation: read}
      - {cut: true, actor: {anonymous: true}}
      - {cut: true, declared: {job: encryption}}
      - {}

  - name: flooded-administration
    description: >
      A request changes Vault's configuration or creates a token, and has so many keys that Wazuh's rules cannot read it. No known false
      positives.
    row: A8
    when: '"A8" in rule.rows and (administers or path startsWith "auth/token/create") and outcome == "done" and not actor.anonymous'
    severity: 14
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} hid {operation} {path} from Wazuh behind hundreds of JSON keys"]
    references: [T1562.006]
    matches: [{rule: {rows: [A8]}, administers: true, outcome: done}, {rule: {rows: [A8]}, path: auth/token/create-orphan, outcome: done}]
    ignores:
      - {administers: true, outcome: done}
      - {rule: {rows: [A8]}, path: secret/data/big, outcome: done}
      - {rule: {rows: [A8]}, administers: true, outcome: denied}
      - {rule: {rows: [A8]}, administers: true, outcome: done, actor: {anonymous: true}}

  - name: secrets-in-clear
    description: >
      An audit device is added that logs secrets in plaintext. False positive: debugging.
    row: A5
    when: log_raw and outcome == "done"
    severity: 14
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} added an audit device that logs secrets in plaintext: {path}"]
    references: [T1562.006]
    matches: [{log_raw: true, outcome: done}]
    ignores: [{outcome: done}, {log_raw: true, outcome: denied}]

  - name: hashes-changed
    description: >
      An audit device is removed and added again within minutes, which changes all its hashes. False positive: a repair.
    row: A10
    when: '"A2" in rule.rows and any(around, .row == "A1" and .done and .age <= duration("10m")) and not declared.ceremony'
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["an audit device was removed and added again within 10 minutes, so old and new hashes no longer match"]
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
      A revocation also applies to the next token of the same session: one that the same parent creates, or that the same password or
      secret ID yields for the same address and client.
    when: session.pattern.reminted and any(session.signals, .rule == "successor-token" and .age == duration("0s"))
    severity: 13
    action: revoke
    cooldown: 10m
    reasons: ["this token of {actor.name} replaces one that custom-vault revoked"]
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
      S1. An audit device is removed, and the same actor, or another within 15 minutes, gains full control of Vault. The current actor
      must have done one of the two, or hold a new root token: an unrelated actor's request confirms nothing.
    when: >
      any(around, .row == "A1" and .done and (.same or .age <= duration("15m")))
      and any(around, (.row in ["B2", "B10", "B12", "C11"] or .row == "B3" and .severity >= 15) and .done and (.same or .age <= duration("15m")))
      and (any(around, .same and .done and .row in ["A1", "B2", "B10", "B12", "C11"]) or actor.kind == "root" and actor.age <= duration("15m"))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["an audit device was removed, and an actor gained full control of Vault"]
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
      S2. Unseal keys are used outside an allowlisted ceremony. A root token is then used outside the known networks, either within 15
      minutes or created since.
    when: >
      outside and actor.kind == "root" and not declared.ceremony
      and any(around, .row in ["B3", "B4"] and .severity >= 15 and .done and (.age <= duration("15m") or actor.age <= .age + duration("1m")))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["unseal keys were used, and then a root token from {address}, outside the known networks"]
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
      S3. A root token reads or destroys secrets after custom-vault revoked an earlier token of the same session, or failed to revoke this
      one. Other root tokens at the same address do not match.
    when: >
      actor.kind == "root" and any(session.signals, .row in ["D1", "D2", "E1", "E5"])
      and (session.pattern.reminted or pattern.survived or any(session.signals, .row == "F5"))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["a root token is reading or destroying secrets, and revocation has not stopped it"]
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
      S4. An attempt to make an audit device write an executable is followed by a plugin registration (CVE-2025-6000): within 15 minutes,
      or within a day by an actor that added an audit device. The log line about the attempt names no actor, and an old script can also
      cause it.
    when: >
      any(around, .row == "C11" and .done and .same) and any(around, .row == "A3")
      and any(around, .row == "A3" and .age <= duration("15m") or .row == "A2" and .same)
      and any(around, .same and (.row == "C11" and .done and .age <= duration("15m") or .row == "A2"))
    severity: 15
    action: seal
    cooldown: 1h
    reasons: ["a plugin was registered after an attempt to make an audit device write an executable"]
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

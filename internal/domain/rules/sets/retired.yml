# Former default rules. Their conditions are frozen as last released. One of them is loaded when a rule of yours refers to it, or
# when an armed site has accepted it and has not yet accepted its replacement. See docs/rules.md.
rules:
  # ---- Last released in 0.1.0 -------------------------------------------------------------------------------------
  - name: person-outside
    description: >
      A user connects from a new network outside the known networks. False positive: travel. For that reason it only adds to other
      signals.
    row: F8
    when: outside and new.network and new.learned and actor.kind == "person"
    severity: 8
    action: record
    reasons: ["{actor.name} connected from {address} for the first time, outside the known networks"]
    references: [T1078.004]
    matches: [{outside: true, new: {network: true, learned: true}, actor: {kind: person}}]
    ignores:
      - {new: {network: true, learned: true}, actor: {kind: person}}
      - {outside: true, new: {learned: true}, actor: {kind: person}}
      - {outside: true, new: {network: true}, actor: {kind: person}}
      - {outside: true, new: {network: true, learned: true}, actor: {kind: machine}}

  - name: machine-by-hand
    description: >
      A machine's token is used with an interactive tool for the first time. False positive: debugging.
    row: F8
    when: new.client and actor.kind == "machine" and lower(user_agent) matches "^(curl|wget|mozilla|insomnia|postmanruntime)\\b" and declared.job == ""
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["the token of the machine {actor.name} was used with {user_agent}"]
    references: [T1078.004]
    matches: [{actor: {kind: machine}, user_agent: curl/8.5.0, new: {client: true}}, {actor: {kind: machine}, user_agent: Mozilla/5.0 (X11), new: {client: true}}]
    ignores:
      - {actor: {kind: machine}, user_agent: curl/8.5.0}
      - {actor: {kind: machine}, user_agent: Go-http-client/2.0, new: {client: true}}
      - {actor: {kind: person}, user_agent: curl/8.5.0, new: {client: true}}
      - {actor: {kind: machine}, user_agent: curl/8.5.0, new: {client: true}, declared: {job: nightly}}

  - name: machine-by-hand-elsewhere
    description: Like machine-by-hand, for a machine with a baseline, and from a new network.
    row: F8
    when: >
      new.client and new.network and new.learned and actor.kind == "machine" and declared.job == ""
      and lower(user_agent) matches "^(curl|wget|mozilla|insomnia|postmanruntime)\\b"
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["the machine identity {actor.name} was used with {user_agent} from {address}, a new network"]
    references: [T1078.004]
    matches: [{actor: {kind: machine}, user_agent: curl/8, new: {client: true, network: true, learned: true}}]
    ignores:
      - {actor: {kind: machine}, user_agent: curl/8, new: {client: true, learned: true}}
      - {actor: {kind: machine}, user_agent: curl/8, new: {client: true, network: true}}
      - {actor: {kind: machine}, user_agent: Go-http-client/2.0, new: {client: true, network: true, learned: true}}

  - name: new-secrets-from-outside
    description: >
      A machine outside the known networks reads secrets that it has never read, and more than usual. This catches a slow attacker with a
      separate token. False positive: a network is missing from the configuration, and the machine has just changed.
    row: D4
    when: >
      operation == "read" and outside and actor.kind == "machine" and new.path and last_1h.read_paths > max(5, usual.hourly)
      and declared.job == ""
    severity: 9
    action: watch
    cooldown: 10m
    reasons: ["{actor.name} read {path} for the first time, from {address}, outside the known networks"]
    references: [T1555.006]
    matches: [{operation: read, outside: true, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}}]
    ignores:
      - {operation: update, outside: true, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}}
      - {operation: read, outside: false, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}}
      - {operation: read, outside: true, new: {path: false}, last_1h: {read_paths: 6}, actor: {kind: machine}}
      - {operation: read, outside: true, new: {path: true}, last_1h: {read_paths: 5}, actor: {kind: machine}}
      - {operation: read, outside: true, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}, usual: {hourly: 6}}
      - {operation: read, outside: true, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: person}}
      - {operation: read, outside: true, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}, declared: {job: export}}

  - name: slow-reader
    description: >
      An identity with a baseline reads more than 25 secrets in a day that it has not read for a month, at any rate. False positive: a new
      task. For that reason the severity is too low for a revocation.
    row: D4
    when: new.secrets_today > 25 and new.learned and new.path and operation == "read" and declared.job == ""
    severity: 9
    action: watch
    cooldown: 24h
    reasons: ["{actor.name} read {new.secrets_today} secrets today for the first time in 30 days"]
    references: [T1555.006]
    matches: [{operation: read, new: {secrets_today: 26, learned: true, path: true}}]
    ignores:
      - {operation: read, new: {secrets_today: 25, learned: true, path: true}}
      - {operation: read, new: {secrets_today: 26, path: true}}
      - {operation: read, new: {secrets_today: 26, learned: true}}
      - {operation: update, new: {secrets_today: 26, learned: true, path: true}}
      - {operation: read, new: {secrets_today: 26, learned: true, path: true}, declared: {job: nightly}}

  - name: new-certificate-role
    description: >
      An identity gets a certificate or an SSH signature for a role that it has never used. False positive: a release.
    row: D11
    when: >
      new.path and new.learned and mount_type in ["pki", "ssh"] and path matches "/(issue|sign|creds)/" and outcome != "denied"
      and declared.job == ""
    severity: 8
    action: watch
    cooldown: 24h
    reasons: ["{actor.name} uses {path} for the first time"]
    references: [T1649, T1021.004]
    matches: [{new: {path: true, learned: true}, mount_type: pki, path: pki/issue/web}, {new: {path: true, learned: true}, mount_type: ssh, path: ssh/sign/admin}]
    ignores:
      - {new: {learned: true}, mount_type: pki, path: pki/issue/web}
      - {new: {path: true}, mount_type: pki, path: pki/issue/web}
      - {new: {path: true, learned: true}, mount_type: kv, path: kv/issue/web}
      - {new: {path: true, learned: true}, mount_type: pki, path: pki/roles/web}
      - {new: {path: true, learned: true}, mount_type: pki, path: pki/issue/web, outcome: denied}
      - {new: {path: true, learned: true}, mount_type: pki, path: pki/issue/web, declared: {job: cert-manager}}

  - name: many-certificates
    description: A person gets many certificates or SSH signatures. Machines do so when they renew theirs.
    row: D11
    when: last_10m.issued >= 20 and actor.kind == "person" and declared.job == ""
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} got {last_10m.issued} certificates or SSH signatures within 10 minutes"]
    references: [T1649]
    matches: [{last_10m: {issued: 20}, actor: {kind: person}}]
    ignores:
      - {last_10m: {issued: 19}, actor: {kind: person}}
      - {last_10m: {issued: 20}, actor: {kind: machine}}
      - {last_10m: {issued: 20}, actor: {kind: person}, declared: {job: migration}}

  - name: first-plaintext-key
    description: >
      An identity gets a plaintext data key for the first time. False positive: a release.
    row: D8
    when: new.path and new.learned and mount_type == "transit" and path contains "/datakey/plaintext/" and outcome != "denied" and declared.job == ""
    severity: 8
    action: watch
    cooldown: 24h
    reasons: ["{actor.name} got a plaintext data key from {path} for the first time"]
    references: [T1552.004]
    matches: [{new: {path: true, learned: true}, mount_type: transit, path: transit/datakey/plaintext/k}]
    ignores:
      - {new: {learned: true}, mount_type: transit, path: transit/datakey/plaintext/k}
      - {new: {path: true}, mount_type: transit, path: transit/datakey/plaintext/k}
      - {new: {path: true, learned: true}, mount_type: kv, path: kv/datakey/plaintext/k}
      - {new: {path: true, learned: true}, mount_type: transit, path: transit/datakey/wrapped/k}
      - {new: {path: true, learned: true}, mount_type: transit, path: transit/datakey/plaintext/k, outcome: denied}
      - {new: {path: true, learned: true}, mount_type: transit, path: transit/datakey/plaintext/k, declared: {job: backup}}

  - name: worm
    description: >
      A machine reads secrets in many mounts within a minute. False positive: an inventory tool.
    row: L2
    when: actor.kind == "machine" and last_1m.mounts >= 5 and last_1m.read_paths >= 10 and declared.job == ""
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} used {last_1m.mounts} mounts within a minute"]
    matches: [{actor: {kind: machine}, last_1m: {mounts: 5, read_paths: 10}}]
    ignores:
      - {actor: {kind: person}, last_1m: {mounts: 5, read_paths: 10}}
      - {actor: {kind: machine}, last_1m: {mounts: 4, read_paths: 10}}
      - {actor: {kind: machine}, last_1m: {mounts: 5, read_paths: 9}}
      - {actor: {kind: machine}, last_1m: {mounts: 5, read_paths: 10}, declared: {job: inventory}}

  - name: machine-in-other-hands
    description: >
      The identity of a machine with a baseline is used interactively from a new network outside the known networks. It tries many
      forbidden paths, or creates credentials that outlive the token. With orphan tokens an attacker could spread a sweep below every
      threshold.
    when: >
      outside and new.network_3d and any(signals, .rule == "machine-by-hand-elsewhere" and .age <= duration("1h"))
      and any(signals, (.row in ["C9", "C10"] and .done or .row == "D3") and .age == duration("0s"))
    severity: 13
    action: revoke
    cooldown: 10m
    reasons: ["the machine identity {actor.name} was used interactively from {address}, outside the known networks, to probe paths or create credentials"]
    references: [T1078.004]
    matches:
      - {outside: true, new: {network_3d: true}, signals: [{rule: machine-by-hand-elsewhere, age: 1h}, {row: C10, done: true}]}
      - {outside: true, new: {network_3d: true}, signals: [{rule: machine-by-hand-elsewhere}, {row: D3}]}
    ignores:
      - {new: {network_3d: true}, signals: [{rule: machine-by-hand-elsewhere}, {row: D3}]}
      - {outside: true, signals: [{rule: machine-by-hand-elsewhere}, {row: D3}]}
      - {outside: true, new: {network_3d: true}, signals: [{rule: machine-outside}, {row: D3}]}
      - {outside: true, new: {network_3d: true}, signals: [{rule: machine-by-hand-elsewhere, age: 61m}, {row: D3}]}
      - {outside: true, new: {network_3d: true}, signals: [{rule: machine-by-hand-elsewhere}, {row: C10}]}
      - {outside: true, new: {network_3d: true}, signals: [{rule: machine-by-hand-elsewhere}, {row: D3, age: 1m}]}

  - name: patient-thief
    description: >
      A machine's token alternated between two networks within the last day, and now reads new secrets from outside, at any rate.
    when: >
      any(signals, .row == "F4") and outside and actor.kind == "machine" and operation == "read" and new.path
      and last_1h.read_paths > max(5, usual.hourly) and declared.job == ""
    severity: 13
    action: revoke
    cooldown: 10m
    reasons: ["the token of {actor.name} is used from two networks, and reads new secrets from {address}, outside the known networks"]
    references: [T1555.006]
    matches:
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}}
    ignores:
      - {signals: [{family: F, row: F8, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: false, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: person}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: update, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: false}, last_1h: {read_paths: 6}, actor: {kind: machine}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 5}, actor: {kind: machine}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, usual: {hourly: 6}, last_1h: {read_paths: 6}, actor: {kind: machine}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine}, declared: {job: export}}

  - name: patient-thief-in-batches
    description: Like patient-thief, for a token that cannot be revoked.
    when: >
      any(signals, .row == "F4") and outside and actor.kind == "machine" and operation == "read" and new.path
      and last_1h.read_paths > max(5, usual.hourly) and declared.job == "" and actor.batch and actor.entity != ""
    severity: 14
    action: disable
    for: 24h
    cooldown: 10m
    reasons: ["the batch token of {actor.name} is used from two networks, and reads new secrets from {address}, outside the known networks"]
    references: [T1555.006]
    matches:
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: true, entity: e-1}}
    ignores:
      - {signals: [{family: F, row: F8, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: true, entity: e-1}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: false, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: true, entity: e-1}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: person, batch: true, entity: e-1}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: update, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: true, entity: e-1}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: false}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: true, entity: e-1}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 5}, actor: {kind: machine, batch: true, entity: e-1}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, usual: {hourly: 6}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: true, entity: e-1}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: true, entity: e-1}, declared: {job: export}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: false, entity: e-1}}
      - {signals: [{family: F, row: F4, severity: 12}], outside: true, operation: read, new: {path: true}, last_1h: {read_paths: 6}, actor: {kind: machine, batch: true, entity: ""}}

  # ---- Last released in 0.2.0. Those that respond judge a session here, where they judged an actor ----------------
  - name: sweep-in-ceremony
    description: >
      An identity reads many different secrets during an allowlisted ceremony. False positive: the ceremony includes a check of the
      secrets.
    when: declared.ceremony and operation == "read" and mount_type == "kv" and last_5m.read_paths > max(20, 3 * usual.read_paths) and declared.job == ""
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} read {last_5m.read_paths} different paths within 5 minutes, which a ceremony does not explain"]
    references: [T1555.006]
    matches: [{declared: {ceremony: true}, operation: read, mount_type: kv, last_5m: {read_paths: 21}}]
    ignores:
      - {operation: read, mount_type: kv, last_5m: {read_paths: 21}}
      - {declared: {ceremony: true}, operation: read, mount_type: kv, last_5m: {read_paths: 20}}
      - {declared: {ceremony: true}, operation: read, mount_type: system, last_5m: {read_paths: 21}}
      - {declared: {ceremony: true, job: nightly}, operation: read, mount_type: kv, last_5m: {read_paths: 21}}

  - name: other-hands
    description: >
      A machine appears on a new network, or a token is replayed. False positive: the first service that moves.
    when: 'baseline.hands >= (baseline.machine ? 2 : 3) and not baseline.repeats and declared.job == ""'
    severity: 12
    action: notify
    implies: other-hands
    cooldown: 24h
    reasons: ["a credential of {actor.name} may be compromised. {baseline.why}"]
    references: [T1078]
    matches: [{baseline: {hands: 2, machine: true}}, {baseline: {hands: 3}}]
    ignores: [{baseline: {hands: 2}}, {baseline: {hands: 3, repeats: true}}, {baseline: {hands: 3}, declared: {job: ci}}]

  - name: unusual-deed
    description: >
      An identity reads, gains or hides far more than usual. False positive: a new task or a migration.
    when: (baseline.deed >= 2 or baseline.deed == 1 and baseline.hands >= 2) and not baseline.repeats and declared.job == "" and not declared.ceremony
    severity: 12
    action: notify
    cooldown: 24h
    reasons: ["anomalous activity by {actor.name}. {baseline.why}"]
    references: [T1555.006]
    matches: [{baseline: {deed: 2}}, {baseline: {deed: 1, hands: 2}}]
    ignores:
      - {baseline: {deed: 1, hands: 1}}
      - {baseline: {deed: 2, repeats: true}}
      - {baseline: {deed: 2}, declared: {job: ci}}
      - {baseline: {deed: 2}, declared: {ceremony: true}}
      - {baseline: {hands: 2}}

  - name: strong-deed
    description: >
      The signal that the rule theft looks for. Its severity is too low for any other rule, so that learned behaviour never contributes to
      a seal.
    family: D
    when: baseline.deed >= 2
    severity: 5
    action: record
    reasons: ["{baseline.why}"]
    matches: [{baseline: {deed: 2}}]
    ignores: [{baseline: {deed: 1}}]

  - name: token-in-two-networks
    description: >
      One token alternates between two networks. False positive: a proxy that hides its clients.
    row: F4
    when: pattern.two_networks
    severity: 12
    action: notify
    implies: other-hands
    cooldown: 1h
    reasons: ["the token of {actor.name} alternates between two networks, most recently {address}"]
    references: [T1550.001]
    matches: [{pattern: {two_networks: true}}]
    ignores: [{pattern: {two_networks: false}}]

  - name: machine-outside
    description: >
      A root token is used outside the known networks. Or a machine's token is, and was first seen on that network less than three days
      ago. False positive: a network is missing from the configuration.
    row: F8
    when: outside and (actor.kind == "root" or actor.kind == "machine" and new.network_3d) and declared.job == ""
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} ({actor.kind}) connected from {address}, outside the known networks"]
    references: [T1078.004]
    matches: [{outside: true, actor: {kind: machine}, new: {network_3d: true}}, {outside: true, actor: {kind: root}}]
    ignores:
      - {outside: true, actor: {kind: person}, new: {network_3d: true}}
      - {outside: true, actor: {kind: machine}}
      - {actor: {kind: machine}, new: {network_3d: true}}
      - {outside: true, actor: {kind: machine}, new: {network_3d: true}, declared: {job: ci}}

  - name: ownerless-token-outside
    description: >
      A token without an entity, more than an hour old, appears on a new network outside the known networks. False positive: it was handed
      to a partner.
    row: F8
    when: outside and new.network_3d and actor.kind == "" and actor.entity == "" and actor.age > duration("1h")
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["the token {actor.name} has no entity, and was used from {address}, outside the known networks"]
    references: [T1550.001]
    matches: [{outside: true, new: {network_3d: true}, actor: {age: 2h}}]
    ignores:
      - {new: {network_3d: true}, actor: {age: 2h}}
      - {outside: true, actor: {age: 2h}}
      - {outside: true, new: {network_3d: true}, actor: {age: 1h}}
      - {outside: true, new: {network_3d: true}, actor: {age: 2h, entity: e-1}}
      - {outside: true, new: {network_3d: true}, actor: {age: 2h, kind: root}}

  - name: administration-outside
    description: >
      A user changes Vault's configuration from a recently seen network outside the known networks. False positive: travel.
    row: F8
    when: outside and new.network_3d and actor.kind == "person" and administers and outcome != "denied"
    severity: 9
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} changed {path} from {address}, outside the known networks"]
    references: [T1078.004]
    matches: [{outside: true, new: {network_3d: true}, actor: {kind: person}, administers: true}]
    ignores:
      - {outside: true, actor: {kind: person}, administers: true}
      - {new: {network_3d: true}, actor: {kind: person}, administers: true}
      - {outside: true, new: {network_3d: true}, actor: {kind: machine}, administers: true}
      - {outside: true, new: {network_3d: true}, actor: {kind: person}}
      - {outside: true, new: {network_3d: true}, actor: {kind: person}, administers: true, outcome: denied}

  - name: many-failed-logins
    description: >
      Password guessing. False positive: an application with an old password.
    row: F1
    when: login and last_5m.failed_logins >= 5
    severity: 9
    action: watch
    cooldown: 1h
    reasons: ["{last_5m.failed_logins} logins from {address} failed within 5 minutes"]
    references: [T1110.001]
    matches: [{login: true, last_5m: {failed_logins: 5}}]
    ignores: [{login: true, last_5m: {failed_logins: 4}}, {last_5m: {failed_logins: 5}}]

  - name: many-names
    description: >
      One address tries many login names. False positive: a proxy that hides its clients.
    row: F2
    when: login and last_1h.names >= 10 and last_1h.failed_logins >= 10
    severity: 11
    action: notify
    cooldown: 1h
    reasons: ["{last_1h.names} login names tried from {address} within an hour"]
    references: [T1110.003, T1087]
    matches: [{login: true, last_1h: {names: 10, failed_logins: 10}}]
    ignores:
      - {login: true, last_1h: {names: 9, failed_logins: 10}}
      - {login: true, last_1h: {names: 10, failed_logins: 9}}
      - {last_1h: {names: 10, failed_logins: 10}}

  - name: guessed-password
    description: >
      A login succeeds after at least five failed ones. False positive: a user mistypes a password many times.
    row: F3
    when: pattern.guessed
    severity: 12
    action: notify
    implies: other-hands
    cooldown: 1h
    reasons: ["{actor.name} logged in from {address} after many failures"]
    references: [T1078]
    matches: [{pattern: {guessed: true}}]
    ignores: [{pattern: {guessed: false}}]

  - name: sleeping-token
    description: >
      A dormant token is used again. False positive: a quarterly job.
    row: F7
    when: pattern.woke and declared.job == ""
    severity: 8 # with a sweep it is told: a quarterly job does the same
    action: watch
    cooldown: 24h
    reasons: ["the token of {actor.name} was used after weeks of inactivity"]
    references: [T1550.001]
    matches: [{pattern: {woke: true}}]
    ignores: [{pattern: {woke: false}}, {pattern: {woke: true}, declared: {job: quarterly}}]

  - name: new-entity
    description: >
      An identity logs in for the first time, with an auth method for machines. False positive: a new service.
    row: F9
    when: login and operation != "read" and entity_created and mount_type in ["cert", "aws", "approle", "jwt"] and declared.job == ""
    severity: 8 # with a sweep it is told: a service that starts for the first time does the same
    action: watch
    cooldown: 24h
    reasons: ["{actor.name} logs in for the first time, through {mount}"]
    references: [T1078]
    matches: [{login: true, entity_created: true, mount_type: approle}]
    ignores:
      - {login: true, operation: read, entity_created: true, mount_type: jwt} # a person, by OIDC
      - {login: true, mount_type: approle}
      - {entity_created: true, mount_type: approle}
      - {login: true, entity_created: true, mount_type: userpass}
      - {login: true, entity_created: true, mount_type: approle, declared: {job: ci}}

  - name: sweep
    description: >
      An identity reads many different secrets, three times as many as on an ordinary day. The threshold is lower if a machine's token
      alternates between two networks. False positive: a job that is not allowlisted.
    row: D1
    when: >
      operation == "read" and declared.job == ""
      and (last_5m.read_paths > max(20, 3 * usual.read_paths) or last_1h.read_paths > max(40, 3 * usual.hourly)
      or pattern.two_networks and actor.kind == "machine" and last_1h.read_paths > max(10, 2 * usual.hourly)) and not baseline.covers
    severity: 11
    action: watch
    cooldown: 10m
    reasons: ["{actor.name} read {last_5m.read_paths} different paths within 5 minutes, {last_1h.read_paths} within an hour"]
    references: [T1555.006]
    matches:
      - {operation: read, last_5m: {read_paths: 21}}
      - {operation: read, last_5m: {read_paths: 31}, usual: {read_paths: 10}}
      - {operation: read, last_1h: {read_paths: 41}}
      - {operation: read, last_1h: {read_paths: 11}, pattern: {two_networks: true}, actor: {kind: machine}}
    ignores:
      - {operation: read, last_1h: {read_paths: 60}, usual: {hourly: 20}}
      - {operation: read, last_1h: {read_paths: 12}, usual: {hourly: 6}, pattern: {two_networks: true}, actor: {kind: machine}}
      - {operation: read, last_1h: {read_paths: 11}, pattern: {two_networks: true}, actor: {kind: person}}
      - {operation: read, last_1h: {read_paths: 11}, actor: {kind: machine}}
      - {operation: read, last_5m: {read_paths: 20}}
      - {operation: read, last_5m: {read_paths: 30}, usual: {read_paths: 10}}
      - {operation: update, last_5m: {read_paths: 21}}
      - {operation: read, last_5m: {read_paths: 21}, declared: {job: nightly}}
      - {operation: read, last_5m: {read_paths: 21}, baseline: {covers: true}}

  - name: list-then-read
    description: >
      An identity lists the folders of a mount, and reads most of the secrets in them. False positive: a migration tool, or the first
      nights of a backup that is not allowlisted.
    row: D2
    when: pattern.list_then_read and declared.job == "" and not baseline.covers and (actor.kind != "machine" or network != "" or outside)
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} lists {mount} and reads most of what is there"]
    references: [T1119]
    matches:
      - {pattern: {list_then_read: true}}
      - {pattern: {list_then_read: true}, actor: {kind: machine}, network: pods}
      - {pattern: {list_then_read: true}, actor: {kind: machine}, outside: true}
    ignores:
      - {pattern: {list_then_read: true}, actor: {kind: machine}}
      - {pattern: {list_then_read: false}}
      - {pattern: {list_then_read: true}, declared: {job: nightly}}
      - {pattern: {list_then_read: true}, baseline: {covers: true}}

  - name: many-refusals
    description: An identity is denied on many different paths. A misconfigured application tries only one.
    row: D3
    when: outcome == "denied" and last_5m.denied_paths >= 10
    severity: 10
    action: watch
    cooldown: 10m
    reasons: ["Vault denied {actor.name} {last_5m.denied_paths} different paths within 5 minutes"]
    references: [T1526]
    matches: [{outcome: denied, last_5m: {denied_paths: 10}}]
    ignores: [{outcome: denied, last_5m: {denied_paths: 9}}, {outcome: done, last_5m: {denied_paths: 10}}]

  - name: many-roles
    description: >
      An identity gets credentials for many roles. False positive: an application in a crash loop.
    row: D6
    when: last_10m.roles >= 3 and declared.job == "" and not baseline.covers
    severity: 11
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} got credentials for {last_10m.roles} roles within 10 minutes"]
    references: [T1078.004]
    matches: [{last_10m: {roles: 3}}]
    ignores:
      - {last_10m: {roles: 2}}
      - {last_10m: {roles: 3}, declared: {job: terraform}}
      - {last_10m: {roles: 3}, baseline: {covers: true}}

  - name: bulk-decryption
    description: >
      An identity decrypts many more items than on an ordinary day. False positive: a batch job that is not allowlisted.
    row: D9
    when: last_5m.decrypted > max(500, 5 * usual.decrypted) and declared.job == "" and not baseline.covers
    severity: 11
    action: watch
    cooldown: 10m
    reasons: ["{actor.name} decrypted {last_5m.decrypted} items within 5 minutes"]
    references: [T1213]
    matches: [{last_5m: {decrypted: 501}}, {last_5m: {decrypted: 1001}, usual: {decrypted: 200}}]
    ignores:
      - {last_5m: {decrypted: 500}}
      - {last_5m: {decrypted: 1000}, usual: {decrypted: 200}}
      - {last_5m: {decrypted: 501}, declared: {job: nightly}}
      - {last_5m: {decrypted: 501}, baseline: {covers: true}}

  - name: mass-destruction
    description: >
      An identity deletes or destroys many secrets. False positive: a clean-up.
    row: E1
    when: mount_type == "kv" and last_10m.deleted_paths >= 10 and declared.job == "" and not baseline.covers
    severity: 13
    action: notify
    cooldown: 10m
    reasons: ["{actor.name} deleted {last_10m.deleted_paths} different paths within 10 minutes"]
    references: [T1485]
    matches: [{mount_type: kv, last_10m: {deleted_paths: 10}}]
    ignores:
      - {mount_type: kv, last_10m: {deleted_paths: 9}}
      - {mount_type: pki, last_10m: {deleted_paths: 10}}
      - {mount_type: kv, last_10m: {deleted_paths: 10}, declared: {job: cleaner}}
      - {mount_type: kv, last_10m: {deleted_paths: 10}, baseline: {covers: true}}

  - name: wave-of-writes
    description: >
      An identity overwrites many secrets. False positive: a rotation.
    row: E4
    when: mount_type == "kv" and last_10m.written_paths >= 20 and declared.job == "" and not baseline.covers
    severity: 11
    action: watch
    cooldown: 10m
    reasons: ["{actor.name} wrote {last_10m.written_paths} different paths within 10 minutes"]
    references: [T1565.001]
    matches: [{mount_type: kv, last_10m: {written_paths: 20}}]
    ignores:
      - {mount_type: kv, last_10m: {written_paths: 19}}
      - {mount_type: identity, last_10m: {written_paths: 20}}
      - {mount_type: kv, last_10m: {written_paths: 20}, declared: {job: rotation}}
      - {mount_type: kv, last_10m: {written_paths: 20}, baseline: {covers: true}}

  - name: unusual-wave-of-writes
    description: >
      A user, or a machine with a baseline, overwrites many secrets, and has not used this one before. False positive: a first rotation.
    row: E4
    when: >
      last_10m.written_paths >= 20 and mount_type == "kv" and operation in ["update", "patch"] and new.path
      and (new.learned or actor.kind == "person") and declared.job == "" and not baseline.covers
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} wrote {last_10m.written_paths} different paths within 10 minutes, and does not usually do that"]
    references: [T1565.001]
    matches: [{mount_type: kv, operation: update, last_10m: {written_paths: 20}, new: {path: true, learned: true}}]
    ignores:
      - {mount_type: kv, operation: update, last_10m: {written_paths: 19}, new: {path: true, learned: true}}
      - {mount_type: pki, operation: update, last_10m: {written_paths: 20}, new: {path: true, learned: true}}
      - {mount_type: kv, operation: create, last_10m: {written_paths: 20}, new: {path: true, learned: true}}
      - {mount_type: kv, operation: update, last_10m: {written_paths: 20}, new: {learned: true}}
      - {mount_type: kv, operation: update, last_10m: {written_paths: 20}, new: {path: true}}
      - {mount_type: kv, operation: update, last_10m: {written_paths: 20}, new: {path: true, learned: true}, declared: {job: rotation}}
      - {mount_type: kv, operation: update, last_10m: {written_paths: 20}, new: {path: true, learned: true}, baseline: {covers: true}}

  - name: stolen-credential
    description: >
      One session shows a sign of a stolen credential, and does something severe. The owner and other instances of a service have their
      own sessions. Users travel, so what they did more than an hour ago does not count.
    when: >
      any(session.signals, .family == "F" and .severity >= 9 and not (at_home and .row in ["F4", "F5", "F8"]))
      and any(session.signals, .family != "F" and .severity >= 11 and (actor.kind != "person" or .age <= duration("1h"))) and not actor.anonymous
      and not declared.responder
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["a credential of {actor.name} appears to be compromised"]
    references: [T1078]
    matches:
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11, age: 10h}]}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11, age: 1h}]}, actor: {kind: person}}
    ignores:
      - {signals: [{family: F, severity: 9}, {family: D, severity: 11}], session: {signals: [{family: F, severity: 9}]}}
      - {session: {signals: [{family: F, severity: 9}, {family: E, severity: 13, age: 61m}]}, actor: {kind: person}}
      - {session: {signals: [{family: F, severity: 12, row: F4}, {family: D, severity: 11}]}, at_home: true}
      - {session: {signals: [{family: F, severity: 8}, {family: D, severity: 11}]}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 10}]}}
      - {session: {signals: [{family: A, severity: 9}, {family: D, severity: 11}]}}
      - {session: {signals: [{family: F, severity: 9}, {family: F, severity: 11}]}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}]}, actor: {anonymous: true}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}]}, declared: {responder: true}}

  - name: returns-after-revocation
    description: >
      Like stolen-credential, where revoking the token does not help: the attacker holds the login credential, or a batch token from a
      login. The victim is not disabled for a token created with a stolen token, or for a new login with one of a role's several secret
      IDs.
    when: >
      any(session.signals, .family == "F" and .severity >= 9 and not (at_home and .row in ["F4", "F5", "F8"]))
      and any(session.signals, .family != "F" and .severity >= 11 and (actor.kind != "person" or .age <= duration("1h"))) and not actor.anonymous
      and actor.entity != "" and not declared.responder
      and (actor.batch and not session.derived or session.returned or any(session.signals, .row in ["F3", "C8"]))
    severity: 14
    action: disable
    for: 24h
    cooldown: 10m
    reasons: ["the token or login of {actor.name} appears to be stolen. Revocation is not enough: the attacker can log in again, or the token cannot be revoked"]
    references: [T1078]
    matches:
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}]}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}], returned: true}, actor: {entity: e-1}}
      - {session: {signals: [{family: F, severity: 12, row: F3}, {family: D, severity: 11, age: 1h}]}, actor: {entity: e-1, kind: person}}
    ignores:
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}], derived: true}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}]}, pattern: {reminted: true}, actor: {entity: e-1}}
      - {session: {signals: [{family: F, severity: 12, row: F3}, {family: E, severity: 13, age: 61m}]}, actor: {entity: e-1, kind: person}}
      - {session: {signals: [{family: F, severity: 12, row: F4}, {family: D, severity: 11}], returned: true}, actor: {entity: e-1}, at_home: true}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}]}, actor: {entity: e-1}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}]}, actor: {batch: true}}
      - {session: {signals: [{family: F, severity: 8}, {family: D, severity: 11}]}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 10}]}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{family: A, severity: 9}, {family: D, severity: 11}]}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{family: F, severity: 9}, {family: F, severity: 11}]}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}]}, actor: {entity: e-1, batch: true, anonymous: true}}
      - {session: {signals: [{family: F, severity: 9}, {family: D, severity: 11}]}, actor: {entity: e-1, batch: true}, declared: {responder: true}}

  - name: second-holder
    description: >
      A token alternates between two networks. On a new network outside the known networks it searches for secrets, or creates credentials
      that outlive it. Responders are not exempt.
    when: >
      session.pattern.two_networks and outside and new.network_3d
      and any(session.signals, .row in ["C9", "C10", "D1", "D2", "D3"] and .age <= duration("10m"))
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["the token of {actor.name} has a second holder at {address}, outside the known networks"]
    references: [T1550.001]
    matches: [{session: {signals: [{row: C10, age: 10m}], pattern: {two_networks: true}}, outside: true, new: {network_3d: true}}]
    ignores:
      - {session: {signals: [{row: C10}]}, pattern: {two_networks: true}, outside: true, new: {network_3d: true}}
      - {session: {signals: [{row: C10}]}, outside: true, new: {network_3d: true}}
      - {session: {signals: [{row: C10}], pattern: {two_networks: true}}, new: {network_3d: true}}
      - {session: {signals: [{row: C10}], pattern: {two_networks: true}}, outside: true}
      - {session: {signals: [{row: C1}], pattern: {two_networks: true}}, outside: true, new: {network_3d: true}}
      - {session: {signals: [{row: C10, age: 11m}], pattern: {two_networks: true}}, outside: true, new: {network_3d: true}}

  - name: theft
    description: >
      One session shows strong signs of both a compromised credential and anomalous activity. For a user on a new network, extreme
      activity is enough.
    when: >
      any(session.signals, .rule == "strong-deed" and .age == duration("0s")) and not declared.responder
      and (session.baseline.hands >= 2 and session.baseline.deed >= 2
      or session.baseline.new_place and session.baseline.deed >= 3 and not session.baseline.machine)
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["a credential of {actor.name} is compromised. {baseline.why}"]
    references: [T1078, T1555.006]
    matches:
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 2, deed: 2}}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 1, new_place: true, deed: 3}}}
    ignores:
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 4, deed: 1}}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 1, deed: 3}}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 1, new_place: true, deed: 2}}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 1, new_place: true, deed: 3, machine: true}}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 2, deed: 2}}, declared: {responder: true}}
      - {session: {signals: [{rule: strong-deed, age: 1m}], baseline: {hands: 2, deed: 2}}}
      - {session: {signals: [{rule: sweep}], baseline: {hands: 2, deed: 2}}}

  - name: theft-goes-on
    description: >
      Like theft, where revoking the token does not help: the attacker has logged in again, or holds a batch token from a login.
    when: >
      any(session.signals, .rule == "strong-deed" and .age == duration("0s")) and not declared.responder
      and session.baseline.hands >= 2 and actor.entity != "" and (actor.batch and not session.derived or session.returned)
    severity: 14
    action: disable
    implies: other-hands
    for: 24h
    cooldown: 10m
    reasons: ["a credential of {actor.name} is compromised, and revoking the token does not stop the attacker. {baseline.why}"]
    references: [T1078, T1555.006]
    matches:
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 2}}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{rule: strong-deed}], returned: true, baseline: {hands: 2}}, actor: {entity: e-1}}
    ignores:
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 2}, derived: true}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 2}}, pattern: {reminted: true}, actor: {entity: e-1}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 2}}, actor: {entity: e-1}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 2}}, actor: {batch: true}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 1}}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{rule: strong-deed}], baseline: {hands: 2}}, actor: {entity: e-1, batch: true}, declared: {responder: true}}
      - {session: {signals: [{rule: strong-deed, age: 1m}], baseline: {hands: 2}}, actor: {entity: e-1, batch: true}}
      - {session: {signals: [{rule: sweep}], baseline: {hands: 2}}, actor: {entity: e-1, batch: true}}

  - name: two-signals
    description: Two signals of different families about one actor. A new service that fetches its credentials is not meant.
    when: len(families) >= 2 and not baseline.routine and any(signals, .severity >= 8 and .rule not in ["new-entity", "many-roles"])
    severity: 12
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} shows signs of {signs}"]
    matches: [{signals: [{family: A, severity: 8}, {family: D, severity: 8}]}]
    ignores:
      - {signals: [{family: A, severity: 8}, {family: A, severity: 8}]}
      - {signals: [{family: A, severity: 8}, {family: D, severity: 7}]}
      - {signals: [{rule: new-entity, family: F, severity: 8}, {rule: many-roles, family: D, severity: 11}, {family: D, severity: 5}]}
      - {signals: [{family: A, severity: 8}, {family: D, severity: 8}], baseline: {routine: true}}

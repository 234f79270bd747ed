# Former default rules, frozen as they were last released. One of them is loaded when a rule of yours refers to it, or
# when an armed site has accepted it and has not yet accepted its replacement. See docs/rules.md.
rules:
  # ---- Last released in 0.1.0 -------------------------------------------------------------------------------------
  - name: person-outside
    description: A person comes from a new network outside the declared ones. Innocent when somebody travels, so it only adds to other signals.
    row: F8
    when: outside and new.network and new.learned and actor.kind == "person"
    severity: 8
    action: record
    reasons: ["{actor.name} comes from {address} for the first time, outside the declared networks"]
    references: [T1078.004]
    matches: [{outside: true, new: {network: true, learned: true}, actor: {kind: person}}]
    ignores:
      - {new: {network: true, learned: true}, actor: {kind: person}}
      - {outside: true, new: {learned: true}, actor: {kind: person}}
      - {outside: true, new: {network: true}, actor: {kind: person}}
      - {outside: true, new: {network: true, learned: true}, actor: {kind: machine}}

  - name: machine-by-hand
    description: Somebody uses a machine's token with a tool for people, for the first time. Innocent while somebody looks for a fault.
    row: F8
    when: new.client and actor.kind == "machine" and lower(user_agent) matches "^(curl|wget|mozilla|insomnia|postmanruntime)\\b" and declared.job == ""
    severity: 8
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} is a machine, but somebody uses its token with {user_agent}"]
    references: [T1078.004]
    matches: [{actor: {kind: machine}, user_agent: curl/8.5.0, new: {client: true}}, {actor: {kind: machine}, user_agent: Mozilla/5.0 (X11), new: {client: true}}]
    ignores:
      - {actor: {kind: machine}, user_agent: curl/8.5.0}
      - {actor: {kind: machine}, user_agent: Go-http-client/2.0, new: {client: true}}
      - {actor: {kind: person}, user_agent: curl/8.5.0, new: {client: true}}
      - {actor: {kind: machine}, user_agent: curl/8.5.0, new: {client: true}, declared: {job: nightly}}

  - name: machine-by-hand-elsewhere
    description: As machine-by-hand, for a machine that the daemon knows well, and from a network that is new to it, too.
    row: F8
    when: >
      new.client and new.network and new.learned and actor.kind == "machine" and declared.job == ""
      and lower(user_agent) matches "^(curl|wget|mozilla|insomnia|postmanruntime)\\b"
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} is a machine, but somebody at {address}, in a new network, uses its identity with {user_agent}"]
    references: [T1078.004]
    matches: [{actor: {kind: machine}, user_agent: curl/8, new: {client: true, network: true, learned: true}}]
    ignores:
      - {actor: {kind: machine}, user_agent: curl/8, new: {client: true, learned: true}}
      - {actor: {kind: machine}, user_agent: curl/8, new: {client: true, network: true}}
      - {actor: {kind: machine}, user_agent: Go-http-client/2.0, new: {client: true, network: true, learned: true}}

  - name: new-secrets-from-outside
    description: >
      A machine reads secrets that it has never read, from outside the declared networks, and more of them than usual. A thief with a
      token of his own does that, however slowly. Innocent where a network was forgotten, and the machine has just been changed.
    row: D4
    when: >
      operation == "read" and outside and actor.kind == "machine" and new.path and last_1h.read_paths > max(5, usual.hourly)
      and declared.job == ""
    severity: 9
    action: watch
    cooldown: 10m
    reasons: ["{actor.name} reads {path} for the first time, from {address}, outside the declared networks"]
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
      Somebody whom the daemon knows well reads more than 25 secrets in a day that he has not read for a month, however slowly. Innocent for
      a new task, so the severity is too low for a revocation.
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
    description: Somebody gets a certificate or an SSH signature for a role that he never used. Innocent after a release.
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
    description: Somebody gets a data key in clear for the first time. Innocent after a release.
    row: D8
    when: new.path and new.learned and mount_type == "transit" and path contains "/datakey/plaintext/" and outcome != "denied" and declared.job == ""
    severity: 8
    action: watch
    cooldown: 24h
    reasons: ["{actor.name} gets data keys in clear from {path}, for the first time"]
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
    description: A machine reads secrets in many mounts within a minute. Innocent for a tool that makes an inventory.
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
      Somebody uses the identity of a well-known machine by hand, from a new network outside the declared ones. He tries many paths that it
      may not use, or makes credentials that outlive the token. With orphan tokens he could spread a sweep so that no count sees it.
    when: >
      outside and new.network_3d and any(signals, .rule == "machine-by-hand-elsewhere" and .age <= duration("1h"))
      and any(signals, (.row in ["C9", "C10"] and .done or .row == "D3") and .age == duration("0s"))
    severity: 13
    action: revoke
    cooldown: 10m
    reasons: ["somebody at {address}, outside the declared networks, uses the identity of the machine {actor.name} by hand, and searches or makes credentials"]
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
    description: Somebody used a machine's token from two networks in turn within the last day, and now reads new secrets from outside, even slowly.
    when: >
      any(signals, .row == "F4") and outside and actor.kind == "machine" and operation == "read" and new.path
      and last_1h.read_paths > max(5, usual.hourly) and declared.job == ""
    severity: 13
    action: revoke
    cooldown: 10m
    reasons: ["the token of {actor.name} is used from two networks, and the holder at {address}, outside the declared networks, reads secrets that it never read"]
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
    description: As patient-thief, with a token that cannot be revoked.
    when: >
      any(signals, .row == "F4") and outside and actor.kind == "machine" and operation == "read" and new.path
      and last_1h.read_paths > max(5, usual.hourly) and declared.job == "" and actor.batch and actor.entity != ""
    severity: 14
    action: disable
    for: 24h
    cooldown: 10m
    reasons: ["the batch token of {actor.name} is used from two networks, and the holder at {address}, outside the declared networks, reads secrets that it never read"]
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
    description: Somebody reads many different secrets during a declared ceremony. Innocent if the ceremony includes a check of the secrets.
    when: declared.ceremony and operation == "read" and mount_type == "kv" and last_5m.read_paths > max(20, 3 * usual.read_paths) and declared.job == ""
    severity: 13
    action: notify
    cooldown: 1h
    reasons: ["{actor.name} read {last_5m.read_paths} different paths within 5 minutes, and a ceremony is no reason for that"]
    references: [T1555.006]
    matches: [{declared: {ceremony: true}, operation: read, mount_type: kv, last_5m: {read_paths: 21}}]
    ignores:
      - {operation: read, mount_type: kv, last_5m: {read_paths: 21}}
      - {declared: {ceremony: true}, operation: read, mount_type: kv, last_5m: {read_paths: 20}}
      - {declared: {ceremony: true}, operation: read, mount_type: system, last_5m: {read_paths: 21}}
      - {declared: {ceremony: true, job: nightly}, operation: read, mount_type: kv, last_5m: {read_paths: 21}}

  - name: other-hands
    description: A machine comes from a new place, or a token has left its holder. Innocent for the first service that moves.
    when: 'baseline.hands >= (baseline.machine ? 2 : 3) and not baseline.repeats and declared.job == ""'
    severity: 12
    action: notify
    implies: other-hands
    cooldown: 24h
    reasons: ["somebody else may have the credential of {actor.name}. {baseline.why}"]
    references: [T1078]
    matches: [{baseline: {hands: 2, machine: true}}, {baseline: {hands: 3}}]
    ignores: [{baseline: {hands: 2}}, {baseline: {hands: 3, repeats: true}}, {baseline: {hands: 3}, declared: {job: ci}}]

  - name: unusual-deed
    description: Somebody takes, gains or hides far more than is usual for them. Innocent for a new task or a migration.
    when: (baseline.deed >= 2 or baseline.deed == 1 and baseline.hands >= 2) and not baseline.repeats and declared.job == "" and not declared.ceremony
    severity: 12
    action: notify
    cooldown: 24h
    reasons: ["{actor.name} is out of its baseline. {baseline.why}"]
    references: [T1555.006]
    matches: [{baseline: {deed: 2}}, {baseline: {deed: 1, hands: 2}}]
    ignores:
      - {baseline: {deed: 1, hands: 1}}
      - {baseline: {deed: 2, repeats: true}}
      - {baseline: {deed: 2}, declared: {job: ci}}
      - {baseline: {deed: 2}, declared: {ceremony: true}}
      - {baseline: {hands: 2}}

  - name: strong-deed
    description: The signal that theft looks for. It is too low for any other rule, so that nothing learned adds to a seal.
    family: D
    when: baseline.deed >= 2
    severity: 5
    action: record
    reasons: ["{baseline.why}"]
    matches: [{baseline: {deed: 2}}]
    ignores: [{baseline: {deed: 1}}]

  - name: token-in-two-networks
    description: Somebody uses one token from two networks in turn. Innocent if a proxy hides the clients.
    row: F4
    when: pattern.two_networks
    severity: 12
    action: notify
    implies: other-hands
    cooldown: 1h
    reasons: ["the token of {actor.name} is used from two networks in turn, now from {address}"]
    references: [T1550.001]
    matches: [{pattern: {two_networks: true}}]
    ignores: [{pattern: {two_networks: false}}]

  - name: machine-outside
    description: >
      A root token comes from outside the declared networks. Or a machine's token does, and was first seen in that network less than three days ago.
      Innocent if the configuration lacks a network.
    row: F8
    when: outside and (actor.kind == "root" or actor.kind == "machine" and new.network_3d) and declared.job == ""
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} ({actor.kind}) comes from {address}, outside the declared networks"]
    references: [T1078.004]
    matches: [{outside: true, actor: {kind: machine}, new: {network_3d: true}}, {outside: true, actor: {kind: root}}]
    ignores:
      - {outside: true, actor: {kind: person}, new: {network_3d: true}}
      - {outside: true, actor: {kind: machine}}
      - {actor: {kind: machine}, new: {network_3d: true}}
      - {outside: true, actor: {kind: machine}, new: {network_3d: true}, declared: {job: ci}}

  - name: ownerless-token-outside
    description: >
      A token without an entity, made more than an hour ago, turns up in a new network outside the declared ones. Innocent if somebody has
      handed it to a partner.
    row: F8
    when: outside and new.network_3d and actor.kind == "" and actor.entity == "" and actor.age > duration("1h")
    severity: 10
    action: watch
    cooldown: 1h
    reasons: ["the token {actor.name} belongs to no entity and comes from {address}, outside the declared networks"]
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
      A person changes Vault's own settings from a network outside the declared ones, and has not come from there for long. Innocent when
      somebody travels.
    row: F8
    when: outside and new.network_3d and actor.kind == "person" and administers and outcome != "denied"
    severity: 9
    action: watch
    cooldown: 1h
    reasons: ["{actor.name} changes {path} from {address}, outside the declared networks"]
    references: [T1078.004]
    matches: [{outside: true, new: {network_3d: true}, actor: {kind: person}, administers: true}]
    ignores:
      - {outside: true, actor: {kind: person}, administers: true}
      - {new: {network_3d: true}, actor: {kind: person}, administers: true}
      - {outside: true, new: {network_3d: true}, actor: {kind: machine}, administers: true}
      - {outside: true, new: {network_3d: true}, actor: {kind: person}}
      - {outside: true, new: {network_3d: true}, actor: {kind: person}, administers: true, outcome: denied}

  - name: many-failed-logins
    description: Somebody guesses passwords. Innocent if an application has an old password.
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
    description: Somebody tries many names. Innocent behind a proxy that hides its clients.
    row: F2
    when: login and last_1h.names >= 10 and last_1h.failed_logins >= 10
    severity: 11
    action: notify
    cooldown: 1h
    reasons: ["somebody at {address} tried {last_1h.names} login names within an hour"]
    references: [T1110.003, T1087]
    matches: [{login: true, last_1h: {names: 10, failed_logins: 10}}]
    ignores:
      - {login: true, last_1h: {names: 9, failed_logins: 10}}
      - {login: true, last_1h: {names: 10, failed_logins: 9}}
      - {last_1h: {names: 10, failed_logins: 10}}

  - name: guessed-password
    description: A login succeeded after at least five had failed. Innocent if somebody mistyped a password many times.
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
    description: Somebody uses a token after a long time. Innocent for a quarterly job.
    row: F7
    when: pattern.woke and declared.job == ""
    severity: 8 # with a sweep it is told: a quarterly job does the same
    action: watch
    cooldown: 24h
    reasons: ["somebody uses the token of {actor.name}, which nobody had used for weeks"]
    references: [T1550.001]
    matches: [{pattern: {woke: true}}]
    ignores: [{pattern: {woke: false}}, {pattern: {woke: true}, declared: {job: quarterly}}]

  - name: new-entity
    description: Somebody logs in for the first time, with an auth method for machines. Innocent for a new service.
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
      Somebody reads many different secrets, and three times as many as on an ordinary day. Fewer will do where a machine's token is used
      from two networks by turns. Innocent when a job is not declared.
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
      Somebody lists the folders of a mount, and reads most of the secrets in them. Innocent for migration tools. Where nothing is declared, the
      first nights of a backup look the same.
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
    description: Somebody tries many paths that he may not use. An application with a fault tries only one.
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
    description: Somebody gets credentials for many roles. Innocent if an application crashes and starts again and again.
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
    description: Somebody lets Vault decrypt many more items than on an ordinary day. Innocent for a batch job that is not declared.
    row: D9
    when: last_5m.decrypted > max(500, 5 * usual.decrypted) and declared.job == "" and not baseline.covers
    severity: 11
    action: watch
    cooldown: 10m
    reasons: ["{actor.name} let Vault decrypt {last_5m.decrypted} items within 5 minutes"]
    references: [T1213]
    matches: [{last_5m: {decrypted: 501}}, {last_5m: {decrypted: 1001}, usual: {decrypted: 200}}]
    ignores:
      - {last_5m: {decrypted: 500}}
      - {last_5m: {decrypted: 1000}, usual: {decrypted: 200}}
      - {last_5m: {decrypted: 501}, declared: {job: nightly}}
      - {last_5m: {decrypted: 501}, baseline: {covers: true}}

  - name: mass-destruction
    description: Somebody deletes or destroys many secrets. Innocent for a clean-up.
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
    description: Somebody overwrites many secrets. Innocent for a rotation.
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
    description: A person, or a machine that the daemon knows well, overwrites many secrets, and has not used this one before. Innocent for a first rotation.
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
      One session shows a sign of a stolen credential, and does something serious. The owner and the other instances of a service have
      sessions of their own. People travel, so what they did more than an hour ago does not count.
    when: >
      any(session.signals, .family == "F" and .severity >= 9 and not (at_home and .row in ["F4", "F5", "F8"]))
      and any(session.signals, .family != "F" and .severity >= 11 and (actor.kind != "person" or .age <= duration("1h"))) and not actor.anonymous
      and not declared.responder
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["somebody else seems to use the credential of {actor.name}"]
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
      As stolen-credential, but revoking the token does not help: the attacker holds the login credential, or a batch token from a login.
      A token that was made with a stolen token is no reason to disable the victim, nor is a new login with one of a role's
      several secret ids.
    when: >
      any(session.signals, .family == "F" and .severity >= 9 and not (at_home and .row in ["F4", "F5", "F8"]))
      and any(session.signals, .family != "F" and .severity >= 11 and (actor.kind != "person" or .age <= duration("1h"))) and not actor.anonymous
      and actor.entity != "" and not declared.responder
      and (actor.batch and not session.derived or session.returned or any(session.signals, .row in ["F3", "C8"]))
    severity: 14
    action: disable
    for: 24h
    cooldown: 10m
    reasons: ["somebody seems to have stolen the token or the login of {actor.name}. To revoke the token is not enough: the thief can log in again, or the token cannot be revoked"]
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
      A token is used from two networks in turn. The holder in a new network outside the declared ones searches for secrets, or makes
      credentials that outlive the token. This holds for responders, too.
    when: >
      session.pattern.two_networks and outside and new.network_3d
      and any(session.signals, .row in ["C9", "C10", "D1", "D2", "D3"] and .age <= duration("10m"))
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["the token of {actor.name} has a second holder at {address}, outside the declared networks"]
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
    description: Both at once in one session, and both strong. For a person at a new place, an overwhelming deed will do.
    when: >
      any(session.signals, .rule == "strong-deed" and .age == duration("0s")) and not declared.responder
      and (session.baseline.hands >= 2 and session.baseline.deed >= 2
      or session.baseline.new_place and session.baseline.deed >= 3 and not session.baseline.machine)
    severity: 13
    action: revoke
    implies: other-hands
    cooldown: 10m
    reasons: ["somebody else uses the credential of {actor.name}. {baseline.why}"]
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
    description: As theft, but revoking the token does not help. The attacker has logged in again, or holds a batch token from a login.
    when: >
      any(session.signals, .rule == "strong-deed" and .age == duration("0s")) and not declared.responder
      and session.baseline.hands >= 2 and actor.entity != "" and (actor.batch and not session.derived or session.returned)
    severity: 14
    action: disable
    implies: other-hands
    for: 24h
    cooldown: 10m
    reasons: ["somebody else uses the credential of {actor.name}, and to revoke the token does not stop that. {baseline.why}"]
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

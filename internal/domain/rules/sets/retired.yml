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

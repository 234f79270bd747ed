# The rules of the simulated site. They are loaded after the default set, whose rules ask for no short disable, and for a seal only after
# attacks that the model does not have. A read of secret/data/site/revoke+seal asks for both responses.
rules:
  - name: site-revoke
    when: outcome == "done" and path matches "^secret/data/site/revoke"
    severity: 7
    action: revoke

  - name: site-disable
    when: outcome == "done" and path == "secret/data/site/disable"
    severity: 7
    action: disable
    for: 24h

  - name: site-disable-12s
    when: outcome == "done" and path matches "^secret/data/site/.*disable-12s"
    severity: 7
    action: disable
    for: 12s

  - name: site-disable-10m
    when: outcome == "done" and path == "secret/data/site/disable-10m"
    severity: 7
    action: disable
    for: 10m

  - name: site-seal
    when: outcome == "done" and path matches "^secret/data/site/.*seal"
    severity: 7
    action: seal
    alone: true

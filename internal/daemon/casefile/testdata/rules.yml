# Rules of these tests alone, so that better default rules change none of them.
rules:
  - {name: outside, family: F, when: outside, severity: 10, action: watch, reasons: ["{actor.name} comes from outside of the declared networks"]}
  - {name: sweep, family: D, when: last_10m.read_paths >= 10, severity: 12, action: notify, reasons: ["{actor.name} has read {last_10m.read_paths} secrets within ten minutes"]}
  - name: thief
    when: any(signals, .family == "F") and any(signals, .family == "D")
    severity: 13
    action: revoke
    reasons: ["the credential of {actor.name} seems to be in other hands, and is used to copy secrets"]

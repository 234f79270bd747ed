# Checks for code that is new or changed since 0.2.0. Older code gets them when it is next changed.
version: "2"
run:
  timeout: 10m
linters:
  default: none
  enable: [lll, nestif]
  settings:
    lll:
      line-length: 140
    nestif:
      min-complexity: 4
  exclusions:
    rules:
      - linters: [lll]
        source: ' doc:"' # a struct tag cannot be wrapped
issues:
  new-from-rev: b74f1de0
  max-issues-per-linter: 0
  max-same-issues: 0

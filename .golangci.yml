# The linters that are on. Who may import whom stands in internal/architecture_test.go.
version: "2"
run:
  timeout: 10m
linters:
  default: none
  enable:
    - bodyclose
    - copyloopvar
    - errcheck
    - errorlint
    - exhaustive
    - forbidigo
    - gochecknoinits
    - govet
    - ineffassign
    - misspell
    - noctx
    - rowserrcheck
    - sqlclosecheck
    - staticcheck
    - unconvert
    - unparam
    - unused
    - wastedassign
  settings:
    staticcheck:
      # QF1008: an embedded field is named where that says whose it is.
      checks: [all, -QF1008, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022]
    exhaustive:
      # Whoever adds a value to a closed set is led to each place that has to decide about it. A default has decided.
      default-signifies-exhaustive: true
      ignore-types: '^(io/fs\.FileMode|syscall\.Errno)$'
    misspell:
      ignore-rules: [monitord]
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (*os.File).Close
        - (net.Conn).Close
        - (net.Listener).Close
        - (io.Closer).Close
        - (*database/sql.Rows).Close
        - (*database/sql.Stmt).Close
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^vaultclient\.NewSealer$
          msg: "only package sealer asks a node to seal itself"
        - pattern: ^vaultclient\.NewResponder$
          msg: "only package vaults makes clients that can revoke and disable, and only for package revoke"
        - pattern: ^vaultclient\.NewInstaller$
          msg: "only package setup has an administrator's token"
        - pattern: ^(wazuhapi\.Order|indexer\.Command)$
          msg: "only package activeresponse orders an agent, and only what package response has decided"
        - pattern: ^direct\.Call\.Order$
          msg: "only package directcarrier orders a node's service, and only what package response has decided"
        - pattern: ^os\.Exit$
          msg: "only main may end the process: return an exit code"
  exclusions:
    rules:
      - {path: 'main\.go', text: 'only main', linters: [forbidigo]}
      - {path: 'internal/respond/sealer/', text: 'only package sealer', linters: [forbidigo]}
      - {path: 'internal/daemon/vaults/', text: 'only package vaults makes', linters: [forbidigo]}
      - {path: 'internal/cli/setup/', text: 'only package setup has', linters: [forbidigo]}
      - {path: 'internal/(respond/activeresponse|wazuhapi|wazuh/indexer)/', text: 'only package activeresponse', linters: [forbidigo]}
      - {path: 'internal/respond/directcarrier/', text: 'only package directcarrier', linters: [forbidigo]}
      # The hook is told errno values by the kernel itself, which nothing wraps, and is without package errors to be quick.
      - {path: 'internal/wazuh/journal/', linters: [errorlint]}
      # The store keeps its statements prepared until it is closed.
      - {path: 'internal/store/', linters: [sqlclosecheck]}
      # Local sockets, each with a time-out of its own.
      - {path: 'internal/platform/(process|unixhttp)/', linters: [noctx]}
      # The lab's stand-ins and processes have lives of their own, which no caller's context ends.
      - {path: '^lab/', linters: [noctx, bodyclose]}
      - {path: '_test\.go', linters: [errcheck, exhaustive, noctx, bodyclose, forbidigo, misspell, sqlclosecheck, unparam]}
formatters:
  enable: [gofmt]

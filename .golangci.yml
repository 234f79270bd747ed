# The linters that are on, and who may import whom. docs/architecture.md says what each package is for, and in which order
# they stand; internal/architecture_test.go holds that order.
version: "2"
run:
  timeout: 10m
linters:
  default: none
  enable:
    - bodyclose
    - copyloopvar
    - depguard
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
          msg: "only package sealing asks a node to seal itself"
        - pattern: ^vaultclient\.NewResponder$
          msg: "only package daemon makes clients that can revoke and disable, and only for package lockout"
        - pattern: ^vaultclient\.NewInstaller$
          msg: "only package setup has an administrator's token"
        - pattern: ^wazuhapi\.Order$
          msg: "only package activeresponse orders an agent, and only what package response has decided"
        - pattern: ^os\.Exit$
          msg: "only main may end the process: return an exit code"
    depguard:
      rules:
        pure:
          files:
            - "**/internal/domain/alert/*.go"
            - "**/internal/domain/identity/*.go"
            - "**/internal/domain/observe/*.go"
            - "**/internal/domain/declared/*.go"
            - "**/internal/domain/incident/*.go"
            - "**/internal/domain/escalation/*.go"
            - "**/internal/domain/event/*.go"
            - "**/internal/domain/event/*.go"
            - "**/internal/pipeline/screen/*.go"
            - "**/internal/platform/display/*.go"
            - "**/internal/platform/report/*.go"
            - "**/internal/domain/wazuh/*.go"
            - "!$test"
          # A list of what may be, since what touches the world comes under many names: os/user, os/signal, io/ioutil, fsnotify.
          list-mode: strict
          allow:
            - bufio
            - bytes
            - cmp
            - container/
            - crypto/sha256
            - encoding/binary
            - encoding/gob
            - encoding/hex
            - encoding/json
            - errors
            - fmt
            - io$
            - iter
            - maps
            - math/bits
            - math$
            - net/netip
            - reflect
            - regexp
            - slices
            - sort
            - strconv
            - strings
            - sync
            - time
            - unicode
            - github.com/expr-lang/expr
            - github.com/tidwall/gjson
            - custom-vault/internal/platform/display$
            - custom-vault/internal/domain/alert$
            - custom-vault/internal/domain/identity$
            - custom-vault/internal/domain/observe$
            - custom-vault/internal/domain/declared$
            - custom-vault/internal/domain/incident$
            - custom-vault/internal/domain/escalation$
            - custom-vault/internal/domain/event$
            - custom-vault/internal/domain/wazuh$
        order:
          files: ["**/internal/respond/order/*.go", "!$test"]
          list-mode: strict
          allow: [bytes$, crypto/, encoding/, errors$, fmt$, slices$, strconv$, strings$, time$, custom-vault/internal/domain/wazuh$]
        prometheus-is-for-metrics:
          files: ["**/*.go", "!**/internal/daemon/metrics/*.go"]
          list-mode: lax
          deny:
            - {pkg: github.com/prometheus, desc: "what counts is told to an observer; internal/daemon/metrics is one"}
        daemon-is-for-commands:
          files: ["**/internal/**/*.go", "!**/internal/daemon/*.go"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/internal/daemon, desc: "only commands import daemon"}
        pipeline-is-for-the-daemon:
          files: ["**/internal/**/*.go", "!**/internal/pipeline/*.go", "!**/internal/daemon/*.go", "!**/internal/pipeline/replay/*.go", "!**/internal/pipeline/replay/*.go", "!**/internal/daemon/metrics/*.go"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/internal/pipeline, desc: "only daemon, replay, explain and metrics, which counts its reports, import pipeline"}
        response-keeps-to-itself:
          files: ["**/internal/respond/response/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/internal/store, desc: "response declares what it needs, and the store keeps response's types"}
            - {pkg: custom-vault/internal/notify/publish, desc: "response gives messages to its store, in the transaction of what they tell"}
            - {pkg: custom-vault/internal/notify/analysisd, desc: "response knows no destination of events"}
            - {pkg: custom-vault/internal/respond/activeresponse, desc: "carriers stand behind an interface of response"}
        respond-through-response:
          files: ["**/cmd/**/*.go", "**/internal/**/*.go", "!**/internal/respond/activeresponse/*.go", "!**/internal/wazuhapi/*.go", "!**/internal/daemon/*.go", "!**/internal/daemon/probe/*.go", "!**/internal/cli/setup/*.go"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/internal/wazuhapi, desc: "a response leaves from internal/respond/response, and internal/respond/activeresponse carries it"}
        vault-api:
          files: ["**/*.go", "!**/internal/vault/vaultclient/*.go", "!**/internal/vault/vaultcluster/*.go", "!**/lab/**/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/hashicorp/vault/api, desc: "vaultclient makes clients, vaultcluster reads their answers; nobody else needs it"}
        publish:
          files: ["**/internal/notify/publish/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/internal, desc: "a publisher knows no destination: that is the sender's part"}
          allow: [custom-vault/internal/domain/event$, custom-vault/internal/platform/report$, custom-vault/internal/platform/wait$]
        queuesocket:
          files: ["**/internal/notify/analysisd/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/internal, desc: "a sender knows its destination, and not what an event tells"}
          allow: [custom-vault/internal/domain/event$, custom-vault/internal/platform/versions$, custom-vault/internal/domain/wazuh$, custom-vault/internal/platform/display$]
        # From the bottom to the top: a package may import what is named, and none that stands above it.
        vaultcluster:
          files: ["**/internal/vault/vaultcluster/*.go", "!$test"]
          list-mode: lax
          deny: &lower
            - {pkg: custom-vault/internal, desc: "arrows between the packages that ask Vault run down"}
          allow: [custom-vault/internal/platform/display$, custom-vault/internal/platform/report$, custom-vault/internal/domain/alert$, custom-vault/internal/platform/secret$, custom-vault/internal/vault/vaultclient$]
        owntoken:
          files: ["**/internal/vault/conn/*.go", "!$test"]
          list-mode: lax
          deny: *lower
          allow: [custom-vault/internal/platform/smallfile$, custom-vault/internal/platform/wait$, custom-vault/internal/platform/report$, custom-vault/internal/domain/alert$, custom-vault/internal/platform/secret$, custom-vault/internal/vault/vaultclient$, custom-vault/internal/vault/vaultcluster$]
        accessorindex:
          files: ["**/internal/vault/accessorindex/*.go", "!$test"]
          list-mode: lax
          deny: *lower
          allow: [custom-vault/internal/platform/smallfile$, custom-vault/internal/platform/wait$, custom-vault/internal/platform/report$, custom-vault/internal/vault/vaultclient$, custom-vault/internal/vault/vaultcluster$]
        vaultlookup:
          files: ["**/internal/vaultlookup/*.go", "!$test"]
          list-mode: lax
          deny: *lower
          allow: [custom-vault/internal/domain/alert$, custom-vault/internal/domain/identity$, custom-vault/internal/platform/secret$, custom-vault/internal/vault/vaultclient$, custom-vault/internal/vault/vaultcluster$]
        recorded:
          files: ["**/internal/wazuh/recorded/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/internal, desc: "recorded reads lines, and knows nothing of what follows from them"}
          allow: [custom-vault/internal/domain/alert$, custom-vault/internal/platform/smallfile$]
        strictyaml:
          files: ["**/*.go", "!**/internal/platform/strictyaml/*.go", "!**/internal/respond/sealer/*.go", "!**/lab/**/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/goccy/go-yaml, desc: "strictyaml reads what people write, and tells all their mistakes"}
        wazuhrules:
          files: ["**/internal/wazuh/manager/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd, custom-vault/ossec-snippets$, custom-vault/internal/platform/smallfile$]
        ossecconf:
          files: ["**/internal/wazuh/ossecconf/*.go", "**/ossec-snippets/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd, custom-vault/ossec-snippets$]
        hook:
          files: ["**/integrations/custom-vault/*.go", "**/internal/wazuh/journal/*.go", "!$test"]
          list-mode: strict
          allow: [$gostd, custom-vault/internal/wazuh/journal]
        seal-binary:
          files: ["**/cmd/vault-seal/*.go", "**/internal/respond/sealer/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: github.com/sirupsen/logrus, desc: "vault-seal is small"}
            - {pkg: github.com/go-resty, desc: "vault-seal is small"}
            - {pkg: custom-vault/internal/store, desc: "vault-seal has no store"}
        tests-have-their-own-equipment:
          files: ["**/cmd/**/*.go", "**/internal/**/*.go", "**/integrations/**/*.go", "!$test"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/test, desc: "what is below test/ is for tests"}
        product-without-lab:
          files: ["**/cmd/**/*.go", "**/internal/**/*.go", "**/integrations/**/*.go", "!**/lab/**/*.go"]
          list-mode: lax
          deny:
            - {pkg: custom-vault/lab, desc: "the product never imports the lab"}
  exclusions:
    rules:
      - {path: 'main\.go', text: 'only main', linters: [forbidigo]}
      - {path: 'internal/respond/sealer/', text: 'only package sealing', linters: [forbidigo]}
      - {path: 'internal/daemon/', text: 'only package daemon makes', linters: [forbidigo]}
      - {path: 'internal/cli/setup/', text: 'only package setup has', linters: [forbidigo]}
      - {path: 'internal/(activeresponse|wazuhapi)/', text: 'only package activeresponse', linters: [forbidigo]}
      # The hook is told errno values by the kernel itself, which nothing wraps, and is without package errors to be quick.
      - {path: 'internal/wazuh/journal/', linters: [errorlint]}
      # The store keeps its statements prepared until it is closed.
      - {path: 'internal/store/', linters: [sqlclosecheck]}
      # Local sockets, each with a time-out of its own.
      - {path: 'internal/(systemd|unixsocket)/', linters: [noctx]}
      # The lab's stand-ins and processes have lives of their own, which no caller's context ends.
      - {path: '^lab/', linters: [noctx, bodyclose]}
      - {path: '_test\.go', linters: [errcheck, exhaustive, noctx, bodyclose, forbidigo, misspell, sqlclosecheck, unparam]}
formatters:
  enable: [gofmt]

# make demo   a stolen token and bob's story on a real Vault, from beginning to end
# make test   the tests, in a few minutes; make test-all adds the slow ones
# The other targets are listed by `make help-all`.

SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help

BIN := build/bin
TOOLS := build/tools
VERSION := $(shell sh packaging/version.sh 2>/dev/null || echo unknown)

# A clone that belongs to somebody else is none that git describes, and nothing here reads what go would stamp.
export GOFLAGS := $(strip $(filter-out -buildvcs=% -trimpath,$(shell go env GOFLAGS 2>/dev/null)) -buildvcs=false -trimpath)
# Programs are static, and without paths of the machine that built them. Tests and linters use the same two settings,
# so that Go compiles each package once. Only the race detector needs cgo.
export CGO_ENABLED := 0
# Unix sockets have short paths, of at most 107 bytes (unix(7)), and what Wazuh hands over has no spaces in it.
ifneq ($(shell [[ $${TMPDIR-} != *[[:space:]]* && $${TMPDIR-} != ????????????????????????????????* ]] || echo unfit),)
export TMPDIR := /tmp
endif
# Where there is no home, go and its tools know no place for their caches.
ifndef HOME
export HOME := $(CURDIR)/build/home
endif

# A `vault` program that the lab runs in place of its own build: a path, or a name in PATH.
ifneq ($(VAULT_BIN),)
override VAULT_BIN := $(shell found=$$(command -v -- '$(VAULT_BIN)') && [ -x "$$found" ] && realpath -s -- "$$found")
ifeq ($(VAULT_BIN),)
$(error VAULT_BIN names no program that can be run)
endif
export VAULT_BIN
endif

MODE ?= seal
KEEP ?= 0

.PHONY: help
help: ## show the everyday targets
	@printf '  make %-10s %s\n' \
		build 'build the three programs into build/bin' \
		demo 'play a revocation and a seal on a real Vault' \
		test-fast 'run the unit tests, without Vault' \
		test 'run all but the slow tests' \
		test-all 'also run the slow tests and the race detector' \
		lint 'run the linters' \
		fmt 'format the code' \
		docs 'regenerate the generated parts of the manual' \
		packages 'build the deb, rpm, tar.gz and OCI packages' \
		help-all 'list every target, with its options'

.PHONY: help-all
help-all: ## list every target
	@awk -F ':.*## ' '/^##@ /{printf "\n%s\n", substr($$0, 5)} /^[a-z0-9-]+:.*## /{printf "  make %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

##@ Build and try

.PHONY: build
build: ## build the three programs, into build/bin
	@mkdir -p $(BIN)
	go build -ldflags '-s -w -X main.version=$(VERSION)' -o $(BIN)/ ./cmd/enrich ./cmd/vault-seal ./integrations/custom-vault

# Vault takes about a minute to build, so it is built once, as a binary of its own, and never with -race.
$(BIN)/vaultserver: $(shell find lab/vaultserver -type f 2>/dev/null)
	@mkdir -p $(BIN)
	@echo "building a real Vault for the lab (about a minute, once)"
	cd lab/vaultserver && go build -ldflags '-s -w' -o ../../$(BIN)/vaultserver .

.PHONY: vaultserver
vaultserver: $(BIN)/vaultserver ## build the lab's Vault, into build/bin

.PHONY: lab-vault
lab-vault: $(if $(VAULT_BIN),,vaultserver)
	@:

.PHONY: demo
demo: ## play two stories on a real Vault: a stolen token is revoked, and bob causes a seal. VAULT_BIN=PATH takes your vault and its CLI, MODE=observe plays only bob and seals nothing, MODE=approve asks a person first (as root), KEEP=1 leaves his Vault running, WAZUH=5 plays both on Wazuh 5 with a real OpenSearch 3
	@bash tools/progress.sh "building the integration (a minute or two, the first time)" $(MAKE) --no-print-directory build
	@bash tools/progress.sh "building what the demo needs besides (up to five minutes, the first time)" $(MAKE) --no-print-directory lab-vault
	@cd lab && bash ../tools/progress.sh "building the demo" go build -o ../$(BIN)/demo ./cmd/demo
ifeq ($(WAZUH),5)
	@bash tools/progress.sh "installing OpenSearch (740 MB, the first time)" $(MAKE) --no-print-directory $(OPENSEARCH3)
	@bash tools/opensearch.sh '$(OPENSEARCH3)' bash -c \
		'$(BIN)/demo -mode $(MODE) $(if $(filter-out 0,$(KEEP)),-keep) -wazuh5 $$INDEXER -templates "$(abspath $(WAZUH5_FILES))"'
else
	@$(BIN)/demo -mode $(MODE) $(if $(filter-out 0,$(KEEP)),-keep)
endif

NODES ?= 3
RUNS ?= 1
RESTART ?= 1
FREEZE ?= 0
KILL ?= 0
CARRIER ?= wazuh

.PHONY: demo-ha
demo-ha: ## bob's story on a raft cluster: [NODES=3] [RUNS=10] [KEEP=1]. RESTART=0: agents may not restart Vault, and one node is left (exit code 8). FREEZE=1: one hangs. KILL=1: the daemon is killed meanwhile. CARRIER=direct: with the Wazuh API and the agents stopped; CARRIER=both
	@bash tools/progress.sh "building the integration (a minute or two, the first time)" $(MAKE) --no-print-directory build
	@bash tools/progress.sh "building what the demo needs besides (up to five minutes, the first time)" $(MAKE) --no-print-directory lab-vault
	@cd lab && bash ../tools/progress.sh "building the demo" go build -o ../$(BIN)/demo ./cmd/demo
	@$(BIN)/demo -nodes $(NODES) -runs $(RUNS) -carrier $(CARRIER) $(if $(filter 0,$(RESTART)),-restart=false) $(if $(filter-out 0,$(FREEZE)),-freeze) $(if $(filter-out 0,$(KILL)),-kill) $(if $(filter-out 0,$(KEEP)),-keep)

.PHONY: demo-console
demo-console: ## play a theft and more in mode approve, and serve the web console until Ctrl-C
	@bash tools/progress.sh "building the integration (a minute or two, the first time)" $(MAKE) --no-print-directory build
	@bash tools/progress.sh "building what the demo needs besides (up to five minutes, the first time)" $(MAKE) --no-print-directory lab-vault
	@cd lab && bash ../tools/progress.sh "building the demo" go build -o ../$(BIN)/democonsole ./cmd/democonsole
	@$(BIN)/democonsole

.PHONY: demo-leak
demo-leak: ## trace a leaked password, verify its rotation and trip a decoy, on a real Vault: [VAULT_BIN=PATH]
	@bash tools/progress.sh "building the integration (a minute or two, the first time)" $(MAKE) --no-print-directory build
	@bash tools/progress.sh "building what the demo needs besides (up to five minutes, the first time)" $(MAKE) --no-print-directory lab-vault
	@cd lab && bash ../tools/progress.sh "building the demo" go build -o ../$(BIN)/demoleak ./cmd/demoleak
	@$(BIN)/demoleak

.PHONY: quickstart
quickstart: vaultserver
	@cd lab && go build -o ../$(BIN)/quickstart ./cmd/quickstart

# Whether this machine can run the Debian systems of packaging/test.
CAN_DEBIAN = [ "$$(id -u)" = 0 ] && hash debootstrap systemd-analyze 2>/dev/null && unshare --mount --net true

.PHONY: demo-setup
demo-setup: quickstart ## from the packages to a green check, in fresh Debian systems with a real Vault. Without root or debootstrap: in folders
	@if $(CAN_DEBIAN); then \
		$(MAKE) --no-print-directory host-packages && bash packaging/test/demo.sh; \
	else \
		$(MAKE) --no-print-directory build && $(BIN)/quickstart && \
		echo 'This run installed into folders. For the packages in fresh Debian systems, run as root: apt-get install debootstrap systemd && make demo-setup'; \
	fi

##@ Test

# The race detector watches all code but C that a machine has translated into Go (SQLite, libc): it has no
# goroutines of its own, and is up to 25 times slower when it is watched.
RACE := -race $(foreach c,modernc.org/libc/... modernc.org/sqlite/lib,-gcflags=$(c)=-race=false)

# A test that is slow by nature is named TestSlow...
SLOW := ^TestSlow
# make lint runs go vet.
GO_TEST := go test -vet=off -timeout 60m
# Lab tests mostly wait, so more of them run at once than there are processors. -count=1: what they read outside their
# module is not in the key of Go's test cache. The programs under test are built without the race detector anyway.
LAB_TEST := cd lab && $(GO_TEST) -count=1 -parallel 6

# The tests of these packages build programs.
BUILDING := ./cmd/vault-seal/... ./integrations/... ./test/decidereport/...
# In these, goroutines share state. Elsewhere the race detector would only make the tests ten times slower.
CONCURRENT := $(addprefix ./internal/,daemon/... pipeline pipeline/screen store/... notify/... vault/... vaultlookup wazuhapi \
	wazuh/follow wazuh/source platform/unixhttp platform/wait respond/activeresponse respond/approval respond/direct respond/responder respond/revoke respond/scaler respond/sealer)

.PHONY: test-fast
test-fast: ## run the product's own tests, without a real Vault or a built program
	@$(GO_TEST) -parallel 4 -skip '$(SLOW)' $$(go list ./... | grep -vxFf <(go list $(BUILDING)))

.PHONY: test
test: build vaultserver ## run all tests but the slow ones: the product's, and the lab's on a real Vault
	$(GO_TEST) -parallel 4 -skip '$(SLOW)' ./...
	cd packaging/packages && $(GO_TEST) -count=1 .
	$(LAB_TEST) -skip '$(SLOW)' ./...

# By default a program under the race detector sleeps for a second when it exits.
.PHONY: test-race
test-race: ## run the tests of concurrent code with the race detector
	CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(GO_TEST) $(RACE) -skip '$(SLOW)' $(CONCURRENT)

.PHONY: test-slow
test-slow: build vaultserver ## run only the slow tests: the whole fault table, raft elections, kills, older releases
	$(GO_TEST) -run '$(SLOW)' ./...
	$(LAB_TEST) -parallel 10 -run '$(SLOW)' ./...

# The distribution's PostgreSQL, or else that of conda-forge.
POSTGRES_BIN ?= $(patsubst %/initdb,%,$(lastword $(wildcard /usr/bin/initdb /usr/pgsql-*/bin/initdb /usr/lib/postgresql/*/bin/initdb)))

build/postgres/bin:
	@command -v micromamba >/dev/null || { echo 'PostgreSQL is missing: apt-get install postgresql, or name its programs with POSTGRES_BIN=DIR' >&2; exit 2; }
	micromamba create -q -y -p '$(CURDIR)/build/postgres' -c conda-forge postgresql

WITH_POSTGRES = POSTGRES_BIN='$(abspath $(or $(POSTGRES_BIN),build/postgres/bin))'

.PHONY: lab-postgres
lab-postgres: $(if $(POSTGRES_BIN),,build/postgres/bin)
	@:

.PHONY: test-postgres
test-postgres: lab-postgres build vaultserver ## run the store's suite, the daemon and several managers on a real PostgreSQL: [POSTGRES_BIN=DIR]
	$(WITH_POSTGRES) $(GO_TEST) -count=1 -parallel 4 -run '^TestPostgres' ./internal/store/postgres ./internal/daemon ./test/decidereport
	export $(WITH_POSTGRES); $(LAB_TEST) -run '^TestPostgres' ./scenario/managers ./scenario/compat

.PHONY: demo-cluster
demo-cluster: lab-postgres build lab-vault ## a theft across three managers on a real PostgreSQL, whose leader is killed halfway
	@cd lab && go build -o ../$(BIN)/managers ./cmd/managers
	@$(WITH_POSTGRES) $(BIN)/managers

# The default rules run with a learned baseline.
TORTURED_RULES = $(or $(RULES),article default)
TORTURE_FLAGS = $(if $(SEED),-seed $(SEED)) $(if $(MINUTES),-minutes $(MINUTES)) $(if $(BREAK),-break $(BREAK))

.PHONY: torture-cluster
torture-cluster: lab-postgres build lab-vault ## break three managers, their network and their database for 10 minutes with each rule set: [RULES=article|default] [SEED=] [MINUTES=] [BREAK=lease|fence|dedupe]
	@cd lab && go build -o ../$(BIN)/managers ./cmd/managers
	@for rules in $(TORTURED_RULES); do $(WITH_POSTGRES) $(BIN)/managers -torture -rules $$rules $(TORTURE_FLAGS); done

KUBE_BIN ?= build/kube/bin
KUBE_PACKAGES := kubernetes-server etcd kubernetes-client kubernetes-helm docker-compose

.PHONY: test-deploy
test-deploy: ## try the files for Kubernetes and Docker on a real kube-apiserver: [KUBE_BIN=DIR] [RUN=NAME]. On top of checkouts: [VAULT_CHART=DIR] [WAZUH_KUBERNETES=DIR] [WAZUH_DOCKER=DIR]
	@[ -d '$(KUBE_BIN)' -o '$(origin KUBE_BIN)' != file ] || ! command -v micromamba >/dev/null || micromamba create -q -y -p '$(CURDIR)/build/kube' -c conda-forge $(KUBE_PACKAGES)
	@for tool in kube-apiserver kube-controller-manager etcd kubectl helm docker-compose; do [ -x '$(KUBE_BIN)'/$$tool ] || \
		{ echo "$$tool is missing: micromamba create -p build/kube -c conda-forge $(KUBE_PACKAGES), or name a folder with KUBE_BIN=DIR" >&2; exit 2; }; done
	$(foreach dir,KUBE_BIN VAULT_CHART WAZUH_KUBERNETES WAZUH_DOCKER,$(dir)='$(abspath $($(dir)))') \
		$(GO_TEST) -count=1 -p 1 -v -run '^TestDeploy.*$(RUN)' $$(grep -rl --include='*_test.go' '^func TestDeploy' ./cmd ./internal ./test | xargs dirname | sort -u)

CHROMIUM ?= chromium
AXE_VERSION := 4.14.1
AXE := build/axe-$(AXE_VERSION)/node_modules/axe-core/axe.min.js

$(AXE):
	@command -v npm >/dev/null || { echo 'npm is missing, which fetches axe-core: apt-get install npm' >&2; exit 2; }
	npm install --silent --no-save --no-package-lock --ignore-scripts --prefix build/axe-$(AXE_VERSION) axe-core@$(AXE_VERSION)

.PHONY: browser
browser:
	@command -v '$(CHROMIUM)' >/dev/null || { echo 'a browser is missing: apt-get install chromium, or name one with CHROMIUM=PATH' >&2; exit 2; }

.PHONY: test-console
test-console: browser $(AXE) build lab-vault ## drive the console in Chromium, with passkeys, a provider, a real Vault and axe-core: [SHOTS=DIR]
	$(GO_TEST) ./internal/daemon/console/...
	export CHROMIUM="$$(command -v '$(CHROMIUM)')" AXE='$(abspath $(AXE))'; $(LAB_TEST) ./scenario/console $(if $(SHOTS),-shots '$(abspath $(SHOTS))')

.PHONY: bench-console
bench-console: ## time each page of the console with 1,000 and with 100,000 incidents
	$(GO_TEST) -run '^$$' -bench Pages -benchtime 30x ./internal/daemon/console

.PHONY: test-all
test-all: test test-race test-slow test-postgres test-vault ## run make test, the race detector, the slow tests, PostgreSQL, and the lab on a complete Vault from conda-forge

.PHONY: e2e
e2e: build lab-vault ## run the end-to-end tests alone, the slow ones only by name: [VAULT_BIN=PATH] [RUN=NAME]
	$(LAB_TEST) $(if $(RUN),-run '$(RUN)',-skip '$(SLOW)') ./vault/provider ./scenario/company ./scenario/story ./scenario/e2e

# The versions of Vault that the README names. CI plays the newest.
VAULT_VERSIONS := 1.19.0 1.21.4 2.0.1
VAULT_VERSION ?= $(lastword $(VAULT_VERSIONS))

build/vault/%/bin/vault:
	@command -v micromamba >/dev/null || { echo 'micromamba is missing: install it, or name a vault with VAULT_BIN=PATH' >&2; exit 2; }
	micromamba create -q -y -p '$(CURDIR)/build/vault/$*' -c conda-forge vault=$*

.PHONY: test-vault
test-vault: $(if $(VAULT_BIN),,build/vault/$(VAULT_VERSION)/bin/vault) ## play demos, cases and end-to-end tests on one vault binary: VAULT_BIN=PATH, or [VAULT_VERSION=2.0.1] from conda-forge
	$(MAKE) --no-print-directory demo demo-ha cases e2e VAULT_BIN='$(or $(VAULT_BIN),$<)'

.PHONY: arena
arena: build $(if $(VAULT_BIN),,build/vault/$(VAULT_VERSION)/bin/vault) ## play an attacker and bystanders on a real Vault: ARENA=PROGRAM [GAMES=40] [SEED=1] [VAULT_BIN=PATH]
	'$(ARENA)' --enrich $(BIN)/enrich --vault '$(or $(VAULT_BIN),build/vault/$(VAULT_VERSION)/bin/vault)' --games $(or $(GAMES),40) --seed $(or $(SEED),1)

.PHONY: demo-container
demo-container: build $(if $(VAULT_BIN),,build/vault/$(VAULT_VERSION)/bin/vault) $(if $(POSTGRES_BIN),,build/postgres/bin) ## seal a real Vault from the image, with only the mounts of the files for Docker and Kubernetes: [VAULT_BIN=PATH] [POSTGRES_BIN=DIR]
	@cd packaging/packages && go build -o ../../$(BIN)/packages .
	@cd lab && go build -o ../$(BIN)/container ./cmd/container
	@image=$$($(BIN)/packages -image -version '$(VERSION)' -arch $$(go env GOHOSTARCH) -programs $(BIN) -out build/image) && \
		VAULT_BIN='$(abspath $(or $(VAULT_BIN),build/vault/$(VAULT_VERSION)/bin/vault))' POSTGRES_BIN='$(abspath $(or $(POSTGRES_BIN),build/postgres/bin))' \
		$(BIN)/container "$$image"

.PHONY: test-vaults
test-vaults: ## the same on each supported version of Vault, from conda-forge
	for version in $(VAULT_VERSIONS); do $(MAKE) --no-print-directory test-vault VAULT_BIN= VAULT_VERSION=$$version; done

.PHONY: docs
docs: build lab-vault ## write the generated parts of the manual, and the table of rules for enrich scan and Wazuh 5
	@# one test at a time: others read the pages that are being written
	$(GO_TEST) -p 1 -parallel 1 ./internal/config ./internal/domain/catalog ./internal/domain/detector ./internal/domain/rules ./internal/notify ./internal/wazuh/dashboard -update
	$(GO_TEST) -run Reference ./internal/cli/commands -update
	$(GO_TEST) -p 1 -run 'HoldsEveryKey|NamesEveryKey' ./internal/respond/sealer ./internal/pipeline/replay -update
	$(GO_TEST) -run EachHole ./internal/daemon/probe -update
	$(GO_TEST) -run TableOfMetrics ./internal/daemon/metrics -update
	cd lab && go test -count=1 -run TestTheManualShowsRealOutput ./scenario/quickstart -update
	cd lab && go test -run 'TestTheProductsTableIsThePack|TestTheTableOfDetectionsIsThePack' ./snippets -update

# The packages of a module whose tests use a golden file.
WITH_GOLDEN = $$(go list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' ./... | awk '/\/golden[] ].*\]/ && $$1 !~ /golden$$/ {print $$1}')

.PHONY: golden
golden: docs ## after a rewording: write the golden files and the generated parts of the manual
	$(GO_TEST) -p 1 -parallel 1 $(WITH_GOLDEN) -update
	$(GO_TEST) ./internal/wazuh/ossecconf -update
	$(LAB_TEST) -p 1 $(WITH_GOLDEN) -update

.PHONY: fmt
fmt: ## format the Go code and its comments
	@mkdir -p $(TOOLS)
	@cd tools && go build -o ../$(TOOLS)/wrapcomments ./wrapcomments
	@git ls-files -z '*.go' | xargs -0 gofmt -w
	@git ls-files -z '*.go' | xargs -0 $(TOOLS)/wrapcomments

$(TOOLS)/golangci-lint: tools/go.mod tools/go.sum
	@mkdir -p $(TOOLS)
	@echo "building golangci-lint (about two minutes, once)"
	cd tools && go build -o ../$(TOOLS)/golangci-lint github.com/golangci/golangci-lint/v2/cmd/golangci-lint

$(TOOLS)/deadcode: tools/go.mod tools/go.sum
	@mkdir -p $(TOOLS)
	cd tools && go build -o ../$(TOOLS)/deadcode golang.org/x/tools/cmd/deadcode

.PHONY: lint
lint: $(TOOLS)/golangci-lint $(TOOLS)/deadcode ## check style, mistakes and unused functions: golangci-lint, go vet, deadcode
	for module in . lab packaging/packages; do (cd $$module && go vet ./...); done
	$(TOOLS)/golangci-lint run ./...
	cd lab && ../$(TOOLS)/golangci-lint run --config ../.golangci.yml ./...
	cd packaging/packages && ../../$(TOOLS)/golangci-lint run --config ../../.golangci.yml ./...
	for module in . lab packaging/packages; do (cd $$module && '$(CURDIR)/$(TOOLS)/golangci-lint' run --config '$(CURDIR)/.golangci-new.yml' ./...); done
	bash tools/deadcode.sh $(TOOLS)/deadcode

##@ Longer checks

.PHONY: torture
torture: build lab-vault ## kill the daemon for 10 minutes with each rule set, and check that no alert is lost or handled twice: [RULES=article|default] [SEED=] [MINUTES=] [BREAK=dedupe|bookmark|torn|stream]
	@cd lab && go build -o ../$(BIN)/torture ./cmd/torture
	@for rules in $(TORTURED_RULES); do $(BIN)/torture -rules $$rules $(TORTURE_FLAGS); done

# RUNS has another default for demo-ha.
SIMULATED_RUNS = $(if $(filter-out file,$(origin RUNS)),-runs $(RUNS))
SIMULATE = $(BIN)/simulator $(if $(SEED),-seed $(SEED))

.PHONY: simulate
simulate: ## play 200,000 histories from audit records to responses, and find each planted fault: [SEED=] [RUNS=] [REPLAY=FILE] [BREAK=all|NAME]
	@go build -o $(BIN)/simulator ./test/simulator
	@$(if $(BREAK)$(REPLAY)$(SIMULATED_RUNS),,$(SIMULATE) -break all)
	@$(SIMULATE) $(SIMULATED_RUNS) $(if $(BREAK),-break $(BREAK)) $(if $(REPLAY),-replay '$(REPLAY)')

SEQUENCES ?= 1000

.PHONY: model-check
model-check: lab-vault ## play random sequences on the simulator's model of Vault and on a real one, and compare: [SEQUENCES=1000] [SEED=] [VAULT_BIN=PATH]
	$(LAB_TEST) -v ./vault/modelcheck -sequences $(SEQUENCES) $(if $(SEED),-seed $(SEED))

.PHONY: policy-check
policy-check: lab-vault ## compare the policy evaluator with sys/capabilities of a real Vault: [POLICIES=10000] [SEED=] [VAULT_BIN=PATH]
	$(LAB_TEST) -v ./vault/policycheck -cases $(or $(POLICIES),10000) $(if $(SEED),-seed $(SEED))

.PHONY: usage-check
usage-check: ## compare the usage index with an independent count of a company's raw records: COMPANY=DIR
	$(GO_TEST) -count=1 -v -run TheIndexAgrees ./internal/pipeline/scan -company "$(abspath $(COMPANY))"

.PHONY: seal-faults
seal-faults: build lab-vault ## respond on a real Vault with each fault of the table in lab/scenario/e2e/faults_test.go: [ROW=token]
	$(LAB_TEST) -v -run "FaultTable/($(ROW))" ./scenario/e2e -kills 100

.PHONY: cases
cases: build lab-vault ## play reported cases, and compare the result with what is expected: [CASES=DIR] [CASE=NAME*] [KEEP=1] [VAULT_BIN=PATH]
	@cd lab && go build -o ../$(BIN)/cases ./cmd/cases
	@$(BIN)/cases -cases "$(or $(CASES),lab/scenario/cases/testdata)" $(if $(CASE),-case "$(CASE)") $(if $(filter-out 0,$(KEEP)),-keep)

.PHONY: planted-faults
planted-faults: build lab-vault ## break an installation in every known way: enrich check has to name the cause first, and its command to mend it: [FAULT=CODE*]
	@cd lab && go build -o ../$(BIN)/planted ./cmd/planted
	@$(BIN)/planted $(if $(FAULT),-fault "$(FAULT)")
ifndef FAULT
	@if $(CAN_DEBIAN); then $(MAKE) --no-print-directory quickstart host-packages && bash packaging/test/faults.sh; \
	else echo 'To plant faults on the packages in fresh Debian systems too, run as root: apt-get install debootstrap systemd && make planted-faults'; fi
endif

# Chromium does not start as root with its sandbox.
SCREENSHOT = chromium --headless $(if $(filter 0,$(shell id -u)),--no-sandbox) --disable-gpu --disable-quic --no-first-run --disable-sync \
	--disable-background-networking --disable-component-update --hide-scrollbars --user-data-dir=$(BIN)/pages/browser

.PHONY: screenshots
screenshots: demo ## the pages of incidents in a real browser, for README.md and docs/incidents.md; needs chromium
	@command -v chromium >/dev/null || { echo 'this needs a browser: apt-get install chromium' >&2; exit 1; }
	@rm -rf $(BIN)/pages && mkdir -p $(BIN)/pages
	@$(SCREENSHOT) --window-size=1000,648 --screenshot=docs/incident-demo.png file://$(CURDIR)/build/demo-theft/incident.html 2>/dev/null
	@$(MAKE) --no-print-directory decide-report ARGS='-keep $(BIN)/pages -case stolen*,root*,insider*' >/dev/null
	@for story in stolen-approle-two-networks root-reminted-after-revoke insider-list-then-read; do \
		$(BIN)/enrich incident show last --store $(BIN)/pages/$$story --html $(BIN)/pages/$$story.html && \
		$(SCREENSHOT) --window-size=860,1650 --screenshot=docs/incident-$$story.png file://$(CURDIR)/$(BIN)/pages/$$story.html 2>/dev/null || exit 1; done

.PHONY: oracle
oracle: ## compare the simulated Wazuh with recordings of the real one: CASES=DIR [MUTATE=SEED]
	@test -n "$(CASES)" || { echo 'usage: make oracle CASES=DIR [MUTATE=SEED]' >&2; exit 2; }
	@cd lab && go build -o ../$(BIN)/oracle ./cmd/oracle
	@$(BIN)/oracle -cases "$(CASES)" $(if $(MUTATE),-mutate $(MUTATE))

SPEC ?=

.PHONY: contract
contract: ## compare the requests to the Wazuh API, and the answers of the simulated one, with Wazuh's own description: SPEC=FILE
	@test -f "$(SPEC)" || { echo "SPEC=FILE is missing: api/api/spec/spec.yaml of the sources of Wazuh 4.14 ('make test' uses a short description of ours)" >&2; exit 2; }
	go test -count=1 -run WrittenDown ./internal/wazuhapi
	cd lab && go test -count=1 ./wazuh/serverapi -spec "$(abspath $(SPEC))"

.PHONY: oracle-identity
oracle-identity: ## compare who acted with recorded audit logs: CASES=DIR [SHUFFLE=1]
	@test -n "$(CASES)" || { echo 'usage: make oracle-identity CASES=DIR [SHUFFLE=1]' >&2; exit 2; }
	@mkdir -p $(BIN)
	@go build -o $(BIN)/oracle-identity ./test/identityoracle
	@$(BIN)/oracle-identity -cases "$(CASES)" $(if $(SHUFFLE),-shuffle)

.PHONY: decide-report
decide-report: ## show what the default rules decide about recorded breaches and innocent work: [CASES=DIR] [HASHED=1] [ARGS=-v]
	@mkdir -p $(BIN)
	@cd lab && go build -o ../$(BIN)/storyalerts ./cmd/storyalerts
	@go build -o $(BIN)/decidereport ./test/decidereport
	@$(BIN)/decidereport -cases "$(or $(CASES),lab/scenario/recorded/testdata)" -alerts $(BIN)/storyalerts $(if $(filter-out 0,$(HASHED)),-hashed) $(ARGS)

.PHONY: duel
duel: ## change these stories as an attacker would, and show what the rules miss: [SEED=N] [CASES=DIR] [HASHED=1] [ARGS=-v]
	@$(MAKE) --no-print-directory decide-report ARGS='-duel $(or $(SEED),1) $(ARGS)'

.PHONY: noise
noise: ## count the alerts that innocent work causes, with the rules of Wazuh's article and with ours: [REQUESTS=N] [SEED=N]
	@$(MAKE) --no-print-directory decide-report ARGS='-noise $(or $(REQUESTS),100000) $(if $(SEED),-duel $(SEED)) $(ARGS)'

DAYS ?= 21

.PHONY: company
company: $(if $(VAULT_BIN),,build/vault/$(VAULT_VERSION)/bin/vault) ## play weeks of a made-up company, and write its audit log with labels: SEED=N OUT=DIR [DAYS=21] [UNSEEN=1] [UNTIDY=1] [SECOND=1] [NETWORK=direct] [NO_USER_AGENT=1] [VAULT_BIN=PATH]
	@test -n "$(SEED)" -a -n "$(OUT)" || { echo 'usage: make company SEED=N OUT=DIR; make help-all lists the options' >&2; exit 2; }
	@cd lab && go build -o ../$(BIN)/company ./cmd/company
	@VAULT_BIN='$(or $(VAULT_BIN),$<)' $(BIN)/company -seed $(SEED) -dir "$(OUT)" -days $(DAYS) $(if $(filter-out 0,$(UNSEEN)),-unseen) $(if $(filter-out 0,$(SECOND)),-second) \
		-network '$(or $(NETWORK),direct)' $(if $(filter-out 0,$(UNTIDY)),-untidy) $(if $(filter-out 0,$(NO_USER_AGENT)),-no-user-agent)

.PHONY: company-score
company-score: ## compare decisions with what happened in such a company: COMPANY=DIR DECISIONS=FILE
	@test -n "$(COMPANY)" -a -n "$(DECISIONS)" || { echo 'usage: make company-score COMPANY=DIR DECISIONS=FILE' >&2; exit 2; }
	@cd lab && go build -o ../$(BIN)/company ./cmd/company
	@$(BIN)/company -dir "$(COMPANY)" -score "$(DECISIONS)"

.PHONY: parity
parity: ## take a company's log through enrich scan, and through the lab's analysisd and the daemon, restarted once, and compare the decisions; WAZUH=5 compares the daemon on Wazuh 5 with that on 4.14: COMPANY=DIR [SEED=] [WAZUH=5]
	@test -n "$(COMPANY)" || { echo 'usage: make parity COMPANY=DIR' >&2; exit 2; }
	@$(MAKE) --no-print-directory decide-report ARGS='-parity "$(COMPANY)" -restart $(or $(SEED),$(shell date +%s)) $(if $(filter 5,$(WAZUH)),-wazuh5)'

.PHONY: pages
pages: ## take a company's log through the daemon to a mock pager, count the pages for each incident, and look at the queue: COMPANY=DIR
	@test -n "$(COMPANY)" || { echo 'usage: make pages COMPANY=DIR' >&2; exit 2; }
	@$(MAKE) --no-print-directory decide-report ARGS='-pages "$(COMPANY)"'

.PHONY: parity-cluster
parity-cluster: lab-postgres ## the same with its alerts split at random over three managers on a real PostgreSQL: COMPANY=DIR
	@test -n "$(COMPANY)" || { echo 'usage: make parity-cluster COMPANY=DIR' >&2; exit 2; }
	$(WITH_POSTGRES) $(GO_TEST) -count=1 -v -run '^TestPostgres' ./test/decidereport -company "$(abspath $(COMPANY))"

.PHONY: soak
soak: build lab-vault ## run an idle daemon for ten minutes; then misuse its token, which must raise an alert
	cd lab && go test -run TestOwnLookupsLeadToNoLookups -timeout 20m -v ./scenario/e2e -soak 10m

.PHONY: hour
hour: build lab-vault ## play an ordinary hour in five minutes: no alert about custom-vault itself, and then one about an intruder: [SEED=]
	cd lab && go test -count=1 -timeout 30m -v ./scenario/hour -for 5m $(if $(SEED),-seed $(SEED))

.PHONY: bench
bench: build vaultserver lab-postgres ## measure the speed, each time beside a reference in the same run: [COMPANY=DIR for enrich scan, and for the bytes of a record]
	$(if $(COMPANY),go test -run '^$$' -bench . -benchtime 1x -timeout 30m ./internal/pipeline/scan -company "$(abspath $(COMPANY))")
	$(if $(COMPANY),$(MAKE) --no-print-directory parity)
	$(if $(COMPANY),$(MAKE) --no-print-directory decide-report ARGS='-busy -parity "$(COMPANY)"')
	go test -run '^$$' -bench . -benchtime 1s -timeout 30m ./...
	cd lab && $(WITH_POSTGRES) go test -run '^$$' -bench . -benchtime 1s -timeout 30m ./...

TIME ?=

.PHONY: fuzz
fuzz: ## run all fuzz tests one after the other, ten minutes in all: [TIME=1m for each]. Stops at the first finding
	@bash tools/fuzz.sh $(TIME)

##@ Install

RULE_BASE ?=
RULES_DIR ?= build/rules

.PHONY: rules
rules: build ## write decoders and rules with other ids, to look at them: RULE_BASE=ID [RULES_DIR=build/rules]
	@test -n "$(RULE_BASE)" || { echo 'usage: make rules RULE_BASE=ID [RULES_DIR=DIR]' >&2; exit 2; }
	@$(BIN)/enrich ruleset write --base "$(RULE_BASE)" "$(RULES_DIR)"

# Owners are set where the users exist: on a real manager as root. DESTDIR is for packages and for a look.
DESTDIR ?=
# A machine without Go installs what another one has built.
BUILT := $(if $(shell command -v go),build)

.PHONY: install
install: $(BUILT) ## install the programs and files of the manager below DESTDIR: [RULE_BASE=ID] [LEVELS=article]
	@DESTDIR='$(DESTDIR)' BIN='$(BIN)' RULE_BASE='$(RULE_BASE)' LEVELS='$(LEVELS)' bash packaging/install.sh manager

.PHONY: install-agent
install-agent: $(BUILT) ## install the program and files of the agent below DESTDIR
	@DESTDIR='$(DESTDIR)' BIN='$(BIN)' bash packaging/install.sh agent

##@ Package

ARCH ?= amd64,arm64

.PHONY: packages
packages: ## build what people install, into build/packages: deb, rpm, tar.gz, an OCI image, checksums, SBOM [ARCH=amd64]
	@mkdir -p $(BIN)
	@cd packaging/packages && go build -o ../../$(BIN)/packages .
	@$(BIN)/packages -version '$(VERSION)' -arch '$(ARCH)'

.PHONY: host-packages
host-packages:
	@$(MAKE) --no-print-directory packages ARCH=$$(go env GOHOSTARCH)

RELEASE := build/release-0.2.0

$(RELEASE)/build/packages/SHA256SUMS:
	rm -rf $(RELEASE)
	git clone -q --no-checkout . $(RELEASE)
	git -C $(RELEASE) checkout -q b74f1de0
	$(MAKE) --no-print-directory -C $(RELEASE) host-packages VERSION=0.2.0

.PHONY: test-packages
test-packages: host-packages $(RELEASE)/build/packages/SHA256SUMS ## install, upgrade, remove and purge the packages in fresh Debian systems, as root
	@bash packaging/test/packages.sh

.PHONY: test-systemd
test-systemd: host-packages quickstart ## run the packages under systemd, in a Debian system that QEMU boots, as root
	@bash packaging/test/systemd.sh

.PHONY: test-docs
test-docs: host-packages quickstart ## run the commands of the documentation in such systems, as root; needs Vault's command vault
	@bash packaging/test/docs.sh

OPENSEARCH ?= build/opensearch

build/opensearch:
	@command -v micromamba >/dev/null || { echo 'micromamba is missing: install it, or name a prefix with opensearch=2.19.1 and openjdk=21 by OPENSEARCH=DIR' >&2; exit 2; }
	micromamba create -q -y -p '$(CURDIR)/$@' -c conda-forge opensearch=2.19.1 openjdk=21

# Wazuh's wazuh-template.json and pipeline.json, or a short stand-in of ours.
WAZUH_FILES ?= internal/daemon/probe/testdata/indexer
DEMO_ALERTS := build/demo-theft/manager/var/ossec/logs/alerts/alerts.json
ALERTS ?= $(DEMO_ALERTS)

$(DEMO_ALERTS):
	@$(MAKE) --no-print-directory demo

.PHONY: test-indexer
test-indexer: $(if $(INDEXER),,$(OPENSEARCH)) $(ALERTS) ## try the index template on a real OpenSearch: [ALERTS=FILE] [WAZUH_FILES=DIR] [INDEXER=http://127.0.0.1:9200, an empty one]
	$(if $(INDEXER),INDEXER='$(INDEXER)',bash tools/opensearch.sh '$(OPENSEARCH)') bash -c '$(GO_TEST) -count=1 -v ./internal/daemon/probe \
		-run TemplateOnARealIndexer -indexer $$INDEXER -wazuh-files "$(abspath $(WAZUH_FILES))" -alerts "$(abspath $(ALERTS))"'

OPENSEARCH3 ?= build/opensearch3

build/opensearch3:
	@command -v micromamba >/dev/null || { echo 'micromamba is missing: install it, or name a prefix with opensearch=3.5.0 by OPENSEARCH3=DIR' >&2; exit 2; }
	micromamba create -q -y -p '$(CURDIR)/$@' -c conda-forge opensearch=3.5.0

# Wazuh 5's findings.json and active-responses.json, or short stand-ins of ours.
WAZUH5_FILES ?= lab/wazuh/indexer/templates

.PHONY: test-findings
test-findings: build lab-vault $(OPENSEARCH3) ## try findings, seal commands and the dashboards of Wazuh 5 on a real OpenSearch 3: [WAZUH5_FILES=DIR] [OPENSEARCH3=DIR]
	WAZUH5_FILES='$(abspath $(WAZUH5_FILES))' bash tools/opensearch.sh '$(OPENSEARCH3)' bash -c \
		'$(GO_TEST) -count=1 -v ./internal/wazuh/indexer -run OnARealIndexer && cd lab && go test -count=1 ./wazuh/poller && \
		go test -count=1 ./scenario/wazuh5 -run "Outages|SetupMoves"'

.PHONY: test-dashboard
test-dashboard: $(OPENSEARCH) ## run each panel's query on a real OpenSearch that holds a company's alerts: COMPANY=DIR [WAZUH_FILES=DIR] [OPENSEARCH=DIR]
	@test -n "$(COMPANY)" || { echo 'usage: make test-dashboard COMPANY=DIR [WAZUH_FILES=DIR]' >&2; exit 2; }
	@$(MAKE) --no-print-directory decide-report ARGS='-parity "$(COMPANY)" -export build/company-alerts.json'
	bash tools/opensearch.sh '$(OPENSEARCH)' bash -c '$(GO_TEST) -count=1 -v ./internal/daemon/probe -run EachPanel -indexer $$INDEXER \
		-wazuh-files "$(abspath $(WAZUH_FILES))" -alerts "$(CURDIR)/build/company-alerts.json"'

.PHONY: test-same-bytes
test-same-bytes: ## build the packages of the last commit in two clones, and compare them: [ARCH=amd64]
	@work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && \
	(umask 022 && git clone -q . $$work/one && TZ=UTC0 $(MAKE) -s -C $$work/one packages) && \
	(umask 077 && git clone -q . $$work/an/other && TZ=JST-9 $(MAKE) -s -C $$work/an/other packages >/dev/null) && \
	diff -r $$work/one/build/packages $$work/an/other/build/packages && echo 'both clones give the same bytes'

.PHONY: clean
clean: ## delete everything that was built
	@# a torture that was killed leaves small file systems mounted
	@awk -v below='$(CURDIR)/build/' 'index($$2, below) == 1 {print $$2}' /proc/self/mounts | xargs -r umount -l
	rm -rf build

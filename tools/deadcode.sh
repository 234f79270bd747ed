#!/usr/bin/env bash
# Fails when there is a function that nobody calls. Of the product the programs must call it, since what only tests call
# belongs to the tests. What is below test/, storetest and the lab are there for tests, so tests count for them.
set -euo pipefail
shopt -s inherit_errexit
tool=$(realpath "$1")
cd "$(dirname "$0")/.."
dead=$(
	"$tool" $(go list ./... | grep -Ev '^custom-vault/test/|/storetest$')
	"$tool" -test -filter '^custom-vault/test/|/storetest$' ./...
	(cd packaging/packages && "$tool" . | sed 's|^|packaging/packages/|')
	cd lab
	"$tool" -test -filter '^custom-vault/lab(/|$)' ./... | sed 's|^|lab/|'
)
[ -z "$dead" ] || { printf '%s\n' "$dead" "delete them, or move what only tests call to the tests" >&2; exit 1; }

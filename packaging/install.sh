#!/usr/bin/env bash
# Puts the built files where they belong, below DESTDIR: install.sh manager|agent. It needs neither Go nor make.
# Owners are set when this runs as root and the user exists; otherwise each is named, for whoever unpacks DESTDIR.
# A configuration that is there already is never touched. RULE_BASE moves the ids of our rules, and
# LEVELS=article gives those that count requests the levels of the published article; an upgrade keeps both.
set -euo pipefail
umask 022 # folders that are made on the way, below DESTDIR or /usr/share

role=${1-}
case $role in manager | agent) ;; *) echo "usage: install.sh manager|agent" >&2; exit 2 ;; esac
root=${DESTDIR:-}
cd "$(dirname "$0")/.."
bin=${BIN:-build/bin}
[ -x "$bin/enrich" ] || { echo "$bin has no built programs: run make build, here or on another machine, and copy the folder" >&2; exit 1; }
ossec=$root/var/ossec
notes=()

# own USER:GROUP PATH [NAME]: NAME is what PATH will be called in the end.
own() {
  if [ "$(id -u)" = 0 ] && id -u "${1%%:*}" >/dev/null 2>&1 && getent group "${1##*:}" >/dev/null; then
    chown -h "$1" "$2" # what stands in a folder of wazuh may be a link by now
  else
    local name=${3:-$2}
    notes+=("chown $1 ${name#"$root"}")
  fi
}

# put MODE USER:GROUP SOURCE TARGET: replaces the file in one step, so that a running program is never half of each.
put() {
  mkdir -p "$(dirname "$4")"
  install -m 0600 "$3" "$4.new"
  own "$2" "$4.new" "$4"
  chmod "$1" "$4.new"
  mv -f "$4.new" "$4"
  echo "  ${4#"$root"}"
}

# once MODE USER:GROUP SOURCE TARGET: as put, but keeps what is there.
once() {
  if [ -e "$4" ]; then echo "  ${4#"$root"} (kept as it is)"; else put "$@"; fi
}

# folder MODE USER:GROUP PATH
folder() {
  mkdir -p "$3"
  own "$2" "$3"
  chmod "$1" "$3"
  echo "  ${3#"$root"}/"
}

# place installs what a list names, see manager.files.
place() {
  local kind mode owner target from file
  while read -r kind mode owner target from; do
    target=$root$target
    [[ -z ${wazuh5-} || $target != "$ossec"/* ]] || continue
    case $kind in
      folder) folder "$mode" "$owner" "$target" ;;
      sample) [ "$target" = "${kept-}" ] || once "$mode" "$owner" "$from" "$target" ;;
      output)
        file=$(mktemp)
        "$bin"/${from#bin/} > "$file" # with its arguments
        put "$mode" "$owner" "$file" "$target"
        rm "$file"
        ;;
      file)
        case $from in
          bin/*) put "$mode" "$owner" "$bin/${from#bin/}" "$target" ;;
          *) for file in $from; do put "$mode" "$owner" "$file" "$target$([[ $target != */ ]] || basename "$file")"; done ;;
        esac
        ;;
    esac
  done < "packaging/$1.files"
}

manager() {
  if [ -e "$root/var/wazuh-manager/etc/wazuh-manager.conf" ]; then
    wazuh5=yes place manager
    return
  fi
  # First, since it looks for rules of others that have an id of ours, and then nothing is installed.
  "$bin/enrich" ruleset install --home "$ossec" ${RULE_BASE:+--base "$RULE_BASE"} ${LEVELS:+--levels "$LEVELS"}
  while read -r _ file; do own wazuh:wazuh "$ossec/$file"; done < "$ossec/queue/custom-vault/ruleset.sha256"
  place manager
}

agent() {
  if [ -e "$root/etc/vault.d/vault-seal.yml" ] && [ ! -e "$root/etc/vault-seal/vault-seal.yml" ]; then
    kept=$root/etc/vault-seal/vault-seal.yml
  fi
  place agent
  [ -z "${kept-}" ] || keep_former
}

# keep_former leaves a configuration where earlier releases had it: the sample in the new place would be read instead of it.
keep_former() {
  cat <<'END'
  /etc/vault.d/vault-seal.yml (kept as it is, and still read)
The next release reads /etc/vault-seal only. To move the files there, as root:
  install -m 0600 /etc/vault.d/vault-seal.token /etc/vault-seal/token
  install -m 0644 /etc/vault.d/vault-ca.pem /etc/vault-seal/vault-ca.pem
  sed 's|/etc/vault\.d/vault-seal\.token|/etc/vault-seal/token|; s|/etc/vault\.d/|/etc/vault-seal/|' /etc/vault.d/vault-seal.yml > /etc/vault-seal/vault-seal.yml
  rm /etc/vault.d/vault-seal.token /etc/vault.d/vault-seal.yml
END
}

# version_of PROGRAM is empty if it is missing, or was built without a version.
version_of() { "$1" --version 2>/dev/null </dev/null | sed -n '1s/^[a-z-]* \([0-9][^ +]*\).*/\1/p' || true; }

if [ -z "$root" ]; then
  case $role in manager) program=/usr/bin/enrich ;; *) program=$ossec/active-response/bin/vault-seal ;; esac
  was='' version=$(version_of "$bin/${program##*/}")
  # Only a program of ours is asked: a script of the same name would seal Vault, whatever its arguments are.
  if [ -n "$version" ] && grep -qsaF "custom-vault/cmd/${program##*/}" "$program"; then was=$(version_of "$program"); fi
  (. packaging/scripts/before.sh) # it refuses a downgrade, and makes the user that some of the files belong to
fi
echo "installing the $role's side below ${root:-/}:"
"$role"
if [ -z "$root" ]; then . packaging/scripts/after.sh; fi
if [ ${#notes[@]} -gt 0 ]; then
  echo "still to be done, as root, where the users exist:"
  printf '  %s\n' "${notes[@]}"
fi

# Debian systems for the scripts beside this file. They have the files of Wazuh, and stand-ins for its programs and for
# systemctl. Mounts, processes and network are the script's own, and end with it.
set -euo pipefail
shopt -s inherit_errexit
self=$(realpath "$0")
cd "$(dirname "$self")/../.."
umask 022
. packaging/test/checks.sh

# A script may ask for a system of its own, with other packages.
: "${base:=build/debian}" "${packages:=curl,iproute2,openssl,strace,sudo}"
if [ $$ != 1 ]; then
  [ "$(id -u)" = 0 ] && unshare --mount --net --pid --fork true || fail "this needs root, with the right to mount"
  for tool in debootstrap systemd-analyze; do
    command -v $tool >/dev/null || fail "this needs $tool: apt-get install debootstrap systemd"
  done
  if [ ! -e $base.ready ]; then
    say "installing a Debian system into $base (a few minutes, once)"
    rm -rf --one-file-system $base
    # From where this machine has its own packages.
    release=$(. /etc/os-release && echo "$VERSION_CODENAME")
    unshare --mount debootstrap --variant=minbase --include="$packages" "$release" $base \
      "$(apt-get indextargets --format '$(SITE)' "Codename: $release" | head -n 1)" >$base.log 2>&1 || fail "debootstrap, see $base.log"
    touch $base.ready
  fi
  work=$(mktemp -d)
  trap 'rm -rf --one-file-system "$work"' EXIT
  work=$work unshare --mount --net --uts --pid --mount-proc --kill-child bash "$self"
  exit
fi
trap 'exit 130' INT TERM
trap 'fail "$BASH_COMMAND"' ERR
chroot $base ip link set lo up
hostname localhost
arch=$(dpkg --print-architecture)
version=$(dpkg-deb -f build/packages/custom-vault_*_"$arch".deb Version)

# fresh NAME: a Debian system, in $root.
fresh() {
  root=$work/$1
  cp -a $base "$root"
  mount --bind "$root" "$root"
  mount -t proc proc "$root/proc"
  echo '127.0.0.1 localhost vault-1.example.com' >"$root/etc/hosts"
  mkdir -p "$root/run/systemd/system" "$root/etc/systemd/system/multi-user.target.wants"
  [ -e "$root/lib/systemd/systemd" ] || install packaging/test/systemctl "$root/usr/bin/"
  cp build/packages/* "$root/root/"
}

# wazuh lays out the files of a Wazuh manager.
wazuh() {
  must groupadd --system wazuh
  must useradd --system --gid wazuh --home-dir /var/ossec --no-create-home wazuh
  local mode owner path
  while read -r mode owner path; do
    [ "$mode" != '#' ] || continue
    case $path in */ | '') mkdir -p "$root/var/ossec/$path" ;; *) : >"$root/var/ossec/$path" ;; esac
    must chown "$owner" "/var/ossec/$path"
    chmod "$mode" "$root/var/ossec/$path"
  done < packaging/test/var-ossec.txt
  printf '#!/bin/sh\n' >"$root/var/ossec/bin/wazuh-analysisd" # it accepts every configuration
  printf '<ossec_config>\n  <global>\n    <jsonout_output>yes</jsonout_output>\n  </global>\n  <ruleset>\n    <rule_dir>etc/rules</rule_dir>\n  </ruleset>\n</ossec_config>\n' >"$root/var/ossec/etc/ossec.conf"
  for there in integrations/slack active-response/bin/restart-wazuh; do must install -m 0750 -o root -g wazuh /dev/null "/var/ossec/$there"; done
}

# expand SET...: the system calls in systemd's sets.
expand() {
  local name
  for name in "$@"; do
    case $name in
      @*) expand $(systemd-analyze syscall-filter "$name" | sed -n 's/^    \([-@a-z_0-9]*\)$/\1/p') ;;
      *) echo "$name" ;;
    esac
  done
}

# allowed_calls UNIT: the system calls that a unit allows. As in systemd, each line adds to or takes from those before it.
allowed_calls() {
  local sets calls=
  while read -r sets; do
    case $sets in
      '~'*) calls=$(comm -23 <(echo "$calls") <(expand ${sets#'~'} | sort -u)) ;;
      *) calls=$({ echo "$calls"; expand $sets; } | sort -u) ;;
    esac
  done < <(sed -n 's/^SystemCallFilter=//p' "$1")
  echo "$calls"
}

# obeys UNIT PROGRAM compares what a unit did in its last run with what systemctl does not enforce: system calls, kinds of sockets, and memory that is both
# written and run.
obeys() {
  allowed_calls "$1" >"$work/allowed"
  sed -n "\\|execve(\"$2\"|,\$p" "$root/run/${1##*/}.trace" >"$work/calls"
  sed -n 's/^[0-9]* *\([a-z_0-9]*\)(.*/\1/p' "$work/calls" | sort -u >"$work/used"
  [ "$(wc -l <"$work/used")" -gt 20 ] || fail "$2 was not watched"
  {
    comm -23 "$work/used" "$work/allowed"
    grep -o 'socket(AF_[A-Z0-9]*' "$work/calls" | grep -vwE "$(sed -n 's/^RestrictAddressFamilies=//p' "$1" | tr ' ' '|')" || true
    grep 'PROT_WRITE|PROT_EXEC' "$work/calls" || true
  } >"$work/out"
  [ ! -s "$work/out" ] || fail "$1 forbids what the program does"
}

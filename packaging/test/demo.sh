#!/usr/bin/env bash
# From the packages to a green check: the five commands of docs/quickstart.md, with a file of answers.
. "$(dirname "$0")/site.sh"

# typed SYSTEM COMMAND is what a person types.
typed() {
  printf '\n%s# %s\n' "${1##*/}" "$2"
  root=$1 must bash -ec "$2"
  cat "$work/out"
  commands=$((commands + 1))
}
files() { (cd "$manager" && find etc/custom-vault var/ossec/etc -type f -exec stat -c '%n %a %u %g %y' {} + | sort && grep -v '^is-' run/systemctl.log); }

printf '\nanswers.yml:\n'
sed -n '/^```yaml/,/^```$/{/^```/!p}' docs/quickstart.md | tee "$manager/root/answers.yml"
commands=0 began=$SECONDS
typed "$manager" "dpkg -i custom-vault_${version}_$arch.deb"
typed "$node" "dpkg -i custom-vault-agent_${version}_$arch.deb"
typed "$manager" 'enrich setup --answers answers.yml'
typed "$manager" "$(grep -o 'scp .*' "$work/out")"
typed "$manager" 'enrich check'

printf '\nBob reads a secret. Wazuh shows:\n'
bob_reads
soon bob_is_named
field sentence
took=$((SECONDS - began))

printf '\nNothing is left to do:\n'
must systemctl is-enabled custom-vault
root=$node must systemctl is-enabled vault-seal-renew.timer
root=$node must systemctl start vault-seal-renew
root=$node obeys packaging/vault-seal-renew.service /var/ossec/active-response/bin/vault-seal
must enrich check
must enrich status
say "- the daemon starts at boot, and the node renews its token"

files >"$work/files"
must enrich setup --answers answers.yml
said 'Nothing has to be changed.'
files | diff "$work/files" - >"$work/out" || fail "a second run changes something"
say "- a second enrich setup changes nothing"

if grep -rlF -f "$manager/root/admin-token" -f "$manager/root/api-password" "$manager"/{etc,var/backups,var/lib/custom-vault,var/ossec} "$node/etc" >"$work/out"; then
  fail "a secret of an administrator was kept"
fi
say "- the secrets of the administrators were not kept"

must enrich seal --yes --reason 'the end of the demo'
vault_api '' sys/seal-status
said '"sealed":true'
must systemctl stop custom-vault
obeys packaging/custom-vault.service /usr/bin/enrich
say "- enrich seal seals Vault, and the daemon has done nothing that its unit forbids"

printf '\nFrom the packages to a green check and the alert that names bob: %d s, %d commands.\n' $took $commands

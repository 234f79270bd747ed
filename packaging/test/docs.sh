#!/usr/bin/env bash
# Runs each command in the indented blocks of docs/*.md, as it is written, on an installation from the packages. Commands
# that need no preparation run in the order of their page. make planted-faults runs those of faults.md.

# NOT RUN: how the line begins.
not_run=(
  'enrich notify test' # it needs a service that takes the message; TestADestinationIsTriedByHand has one
  'enrich ruleset install --profile' 'enrich store' # they would change the site under the other commands
  'vault secrets tune' # the lab's Vault has no PKI engine
)

command -v vault >/dev/null || { echo "this needs Vault's own command, vault, in PATH" >&2; exit 1; }
. "$(dirname "$0")/site.sh"
touch "$manager/usr/bin/vault"
mount --bind -o ro "$(command -v vault)" "$manager/usr/bin/vault"

programs='sudo|enrich|vault|systemctl|journalctl|dpkg|rpm|scp|ssh|install|cp|mv|rm|tar|tail|grep|chmod|chown|curl|umask|\(umask|api|api\(\)|TOKEN=\S*|/var/ossec/\S*bin/\S*'
grep -E "^ {4,}($programs) " docs/*.md | grep -vE '^docs/(faults|reference).md' | sed -E 's/^docs.([^:]*)\.md: */\1 /; s/ +# .*//' >"$work/left"
all=$(wc -l <"$work/left")
for line in "${not_run[@]}"; do sed -i "/^[^ ]* $line/d" "$work/left"; done
skipped=$((all - $(wc -l <"$work/left")))

# What a reader puts in for the placeholders.
declare -A put=([VERSION]=$version [amd64]=$arch [API-CA.pem]=/var/ossec/api/configuration/ssl/server.crt)
session='export VAULT_ADDR=https://vault-1.example.com:8200 VAULT_CACERT=/root/vault-ca.pem; [ ! -e admin-token ] || export VAULT_TOKEN=$(<admin-token)'
shell() { must bash -ec "$session"$'\n'"$1"; }

# take PATTERN prints the commands that have not run yet and whose "PAGE COMMAND" begins so.
take() {
  local text word
  text=$(grep -E "^($1)" "$work/left" | cut -d ' ' -f 2-) || fail "no command is left for: $1"
  sed -i -E "\\%^($1)%d" "$work/left"
  sed 's/^/  /' <<<"$text" >&2
  for word in "${!put[@]}"; do text=${text//"$word"/"${put[$word]}"}; done
  echo "$text"
}
# run PATTERN runs them in one shell; follows PATTERN runs one that never ends; typing PATTERN ANSWERS runs one at a terminal.
run() { local text; text=$(take "$1"); shell "$text"; }
follows() { local text; text=$(take "$1"); in_root timeout 3 bash -c "$text" || [ $? = 124 ] || fail "$text"; }
typing() {
  local text; text=$(take "$1")
  printf '%s\n' "${@:2}" | script -qec "chroot $root env -i -C /root PATH=/usr/sbin:/usr/bin $text" /dev/null >"$work/out" || fail "$text"
}
example() { sed -n '/^```yaml/,/^```$/{/^```$/q; /^```/!p}' "docs/$1.md"; }
config=$manager/etc/custom-vault/config.yml

say "the quick start, at a terminal"
run 'quickstart dpkg -i custom-vault_'
root=$node run 'quickstart dpkg'
typing 'quickstart enrich setup' https://vault-1.example.com:8200 vault-ca.pem admin-token api-password y y
run 'quickstart '
run 'operate .*enrich status'
cp "$config" "$work/config.yml"
must enrich setup --undo --vault-token-file admin-token --api-password-file api-password --restart

say "the commands that setup prints for an administrator"
must enrich setup --print hosts --approle --node https://vault-1.example.com:8200 --vault-ca vault-ca.pem
deploy=$(sed -nE 's|^(0[0-7]{3}) (.*):(.*) (/root/hosts/manager(/.*))|install -m \1 -o \2 -g \3 \4 \5|p' "$work/out")
shell 'bash hosts/vault.sh; bash hosts/wazuh-api.sh api-password; test -s hosts/vault-1/etc/vault-seal/token'
shell "$deploy; cp -p {hosts/manager,}/etc/custom-vault/secrets/vault-secret-id; systemctl restart wazuh-manager; systemctl restart custom-vault"
soon in_root enrich check
shell 'api() { curl -fsS --cacert /etc/custom-vault/wazuh-api.pem "https://localhost:55000/security/$@"; }
  login="Authorization: Bearer $(api "user/authenticate?raw=true" -X POST -u "wazuh:$(<api-password)")"
  for what in users:user roles:role policies:policy; do
    api "${what/:/?}_ids=$(api "${what%:*}?search=vault" -H "$login" | grep -oP "\"id\": ?\K\d+")" -X DELETE -H "$login"
  done'
shell 'vault audit disable wazuh; vault auth disable wazuh'
must dpkg -P custom-vault
must dpkg -i "custom-vault_${version}_$arch.deb"

say "the installation by hand"
shell 'vault auth enable approle; cp /var/ossec/api/configuration/ssl/server.crt wazuh-api.pem; echo Aa1.by-hand >wazuh-api-password'
run 'install (vault (audit|policy|token|write)|umask)'
typing 'install enrich setup$' '' y y
admin="-su 'wazuh:$(<"$manager/root/api-password")'"
put+=(['-su wazuh']=$admin ['-su USER']=$admin ['"…"']='"Aa1.by-hand"')
for what in policies:POLICY roles:ROLE users:USER; do
  put[${what#*:}_ID]="'\$(api 'https://localhost:55000/security/${what%:*}?search=vault' | grep -oP '\"id\": ?\\K\\d+')'"
done
run 'install (TOKEN|api)'
! grep -qP '"error": ?[1-9]' "$work/out" || fail "the API has refused a request"
run 'install (install .*custom-vault/|rm vault-token)'
sed 's/rules: default/rules: article/; s/seal: observe/seal: approve/' "$work/config.yml" >"$config"
run 'install (enrich (config|keys)|systemctl enable)'
cp "$manager"/root/{vault-seal.token,vault-ca.pem} "$manager/etc/custom-vault/secrets/order.pub" "$node/root/"
root=$node run 'install install'
sed 's/ossec_config/agent_config/' ossec-snippets/ossec.conf/agent.xml | sed '/The reports of vault-seal/,/<.localfile>/d' >"$manager/var/ossec/etc/shared/default/agent.conf"
must lab restart
root=$node must /var/ossec/active-response/bin/vault-seal check
put+=([username=…]='username=bob password=bob' [secret/anything]=secret/myapp/config)
session="$session; unset VAULT_TOKEN" run 'install vault login'
bob_reads
soon bob_is_named
follows 'install tail'
typing 'arm enrich drill' y

say "an attack, and what people do about it"
# asks: a new token of bob reads until custom-vault asks whether to seal.
waits() { vault_api "$token" secret/data/myapp/config && must enrich approvals && grep -q apr- "$work/out"; }
asks() { bob_reads; soon waits; put[apr-0a1b2c3d4e5f]=$(grep -oP 'apr-\w+' "$work/out" | sed -n 1p); }
asks
run 'arm enrich (approvals|deny)'
shell 'vault write auth/userpass/users/eve password=bob policies=limited-user'
person=eve asks
must enrich incident search eve
incident=$(grep -oP 'inc-\w+' "$work/out" | sed -n 1p)
run 'arm enrich approve'
soon in_root enrich incident certificate "$incident"
must lab unseal
in_root enrich ledger verify || true # it prints the key
put+=([' ID']=" $incident" [WORD...]=eve [' KEY']=" $(grep -oP '\S+\+[0-9a-f]{8}\+\S+' "$work/out" | sed -n 1p)" [8rNtK1c0…]=$accessor [5f2a1c9e-…]=$entity)
soon in_root enrich lookup "$accessor"
run 'respond enrich (lookup|revoke .*--dry-run)'
typing 'respond enrich revoke 8' y
typing 'respond enrich revoke' y
put[inc-…]=$entity # by hand there is no incident
run 'respond enrich undo'
in_root bash -c "$(take 'respond enrich incident rotate ID$')" || [ $? = 8 ]
in_root enrich incident rotate "$incident" --json || [ $? = 8 ]
put[ITEM]=$(grep -oP '"id": ?"\K[^"]*' "$work/out" | tail -n 1)
in_root bash -c "$(take 'respond enrich incident rotate')" || [ $? = 8 ]
run 'incidents (enrich incident close|sudo enrich incident test)'
refused bash -c "$(take 'incidents enrich rules test')" # as the page says
run 'incidents enrich silence (add|list)'
put['remove ID']="remove $(grep -oP 'sil-\w+' "$work/out" | sed -n 1p)"
unset 'put[ ID]'
run 'incidents enrich silence'
put[' ID']=" $incident"

say "all others"
example rules | tee "$manager/root/own.yml" >"$manager/etc/custom-vault/rules.yml"
shell 'cp /var/ossec/logs/alerts/alerts.json .; gzip -k alerts.json; grep -m 1 "\"id\":\"100617\"" alerts.json | tee alert.json'
put+=([1792507940.838319]=$(grep -oP '"id":"\K\d{10}\.\d+' "$work/out") [/var/ossec/logs/alerts/2026/Nov]=/root)
for file in $(grep -oP '^notify\S* install .* 0400 \K\S+' "$work/left"); do echo secret >"$manager/root/$file"; done
follows 'queries enrich tail --level'
for page in $(cut -d ' ' -f 1 "$work/left" | uniq | grep -vx -e install -e respond); do run "$page "; done

say "seals by hand, backup and move"
sealed() { vault_api '' sys/seal-status && grep -q '"sealed":true' "$work/out"; }
typing 'respond enrich seal' y
sealed
must lab unseal
run 'respond (TOKEN|curl)'
soon sealed
must lab unseal
run 'install '
[ ! -s "$work/left" ] || fail "not run: $(<"$work/left")"
say "$((all - skipped)) of $all commands have run; the top of $0 lists the others"

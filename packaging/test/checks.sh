# How the scripts beside this file run commands in a system, and check what came of them.
say() { echo "$*"; }
fail() { echo "FAILED: $*" >&2; [ ! -s "${work-}/out" ] || cat "$work/out" >&2; exit 1; }

# in_root COMMAND... runs a command in the system $root. Its output is in $work/out.
in_root() { chroot "$root" /usr/bin/env -i -C /root HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@" >"$work/out" 2>&1; }
must() { in_root "$@" || fail "$* in $root"; }
said() { grep -qF -- "$1" "$work/out" || fail "it does not say: $1"; }
refused() { if in_root "$@"; then fail "not refused: $*"; fi; }

# soon COMMAND... repeats a command until it succeeds, for about two minutes.
soon() {
  local end=$((SECONDS + 120))
  until "$@"; do
    [ $SECONDS -lt $end ] || fail "waited for: $*"
    sleep 0.2
  done
}

# vault_api TOKEN PATH [OPTIONS OF CURL...]
vault_api() { root=$manager must curl -fsS --cacert vault-ca.pem -H "X-Vault-Token: $1" "https://vault-1.example.com:8200/v1/$2" "${@:3}"; }
# field NAME is the first text of that name in the JSON of the last command.
field() { grep -oP -m 1 "\"$1\": ?\"\\K[^\"]*" "$work/out" | sed -n 1p; }

# bob_reads: bob, or $person, logs in and reads a secret.
bob_reads() {
  vault_api '' "auth/userpass/login/${person:-bob}" -d '{"password": "bob"}'
  token=$(field client_token) accessor=$(field accessor) entity=$(field entity_id)
  vault_api "$token" secret/data/myapp/config
}

# bob_is_named: Wazuh has an event that says who it was.
bob_is_named() { grep -m 1 -P '"actor":\{"name":"[^"]*bob[^}]*"confidence":"confirmed"' "$manager/var/ossec/logs/alerts/alerts.json" >"$work/out"; }

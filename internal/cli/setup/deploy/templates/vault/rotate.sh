# Rotates the audit log inside Vault's container, since Vault stops answering when it cannot write any. It keeps 8 files of about 1 GiB,
# which fit into the chart's claim of 10 GiB. Vault writes on into the renamed file until the signal, so no record is lost.
log=${1:-/vault/audit/vault_audit.log} most=${2:-1073741824} every=${3:-60}
# Vault makes the file only when this pod first leads, and the agent begins at the end of a file that appears after its start.
[ -e "$log" ] || [ -e "$log.1" ] || (umask 077 && : >>"$log")
while sleep "$every"; do
  if [ -f "$log" ] && [ "$(stat -c %s "$log")" -ge "$most" ]; then
    for n in 6 5 4 3 2 1; do [ ! -f "$log.$n" ] || mv "$log.$n" "$log.$((n + 1))"; done
    mv "$log" "$log.1"
  fi
  # Also where an earlier signal came to nothing.
  [ -f "$log" ] || [ ! -f "$log.1" ] || kill -HUP ${4:-$(pidof vault)}
done

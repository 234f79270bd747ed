# Runs before the files are removed. Configuration, secrets, state, decoders and rules stay.
case $role in manager) units=custom-vault.service ;; *) units="vault-seal-renew.timer vault-seal.service" ;; esac
if [ -d /run/systemd/system ]; then
  for unit in $units; do systemctl disable --now "$unit" || true; done
fi
if [ "$role" = manager ]; then rm -f /var/ossec/integrations/custom-vault; fi

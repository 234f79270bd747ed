#!/usr/bin/env bash
# Installs, upgrades, removes and purges the packages of build/packages in fresh Debian systems. The RPMs are installed there,
# too: no system of Red Hat's was tried.
command -v rpm >/dev/null || { echo "this needs rpm: apt-get install rpm" >&2; exit 1; }
. "$(dirname "$0")/debian.sh"

# state lists every file with its mode, owner and content, but for what dpkg and useradd write for themselves.
state() {
  local but=(/ -xdev '(' -path /proc -o -path /root -o -path /run -o -path /tmp -o -path /var/lib/dpkg -o -path /var/lib/rpm -o -path /var/log -o -path /var/cache -o -path '/etc/*-' ')' -prune -o)
  chroot "$root" find "${but[@]}" -printf '%M %u:%g %p\n' | sort -k 3
  chroot "$root" find "${but[@]}" -type f -exec sha256sum {} + | sort -k 2
}

# as_listed ROLE: every file of the list is there, with its mode and owner.
as_listed() {
  local kind mode owner target from found
  while read -r kind mode owner target from; do
    case $kind in file | folder | output | sample) ;; *) continue ;; esac
    case $target in */) target=$target$(basename "$(compgen -G "$from" | head -n 1)") ;; esac
    found=$(chroot "$root" stat -c '%04a %U:%G' "$target" 2>&1) || fail "$target is not there"
    [ "$found" = "$mode $owner" ] || fail "$target is $found, not $mode $owner"
  done < "packaging/$1.files"
}

# serves waits until the daemon answers. Exit code 1 is a fault, such as a Wazuh that does not run.
answers() { in_root enrich status --json || [ $? = 1 ]; }
serves() { soon answers; }

for unit in packaging/*.service; do
  systemd-analyze security --offline=true --threshold=25 "$unit" >"$work/out" || fail "$unit is too open"
  tail -n 1 "$work/out"
done

if [ ! build/lower/SHA256SUMS -nt build/packages/SHA256SUMS ]; then
  say "building packages of a lower version, from the same programs"
  build/bin/packages -version 0.0.0~a -arch "$arch" -programs "build/programs/$arch" -out build/lower >/dev/null
fi
released=build/release-0.2.0/build/packages
if [ ! -e $released/SHA256SUMS ]; then fail "the packages of 0.2.0 are missing: run make test-packages"; fi
new=$(cd build/packages && ls custom-vault_*_"$arch".deb)
new_agent=$(cd build/packages && ls custom-vault-agent_*_"$arch".deb)
old=custom-vault_0.0.0~a_$arch.deb

fresh deb
cp -r build/lower "$root/root/old"
refused dpkg -i "/root/$new"
said "there is no Wazuh manager on this machine"
must dpkg -P custom-vault
wazuh
state >"$work/before"

must dpkg -i "/root/old/$old"
as_listed manager
must id -nG custom-vault
said wazuh
must enrich config check
say "deb: installed; without Wazuh it is refused"

# What people have, and an upgrade must keep: configuration, secrets, ids, a rule of their own making, an old store.
echo '# mine' >>"$root/etc/custom-vault/config.yml"
must install -o custom-vault -g custom-vault -m 0400 /etc/hostname /etc/custom-vault/secrets/vault-token
must enrich ruleset install --base 110600
rule=$root/var/ossec/etc/rules/vault_rules_own.xml
sed -i 's/<!--/<!-- mine/' "$rule"
sed -i "s/^[0-9a-f]*\(  .*vault_rules_own.xml\)/$(printf '%064d' 0)\1/" "$root/var/ossec/queue/custom-vault/ruleset.sha256" # the lower version had another text
gunzip -c internal/store/testdata/schema-1.db.gz >"$root/var/lib/custom-vault/state.db"
must chown custom-vault:custom-vault /var/lib/custom-vault/state.db
kept() { sha256sum "$root"/etc/custom-vault/config.yml "$root"/etc/custom-vault/secrets/* "$rule"; }
kept >"$work/kept"
# documented WORDS: runs the line of docs/install.md that has these words.
documented() { must sh -ec "cd /root; $(grep -m 1 -F -- "$1" docs/install.md)"; }
documented 'tar -C / -czf'
must dpkg -i "/root/$new"
said "vault_rules_own.xml was changed on this machine, and stays"
in_root enrich check || true
said vault_rules_own.xml.new
as_listed manager
kept | diff "$work/kept" - || fail "the upgrade has changed what people had"
[ -e "$rule.new" ] || fail "the new rules do not lie beside the changed ones"
grep -q 'rule id="110617"' "$root/var/ossec/etc/rules/vault_rules.xml" || fail "the upgrade has moved the ids"
must enrich version
said "$version"
refused systemctl is-active custom-vault
must systemctl enable --now custom-vault
serves
: >"$root/run/systemctl.log"
must dpkg -i "/root/$new"
[ "$(cat "$root/run/systemctl.log")" = $'daemon-reload\ndaemon-reload\ntry-restart custom-vault.service' ] || fail "an upgrade does: $(cat "$root/run/systemctl.log")"
serves
say "deb: upgraded, with configuration, secrets, ids and a changed rule file; the daemon takes over a store of schema 1"

refused dpkg -i "/root/old/$old"
said "cannot read what that has written"
must dpkg-query -W -f '${Status} ${Version}' custom-vault
said "install ok installed $version"
say "deb: a lower version is refused"

must dpkg -r custom-vault
refused systemctl is-active custom-vault
kept | diff "$work/kept" - || fail "removing the package has changed what people had"
[ -e "$root/var/lib/custom-vault/state.db" ] && [ ! -e "$root/usr/bin/enrich" ] || fail "removed: $(ls "$root/var/lib/custom-vault")"
documented 'rm -rf /var/lib/custom-vault'
documented 'tar -C / -xpzf'
must dpkg -i "/root/old/$old"
as_listed manager
kept | diff "$work/kept" - || fail "the backup has not brought back what people had"
must dpkg -i "/root/$new"
say "deb: removed, with its state; back to the lower version, with a backup"
echo 'declared: {jobs: [{name: backup, entity: 00edce59-352b-4d7b-24fa-5d7c0df0b4eb}]}' >>"$root/etc/custom-vault/config.yml"
must enrich setup --yes
must dpkg -i "/root/$new_agent" # Vault runs on the manager, and then moves away
must dpkg -P custom-vault-agent
grep -q '<name>custom-vault</name>' "$root/var/ossec/etc/ossec.conf" || fail "enrich setup has not changed ossec.conf"
must dpkg -P custom-vault
# The log belongs to Wazuh, so a purge leaves the daemon's lines in it.
grep -q 'serve: ' "$root/var/ossec/logs/integrations.log" || fail "the daemon's lines are not in integrations.log"
: >"$root/var/ossec/logs/integrations.log"
state | diff "$work/before" - >"$work/out" || fail "this is other than before, after the package was purged"
say "deb: purged; only its lines in Wazuh's log remain"

must dpkg -i "/root/$new_agent"
as_listed agent
must /var/ossec/active-response/bin/vault-seal version
said "$version"
# Without a token there is nothing to renew. The report of that is in a file of user wazuh.
must systemctl is-enabled vault-seal-renew.timer
refused systemctl start vault-seal-renew
grep -q 'was not renewed' "$root/var/ossec/logs/active-responses.log" || fail "vault-seal renew has not reported"
obeys packaging/vault-seal-renew.service /var/ossec/active-response/bin/vault-seal
: >"$root/var/ossec/logs/active-responses.log"
must dpkg -P custom-vault-agent
state | diff "$work/before" - >"$work/out" || fail "this is other than before, after the agent's package was purged"
say "deb: the agent's package, installed and purged"

# The package of 0.2.0 owns files below /var/ossec, which the package manager deletes in an upgrade.
fresh released
wazuh
cp -r $released "$root/root/old"
must sh -c 'dpkg -i /root/old/*.deb'
must systemctl enable --now custom-vault
serves
must dpkg -i "/root/$new" "/root/$new_agent"
as_listed manager
as_listed agent
cmp "$root/var/ossec/integrations/custom-vault" "build/programs/$arch/custom-vault" || fail "the hook is not the new one"
serves
must systemctl stop custom-vault
say "deb: upgraded from 0.2.0"

fresh wazuh5
must groupadd --system wazuh-manager
must install -d -m 0750 -g wazuh-manager /var/wazuh-manager /var/wazuh-manager/etc
echo '<wazuh_config></wazuh_config>' >"$root/var/wazuh-manager/etc/wazuh-manager.conf"
state >"$work/before"
must dpkg -i "/root/$new"
[ ! -e "$root/var/ossec" ] || fail "the package has made /var/ossec"
must id -nG custom-vault
said wazuh-manager
in_root enrich check || true
said wazuh-unsupported
printf 'wazuh:\n  version: "5.0"\n' >"$root/etc/custom-vault/config.yml"
must systemctl enable --now custom-vault
serves
must dpkg -P custom-vault
state | diff "$work/before" - >"$work/out" || fail "this is other than before, after the package was purged from Wazuh 5"
say "deb: on Wazuh 5, installed without /var/ossec, started and purged"

fresh rpm
wazuh
state >"$work/before"
rpm_in() { rpm --root "$root" --nodeps --nosignature "$@" >"$work/out" 2>&1; }
rpm_in -i build/lower/custom-vault-0*.rpm || fail "rpm -i"
as_listed manager
echo '# mine' >>"$root/etc/custom-vault/config.yml"
rpm_in -U build/packages/custom-vault-[0-9]*.rpm || fail "rpm -U"
as_listed manager
must enrich config check
if rpm_in -U --oldpackage build/lower/custom-vault-0*.rpm; then fail "rpm: a lower version is not refused"; fi
said "cannot read what that has written"
rpm_in -i build/packages/custom-vault-agent-*.rpm || fail "rpm -i, the agent's"
as_listed agent
rpm_in -e custom-vault custom-vault-agent || fail "rpm -e"
grep -q '# mine' "$root/etc/custom-vault/config.yml" || fail "rpm: the configuration is gone"
[ ! -e "$root/usr/bin/enrich" ] || fail "rpm: enrich is still there"
rpm_in -i build/packages/custom-vault*.rpm || fail "rpm -i, both"
must /usr/share/custom-vault/purge
must /usr/share/custom-vault-agent/purge
rpm_in -e custom-vault custom-vault-agent || fail "rpm -e, after the purge"
# Folders such as that of fish's completions may be new: they belong to fish.
diff <(grep -v ^d "$work/before") <(state | grep -v ^d) >"$work/out" || fail "this is other than before, after the purge"
[ ! -e "$root/usr/share/custom-vault" ] || fail "rpm: /usr/share/custom-vault is still there"
say "rpm: installed, upgraded, a lower version refused, removed, purged"

fresh released-rpm
wazuh
rpm_in -i $released/*.rpm || fail "rpm -i, 0.2.0"
rpm_in -U build/packages/*.rpm || fail "rpm -U, from 0.2.0"
as_listed manager
as_listed agent
cmp "$root/var/ossec/integrations/custom-vault" "build/programs/$arch/custom-vault" || fail "rpm: the hook is not the new one"
say "rpm: upgraded from 0.2.0"

fresh archive
wazuh
must tar -C /root -xzf "/root/custom-vault_${version}_linux_$arch.tar.gz"
for role in manager agent; do
  must bash "/root/custom-vault_${version}_linux_$arch/packaging/install.sh" $role
  as_listed $role
done
for newer in manager:/usr/bin/enrich agent:/var/ossec/active-response/bin/vault-seal; do
  again=(bash "/root/custom-vault_${version}_linux_$arch/packaging/install.sh" "${newer%:*}")
  must "${again[@]}"
  printf '#!/bin/sh\necho %s 999.0.0 # custom-vault/cmd/%s\n' "${newer##*/}" "${newer##*/}" >"$root${newer#*:}"
  refused "${again[@]}"
  said "is older than 999.0.0"
done
mkdir "$work/without-go"
ln -s /usr/bin/* "$work/without-go/"
rm -f "$work/without-go/go"
PATH=$work/without-go make -s install DESTDIR="$work/made" BIN="build/programs/$arch" >"$work/out" 2>&1 || fail "make install without Go"
say "tar.gz and make install: installed without Go; a downgrade is refused"
say "passed"

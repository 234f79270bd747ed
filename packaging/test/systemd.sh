#!/usr/bin/env bash
# Boots a Debian system with systemd in QEMU, without a network, and runs systemd-guest.sh in it. The lab's Wazuh and a real
# Vault run in the same system. It has no procps, as minimal images have none.
for tool in qemu-system-x86_64 mke2fs; do
  command -v $tool >/dev/null || { echo "this needs $tool: apt-get install qemu-system-x86 e2fsprogs" >&2; exit 1; }
done
base=build/debian-systemd
packages=curl,iproute2,openssl,logrotate,systemd,systemd-sysv,linux-image-cloud-amd64
. "$(dirname "$0")/debian.sh"
. packaging/test/lab.sh
[ "$arch" = amd64 ] || fail "this runs only on amd64"

say "preparing a Debian system with systemd"
fresh guest
lab_agent
lab_manager
lab_vault
build/bin/packages -version 0.0.0~a -arch "$arch" -programs "build/programs/$arch" -out "$root/root/old" >/dev/null
cp packaging/test/{checks.sh,systemd-guest.sh} "$root/root/"
sed -n '/^```yaml/,/^```$/{/^```/!p}' docs/quickstart.md >"$root/root/answers.yml"
sed -n '/^\/var\/log\/vault_audit.log {/,/^}/p' docs/install.md >"$root/root/vault-audit"
echo localhost >"$root/etc/hostname"

# unit NAME LINE... writes a service.
unit() { printf '%s\n' '[Service]' "${@:2}" >"$root/usr/lib/systemd/system/$1.service"; }
unit lab Group=wazuh 'ExecStart=/usr/local/bin/quickstart serve /'
unit wazuh-manager Type=oneshot RemainAfterExit=yes 'ExecStart=/usr/bin/env /var/ossec/bin/wazuh-control restart'
unit vault Type=oneshot RemainAfterExit=yes ExecStart=/bin/true "ExecReload=/bin/sh -c 'kill -HUP \$\$(cat /run/vault.pid)'"
unit guest StandardOutput=tty TTYPath=/dev/ttyS1 'ExecStart=/bin/bash /root/systemd-guest.sh' 'ExecStopPost=/bin/systemctl poweroff --force'
ln -s /usr/lib/systemd/system/guest.service "$root/etc/systemd/system/multi-user.target.wants/"

umount "$root/proc"
mke2fs -q -t ext4 -d "$root" "$work/disk" 3G >/dev/null
say "booting it; the kernel's messages go to build/systemd-console.log"
timeout 40m qemu-system-x86_64 -accel tcg -cpu max -smp 2 -m 2G -nic none -display none -monitor none -no-reboot \
  -kernel "$root"/boot/vmlinuz-* -initrd "$root"/boot/initrd.img-* -drive "file=$work/disk,format=raw,if=virtio,cache=unsafe" \
  -append 'root=/dev/vda rw console=ttyS0 panic=-1 mitigations=off systemd.unit=multi-user.target' \
  -serial file:build/systemd-console.log -serial stdio </dev/null | tee "$work/said"
: >"$work/out"
grep -q '^passed' "$work/said" || fail "the test in the guest did not pass"

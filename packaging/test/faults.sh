#!/usr/bin/env bash
# Plants the faults of faults.txt on the installation of docs/quickstart.md, one after the other. Nothing but the command
# that enrich check prints mends a fault, so each fault meets what the earlier remedies have left.
. "$(dirname "$0")/site.sh"

sed -n '/^```yaml/,/^```$/{/^```/!p}' docs/quickstart.md >"$manager/root/answers.yml"
must dpkg -i "custom-vault_${version}_$arch.deb"
root=$node must dpkg -i "custom-vault-agent_${version}_$arch.deb"
must enrich setup --answers answers.yml
must bash -ec "$(grep -o 'scp .*' "$work/out")"
must enrich check

# named_first: $code is the only error or warning at the top of the report, or a note beside none. It sets $remedy.
named_first() {
  in_root enrich check --json || true
  remedy=$(code=$code perl -MJSON::PP -0777 -ne '
    my @top = @{decode_json($_)->{faults}};
    my ($it) = grep { $_->{code} eq $ENV{code} } @top;
    print $it->{run} if $it and not grep { $_->{code} ne $ENV{code} and $_->{severity} =~ /error|warning/ } @top' "$work/out")
  [ -n "$remedy" ]
}
mended() { in_root enrich check --json && ! grep -q "\"$code\"" "$work/out"; }

names='own=/etc/custom-vault secrets=/etc/custom-vault/secrets state=/var/lib/custom-vault conf=etc/ossec.conf hook=integrations/custom-vault'
planted=0 began=$SECONDS
while read -r -u 9 code plant; do
  [[ $code = [a-z]* ]] || continue
  printf '%-26s %s\n' "$code" "$plant"
  must bash -ec "$names; cd /var/ossec; : >/root/paste; $plant"
  soon named_first
  printf '%-26s %s\n' '  mended by' "$remedy"
  must sh -c "$remedy" <"$manager/root/paste"
  soon mended
  planted=$((planted + 1))
done 9<packaging/test/faults.txt

bob_reads
soon bob_is_named
soon grep -rqF "$accessor" "$manager/var/ossec/queue/custom-vault/journal" # the hook still works
say "$planted faults planted on the packages in $((SECONDS - began)) s: each was named first, and mended by the printed command"

# The manager's image runs this at each start, as root, before Wazuh. It installs the decoders and rules of custom-vault,
# and removes those that an earlier release had. ossec.conf needs no change.
set -euo pipefail
from=${1:-/custom-vault} etc=${2:-/var/ossec/etc}
installed=$etc/custom-vault.installed
[ ! -f "$installed" ] || (cd "$etc" && grep -E '^(decoders|rules)/[^/]+\.xml$' "$installed" | xargs -r rm -f --)
(cd "$from" && ls decoders/*.xml rules/*.xml) >"$installed"
while read -r file; do
  install -m 0660 "$from/$file" "$etc/$file"
  chown --reference="$etc" "$etc/$file"
done <"$installed"
echo "custom-vault: installed $(wc -l <"$installed") files with decoders and rules"

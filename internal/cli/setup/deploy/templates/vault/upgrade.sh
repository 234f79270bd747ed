# Adds values.yaml to the Helm release that has the StatefulSet {{.Chart.Namespace}}/{{.Chart.StatefulSet}}. The release keeps its chart version and
# its values, and its lists are joined with ours. With the argument "install" it makes a new release instead.
# VAULT_CHART names another source of the chart than hashicorp/vault.
set -euo pipefail
here=$(dirname "$0") chart=${VAULT_CHART:-hashicorp/vault}
namespace={{.Chart.Namespace}} name={{.Chart.StatefulSet}} replicas={{.Chart.Replicas}}

fail() { echo "$*" >&2; exit 1; }

# The release is found by its manifest: its name need not be that of the StatefulSet.
release=
for candidate in $(helm list -n $namespace --short --deployed --failed --pending); do
  if helm get manifest "$candidate" -n $namespace | awk -v name=$name '
    /^kind:/ { kind = $2 } kind == "StatefulSet" && /^  name:/ { gsub(/"/, ""); if ($2 == name) found = 1 } END { exit !found }'; then
    release=$candidate
  fi
done
running=$(kubectl -n $namespace get statefulset $name --ignore-not-found -o name)

if [ "${1-}" = install ]; then
  [ -z "$release$running" ] || fail "$namespace/$name exists already: run this without install"
  exec helm install $name "$chart" -n $namespace --set fullnameOverride=$name -f "$here/values-tls.yaml" -f "$here/values.yaml"
fi
[ $# = 0 ] || fail "usage: upgrade.sh [install]"
[ -n "$release" ] || fail "no Helm release has the StatefulSet $namespace/$name. For a new Vault, run this with the argument install." \
  "If another tool applies the chart, add $here/values.yaml to its values."
kubectl -n $namespace get secret {{.Chart.TLSSecret}} >/dev/null ||
  fail "name the Secret with Vault's tls.crt and tls.key: enrich setup --vault-tls-secret NAME"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
helm get values "$release" -n $namespace --all -o yaml >"$work/site.yaml"
helm template "$here/join" -f "$work/site.yaml" --set-file customVault.values="$here/values.yaml" \
  --set customVault.replicas=$replicas >"$work/lists.yaml"
version=$(helm get metadata "$release" -n $namespace | sed -n 's/^VERSION: *//p')
[ -n "$version" ] || fail "helm does not tell the chart version of the release $release"
upgrade=(helm upgrade "$release" "$chart" -n $namespace --version "$version" --reuse-values -f "$here/values.yaml" -f "$work/lists.yaml")
"${upgrade[@]}" --dry-run=client >/dev/null

# A StatefulSet takes no further claim. Its pods and their volumes stay.
if [ -n "$running" ] &&
  [[ " $(kubectl -n $namespace get statefulset $name -o 'jsonpath={.spec.volumeClaimTemplates[*].metadata.name}') " != *" audit "* ]]; then
  kubectl -n $namespace delete statefulset $name --cascade=orphan
fi
"${upgrade[@]}"
echo "Now delete Vault's pods one by one, the active one last, and unseal each."

#!/usr/bin/env bash
# opensearch.sh PREFIX COMMAND...: runs the command while conda-forge's OpenSearch in PREFIX listens on loopback, empty, at $INDEXER.
set -euo pipefail
prefix=$(realpath "$1") home=$(realpath "$1")/libexec/opensearch run=$(mktemp -d) port=$((20000 + RANDOM % 10000))
shift
trap '[ -z "${server-}" ] || { kill "$server" 2>/dev/null && wait "$server"; } || true; rm -rf "$run"' EXIT
mkdir -p "$home/plugins" "$run"/{conf,data,logs,tmp}
cp "$home/config/log4j2.properties" "$run/conf/"
grep -Ev 'gc\.log|HeapDump|ErrorFile' "$home/config/jvm.options" >"$run/conf/jvm.options"
cat >"$run/conf/opensearch.yml" <<END
discovery.type: single-node
network.host: 127.0.0.1
http.port: $port
transport.port: $((port + 1))
path.data: $run/data
path.logs: $run/logs
cluster.routing.allocation.disk.threshold_enabled: false
END
as=() # it refuses to run as root
[ "$(id -u)" != 0 ] || { chown -R 65534 "$run" && as=(setpriv --reuid=65534 --regid=65534 --clear-groups); }
"${as[@]}" env OPENSEARCH_JAVA_HOME="$prefix/lib/jvm" OPENSEARCH_PATH_CONF="$run/conf" OPENSEARCH_TMPDIR="$run/tmp" \
  OPENSEARCH_JAVA_OPTS='-Xms1g -Xmx1g -XX:TieredStopAtLevel=1' "$home/bin/opensearch" >"$run/out" 2>&1 &
server=$!
export INDEXER=http://127.0.0.1:$port
until curl -fs -m 5 --noproxy '*' "$INDEXER/_cluster/health?wait_for_status=yellow" >/dev/null; do
  kill -0 "$server" 2>/dev/null && ((SECONDS < 300)) || { tail -n 20 "$run/out" >&2; echo 'OpenSearch does not start' >&2; exit 1; }
  sleep 1
done
"$@"

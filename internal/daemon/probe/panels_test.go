package probe

import (
	"bufio"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
)

// aggregations are those that OpenSearch Dashboards asks for: each bucket within the one before, the metrics in the last,
// and in each the metric that orders it.
func aggregations(metrics, buckets []gjson.Result) map[string]any {
	all := make(map[string]any)
	for _, m := range metrics {
		if m.Get("type").Str != "count" {
			all[m.Get("id").Str] = map[string]any{m.Get("type").Str: map[string]any{"field": m.Get("params.field").Str}}
		}
	}
	if len(buckets) == 0 {
		return all
	}
	b, order := buckets[0], "_count"
	if all[b.Get("params.orderBy").Str] != nil {
		order = b.Get("params.orderBy").Str
	}
	params := map[string]any{"field": b.Get("params.field").Str, "size": b.Get("params.size").Int(), "order": map[string]string{order: "desc"}}
	if b.Get("params.missingBucket").Bool() {
		params["missing"] = "__missing__"
	}
	if b.Get("type").Str == "date_histogram" {
		params = map[string]any{"field": params["field"], "fixed_interval": "12h", "min_doc_count": 1}
	}
	all[b.Get("id").Str] = map[string]any{b.Get("type").Str: params, "aggs": aggregations(metrics, buckets[1:])}
	return all
}

// rows counts those of a panel in which each metric has a value.
func rows(answer gjson.Result, metrics, buckets []gjson.Result) (n int) {
	if len(buckets) > 0 {
		for _, bucket := range answer.Get(buckets[0].Get("id").Str + ".buckets").Array() {
			n += rows(bucket, metrics, buckets[1:])
		}
		return n
	}
	for _, m := range metrics {
		if m.Get("type").Str != "count" && answer.Get(m.Get("id").Str+".value").Float() == 0 {
			return 0
		}
	}
	return 1
}

// make test-dashboard runs this.
func TestEachPanelHasRowsOnARealIndexer(t *testing.T) {
	if *realIndexer == "" {
		t.Skip("needs -indexer")
	}
	call(t, "PUT", "/_template/wazuh", contents(t, filepath.Join(*wazuhFiles, "wazuh-template.json")))
	call(t, "PUT", "/_ingest/pipeline/wazuh", contents(t, filepath.Join(*wazuhFiles, "pipeline.json")))
	call(t, "PUT", "/_template/custom-vault", contents(t, ourTemplate))
	file, err := os.Open(*alertsFile)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var batch strings.Builder
	lines, alerts := bufio.NewScanner(file), 0
	lines.Buffer(nil, 4<<20)
	for more := true; more; {
		if more = lines.Scan(); more {
			batch.WriteString(lines.Text() + "\n")
			alerts++
		}
		if batch.Len() > 8<<20 || !more && batch.Len() > 0 {
			if refused := index(t, "wazuh-alerts-4.x-", batch.String()); refused > 0 {
				t.Errorf("the indexer refuses %d alerts", refused)
			}
			batch.Reset()
		}
	}
	t.Logf("%d alerts and events. For each panel: hits without the sample events, all hits, rows, milliseconds", alerts)
	for _, panel := range gjson.Get(contents(t, "../../../ossec-snippets/dashboard/custom-vault.ndjson"), `..#(type=="visualization")#`).Array() {
		aggs := gjson.Get(panel.Get("attributes.visState").Str, "aggs").Array()
		if len(aggs) == 0 { // the menu
			continue
		}
		isMetric := func(a gjson.Result) bool { return a.Get("schema").Str == "metric" }
		buckets := slices.DeleteFunc(slices.Clone(aggs), isMetric)
		metrics := slices.DeleteFunc(aggs, func(a gjson.Result) bool { return !isMetric(a) })
		asked := aggregations(metrics, buckets)
		asked["samples"] = map[string]any{"filter": map[string]any{"term": map[string]string{"data.custom_vault.cluster": "sample"}}}
		query := gjson.Get(panel.Get("attributes.kibanaSavedObjectMeta.searchSourceJSON").Str, "query.query").Str
		body, _ := json.Marshal(map[string]any{
			"size": 0, "track_total_hits": true, "aggs": asked, "query": map[string]any{"query_string": map[string]any{"query": query, "analyze_wildcard": true}},
		})
		answer := gjson.ParseBytes(call(t, "POST", "/wazuh-alerts-*/_search", string(body)))
		hits, n := answer.Get("hits.total.value").Int(), rows(answer.Get("aggregations"), metrics, buckets)
		t.Logf("%7d %7d %4d %5d  %s", hits-answer.Get("aggregations.samples.doc_count").Int(), hits, n, answer.Get("took").Int(), panel.Get("id"))
		if hits == 0 || n == 0 || answer.Get("_shards.failed").Int() > 0 {
			t.Errorf("%s is empty, or a shard has failed: %s", panel.Get("id"), answer.Get("_shards"))
		}
	}
	if lines.Err() != nil {
		t.Error(lines.Err())
	}
}

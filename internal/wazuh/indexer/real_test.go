package indexer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/wazuh/dashboard"
	snippets "custom-vault/ossec-snippets"
)

// realIndexer returns a client of the OpenSearch that make test-findings starts. Both streams are empty. Their templates are Wazuh's
// if WAZUH5_FILES names a folder with them.
func realIndexer(t *testing.T) *Client {
	t.Helper()
	if os.Getenv("INDEXER") == "" {
		t.Skip("make test-findings runs this")
	}
	upstream, err := url.Parse(os.Getenv("INDEXER"))
	must(t, err)
	client := connect(t, serve(t, httputil.NewSingleHostReverseProxy(upstream)))
	for stream, file := range map[string]string{findingsStream: "findings.json", commandsStream: "active-responses.json"} {
		text, err := os.ReadFile(filepath.Join(cmp.Or(os.Getenv("WAZUH5_FILES"), "../../../lab/wazuh/indexer/templates"), file))
		must(t, err)
		// Wazuh's other settings need its plugins. Without a refresh, no test can pass by searching.
		template := fmt.Sprintf(`{"index_patterns":[%q],"data_stream":{},"template":{"mappings":%s,"settings":`+
			`{"number_of_replicas":0,"mapping.total_fields.limit":3000,"refresh_interval":-1}}}`,
			stream+"*", gjson.GetBytes(text, "template.mappings").Raw)
		_ = client.call(t.Context(), http.MethodDelete, "/_data_stream/"+stream, nil, nil)
		ask(t, client, http.MethodPut, "/_index_template/"+stream+"-template", template)
		ask(t, client, http.MethodPut, "/_data_stream/"+stream, "")
	}
	return client
}

func ask(t *testing.T, client *Client, method, path, body string) gjson.Result {
	t.Helper()
	var answer json.RawMessage
	must(t, client.call(t.Context(), method, path, body, &answer))
	return gjson.ParseBytes(answer)
}

func countFindings(t *testing.T, client *Client) int {
	t.Helper()
	ask(t, client, http.MethodPost, "/"+findingsStream+"/_refresh", "")
	return int(ask(t, client, http.MethodGet, "/"+findingsStream+"/_count", "").Get("count").Int())
}

// fill gives each text of an event the same value, each number a large one, and each list three members.
func fill(v reflect.Value, text string) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(text)
	case reflect.Int, reflect.Int64:
		v.SetInt(1 << 62)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), text)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 3, 3))
		for i := range v.Len() {
			fill(v.Index(i), text)
		}
	case reflect.Struct:
		for field, member := range v.Fields() {
			if field.IsExported() && field.Tag.Get("json") != "-" {
				fill(member, text)
			}
		}
	}
}

func TestEveryKindOfEventIsAcceptedOnARealIndexer(t *testing.T) {
	client := realIndexer(t)
	must(t, client.VerifyFindings(t.Context()))
	hostile := []string{
		"", "\"}}\n{\"delete\":{\"_id\":\"a\"}}\n", "\x00\x1b[2J\r\u2028\u202e", "\xff\xed\xa0\x80", `{"a":{"b":1}}`, "[1]", "<img src=x>{{a}}\\",
		"10.0.0.1:8200", "fe80::1%eth0", "::ffff:1.2.3.4", "01.2.3.4", "2001:db8::7", strings.Repeat("𝄞", 50), strings.Repeat("<", 200),
	}
	var rows []event.Row
	for _, kind := range event.Kinds() {
		for i, text := range hostile {
			var e event.Event
			fill(reflect.ValueOf(&e).Elem(), text)
			e.Kind, e.ID = kind, event.IDOf(kind, fmt.Sprint(i))
			if kind != event.KindApproval { // or the fields of an approval would hide all others
				e.Approval = nil
			}
			if kind != event.KindResponse {
				e.Response = nil
			}
			rows = append(rows, rowOf(t, e))
		}
	}
	longest := event.Event{Kind: event.KindApproval, ID: "longest", Sentence: strings.Repeat("𝄞", 9000), Approval: &event.Approval{}}
	longest.Approval.Plan = strings.Repeat("x", event.MaxBody-len(rowOf(t, longest).Body))
	rows = append(rows, rowOf(t, longest))

	publishAll(t, client, rows)

	if got := countFindings(t, client); got != len(rows) {
		t.Fatalf("%d findings of %d events", got, len(rows))
	}
	for _, row := range rows {
		stored := ask(t, client, http.MethodGet, "/"+backing(0)+"/_source/"+row.EventID, "")
		if stored.Get("event.original").Str != string(row.Body) {
			t.Errorf("%s does not hold its event", row.EventID)
		}
	}
	t.Logf("%d events of %d kinds", len(rows), len(event.Kinds()))
}

func TestAFindingIsStoredOnceOnARealIndexer(t *testing.T) {
	client := realIndexer(t)
	rows := rowsOf(t, "a", "b", "c")
	publishAll(t, client, rows[:1])
	ask(t, client, http.MethodPost, "/"+findingsStream+"/_rollover", "")
	publishAll(t, client, rows[:2])
	ask(t, client, http.MethodPost, "/"+findingsStream+"/_rollover", "")
	publishAll(t, client, rows)

	// Another sender was quicker, and the second document has no valid time.
	stored := map[string]location{}
	broken := newFinding("broken", "gap", "", 3, time.Now())
	broken.Timestamp = "never"
	must(t, client.create(t.Context(), []finding{newFinding("c", "gap", "", 3, time.Now()), broken}, stored))
	if stored["c"] != (location{index: backing(2)}) || !IsBadDocument(stored["broken"].err) {
		t.Errorf("got %+v", stored)
	}
	if got := countFindings(t, client); got != len(rows) {
		t.Errorf("%d findings of %d events", got, len(rows))
	}
}

func TestACommandIsVisibleAtOnceOnARealIndexer(t *testing.T) {
	client := realIndexer(t)
	must(t, client.VerifyCommands(t.Context()))
	must(t, client.SendCommand(t.Context(), sealCommand()))

	doc := ask(t, client, http.MethodPost, "/"+commandsStream+"/_search", `{"query":{"range":{"@timestamp":{"gt":"now-1h"}}}}`).
		Get("hits.hits.0._source")
	if stamp := doc.Map()["@timestamp"].Time(); stamp.IsZero() || stamp.After(time.Now()) {
		t.Fatalf("got %s", doc)
	}
	ask(t, client, http.MethodGet, "/"+doc.Get("event.index").Str+"/_doc/"+doc.Get("event.doc_id").Str, "")
}

func TestADifferentTemplateIsNoticedOnARealIndexer(t *testing.T) {
	client := realIndexer(t)
	for name, fieldType := range map[string]string{"event.no_such_field": "keyword", "source.ip": "keyword"} {
		err := client.verifyMapping(t.Context(), findingsStream, map[string]string{name: fieldType})
		if !errors.Is(err, ErrUnexpected) {
			t.Errorf("%s: %v", name, err)
		}
	}
	ask(t, client, http.MethodDelete, "/_data_stream/"+findingsStream, "")
	if _, err := client.Publish(t.Context(), rowsOf(t, "a")); !errors.Is(err, ErrUnexpected) {
		t.Errorf("without the stream: %v", err)
	}
}

func TestEachPanelHasValuesOnARealIndexer(t *testing.T) {
	client := realIndexer(t)
	events := []event.Event{
		{
			Kind: event.KindEnriched, Level: 15, Actor: &event.Actor{Name: "bob"}, Request: &event.Request{Path: "a", RemoteAddress: "::1"},
			Decision: &event.Decision{Action: "notify", Wanted: "seal", Rule: "theft"},
		},
		{Kind: event.KindResponse, Response: &event.Response{Plan: "p", Action: "seal", State: "sealed"}},
		{Kind: event.KindResponse, Response: &event.Response{Plan: "q", Action: "seal", State: "stuck"}},
		{Kind: event.KindApproval, Approval: &event.Approval{ID: "a", Action: "seal", State: "waiting"}},
		{Kind: event.KindClosed}, {Kind: event.KindSilentLog},
	}
	for i, e := range events {
		e.ID, e.Sentence, e.Incident, e.Cluster, e.Agent = fmt.Sprint(i), "Text.", "inc-1", "prod", event.Agent{ID: "001", Name: "vault-1"}
		must(t, client.PublishOne(t.Context(), e))
	}
	countFindings(t, client)
	objects, err := snippets.Files.ReadFile(dashboard.FindingsFile)
	must(t, err)

	asked := 0
	for _, panel := range gjson.GetBytes(objects, `..#(references.0.type=="index-pattern")#`).Array() {
		query := gjson.Get(panel.Get("attributes.kibanaSavedObjectMeta.searchSourceJSON").Str, "query.query").Raw
		for _, agg := range gjson.Get(panel.Get("attributes.visState").Str, "aggs").Array() {
			field := cmp.Or(agg.Get("params.field").Str, "event.id")
			body := fmt.Sprintf(`{"size":0,"query":{"query_string":{"query":%s}},"aggs":{"a":{"terms":{"field":%q}}}}`, query, field)
			answer := ask(t, client, http.MethodPost, "/"+panel.Get("references.0.id").Str+"/_search", body)
			if answer.Get("aggregations.a.buckets.#").Int() == 0 {
				t.Errorf("%s has no value of %s", panel.Get("id"), field)
			}
			asked++
		}
	}
	if asked == 0 {
		t.Error("no panel was found")
	}
}

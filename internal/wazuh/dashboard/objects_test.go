package dashboard

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/event"
)

var update = flag.Bool("update", false, "write the saved objects")

type object = map[string]any

type board struct {
	id, title string
	panels    []panel
}

type panel struct {
	id, title, kind, query string
	width, height          int // of 48 columns
	params                 object
	aggs                   []agg // the first metric orders the buckets
}

type agg struct {
	ID      string `json:"id"`
	Enabled bool   `json:"enabled"`
	Type    string `json:"type"`
	Schema  string `json:"schema"`
	Params  object `json:"params"`
}

func count(label string) agg {
	return agg{Type: "count", Schema: "metric", Params: object{"customLabel": label}}
}

func distinct(field, label string) agg {
	return agg{Type: "cardinality", Schema: "metric", Params: object{"field": field, "customLabel": label}}
}

func highest(field, label string) agg {
	return agg{Type: "max", Schema: "metric", Params: object{"field": field, "customLabel": label}}
}

func terms(field, label string, size int) agg {
	return agg{Type: "terms", Schema: "bucket", Params: object{
		"field": field, "customLabel": label, "size": size, "orderBy": "1", "order": "desc", "otherBucket": false, "missingBucket": false,
	}}
}

// withMissing keeps a row whose event lacks the field.
func withMissing(a agg) agg {
	a.Params["missingBucket"], a.Params["missingBucketLabel"] = true, "none"
	return a
}

func number(id, title, query string, metric agg) panel {
	return panel{id, title, "metric", query, 9, 12, object{
		"type": "metric", "addTooltip": true, "addLegend": false, "metric": object{
			"percentageMode": false, "useRanges": false, "colorSchema": "Green to Red", "metricColorMode": "None", "invertColors": false,
			"colorsRange": []object{{"from": 0, "to": 10000}}, "labels": object{"show": true},
			"style": object{"bgFill": "#000", "bgColor": false, "labelColor": false, "subText": "", "fontSize": 48},
		},
	}, []agg{metric}}
}

func table(id, title string, width int, query string, aggs ...agg) panel {
	return panel{id, title, "table", query, width, 16, object{
		"perPage": 10, "showPartialRows": false, "showMetricsAtAllLevels": false, "showTotal": false, "totalFunc": "sum", "percentageCol": "",
	}, aggs}
}

func timeline(id, title, query string, by agg) panel {
	by.Schema = "group"
	axis := func(id, kind, position string) object {
		return object{"id": id, "type": kind, "position": position, "show": true, "style": object{}, "title": object{},
			"scale": object{"type": "linear", "mode": "normal"}, "labels": object{"show": true, "filter": true, "truncate": 100}}
	}
	values := axis("ValueAxis-1", "value", "left")
	values["name"] = "LeftAxis-1"
	return panel{id, title, "histogram", query, 30, 12, object{
		"type": "histogram", "grid": object{"categoryLines": false}, "addTooltip": true, "addLegend": true, "legendPosition": "right",
		"times": []int{}, "addTimeMarker": false, "labels": object{"show": false},
		"thresholdLine": object{"show": false, "value": 10, "width": 1, "style": "full", "color": "#E7664C"},
		"categoryAxes":  []object{axis("CategoryAxis-1", "category", "bottom")}, "valueAxes": []object{values},
		"seriesParams": []object{{"show": true, "type": "histogram", "mode": "stacked", "valueAxis": "ValueAxis-1", "data": object{"id": "1", "label": "count"}}},
	}, []agg{
		count("count"), {Type: "date_histogram", Schema: "segment", Params: object{"field": "timestamp", "interval": "auto", "min_doc_count": 1}}, by,
	}}
}

func text(value any) string {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		panic(err)
	}
	return strings.TrimSpace(out.String())
}

const indexRef = "kibanaSavedObjectMeta.searchSourceJSON.index"

// saved is a visualization. The index pattern is Wazuh's own, which an import of ours would overwrite.
func (p panel) saved(pattern string) object {
	aggs, search, references := append([]agg{}, p.aggs...), object{"query": object{"language": "lucene", "query": p.query}, "filter": []int{}}, []object{}
	for i := range aggs {
		aggs[i].ID, aggs[i].Enabled = fmt.Sprint(i+1), true
	}
	if len(aggs) > 0 {
		search["indexRefName"], references = indexRef, []object{{"name": indexRef, "type": "index-pattern", "id": pattern}}
	}
	return object{
		"id": "custom-vault-" + p.id, "type": "visualization", "migrationVersion": object{"visualization": "7.10.0"}, "references": references,
		"attributes": object{
			"title": "Vault: " + p.title, "description": "", "version": 1, "uiStateJSON": "{}",
			"visState":              text(object{"title": "Vault: " + p.title, "type": p.kind, "params": p.params, "aggs": aggs}),
			"kibanaSavedObjectMeta": object{"searchSourceJSON": text(search)},
		},
	}
}

func (b board) saved() object {
	var panels, references []object
	x, y := 0, 0
	for i, p := range b.panels {
		name, index := fmt.Sprint("panel_", i), fmt.Sprint(i+1)
		panels = append(panels, object{
			"version": "2.19.0", "panelIndex": index, "panelRefName": name, "title": p.title,
			"embeddableConfig": object{"title": p.title, "hidePanelTitles": p.kind == "markdown"},
			"gridData":         object{"x": x, "y": y, "w": p.width, "h": p.height, "i": index},
		})
		references = append(references, object{"name": name, "type": "visualization", "id": "custom-vault-" + p.id})
		if x += p.width; x >= 48 {
			x, y = 0, y+p.height
		}
	}
	return object{
		"id": "custom-vault-" + b.id, "type": "dashboard", "migrationVersion": object{"dashboard": "7.9.3"}, "references": references,
		"attributes": object{
			"title": "Vault: " + b.title, "description": "From custom-vault. An import overwrites it, so change a copy.", "version": 1, "hits": 0,
			"timeRestore": true, "timeFrom": "now-7d", "timeTo": "now", "panelsJSON": text(panels),
			"optionsJSON":           text(object{"useMargins": true, "hidePanelTitles": false}),
			"kibanaSavedObjectMeta": object{"searchSourceJSON": text(object{"query": object{"language": "kuery", "query": ""}, "filter": []int{}})},
		},
	}
}

func TestTheSavedObjectsAreUpToDate(t *testing.T) {
	compareFile(t, File, NamesFor(false).Events, boards())
	compareFile(t, FindingsFile, NamesFor(true).Events, findingsBoards())
}

func compareFile(t *testing.T, file, pattern string, boards []board) {
	shipped := "../../../ossec-snippets/" + file
	var links []string
	for _, b := range boards {
		links = append(links, fmt.Sprintf("[%s](#/view/custom-vault-%s)", b.title, b.id))
	}
	menu := panel{"menu", "Menu", "markdown", "", 48, 3, object{"fontSize": 12, "openLinksInNewTab": false, "markdown": strings.Join(links, " · ")}, nil}
	want := text(menu.saved(pattern)) + "\n"
	for _, b := range boards {
		for _, p := range b.panels {
			want += text(p.saved(pattern)) + "\n"
		}
		b.panels = append([]panel{menu}, b.panels...)
		want += text(b.saved()) + "\n"
	}
	if *update {
		if err := os.WriteFile(shipped, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(shipped); err != nil || string(got) != want {
		t.Errorf("%s is not up to date (make docs mends it): %v", shipped, err)
	}
}

// A panel about a field that events do not have stays empty for ever.
func TestPanelsNameFieldsThatEventsHave(t *testing.T) {
	for _, b := range boards() {
		for _, p := range b.panels {
			for _, found := range regexp.MustCompile(`data\.custom_vault\.([a-z_.]+)`).FindAllStringSubmatch(text(p.saved("")), -1) {
				of := reflect.TypeFor[event.Event]()
				for name := range strings.SplitSeq(found[1], ".") {
					if of.Kind() == reflect.Pointer {
						of = of.Elem()
					}
					fields := reflect.VisibleFields(of)
					at := slices.IndexFunc(fields, func(f reflect.StructField) bool { return strings.Split(f.Tag.Get("json"), ",")[0] == name })
					if at < 0 {
						t.Fatalf("%s: events have no %s", p.id, found[1])
					}
					of = fields[at].Type
				}
			}
		}
	}
}

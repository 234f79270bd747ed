package metrics

import (
	"encoding/json"
	"errors"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
)

var (
	selector = regexp.MustCompile(`(custom_vault_\w+)(?:\{([^}]*)\})?`)
	matcher  = regexp.MustCompile(`(\w+)(?:=~?|![=~])"([^"]*)"`)
	// usedLabels are in "by (a, b)", in a legend, or in an annotation.
	usedLabels = regexp.MustCompile(`(?:by|on) \(([^)]*)\)|\{\{(\w+)\}\}|\$labels\.(\w+)`)
)

// unknownIn lists the metrics, labels and values of a query that the daemon does not expose.
func unknownIn(query, exposed string) (unknown []string) {
	selectors := selector.FindAllStringSubmatch(query, -1)
	if len(selectors) == 0 {
		return []string{"any metric"}
	}
	for _, s := range selectors {
		series := strings.Join(regexp.MustCompile(`(?m)^`+s[1]+`[{ ].*`).FindAllString(exposed, -1), "\n")
		need := func(label, value string) {
			ofPrometheus := label == "job" || label == "instance"
			if pair := label + `="` + value; !ofPrometheus && !strings.Contains(series, "{"+pair) && !strings.Contains(series, ","+pair) {
				unknown = append(unknown, s[1]+" with "+pair)
			}
		}
		if series == "" {
			unknown = append(unknown, s[1])
		}
		for _, m := range matcher.FindAllStringSubmatch(s[2], -1) {
			for value := range strings.SplitSeq(m[2], "|") {
				need(m[1], value+`"`)
			}
		}
		for _, used := range usedLabels.FindAllStringSubmatch(query, -1) {
			for label := range strings.SplitSeq(used[1]+used[2]+used[3], ", ") {
				need(label, "")
			}
		}
	}
	return unknown
}

func TestTheDashboardAndTheAlertsUseMetricsThatExist(t *testing.T) {
	t.Parallel()
	scrape := httptest.NewRecorder()
	complete().Handler().ServeHTTP(scrape, httptest.NewRequest("GET", "/metrics", nil))
	exposed := scrape.Body.String()
	for _, wrong := range []string{`custom_vault_fault`, `custom_vault_faults{severity=~"error|fatal"}`, `sum by (node) (custom_vault_faults)`, `custom_vault_store_bytes {{cluster}}`} {
		if len(unknownIn(wrong, exposed)) != 1 {
			t.Errorf("%s: %v", wrong, unknownIn(wrong, exposed))
		}
	}

	alerts, noAlerts := os.ReadFile("../../../packaging/monitoring/prometheus-alerts.yml")
	text, noBoard := os.ReadFile("../../../packaging/monitoring/grafana-dashboard.json")
	var board struct {
		Templating struct {
			List []struct{ Type, Query string }
		}
		Panels []struct {
			Targets []struct{ Expr, LegendFormat string }
		}
	}
	if err := errors.Join(noAlerts, noBoard, json.Unmarshal(text, &board)); err != nil {
		t.Fatal(err)
	}
	queries := strings.Split(string(alerts), "- alert:")[1:]
	if len(queries) == 0 || len(board.Panels) == 0 {
		t.Fatalf("%d alerts, %d panels", len(queries), len(board.Panels))
	}
	for _, panel := range board.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, target.Expr+" "+target.LegendFormat)
		}
	}
	for _, variable := range board.Templating.List {
		if variable.Type == "query" {
			queries = append(queries, variable.Query)
		}
	}
	for _, query := range queries {
		if unknown := unknownIn(query, exposed); len(unknown) > 0 {
			t.Errorf("the daemon does not expose %q:\n%s", unknown, query)
		}
	}
}
